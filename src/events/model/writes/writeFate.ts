/** Determines the outcome of a write. The state of a single disk is never enough to decide the outcome. Pure. */

import { type Epoch, epochOf, type Zxid } from '../../../core/wire/ids.ts';
import type { EpochStart } from './epochStarts.ts';
import { findRun, NO_ZXID } from './logRuns.ts';
import type { TxnLabel } from './txnLabels.ts';
import { type ServerLog, showsCommit } from './txnLogs.ts';

export type WriteFate =
  /** The outcome is unknown: this page has no evidence that the write was committed or lost. */
  | { readonly kind: 'open' }
  /**
   * `isInherited`: a later leader took over with the write in its log, and no commit by the original leader is known.
   */
  | { readonly kind: 'committed' | 'refused'; readonly isInherited: boolean }
  /**
   * A later epoch was established without the write. The write can remain on a server's disk until that server rolls it
   * back.
   */
  | { readonly kind: 'lost'; readonly isRolledBack: boolean };

export interface EpochReuse {
  readonly atMs: number;
  /** The last transaction that was committed before the epoch number was used again. */
  readonly commitEnd: Zxid;
}

/** What a page knows at one moment. */
export interface FateEvidence {
  readonly logs: readonly ServerLog[];
  /** The last transaction that each epoch's leader has reported as committed. */
  readonly commitEnds: ReadonlyMap<Epoch, Zxid>;
  /** Where each established epoch started. Epochs that were only proposed are left out. */
  readonly starts: readonly EpochStart[];
  /**
   * For each epoch, the last transaction of that epoch that a server had before it synchronized
   * with a later leader.
   */
  readonly syncedEnds: ReadonlyMap<Epoch, Zxid>;
  /** The epochs that were established a second time, as after the loss of a majority's disks. */
  readonly reuses: ReadonlyMap<Epoch, EpochReuse>;
}

/** The fate of a transaction that is known to be committed. ZooKeeper commits a refusal like any other. */
const fateOfCommit = (label: TxnLabel | null, isInherited = false): WriteFate => ({
  kind: label?.isFailed === true ? 'refused' : 'committed',
  isInherited,
});

/** `writtenMs` tells two transactions with the same zxid apart, as in `TxnLabels.find`. */
export function findFate(
  zxid: Zxid,
  label: TxnLabel | null,
  evidence: FateEvidence,
  writtenMs: number,
): WriteFate {
  const { logs, commitEnds, starts, syncedEnds } = evidence;
  const epoch = epochOf(zxid);
  const { atMs: reusedMs = -Infinity, commitEnd = NO_ZXID } = evidence.reuses.get(epoch) ?? {};
  const isOfFirstUse = writtenMs < reusedMs;
  if (isOfFirstUse && zxid <= commitEnd) return fateOfCommit(label);
  if (!isOfFirstUse) {
    if (zxid <= (commitEnds.get(epoch) ?? NO_ZXID)) return fateOfCommit(label);
    if (starts.some(({ after }) => epochOf(after) === epoch && zxid <= after))
      return fateOfCommit(label, true);
    // Check the epoch starts before the logs, because a page that missed a rollback still has the write in its copy of
    // that log.
    if (starts.some((start) => epoch < start.epoch && zxid > start.after)) {
      const isRemoved = logs.some(({ removed }) => findRun(removed, zxid) !== undefined);
      return {
        kind: 'lost',
        isRolledBack: isRemoved || zxid <= (syncedEnds.get(epoch) ?? NO_ZXID),
      };
    }
  }
  const hasSameUse = ({ runs }: ServerLog): boolean =>
    (findRun(runs, zxid)?.writtenMs ?? Infinity) < reusedMs === isOfFirstUse;
  return logs.some((log) => showsCommit(log, zxid) && hasSameUse(log))
    ? fateOfCommit(label)
    : { kind: 'open' };
}
