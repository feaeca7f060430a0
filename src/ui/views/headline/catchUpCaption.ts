/** Says by which method a server has caught up, and what it received or rolled back. Every tab can, from the events. Pure. */

import { epochOf } from '../../../core/wire/ids.ts';
import { OpCode } from '../../../core/wire/opCodes.ts';
import { findPrevious } from '../../../events/txns/logRuns.ts';
import { methodOf, type SyncChosen } from '../../../events/state/serverFacts.ts';
import type { ClusterSnapshot } from '../../snapshot/clusterSnapshot.ts';
import type { Leading } from '../../snapshot/situation.ts';
import { nameWrite } from './writeNames.ts';

export interface CatchUpText {
  readonly sid: number;
  readonly method: string;
  /** What became of the writes. Empty if only sessions were concerned. */
  readonly effect: string;
  /** A rollback, or a catch-up that this tab has staged, matters more than who leads. */
  readonly isMainNews: boolean;
  readonly why: string;
}

export const isRollback = (sync: SyncChosen): boolean =>
  methodOf(sync) === 'TRUNC' || sync.cause === 'uncommitted';

/** Null if no server has had anything to catch up with since the last write. */
export function describeCatchUp(
  { leader, followers }: Leading,
  snapshot: ClusterSnapshot,
): CatchUpText | null {
  const sync = leader.facts.catchUp;
  const sid = Number(sync?.learner);
  if (sync === null || !followers.some((one) => one.sid === sid)) return null;
  const { lastWrite } = snapshot.picture;
  if (lastWrite !== null && epochOf(lastWrite) === leader.epoch && lastWrite > sync.leaderZxid)
    return null;
  const { action, step } = snapshot.room?.progress ?? {};
  const wanted =
    step === 'result' && action?.kind === 'catchUp' && action.learner === sid
      ? action.method
      : null;
  const method = methodOf(sync);
  if (wanted === null && method === 'DIFF' && sync.proposalCount === 0) return null;
  const isOther = wanted !== null && wanted !== method;
  const effect = isRollback(sync)
    ? describeRollback(sync, snapshot)
    : describeReceipt(sync, snapshot.labels);
  const hasDiverged = method === 'SNAP' && isRollback(sync);
  return {
    sid,
    method: isOther
      ? `Server ${sid} caught up by ${method}, and not by ${wanted}.`
      : `Server ${sid} caught up by ${method}.`,
    effect: isOther && hasDiverged ? `${nameDivergence(sync, snapshot)} ${effect}` : effect,
    isMainNews: wanted !== null || (isRollback(sync) && effect !== ''),
    why: hasDiverged
      ? `${nameDivergence(sync, snapshot)} The two logs then differed across two epochs. TRUNC cannot cross an epoch, so the leader sent a copy of its whole tree (SNAP).`
      : 'A server that joins tells the leader its last zxid. The leader sends the transactions after it (DIFF), has it drop those that were never committed (TRUNC), or sends a snapshot (SNAP). Only then may the server answer clients.',
  };
}

function describeReceipt(
  { sync, recentTxns = [], learnerZxid }: SyncChosen,
  labels: ClusterSnapshot['labels'],
): string {
  const writes = recentTxns.flatMap(({ zxid, path }) =>
    zxid > learnerZxid && path !== null ? (labels.findEffect(zxid) ?? []) : [],
  );
  const last = writes.at(-1);
  if (last === undefined) return '';
  if (sync === 'SNAP') return `The snapshot includes ${nameWrite(last)}.`;
  return writes.length === 1
    ? `It received ${nameWrite(last)}.`
    : `It received the writes that it had missed, up to ${nameWrite(last)}.`;
}

function describeRollback(sync: SyncChosen, { txnLogs, labels }: ClusterSnapshot): string {
  const removed = txnLogs.logs.get(Number(sync.learner))?.removed ?? [];
  // A leader that is cut off also logs the expiry of sessions, after the user's write.
  let zxid: SyncChosen['learnerZxid'] | null = sync.learnerZxid;
  while (zxid !== null && labels.find(zxid)?.session) zxid = findPrevious(removed, zxid);
  if (zxid === null) return describeReceipt(sync, labels);
  const write = labels.findEffect(zxid);
  return write === null
    ? 'It rolled back a transaction that was never committed.'
    : `It rolled back ${nameWrite(write)}, which was never committed.`;
}

/** Names a transaction that the leader had committed in a later epoch than the learner's last. */
function nameDivergence(
  { recentTxns = [], learnerZxid }: SyncChosen,
  { picture, labels }: ClusterSnapshot,
): string {
  const first = recentTxns.find(({ zxid }) => epochOf(zxid) > epochOf(learnerZxid));
  const write = first?.path ? labels.findEffect(first.zxid) : null;
  if (write !== null) return `The new leader had already committed ${nameWrite(write)}.`;
  if (first?.txnType === OpCode.createSession)
    return 'The new leader had already committed a new session.';
  if (first?.txnType !== OpCode.closeSession)
    return 'The new leader had already committed a transaction.';
  return picture.facts.hasExpiry
    ? 'The new leader had already committed the expiry of a session.'
    : 'The new leader had already committed the end of a session.';
}
