/**
 * Puts steps in an order in which they can have happened. Transactions stand in order of zxid, at the time of their commit.
 * Every other step gets a time between them, so that sorting by time, as a player does, keeps the order. Pure.
 */

import { countLeading } from '../../core/base/binarySearch.ts';
import { ErrorCode } from '../../core/wire/errorCodes.ts';
import type { Call } from './clientLog.ts';
import { type ClientStep, isWrite, listChangedKeys, listReadKeys } from './clientStep.ts';
import type { FindLatencyMs } from './latencies.ts';
import { WRITES } from './writeRequests.ts';

const NO_ZXID = -1n;
/** The order of the steps with one time and one zxid. */
const [TRANSACTION, NOTIFICATION, OTHER] = [0, 1, 2];
/** How long after its commit a write may stand, if no client has seen it by then. A line shows tenths of a second. */
const MAX_DEFERRAL_MS = 100;

/** At this time, the transactions up to this zxid had been committed. */
interface Moment {
  readonly zxid: bigint;
  readonly timeMs: number;
}

interface Place extends Moment {
  readonly step: ClientStep;
  readonly rank: number;
}

/** `commits` may be a sample, or empty. Times are then less exact. */
export function orderSteps(
  steps: readonly ClientStep[],
  commits: readonly Moment[],
  findLatencyMs: FindLatencyMs,
): readonly ClientStep[] {
  const txns = placeTransactions(steps, commits);
  const arrived = steps.toSorted(byArrival);
  const fixed = new Map([...txns, ...placeNotes(arrived)].map((place) => [place.step, place]));
  const places = [...Map.groupBy(arrived, ({ session }) => session).values()]
    .flatMap((own) => placeNotifications(placeCalls(own, fixed, txns, findLatencyMs), txns))
    .sort(
      (one, other) =>
        one.timeMs - other.timeMs ||
        byZxid(one, other) ||
        one.rank - other.rank ||
        byArrival(one.step, other.step),
    );
  return withStaleReads(places);
}

const byZxid = (one: Moment, other: Moment): number => Number(one.zxid - other.zxid);

/** The order in which a client learned of its steps. On one connection, it is the order in which the server executed them. */
const byArrival = (one: ClientStep, other: ClientStep): number => arrivalOf(one) - arrivalOf(other);

function arrivalOf(step: ClientStep): number {
  if ('at' in step) return step.at;
  return step.kind === 'call' && step.settledAt >= 0 ? step.settledAt - 0.5 : Number.MAX_VALUE;
}

/** The index of the first moment with a greater zxid. */
const indexAfter = (moments: readonly Moment[], zxid: bigint): number =>
  countLeading(moments, (moment) => moment.zxid <= zxid);

const isAnsweredRead = (step: ClientStep): step is Call =>
  step.kind === 'call' && step.state === 'answered' && !WRITES.has(step.type);

/** Finds the first of these signs that a zxid, or a later one, was committed. */
function compareSigns(signs: readonly Moment[]): (zxid: bigint) => number {
  let firstMs = Infinity;
  const firsts = signs
    .toSorted((one, other) => byZxid(other, one))
    .map(({ zxid, timeMs }) => ({ zxid, timeMs: (firstMs = Math.min(firstMs, timeMs)) }))
    .reverse();
  return (zxid) => firsts[indexAfter(firsts, zxid - 1n)]?.timeMs ?? Infinity;
}

function listClientSigns(steps: readonly ClientStep[]): readonly Moment[] {
  return steps.flatMap((step): Moment[] => {
    if (step.kind !== 'call' && step.kind !== 'notified') return [];
    if (step.kind === 'call' && step.isReadOnly) return [];
    const timeMs = step.kind === 'call' ? step.repliedMs : step.timeMs;
    return step.zxid === null || timeMs === null ? [] : [{ zxid: step.zxid, timeMs }];
  });
}

/** A transaction's time is the first sign of its commit: a server's event, or any client's reply or notification. */
function placeTransactions(
  steps: readonly ClientStep[],
  commits: readonly Moment[],
): readonly Place[] {
  const findCommitMs = compareSigns(commits);
  const findSeenMs = compareSigns(listClientSigns(steps));
  const txns = steps
    .flatMap((step): Place[] => {
      const isTxn = step.kind === 'ended' || step.kind === 'reaped' || isWrite(step);
      if (!isTxn || step.zxid === null) return [];
      const { zxid } = step;
      const seenMs = findSeenMs(zxid);
      const knownMs = Math.min(seenMs, findCommitMs(zxid));
      if (step.kind !== 'call' || step.sentAt < 0)
        return [{ step, zxid, timeMs: knownMs, rank: TRANSACTION }];
      // A server that refuses a write by itself makes no transaction, and replies with an old zxid.
      const isRefusedAlone = step.error !== ErrorCode.Ok && (zxid <= 0n || seenMs < step.timeMs);
      if (step.isReadOnly || isRefusedAlone) return [];
      // A tab's clock may be behind the test's.
      return [{ step, zxid, timeMs: Math.max(knownMs, step.timeMs), rank: TRANSACTION }];
    })
    .sort(byZxid);
  const deferred = deferUnseen(txns, steps.filter(isAnsweredRead), findSeenMs);
  let lastMs = -Infinity;
  return txns.map((place) => {
    lastMs = Math.max(lastMs, deferred.get(place) ?? place.timeMs);
    return { ...place, timeMs: lastMs };
  });
}

