/**
 * Estimates the offsets between the servers' clocks from votes, sessions and synchronizations that
 * appear in two logs. The bounds follow from the fact that a message cannot arrive before it was
 * sent. Pure.
 */

import { groupBy } from './causes/grouping.ts';
import type { ServerClock } from './incident.ts';
import type { ServerLane, FactWithFile } from './lanes.ts';

/**
 * Width of the range assumed for a clock offset when the logs show messages in only one direction.
 */
const FASTEST_MS = 500;
/**
 * Messages in only one direction give just one bound on a clock offset, so the other bound is a
 * guess. Such a range is ranked as if it were this wide. A quick exchange in both directions then
 * takes precedence.
 */
const ONE_WAY_WIDTH_MS = 2_000;
/** The longest time that a partition or a pause is assumed to hold a message. Time zones differ by more. */
const MAX_DELAY_MS = 600_000;
/** A line is written slightly after its event, so smaller differences are noise. */
const LINE_DELAY_MS = 300;
/** All servers log a new session within this time of each other, even on busy machines. */
const SHARED_MS = 1_500;
/** Each clock is compared with at most this many others, since comparing all pairs of many logs takes too long. */
const MAX_REFERENCE_COUNT = 16;

/** Bounds on how far one clock is ahead of another. */
interface Limits {
  readonly fromMs: number;
  readonly toMs: number;
  /**
   * Set if only messages in one direction were used. It names the bound that those messages prove;
   * the other bound is a guess.
   */
  readonly onlyProven?: 'from' | 'to';
  /**
   * The apparent clock offset may really be a network delay. Any other evidence therefore ranks
   * higher.
   */
  readonly mayBeDelay?: boolean;
}

function widthOf({ fromMs, toMs, onlyProven, mayBeDelay }: Limits): number {
  if (mayBeDelay === true) return Number.MAX_VALUE;
  return onlyProven === undefined ? toMs - fromMs : ONE_WAY_WIDTH_MS;
}

/**
 * Whether `limits` should replace the current estimate. Normally the narrower range wins. If both
 * come from messages in one direction only, `limits` wins when the current estimate is impossible:
 * a message would have arrived before it was sent.
 */
function isBetter(limits: Limits, own: Estimate, known: Estimate): boolean {
  if (limits.onlyProven === undefined || own.widthMs !== ONE_WAY_WIDTH_MS)
    return widthOf(limits) < own.widthMs;
  const aheadMs = known.clock.offsetMs - own.clock.offsetMs;
  return limits.onlyProven === 'from' ? aheadMs < limits.fromMs : aheadMs > limits.toMs;
}

/** One server's side of an event that appears in two logs; see `marksOf`. */
interface Mark {
  readonly key: string;
  /** `both` marks an event that all servers log at nearly the same time. */
  readonly end: 'sent' | 'received' | 'both';
  readonly timeMs: number;
}

/**
 * Returns the clock of each server. Offsets in `chosen`, set by the user, override the estimates.
 */
export function estimateClocks(
  lanes: readonly ServerLane[],
  chosen: Readonly<Record<number, number>>,
): ReadonlyMap<number, ServerClock> {
  const clocks = new Map<number, ServerClock>();
  // If two servers share an id, lines that name it are ambiguous.
  const unique = groupBy(lanes, ({ myid }) => myid).filter((own) => own.length === 1);
  const marks = new Map(unique.map(([lane]) => [lane.server, marksOf(lane)]));
  let waiting = lanes.map(({ server }, at): Estimate => ({
    server,
    widthMs: Infinity,
    clock:
      at === 0
        ? { offsetMs: 0, uncertaintyMs: 0, source: 'reference' }
        : { offsetMs: 0, uncertaintyMs: null, source: 'assumed' },
  }));
  while (waiting.length > 0 && clocks.size < MAX_REFERENCE_COUNT) {
    const next = waiting.reduce((best, each) => (each.widthMs < best.widthMs ? each : best));
    clocks.set(next.server, next.clock);
    waiting = waiting.filter((each) => each !== next).map((each) => refine(each, next, marks));
  }
  for (const { server, clock } of waiting) clocks.set(server, clock);
  for (const [server, offsetMs] of Object.entries(chosen)) {
    if (clocks.has(Number(server))) {
      clocks.set(Number(server), { offsetMs, uncertaintyMs: null, source: 'chosen' });
    }
  }
  return clocks;
}

