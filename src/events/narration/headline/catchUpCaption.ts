/**
 * Describes how a server caught up, and what it received or rolled back. This needs only the events, so it works in
 * every tab. Pure.
 */

import { epochOf } from '../../../core/wire/ids.ts';
import { OpCode } from '../../../core/wire/opCodes.ts';
import { joinSentences } from '../words/sentence.ts';
import type { DroppedWrites } from '../../model/writes/writes.ts';
import { findRun, isTxnZxid } from '../../model/writes/logRuns.ts';
import { methodOf, type SyncChosen } from '../../model/servers/serverFacts.ts';
import type { ClusterSnapshot } from '../../model/snapshot/clusterSnapshot.ts';
import type { Leading } from '../../model/snapshot/situation.ts';
import type { Caption } from './caption.ts';
import { isOneWrite, nameDropped, nameWrite } from './writeNames.ts';

export interface CatchUpText {
  readonly sid: number;
  readonly method: string;
  /** What happened to the writes. Empty if only session transactions were involved. */
  readonly effect: string;
  /**
   * `method` and `effect` in one text, for a headline that also reports something else. A rollback
   * is shortened to fit one line.
   */
  readonly brief: string;
  /**
   * Whether the headline should put the catch-up before who leads. True if a known write was rolled
   * back, or if this tab staged the catch-up. The rollback of an unknown transaction does not
   * count, because that is usually a session transaction.
   */
  readonly isMainNews: boolean;
  readonly why: string;
}

export const isRollback = (sync: SyncChosen): boolean =>
  methodOf(sync) === 'TRUNC' || sync.cause === 'uncommitted';

/** Whether the learner's log ended with a transaction that is lost. */
const hadLostTxn = ({ learnerZxid }: SyncChosen, { writes, atMs }: ClusterSnapshot): boolean =>
  isTxnZxid(learnerZxid) && writes.writeAt(learnerZxid, atMs).fate.kind === 'lost';

/**
 * Describes a server that has just rejoined, as after a partition, and rolled back a known write. Returns null if there
 * is none.
 */
export function describeLostWrite(
  situation: Leading,
  snapshot: ClusterSnapshot,
): Pick<Caption, 'title' | 'detail' | 'sids' | 'why'> | null {
  const text = findLostWrite(situation, snapshot);
  return text && { title: text.method, detail: text.effect, sids: [text.sid], why: text.why };
}

/** Whether a server that has just rejoined has rolled back a lost write to that znode. */
export const wasRolledBack = (path: string, snapshot: ClusterSnapshot): boolean =>
  snapshot.picture.facts.recentSyncs.some((sync) =>
    listDropped(sync, snapshot).writes.some(
      ({ label, fate }) => label?.path === path && fate.kind === 'lost' && fate.isRolledBack,
    ),
  );

export function findLostWrite(situation: Leading, snapshot: ClusterSnapshot): CatchUpText | null {
  for (const sync of snapshot.picture.facts.recentSyncs) {
    // Consider only learners whose last write is known to be lost. A rollback alone does not prove
    // that: after the loss of a majority's disks, even a committed write can be dropped.
    if (!hadLostTxn(sync, snapshot)) continue;
    const text = describeCatchUp(situation, snapshot, sync);
    if (text?.isMainNews === true) return text;
  }
  return null;
}

