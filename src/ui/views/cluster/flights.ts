/** Chooses which live messages are animated and when each starts, and counts the rest. Pure. */

import type { MessageKind, MessageRow } from '../../../events/model/index.ts';
import type { Allowance } from '../../base/scheduling/frameBudget.ts';

/** How long a message is shown. It really takes a fraction of a millisecond. */
export const FLIGHT_MS = 600;
const COUNT_WINDOW_MS = 1_000;
/** A message that would have to wait longer than this for its cause is not shown. */
const MAX_WAIT_MS = 4 * FLIGHT_MS;

/** Pings are shown for this long after any other message. An idle room would otherwise animate forever. */
const PINGS_SHOWN_MS = 3_000;

export interface Flight {
  readonly row: MessageRow;
  /** Messages of one batch start in the order in which they were sent. */
  readonly startMs: number;
  /**
   * On a busy machine, how long the message stays at each of a few positions. Null if the browser
   * animates the message.
   */
  readonly stepMs: number | null;
}

export interface MessageCounts {
  readonly shownCount: number;
  readonly allCount: number;
}

/** The order of the messages of a write. */
const ORDER: Readonly<Partial<Record<MessageKind, number>>> = {
  request: 0,
  proposal: 1,
  ack: 2,
  commit: 3,
};

/** Votes and synchronization are few and matter most, so they have their own limit. */
const isRare = ({ kind }: MessageRow): boolean => kind === 'vote' || kind === 'sync';

/**
 * Returns all rows if they fit. Otherwise returns at most `share` rows, evenly spread so that they
 * do not move as one clump.
 */
function sample(
  rows: readonly MessageRow[],
  freeCount: number,
  share: number,
): readonly MessageRow[] {
  const count = rows.length <= freeCount ? rows.length : Math.max(0, Math.min(freeCount, share));
  return Array.from(
    { length: count },
    (_, index) => rows[Math.floor((index * rows.length) / count)],
  ).filter((row) => row !== undefined);
}

const zxidOf = ({ sent, received }: MessageRow): bigint | null => {
  const event = (sent ?? received)?.event;
  return event?.topic === 'packet' ? event.zxid : null;
};

/**
 * Whether `cause` and `row` belong to the same exchange and, as far as is known, the sender of
 * `row` had received `cause` before sending.
 */
function isCause(cause: MessageRow, row: MessageRow): boolean {
  if (cause.to !== row.from || cause.atMs >= row.atMs) return false;
  const { receivedMs } = cause;
  if (receivedMs !== null && row.sentMs !== null && receivedMs > row.sentMs) return false;
  const [first, second] = [ORDER[cause.kind], ORDER[row.kind]];
  // These kinds are not steps of a write. They are votes, or the synchronization with a new leader.
  if (first === undefined || second === undefined) {
    return first === second && cause.kind !== 'ping' && row.kind !== 'ping';
  }
  return first < second && (first === 0 || zxidOf(cause) === zxidOf(row));
}

/** The position of a message that moves in steps, from 0 to 1. Null before its start, and for animated messages. */
export function steppedFraction({ startMs, stepMs }: Flight, nowMs: number): number | null {
  if (stepMs === null || nowMs < startMs) return null;
  const stepCount = Math.ceil(FLIGHT_MS / stepMs);
  const step = Math.min(stepCount - 1, Math.round((nowMs - startMs) / stepMs));
  return (step + 0.5) / stepCount;
}

export class Flights {
  #flights: Flight[] = [];
  #lastTrafficMs = -Infinity;
  /** One entry for each recent call of `advance` that had messages. */
  #counts: (MessageCounts & { readonly atMs: number })[] = [];

  /** Adds new messages and returns all current flights. `missedCount` messages were sent but not reported. */
  advance(
    rows: readonly MessageRow[],
    missedCount: number,
    nowMs: number,
    { flightCount, beatMs, flightStepMs }: Omit<Allowance, 'eventsPerSecondCount'>,
  ): readonly Flight[] {
    if (rows.some(({ kind }) => kind !== 'ping')) this.#lastTrafficMs = nowMs;
    const fresh = nowMs - this.#lastTrafficMs < PINGS_SHOWN_MS ? rows : [];
    this.#flights = this.#flights.filter(({ startMs }) => nowMs - startMs < FLIGHT_MS);
    const share = Math.ceil((flightCount * beatMs) / FLIGHT_MS);
    const active = this.#flights.map(({ row }) => row);
    const rare = sample(fresh.filter(isRare), flightCount - active.filter(isRare).length, share);
    const common = fresh.filter((row) => !isRare(row));
    const chosen = new Set([
      ...rare,
      ...sample(common, flightCount - active.length - rare.length, share),
    ]);
    const firstMs = fresh.reduce((least, { atMs }) => Math.min(least, atMs), Infinity);
    const isAnimated = flightStepMs < beatMs;
    let shownCount = 0;
    for (const row of fresh) {
      if (!chosen.has(row)) continue;
      const sentMs = nowMs + (isAnimated ? Math.min(row.atMs - firstMs, beatMs) : 0);
      const startMs = Math.max(sentMs, this.#causeArrivalMs(row));
      if (startMs - nowMs > MAX_WAIT_MS) continue;
      this.#flights.push({ row, startMs, stepMs: isAnimated ? null : beatMs });
      shownCount++;
    }
    const allCount = fresh.length + missedCount;
    if (allCount > 0) this.#counts.push({ atMs: nowMs, shownCount, allCount });
    this.#counts = this.#counts.filter(({ atMs }) => nowMs - atMs < COUNT_WINDOW_MS);
    return this.#flights;
  }

  /** Flights are far slower than the real messages, so a reply must wait until its cause is seen to arrive. */
  #causeArrivalMs(row: MessageRow): number {
    let arrivalMs = -Infinity;
    for (const flight of this.#flights) {
      if (isCause(flight.row, row)) arrivalMs = Math.max(arrivalMs, flight.startMs + FLIGHT_MS);
    }
    return arrivalMs;
  }

  /** The totals of the last second. */
  get counts(): MessageCounts {
    let shownCount = 0;
    let allCount = 0;
    for (const each of this.#counts) {
      shownCount += each.shownCount;
      allCount += each.allCount;
    }
    return { shownCount, allCount };
  }
}
