/**
 * Detects files missing from a data directory, even if those present are intact: all logs or all
 * snapshots (usually because they are in another folder), or a log in the middle of the sequence.
 */

import { follows } from '../../core/storage/zxidOrder.ts';
import { type Zxid, zxidToString } from '../../core/wire/ids.ts';
import type { FileSet, LoadedFile } from './dataFiles.ts';
import type { TxnLogFinding } from './logInspection.ts';
import type { UsableSnapshot } from './treeTimeline.ts';
import type { TxnIndex } from './txnIndex.ts';

export interface MissingFiles {
  /** A one-sentence summary. */
  readonly verdict: string;
  readonly findings: readonly TxnLogFinding[];
}

/** Returns null if nothing appears to be missing. `snapshots` are newest first. */
export function detectMissingFiles(
  { logs, snapshots: named, old }: FileSet,
  txns: TxnIndex,
  snapshots: readonly UsableSnapshot[],
): MissingFiles | null {
  const [firstLog] = logs;
  const [newest] = named;
  // Files in the pre-3.0 format may hold what appears to be missing.
  if (old.length > 0) return null;
  if (firstLog === undefined) {
    // A new ensemble's `snapshot.0` needs no logs yet.
    return newest === undefined || newest.zxid === 0n ? null : withoutLogs(newest);
  }
  if (newest === undefined) return withoutSnapshots(firstLog);
  const findings = gapsBetweenLogs(txns, snapshots);
  if (findings.length === 0) return null;
  return { verdict: 'Transactions are missing. The files are not damaged.', findings };
}

const withoutLogs = ({ name }: LoadedFile): MissingFiles => ({
  verdict: 'The logs are missing. The snapshots are not damaged.',
  findings: [
    noteOn(
      name,
      'The directory has no log.* file, so it has no transactions after this snapshot. If dataLogDir is set, the logs are in ' +
        'that folder: add both folders. Having no logs is normal for a server that has just received this snapshot, and for a room’s backup from before Tabkeeper 4.0.',
    ),
  ],
});

const withoutSnapshots = ({ name }: LoadedFile): MissingFiles => ({
  verdict: 'The snapshots are missing. The logs are not damaged.',
  findings: [
    noteOn(
      name,
      'There is no snapshot.* file, and a server does not start on logs alone. If dataLogDir is set, the ' +
        'snapshots are in dataDir: add both folders. ZooKeeper 3.4 may not have written one yet; in that case, start a later release ' +
        'with snapshot.trust.empty=true.',
    ),
  ],
});

/**
 * Checks only the start of each log, since {@link readLogs} reports gaps within one. A snapshot can
 * cover a gap: a server that fell behind gets one from its leader instead of the transactions.
 */
function gapsBetweenLogs(
  txns: TxnIndex,
  snapshots: readonly UsableSnapshot[],
): readonly TxnLogFinding[] {
  const findings: TxnLogFinding[] = [];
  for (let index = 0; index < txns.length; index++) {
    const file = txns.fileAt(index);
    const next = txns.zxidAt(index);
    if (next === null || (index > 0 && txns.fileAt(index - 1) === file)) continue;
    const logged = txns.zxidAt(index - 1);
    const snapshotZxid = snapshots.find((snapshot) => snapshot.file.zxid < next)?.file.zxid ?? null;
    const known = laterOf(logged, snapshotZxid);
    if (known === null || follows(known, next)) continue;
    findings.push(gapFinding(file, { known, next }, snapshots[0]));
  }
  return findings;
}

const laterOf = (left: Zxid | null, right: Zxid | null): Zxid | null =>
  left === null || (right !== null && right > left) ? right : left;

function gapFinding(
  file: string,
  { known, next }: { readonly known: Zxid; readonly next: Zxid },
  newest: UsableSnapshot | undefined,
): TxnLogFinding {
  const isNeeded = newest === undefined || newest.file.zxid < next;
  return noteOn(
    file,
    `It begins at ${zxidToString(next)}, and the files before it end at ${zxidToString(known)}: the transactions in between are missing. ` +
      (isNeeded
        ? 'A server does not start without them.'
        : `A server starts without them, from ${newest.file.name}.`),
  );
}

const noteOn = (file: string, text: string): TxnLogFinding => ({
  file,
  offset: null,
  weight: 'note',
  text,
});
