/**
 * Chooses between DIFF, TRUNC and SNAP for a learner. It is the decision table of ZooKeeper 3.8
 * (`LearnerHandler.syncFollower`) as pure functions. If the committed log in memory does not reach
 * back far enough, the caller is asked to read the log on disk.
 */

import { unreachable } from '../../base/assert.ts';
import { isRuleOff, type RuleSwitches } from '../../base/ruleSwitches.ts';
import type { SyncCause } from '../../ports/probe.ts';
import type { CommittedProposal } from '../../storage/committedLog.ts';
import type { LoggedHistory } from '../../storage/txnLogProposals.ts';
import { counterOf, epochOf, zxidToString } from '../../wire/ids.ts';
import type { Zxid } from '../../wire/ids.ts';
import { SNAPSHOT_NEEDED } from './stateSummary.ts';

/** The inputs to the decision, all captured at the same moment. */
export interface SyncInput {
  readonly peerLastZxid: Zxid;
  readonly lastProcessedZxid: Zxid;
  /** The last transactions applied here, oldest first and without gaps. */
  readonly committedLog: readonly CommittedProposal[];
  /** Whether `snapshotSizeFactor` allows reading older transactions from the log on disk. */
  readonly txnLogSyncEnabled: boolean;
  readonly forceSnapshotSync: boolean;
  /**
   * The largest proposal a learner can read. Older ones may exceed it if `jute.maxbuffer` has been
   * lowered.
   */
  readonly maxProposalBytes: number;
}

/** The packets to send before NEWLEADER. */
export interface SyncPlan {
  readonly sync: 'DIFF' | 'TRUNC' | 'TRUNC+DIFF' | 'SNAP';
  /** The zxid in the DIFF, TRUNC or SNAP packet. */
  readonly opZxid: Zxid;
  /** Sent after that packet, each followed by its COMMIT. */
  readonly proposals: readonly CommittedProposal[];
  /** The learner's last transaction after all this. Forwarding starts with the next one. */
  readonly lastQueuedZxid: Zxid;
  /** A readable explanation of the choice, in which `it` is the learner. */
  readonly reason: string;
  readonly cause?: SyncCause;
}

export type SyncDecision =
  | { readonly kind: 'plan'; readonly plan: SyncPlan }
  /**
   * Read the log on disk from `fromZxid` (or the transaction before it) and call {@link
   * planFromTxnLog}. If that is impossible, call {@link planWithoutTxnLog}.
   */
  | { readonly kind: 'readTxnLog'; readonly fromZxid: Zxid };

/** Decides from memory alone, or asks for the log. */
export function planSync(input: SyncInput, switches?: RuleSwitches): SyncDecision {
  const { peerLastZxid, lastProcessedZxid } = input;
  const { minCommittedLog, maxCommittedLog } = committedRange(input);
  if (input.forceSnapshotSync) {
    return plan(snapshot(lastProcessedZxid, 'forceSnapshotSync is set'));
  }
  if (peerLastZxid === SNAPSHOT_NEEDED) {
    return plan(
      snapshot(lastProcessedZxid, 'it could not truncate its log and requested a snapshot'),
    );
  }
  const skipsCatchUp = isRuleOff(switches, 'catchUp') && peerLastZxid < lastProcessedZxid;
  if (peerLastZxid === lastProcessedZxid || skipsCatchUp) {
    return plan({
      sync: 'DIFF',
      opZxid: peerLastZxid,
      proposals: [],
      lastQueuedZxid: peerLastZxid,
      cause: 'prefix',
      reason: 'it is already up to date',
    });
  }
  if (peerLastZxid > maxCommittedLog && !isNewEpochZxid(peerLastZxid)) {
    return plan({
      sync: 'TRUNC',
      opZxid: maxCommittedLog,
      proposals: [],
      lastQueuedZxid: maxCommittedLog,
      cause: 'uncommitted',
      reason: `it is ahead of ${zxidToString(maxCommittedLog)}, the last transaction that was committed`,
    });
  }
  if (minCommittedLog <= peerLastZxid && peerLastZxid <= maxCommittedLog) {
    if (isRuleOff(switches, 'fix-1154')) return plan(planUncheckedDiff(input));
    return plan(planFromHistory(input, input.committedLog, 'the committed log in memory'));
  }
  if (peerLastZxid < minCommittedLog && input.txnLogSyncEnabled) {
    return { kind: 'readTxnLog', fromZxid: peerLastZxid };
  }
  return plan(
    snapshot(
      lastProcessedZxid,
      peerLastZxid < minCommittedLog
        ? `it is behind ${zxidToString(minCommittedLog)}, where the committed log begins, and the log on disk may not be used (snapshotSizeFactor)`
        : `it is at the beginning of epoch ${epochOf(peerLastZxid)}, and the leader has no transactions from that epoch`,
    ),
  );
}

