/**
 * Removes snapshots and logs that are no longer needed for recovery (ZooKeeper's `PurgeTxnLog`).
 */

import { assert } from '../base/assert.ts';
import type { Disk } from '../ports/disk.ts';
import { logsFrom, readDirectory, type DataDirectory, type DataFile } from './dataDirectory.ts';
import { endsWithSeal } from './snapshotEnd.ts';
import type { StorageDone } from './storageError.ts';

/** Minimum number of snapshots to keep, as in ZooKeeper. */
const MIN_RETAIN_COUNT = 3;

export interface PurgeProgress {
  readonly removed: readonly string[];
  /** False if the purge stopped early, and more files can be removed. */
  readonly isComplete: boolean;
}

/**
 * Keeps the newest `retainCount` complete snapshots and every log that may contain transactions
 * after the oldest of them. Asks `shouldStop` after each file that it removes.
 */
export function purgeTxnLog(
  disk: Disk,
  retainCount: number,
  shouldStop: () => boolean,
  done: StorageDone<PurgeProgress>,
): void {
  assert(retainCount >= MIN_RETAIN_COUNT, `retainCount ${retainCount} is below the minimum`);
  disk.list((listed) => {
    if (!listed.ok) return done(listed);
    const directory = readDirectory(listed.value);
    oldestRetained(disk, directory.snapshots, retainCount, (oldest) => {
      if (!oldest.ok) return done(oldest);
      const names = oldest.value === null ? [] : obsolete(directory, oldest.value);
      const remove = (index: number): void => {
        const name = names[index];
        if (name === undefined || (index > 0 && shouldStop())) {
          const value = { removed: names.slice(0, index), isComplete: name === undefined };
          return done({ ok: true, value });
        }
        disk.remove(name, (result) => (result.ok ? remove(index + 1) : done(result)));
      };
      remove(0);
    });
  });
}

/**
 * Files to remove: oldest first, and snapshots before logs, so that a crash never leaves a snapshot
 * without the logs it needs.
 */
function obsolete({ snapshots, logs }: DataDirectory, oldest: DataFile): readonly string[] {
  const needed = logsFrom(logs, oldest.zxid);
  const oldSnapshots = snapshots.filter(({ zxid }) => zxid < oldest.zxid).reverse();
  const oldLogs = logs.filter((log) => log.zxid < oldest.zxid && !needed.includes(log));
  return [...oldSnapshots, ...oldLogs].map(({ name }) => name);
}

/** The oldest snapshot to keep; null if none is complete. */
function oldestRetained(
  disk: Disk,
  snapshots: readonly DataFile[],
  retainCount: number,
  done: StorageDone<DataFile | null>,
): void {
  const look = (index: number, found: DataFile | null, foundCount: number): void => {
    const file = snapshots[index];
    if (file === undefined || foundCount === retainCount) return done({ ok: true, value: found });
    endsWithSeal(disk, file, (ended) => {
      // A clean-up job may have removed it since the listing.
      if (!ended.ok && ended.error.kind !== 'missing') return done(ended);
      if (!ended.ok || !ended.value) return look(index + 1, found, foundCount);
      look(index + 1, file, foundCount + 1);
    });
  };
  look(0, null, 0);
}
