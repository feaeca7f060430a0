/**
 * Truncates the history to a zxid (`FileTxnSnapLog.truncateLog`), after checking that what remains
 * is complete. Newer snapshots are removed too; ZooKeeper keeps and reloads them, which undoes its
 * truncation (ZOOKEEPER-1549).
 *
 * The order is: remove later logs (newest first), truncate the log that contains the zxid, remove
 * newer snapshots. At every step the disk holds a prefix of the old history that includes the zxid,
 * so after a crash the leader only has to send TRUNC again. Partial newer snapshots are removed
 * before all that: once their logs are gone, a restart would mistake them for lost history.
 */

import { isRuleOff } from '../base/ruleSwitches.ts';
import { zxidToString, type Zxid } from '../wire/ids.ts';
import {
  truncateLogStep,
  isStateAtZxid,
  loadDatabase,
  loadDatabaseUpTo,
  type LoadedState,
  type LoaderContext,
} from './databaseLoader.ts';
import type { DataFile } from './dataDirectory.ts';
import { inSequence, type DiskStep } from './diskSteps.ts';
import { endsWithSeal } from './snapshotEnd.ts';
import { failure, type StorageDone } from './storageError.ts';
import { LOG_HEADER_BYTES } from './txnLogFormat.ts';

/**
 * Fails with `cannotTruncate`, changing nothing, unless the history can end at exactly `zxid`. It now
 * ends at `last`.
 */
export function truncateDatabase(
  context: LoaderContext,
  { last, zxid }: { readonly last: Zxid; readonly zxid: Zxid },
  done: StorageDone<LoadedState>,
): void {
  loadDatabaseUpTo(context, zxid, (loaded) => {
    if (!loaded.ok) {
      // An older file that a start does not need may be gone, such as the target of a link.
      if (loaded.error.kind !== 'missing') return done(loaded);
      const message = `the log cannot be truncated to ${zxidToString(zxid)}: ${loaded.error.message}.`;
      return done(failure('cannotTruncate', '', message));
    }
    if (!isStateAtZxid(loaded.value, zxid)) {
      return done(failure('cannotTruncate', '', describeFailure(loaded.value, zxid)));
    }
    const { steps, removed } = planTruncation(context, loaded.value, zxid);
    const truncate: DiskStep = (next) => inSequence(steps, next);
    const finish: StorageDone<void> = (result) => {
      if (!result.ok) return done(result);
      const { probe } = context;
      if (probe.watches('storage')) {
        probe.emit({ topic: 'storage', type: 'truncated', zxid, removed });
      }
      if (isRuleOff(context.treeOptions.switches, 'fix-1549')) reloadNewest(context, zxid, done);
      else done(loaded);
    };
    const history = { from: last, base: loaded.value.snapshot };
    if (context.keeper === null) truncate(finish);
    else context.keeper.aroundTruncation(zxid, history, truncate, finish);
  });
}

/** As `ZKDatabase.truncateLog` does: loads the newest snapshot, even one from after `zxid`. */
function reloadNewest(context: LoaderContext, zxid: Zxid, done: StorageDone<LoadedState>): void {
  loadDatabase(context, (loaded) =>
    done(loaded.ok ? { ok: true, value: { ...loaded.value, zxid } } : loaded),
  );
}

function describeFailure({ snapshot, zxid: end }: LoadedState, zxid: Zxid): string {
  const found =
    snapshot === null
      ? 'no snapshot is that old'
      : `the history before it ends at ${zxidToString(end)}`;
  return `the log cannot be truncated to ${zxidToString(zxid)}: ${found}.`;
}

function planTruncation(
  { disk, treeOptions }: LoaderContext,
  { directory, beyond }: LoadedState,
  zxid: Zxid,
): { readonly steps: readonly DiskStep[]; readonly removed: readonly string[] } {
  const removeStep =
    (name: string): DiskStep =>
    (done) =>
      disk.remove(name, done);
  const removeIfPartial =
    (file: DataFile): DiskStep =>
    (done) =>
      endsWithSeal(disk, file, (ended) => {
        if (!ended.ok) done(ended);
        else if (ended.value) done({ ok: true, value: undefined });
        else disk.remove(file.name, done);
      });
  const newer = isRuleOff(treeOptions.switches, 'fix-1549')
    ? []
    : directory.snapshots.filter((file) => file.zxid > zxid);
  const snapshots = newer.map(({ name }) => name);
  const first = newer.map(removeIfPartial);
  if (beyond === null)
    return { steps: [...first, ...snapshots.map(removeStep)], removed: snapshots };

  const { file, record } = beyond;
  const later = directory.logs.filter((log) => log.zxid > file.zxid);
  const logs = later.map(({ name }) => name).reverse();
  const keptBytes = record.offset === LOG_HEADER_BYTES ? 0 : record.offset;
  const emptied = keptBytes === 0 ? [file.name] : [];
  return {
    steps: [
      ...first,
      ...logs.map(removeStep),
      truncateLogStep(disk, file, keptBytes),
      ...snapshots.map(removeStep),
    ],
    removed: [...logs, ...emptied, ...snapshots],
  };
}