/**
 * Decides with the contents of the log on disk. `logged` is oldest first and begins at or before
 * the learner's last transaction.
 */
export function planFromTxnLog(input: SyncInput, logged: readonly CommittedProposal[]): SyncPlan {
  const { minCommittedLog } = committedRange(input);
  // Joins two ordered lists: the log on disk up to the start of the committed log, then the
  // committed log.
  const olderCount = logged.findIndex(({ zxid }) => zxid > minCommittedLog);
  const older = olderCount < 0 ? logged : logged.slice(0, olderCount);
  const lastOlder = older.at(-1);
  if (lastOlder === undefined || lastOlder.zxid < minCommittedLog) {
    return snapshot(
      input.lastProcessedZxid,
      `there is a gap between the log on disk and the committed log, which begins at ${zxidToString(minCommittedLog)}`,
    );
  }
  const history = older.concat(input.committedLog);
  return planFromHistory(input, history, 'the log on disk and the committed log');
}

/** Falls back to SNAP when the log on disk cannot be used. */
export function planWithoutTxnLog(
  { peerLastZxid, lastProcessedZxid }: SyncInput,
  problem: Exclude<LoggedHistory, { readonly kind: 'proposals' }>,
): SyncPlan {
  return snapshot(lastProcessedZxid, describeUnusableLog(problem, peerLastZxid));
}

function describeUnusableLog(
  problem: Exclude<LoggedHistory, { readonly kind: 'proposals' }>,
  peerLastZxid: Zxid,
): string {
  const learner = zxidToString(peerLastZxid);
  switch (problem.kind) {
    case 'beginsLater':
      return problem.firstZxid === null
        ? `it is at ${learner}, and the log on disk is empty`
        : `it is at ${learner}, and the log on disk begins later, at ${zxidToString(problem.firstZxid)}`;
    case 'tooLarge':
      return `it is at ${learner}, and the log after that (${kilobytes(problem.sizeBytes)}) is larger than snapshotSizeFactor allows (${kilobytes(problem.limitBytes)})`;
    case 'gap':
      return `it is at ${learner}, and the log on disk has a gap after ${zxidToString(problem.afterZxid)}`;
    case 'damaged':
      return `it is at ${learner}, and the log on disk is damaged`;
    default:
      return unreachable(problem);
  }
}

const kilobytes = (bytes: number): string => `${Math.ceil(bytes / 1000)} kB`;

/**
 * Chooses DIFF if the history contains the learner's last transaction, otherwise TRUNC to the
 * closest earlier one.
 */
function planFromHistory(
  input: SyncInput,
  history: readonly CommittedProposal[],
  source: string,
): SyncPlan {
  const { peerLastZxid, lastProcessedZxid, maxProposalBytes } = input;
  const { maxCommittedLog } = committedRange(input);
  const { common, proposals, gap, largest } = split(history, peerLastZxid);
  const lastQueuedZxid = proposals.at(-1)?.zxid ?? peerLastZxid;
  const next = proposals[0];

  if (largest !== null && largest.bytes.length > maxProposalBytes) {
    return snapshot(
      lastProcessedZxid,
      `transaction ${zxidToString(largest.zxid)} has ${largest.bytes.length} bytes, but jute.maxbuffer allows only ${maxProposalBytes}`,
    );
  }
  if (common === peerLastZxid || isNewEpochZxid(peerLastZxid)) {
    const found = next === undefined ? null : (gapBetween(peerLastZxid, next.zxid) ?? gap);
    if (found !== null) return snapshot(lastProcessedZxid, found);
    return {
      sync: 'DIFF',
      opZxid: maxCommittedLog,
      proposals,
      lastQueuedZxid,
      cause: 'prefix',
      reason: `its last transaction is in ${source}`,
    };
  }
  if (common === null || next === undefined) {
    return snapshot(lastProcessedZxid, `its last transaction is not in ${source}`);
  }
  if (epochOf(next.zxid) !== epochOf(peerLastZxid)) {
    const reason =
      'it has transactions of an older epoch that the leader lacks, and TRUNC cannot cross an epoch';
    return { ...snapshot(lastProcessedZxid, reason), cause: 'uncommitted' };
  }
  if (gap !== null) return snapshot(lastProcessedZxid, gap);
  return {
    sync: 'TRUNC+DIFF',
    opZxid: common,
    proposals,
    lastQueuedZxid,
    cause: 'uncommitted',
    reason: `it has transactions after ${zxidToString(common)} that the leader lacks`,
  };
}