/**
 * A healthy follower applies a write a moment after its commit, and answers reads without it meanwhile. If no client has
 * seen the write when such a read is sent, none can tell that it came first. It then stands below the read, which is not stale.
 */
function deferUnseen(
  txns: readonly Place[],
  reads: readonly Call[],
  findSeenMs: (zxid: bigint) => number,
): ReadonlyMap<Place, number> {
  const deferred = new Map<Place, number>();
  for (const { zxid, timeMs: sentMs } of reads) {
    const lacked = txns[indexAfter(txns, zxid ?? NO_ZXID)];
    if (lacked === undefined || sentMs >= findSeenMs(lacked.zxid)) continue;
    if (
      sentMs > (deferred.get(lacked) ?? lacked.timeMs) &&
      sentMs < lacked.timeMs + MAX_DEFERRAL_MS
    )
      deferred.set(lacked, sentMs);
  }
  return deferred;
}

/** The clock of a room's test counts whole milliseconds. In a tie, a note stands below all that any client has received. */
function placeNotes(arrived: readonly ClientStep[]): readonly Place[] {
  let zxid = NO_ZXID;
  return arrived.flatMap((step) => {
    if ('zxid' in step && step.zxid !== null && step.zxid > zxid) zxid = step.zxid;
    return step.kind === 'noted' ? { step, zxid, timeMs: step.timeMs, rank: OTHER } : [];
  });
}

/**
 * A read stands where its reply left the server, but above the first transaction that it lacks. If that was committed before
 * the read was sent, its server lagged, and it stands where it was sent.
 */
function findReadTime(call: Call, zxid: bigint, txns: readonly Place[], latencyMs: number): number {
  const { timeMs: sentMs, repliedMs, isReadOnly } = call;
  const next = indexAfter(txns, zxid);
  const seenMs = isReadOnly ? sentMs : (txns[next - 1]?.timeMs ?? sentMs);
  const leftMs = (repliedMs ?? sentMs) - latencyMs;
  return Math.max(sentMs, seenMs, Math.min(leftMs, txns[next]?.timeMs ?? Infinity));
}

/** Places the steps of one session. A step without a zxid of its own takes the one before it, so that ties keep their order. */
function placeCalls(
  own: readonly ClientStep[],
  fixed: ReadonlyMap<ClientStep, Place>,
  txns: readonly Place[],
  findLatencyMs: FindLatencyMs,
): readonly Place[] {
  let zxid = NO_ZXID;
  /** Of the connection's previous call. */
  let lastMs = -Infinity;
  return own.map((step) => {
    const place = fixed.get(step);
    if (step.kind === 'opened' || step.kind === 'resumed') lastMs = -Infinity;
    if (step.kind !== 'call') return place ?? { step, zxid, timeMs: step.timeMs, rank: OTHER };
    const hasResult = place !== undefined || step.state === 'answered';
    if (hasResult && step.zxid !== null && step.zxid >= 0n) zxid = step.zxid;
    if (place !== undefined) {
      lastMs = place.timeMs;
      return place;
    }
    const { session, timeMs: sentMs, repliedMs } = step;
    const latencyMs = findLatencyMs(session, sentMs, repliedMs ?? sentMs);
    lastMs = Math.max(lastMs, hasResult ? findReadTime(step, zxid, txns, latencyMs) : sentMs);
    return { step, zxid, timeMs: lastMs, rank: OTHER };
  });
}

/** A notification stands where it arrived, but above the calls whose replies came after it, other than its cause. */
function placeNotifications(own: readonly Place[], txns: readonly Place[]): readonly Place[] {
  const later: Place[] = [];
  return own
    .toReversed()
    .map((place) => {
      const { step } = place;
      if (step.kind === 'call' && step.state === 'answered') later.push(place);
      if (step.kind !== 'notified') return place;
      const zxid = step.zxid ?? place.zxid;
      const next = later.findLast((call) => call.rank !== TRANSACTION || call.zxid !== zxid);
      const causeMs = txns[indexAfter(txns, zxid) - 1]?.timeMs ?? -Infinity;
      const timeMs = Math.max(causeMs, Math.min(step.timeMs, next?.timeMs ?? Infinity));
      return { step, zxid, timeMs, rank: NOTIFICATION };
    })
    .reverse();
}

/** A read is stale if it lacks a transaction above it that has changed what it reads. */
function withStaleReads(places: readonly Place[]): readonly ClientStep[] {
  /** By key, in order of zxid. */
  const changes = new Map<string, Place[]>();
  return places.map(({ step, zxid, timeMs, rank }) => {
    const [lacked] = (isAnsweredRead(step) ? step.operations : [])
      .flatMap(listReadKeys)
      .map((key) => changes.get(key) ?? [])
      .flatMap((earlier) => earlier[indexAfter(earlier, zxid)] ?? [])
      .sort(byZxid);
    const placed = {
      ...step,
      timeMs,
      tappedMs: step.timeMs,
      ...(lacked && { lacks: lacked.step }),
    };
    for (const key of rank === TRANSACTION ? listChangedKeys(step) : []) {
      const earlier = changes.get(key) ?? [];
      changes.set(key, earlier);
      earlier.push({ step: placed, zxid, timeMs, rank });
    }
    return placed;
  });
}