/** A server's clock, from the tightest bounds found so far. */
interface Estimate {
  readonly server: number;
  readonly clock: ServerClock;
  readonly widthMs: number;
}

function refine(
  own: Estimate,
  known: Estimate,
  marks: ReadonlyMap<number, readonly Mark[]>,
): Estimate {
  const limits = limitsBetween(marks.get(known.server) ?? [], marks.get(own.server) ?? []);
  if (limits === null || !isBetter(limits, own, known)) return own;
  // Assume that the clocks agree unless the bounds exclude an offset of zero.
  const isEqual = limits.fromMs <= 0 && limits.toMs >= 0;
  const aheadMs = isEqual ? 0 : (limits.fromMs + limits.toMs) / 2;
  const ownMs = Math.max(limits.toMs - aheadMs, aheadMs - limits.fromMs);
  return {
    server: own.server,
    widthMs: widthOf(limits),
    clock: {
      offsetMs: Math.round(known.clock.offsetMs - aheadMs),
      uncertaintyMs: Math.round((known.clock.uncertaintyMs ?? 0) + ownMs),
      source: 'estimated',
    },
  };
}

/** Bounds how far the clock of `other` is ahead of `known`. Returns null if they share no event. */
function limitsBetween(known: readonly Mark[], other: readonly Mark[]): Limits | null {
  const sent = limitsOfSent(known, other);
  const shared = limitsOfShared(known, other);
  if (sent === null || shared === null) return sent ?? shared;
  return widthOf(sent) <= widthOf(shared) ? sent : shared;
}

function limitsOfSent(known: readonly Mark[], other: readonly Mark[]): Limits | null {
  const [outgoing, incoming] = [messagesBetween(known, other), messagesBetween(other, known)];
  const toMs = (outgoing[0]?.lagMs ?? Infinity) + LINE_DELAY_MS;
  const fromMs = -(incoming[0]?.lagMs ?? Infinity) - LINE_DELAY_MS;
  if (toMs === Infinity && fromMs === -Infinity) return null;
  // Wide bounds mean that the messages in one direction were delayed. The midpoint would then be
  // off by half of that delay, so use only the direction that was not delayed.
  const isOnlyPrompt = (messages: readonly Message[], opposite: readonly Message[]): boolean =>
    toMs - fromMs > ONE_WAY_WIDTH_MS && werePrompt(messages) && !werePrompt(opposite);
  if (toMs === Infinity || isOnlyPrompt(incoming, outgoing)) {
    const mayBeDelay = mayHaveBeenHeld(incoming);
    return { fromMs, toMs: mayBeDelay ? 0 : fromMs + FASTEST_MS, onlyProven: 'from', mayBeDelay };
  }
  if (fromMs === -Infinity || isOnlyPrompt(outgoing, incoming)) {
    const mayBeDelay = mayHaveBeenHeld(outgoing);
    return { fromMs: mayBeDelay ? 0 : toMs - FASTEST_MS, toMs, onlyProven: 'to', mayBeDelay };
  }
  return fromMs <= toMs ? { fromMs, toMs } : { fromMs: toMs, toMs: fromMs };
}

/**
 * Whether the messages' lag may be a network delay and not a clock offset. For example, a vote that
 * a partition held for 20 s looks like an offset of 20 s.
 */
function mayHaveBeenHeld(messages: readonly Message[]): boolean {
  const lagMs = messages[0]?.lagMs ?? 0;
  return lagMs > ONE_WAY_WIDTH_MS && lagMs <= MAX_DELAY_MS && !werePrompt(messages);
}

/**
 * Whether there is evidence that the network did not delay the fastest messages. Two things count.
 * One is a synchronization message, because it answers a handshake that has just succeeded. The
 * other is the same lag at two different times, because delayed messages would arrive together.
 */
