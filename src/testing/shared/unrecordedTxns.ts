/**
 * Adds a step wherever a report lacks transactions. A page's own writes pass no tap, and under load the servers' events are
 * only a sample. The zxids of an epoch have no holes, so they show how many are missing. Pure.
 */

import { ErrorCode } from '../../core/wire/errorCodes.ts';
import { counterOf, epochOf, sessionId, zxid as asZxid } from '../../core/wire/ids.ts';
import { type ClientStep, isWrite } from './clientStep.ts';
import type { Link } from './missingTxns.ts';

/** The counter before that of an epoch's start, which stands for an unknown end of the epoch before. */
const UNKNOWN_COUNTER = 0xffff_ffffn;

interface Hole {
  readonly after: bigint;
  readonly txnCount: number;
  /** It was over by then. */
  readonly timeMs: number;
}

/** The last zxid that a step has seen, or 0. A read-only server's may never be committed. */
const findSeenZxid = (step: ClientStep): bigint =>
  'zxid' in step && !(step.kind === 'call' && step.isReadOnly) ? (step.zxid ?? 0n) : 0n;

/** The transactions of the steps. A write that a server has refused by itself has none, and replies with an old zxid. */
function listOwnTxns(steps: readonly ClientStep[]): readonly Link[] {
  let last = 0n;
  return steps.flatMap((step): Link[] => {
    const zxid = findSeenZxid(step);
    const isTxn = isWrite(step)
      ? step.error === ErrorCode.Ok || zxid > last
      : step.kind === 'ended' || step.kind === 'reaped';
    if (zxid > last) last = zxid;
    return isTxn && zxid > 0n ? [{ zxid, follows: zxid - 1n, timeMs: step.timeMs }] : [];
  });
}

/** A lower bound if an epoch has ended in between. */
function countBetween(after: bigint, last: bigint): number {
  if (last <= after || counterOf(asZxid(last)) === UNKNOWN_COUNTER) return 0;
  const isSameEpoch = epochOf(asZxid(after)) === epochOf(asZxid(last));
  return Number(isSameEpoch ? last - after : counterOf(asZxid(last)));
}

/**
 * `steps` are in order. `known` has the epochs' starts, the transactions that need no step, and links that only show how far
 * the servers had come. Holes that began before `fromMs` are left out.
 */
export function withUnrecordedTxns(
  steps: readonly ClientStep[],
  known: readonly Link[],
  fromMs: number,
): readonly ClientStep[] {
  const seen = steps.reduce<ClientStep | undefined>(
    (most, step) => (most === undefined || findSeenZxid(step) > findSeenZxid(most) ? step : most),
    undefined,
  );
  const links = [
    ...known,
    ...listOwnTxns(steps),
    ...(seen === undefined ? [] : [reached(findSeenZxid(seen), seen.timeMs)]),
  ].sort((one, other) => Number(one.zxid - other.zxid) || Number(one.follows - other.follows));
  const holes = links
    .flatMap(({ follows, timeMs }, at): Hole[] => {
      const previous = links[at - 1];
      if (previous === undefined || previous.zxid === 0n || previous.timeMs < fromMs) return [];
      const txnCount = countBetween(previous.zxid, follows);
      return txnCount === 0 ? [] : [{ after: previous.zxid, txnCount, timeMs }];
    })
    .reverse();
  const joined: ClientStep[] = [];
  /** A hole stands above the first step that has seen any of it. */
  const addHolesBefore = (zxid: bigint | number, untilMs: number): void => {
    for (let hole = holes.at(-1); hole !== undefined && hole.after < zxid; hole = holes.at(-1)) {
      holes.pop();
      const timeMs = Math.max(Math.min(hole.timeMs, untilMs), joined.at(-1)?.timeMs ?? -Infinity);
      joined.push({ kind: 'unrecorded', timeMs, session: sessionId(0n), txnCount: hole.txnCount });
    }
  };
  for (const step of steps) {
    addHolesBefore(findSeenZxid(step), step.timeMs);
    joined.push(step);
  }
  addHolesBefore(Infinity, Infinity);
  return joined;
}

/** Says that this zxid had been committed by then, but not what it was. */
export const reached = (zxid: bigint, timeMs: number): Link => ({ zxid, follows: zxid, timeMs });