/** Before ZOOKEEPER-1154, nothing checked that the learner's last transaction is in the history. */
function planUncheckedDiff(input: SyncInput): SyncPlan {
  const { maxCommittedLog } = committedRange(input);
  return {
    sync: 'DIFF',
    opZxid: maxCommittedLog,
    proposals: split(input.committedLog, input.peerLastZxid).proposals,
    lastQueuedZxid: maxCommittedLog,
    reason: 'its last zxid is within the range of the committed log',
  };
}

interface SplitHistory {
  /** The last transaction in the history up to the learner's own last one. */
  readonly common: Zxid | null;
  /** The transactions the learner lacks. */
  readonly proposals: readonly CommittedProposal[];
  /** The first gap among them. */
  readonly gap: string | null;
  /** The largest of them. */
  readonly largest: CommittedProposal | null;
}

/**
 * Splits the history at the learner's last zxid, dropping duplicates. It makes a single pass,
 * because there may be 100,000 transactions.
 */
function split(history: readonly CommittedProposal[], peerLastZxid: Zxid): SplitHistory {
  const proposals: CommittedProposal[] = [];
  let common: Zxid | null = null;
  let last: Zxid | null = null;
  let gap: string | null = null;
  let largest: CommittedProposal | null = null;
  for (const proposal of history) {
    const { zxid } = proposal;
    if (last !== null && zxid <= last) continue;
    if (proposals.length === 0 && zxid <= peerLastZxid) {
      common = zxid;
    } else {
      if (proposals.length > 0 && last !== null) gap ??= gapBetween(last, zxid);
      proposals.push(proposal);
      if (largest === null || proposal.bytes.length > largest.bytes.length) largest = proposal;
    }
    last = zxid;
  }
  return { common, proposals, gap, largest };
}

/** For an empty committed log, both ends are the last processed zxid, as in 3.8. */
function committedRange(input: SyncInput): {
  minCommittedLog: Zxid;
  maxCommittedLog: Zxid;
} {
  return {
    minCommittedLog: input.committedLog[0]?.zxid ?? input.lastProcessedZxid,
    maxCommittedLog: input.committedLog.at(-1)?.zxid ?? input.lastProcessedZxid,
  };
}

/** Describes a gap within an epoch, or returns null. A history with a gap must not be sent. */
function gapBetween(previous: Zxid, zxid: Zxid): string | null {
  if (zxid - previous === 1n) return null;
  if (epochOf(zxid) !== epochOf(previous) || isNewEpochZxid(previous)) return null;
  return `there is a gap in the history between ${zxidToString(previous)} and ${zxidToString(zxid)}`;
}

function snapshot(lastProcessedZxid: Zxid, reason: string): SyncPlan {
  return {
    sync: 'SNAP',
    opZxid: lastProcessedZxid,
    proposals: [],
    lastQueuedZxid: lastProcessedZxid,
    reason,
  };
}

/**
 * Whether the zxid is (e,0): a new epoch without a known transaction. Such a zxid is never
 * truncated.
 */
const isNewEpochZxid = (zxid: Zxid): boolean => counterOf(zxid) === 0n;

const plan = (value: SyncPlan): SyncDecision => ({ kind: 'plan', plan: value });