/** Describes the latest catch-up. Returns null if no server has had to catch up since the last write. */
export function describeCatchUp(
  { leader, followers }: Leading,
  snapshot: ClusterSnapshot,
  sync = leader.facts.catchUp,
): CatchUpText | null {
  const sid = Number(sync?.learner);
  // The leader chooses DIFF, TRUNC or SNAP before the learner has received or dropped anything. So
  // check that the learner has finished.
  const hasCaughtUp = followers.some((one) => one.sid === sid && (one.isSynced || one.serving));
  if (sync === null || !hasCaughtUp) return null;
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

  // The leader's choice does not always reveal a rollback. If the learner's epoch is no longer in
  // the leader's memory, the leader sends a snapshot without comparing the logs. So also check
  // whether the learner's last write was lost.
  const isLost = hadLostTxn(sync, snapshot);
  const hasRolledBack = isLost || isRollback(sync);
  const dropped = hasRolledBack ? listDropped(sync, snapshot) : null;
  const name = dropped && nameDropped(dropped);
  const hasDropped = dropped !== null && dropped.writes.length > 0;
  const effect = hasDropped ? describeRollback(dropped, isLost) : describeReceipt(sync, snapshot);
  const namesWrite = hasDropped ? name !== null : effect !== '';
  const hasDiverged = method === 'SNAP' && isRollback(sync);
  return {
    sid,
    method: isOther
      ? `Server ${sid} caught up by ${method}, and not by ${wanted}.`
      : `Server ${sid} caught up by ${method}.`,
    effect: isOther && hasDiverged ? `${nameDivergence(sync, snapshot)} ${effect}` : effect,
    brief:
      isLost && name !== null
        ? `Server ${sid} rolled back ${name} (${method}).`
        : joinSentences(`Server ${sid} caught up by ${method}.`, effect),
    isMainNews: wanted !== null || (hasRolledBack && namesWrite),
    why: hasDiverged
      ? `${nameDivergence(sync, snapshot)} The two logs then differed across two epochs. TRUNC cannot cross an epoch, so the leader sent a copy of its whole tree (SNAP).`
      : 'A server that joins tells the leader its last zxid. The leader sends the transactions after it (DIFF), has it drop those that the leader lacks (TRUNC), or sends a snapshot (SNAP). Only then may the server answer clients.',
  };
}

function describeReceipt(
  { sync, recentTxns = [], learnerZxid }: SyncChosen,
  snapshot: ClusterSnapshot,
): string {
  const writes = recentTxns.flatMap(({ zxid, path }) =>
    zxid > learnerZxid && path !== null
      ? (snapshot.writes.writeAt(zxid, snapshot.atMs).effect ?? [])
      : [],
  );
  const last = writes.at(-1);
  if (last === undefined) return '';
  if (sync === 'SNAP') return `The snapshot includes ${nameWrite(last)}.`;
  return writes.length === 1
    ? `It received ${nameWrite(last)}.`
    : `It received the writes that it had missed, up to ${nameWrite(last)}.`;
}

/**
 * Lists the writes that the learner dropped. Leaves out the session expiries that a cut-off leader logs after the
 * user's write.
 */
function listDropped(sync: SyncChosen, { txnLogs, writes }: ClusterSnapshot): DroppedWrites {
  const { learner, learnerZxid: last } = sync;
  const removed = txnLogs.logs.get(Number(learner))?.removed ?? [];
  // Identify the write by its time as well, because the leader may have reused its zxid for another
  // write.
  const writtenMs = findRun(removed, last)?.writtenMs ?? Infinity;
  return writes.listDropped(
    last,
    writtenMs,
    isRollback(sync) ? [...removed, { first: last, last, writtenMs }] : [],
  );
}

function describeRollback(dropped: DroppedWrites, isLost: boolean): string {
  const name = nameDropped(dropped) ?? 'a transaction';
  if (!isLost) return `It dropped ${name}.`;
  if (!dropped.writes.every(({ wasNeverCommitted }) => wasNeverCommitted))
    return `It rolled back ${name}.`;
  return isOneWrite(dropped)
    ? `It rolled back ${name}, which was never committed.`
    : `It rolled back ${name}. They were never committed.`;
}

/**
 * Returns a sentence about where the logs diverged. It names the leader's first recent transaction
 * from a later epoch than the learner's last zxid.
 */
function nameDivergence(
  { recentTxns = [], learnerZxid }: SyncChosen,
  { picture, writes, atMs }: ClusterSnapshot,
): string {
  const first = recentTxns.find(({ zxid }) => epochOf(zxid) > epochOf(learnerZxid));
  const write = first?.path ? writes.writeAt(first.zxid, atMs).effect : null;
  if (write !== null) return `The new leader had already committed ${nameWrite(write)}.`;
  if (first?.txnType === OpCode.createSession)
    return 'The new leader had already committed a new session.';
  if (first?.txnType !== OpCode.closeSession)
    return 'The new leader had already committed a transaction.';
  return picture.facts.hasExpiry
    ? 'The new leader had already committed the expiry of a session.'
    : 'The new leader had already committed the end of a session.';
}