function werePrompt(messages: readonly Message[]): boolean {
  const [fastest] = messages;
  if (fastest === undefined) return false;
  return messages.some(
    ({ lagMs, receivedMs, isSync }) =>
      lagMs - fastest.lagMs <= FASTEST_MS &&
      (isSync || Math.abs(receivedMs - fastest.receivedMs) > ONE_WAY_WIDTH_MS),
  );
}

/** Uses the median difference, since a busy or paused server logs some events much later. */
function limitsOfShared(known: readonly Mark[], other: readonly Mark[]): Limits | null {
  const times = firstTimes(known, 'both');
  const aheadMs = [...firstTimes(other, 'both')]
    .map(([key, timeMs]) => timeMs - (times.get(key) ?? NaN))
    .filter((each) => !Number.isNaN(each))
    .sort((one, another) => one - another);
  const middleMs = aheadMs[Math.floor(aheadMs.length / 2)];
  if (middleMs === undefined) return null;
  return { fromMs: middleMs - SHARED_MS, toMs: middleMs + SHARED_MS };
}

interface Message {
  readonly isSync: boolean;
  readonly receivedMs: number;
  /** The receiver's timestamp minus the sender's: the time in transit plus the clock offset. */
  readonly lagMs: number;
}

/** Returns the messages that appear in both logs, the fastest first. */
function messagesBetween(from: readonly Mark[], to: readonly Mark[]): readonly Message[] {
  const sent = firstTimes(from, 'sent');
  return [...firstTimes(to, 'received')]
    .flatMap(([key, receivedMs]) => {
      const sentMs = sent.get(key);
      return sentMs === undefined
        ? []
        : { isSync: key.startsWith('sync'), receivedMs, lagMs: receivedMs - sentMs };
    })
    .sort((one, another) => one.lagMs - another.lagMs);
}

/**
 * Returns the earliest time for each message. A vote can be sent many times, but its first arrival
 * cannot precede its first sending.
 */
function firstTimes(marks: readonly Mark[], wanted: Mark['end']): ReadonlyMap<string, number> {
  const times = new Map<string, number>();
  for (const { key, end, timeMs } of marks) {
    if (end === wanted && !times.has(key)) times.set(key, timeMs);
  }
  return times;
}

function marksOf({ facts, myid }: ServerLane): readonly Mark[] {
  // Ignore messages sent before the log's first election, since they may be retransmissions.
  const fromMs = facts.find(({ event }) => event.type === 'electionStarted')?.timeMs ?? Infinity;
  const marks = facts.flatMap((fact) => {
    const mark = markOf(fact, myid);
    return mark === null || (mark.end === 'sent' && mark.timeMs < fromMs) ? [] : mark;
  });
  // An idle learner can sync to the same zxid with several leaders, and its log does not name the
  // leader. Drop such ambiguous marks.
  const syncCounts = new Map<string, number>();
  for (const { key, end } of marks) {
    if (end === 'received' && key.startsWith('sync'))
      syncCounts.set(key, (syncCounts.get(key) ?? 0) + 1);
  }
  return marks.filter(({ key }) => (syncCounts.get(key) ?? 0) <= 1);
}

function markOf({ event, timeMs }: FactWithFile, myid: number | null): Mark | null {
  switch (event.type) {
    case 'vote': {
      if (event.state !== 'LOOKING') return null;
      const { peer, round, vote } = event;
      const key = `vote ${peer} ${round} ${vote.leader} ${vote.zxid} ${vote.peerEpoch}`;
      // A server also sends its vote to itself. So the line about receiving its own vote shows when
      // the vote was sent.
      return { key, end: Number(peer) === myid ? 'sent' : 'received', timeMs };
    }
    case 'syncSent':
      if (event.learner === null) return null;
      return { key: `sync ${event.learner} ${event.sync} ${event.zxid}`, end: 'sent', timeMs };
    case 'syncReceived':
      return { key: `sync ${myid} ${event.sync} ${event.zxid}`, end: 'received', timeMs };
    case 'sessionOpened':
      return { key: `session ${event.sessionId}`, end: 'both', timeMs };
    default:
      return null;
  }
}
