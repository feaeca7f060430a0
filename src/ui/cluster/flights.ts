/** Chooses the messages that are shown on their way, and counts the others. Pure. */

import type { Allowance } from '../scheduling/frameBudget.ts';
import type { MessageKind } from '../../events/messages.ts';
import type { MessageRow } from '../../events/rows.ts';

/** How long a message is shown on its way, which really takes a fraction of a millisecond. */
export const FLIGHT_MS = 600;
const NOTE_WINDOW_MS = 1_000;

export interface Flight {
  readonly row: MessageRow;
  /** Messages that arrive in one batch start one after another, in the order in which they were sent. */
  readonly startMs: number;
  /** For messages without an animation: how long they stay at each of a few positions. Null for the others. */
  readonly standsMs: number | null;
  /** The position on the way at a paused moment, from 0 to 1. */
  readonly fraction?: number;
}

/** The limits for drawing messages. */
type FlightAllowance = Pick<Allowance, 'flightCount' | 'beatMs' | 'flightStepMs'>;

export interface Drawn {
  readonly shownCount: number;
  readonly allCount: number;
}

/** Longest wait for the message that caused this one. After a longer one it would look wrong, so it is not shown. */
const MAX_WAIT_MS = 4 * FLIGHT_MS;

/** The order of the messages of a write. */
const ORDER: Readonly<Partial<Record<MessageKind, number>>> = {
  request: 0,
  proposal: 1,
  ack: 2,
  commit: 3,
};

/**
 * Part of an election or of a new leader's start. These messages are few, and are what one wants to see, so they do not wait
 * for room among the others.
 */
const isRare = ({ kind }: MessageRow): boolean => kind === 'vote' || kind === 'sync';

/** All of them if there is room. Otherwise `share` of them, spread evenly, so that they do not all move in one group. */
function thinned(rows: readonly MessageRow[], room: number, share: number): readonly MessageRow[] {
  const count = rows.length <= room ? rows.length : Math.max(0, Math.min(room, share));
  return Array.from(
    { length: count },
    (_, index) => rows[Math.floor((index * rows.length) / count)],
  ).filter((row) => row !== undefined);
}

const zxidOf = ({ sent, received }: MessageRow): bigint | null => {
  const event = (sent ?? received)?.event;
  return event?.topic === 'packet' ? event.zxid : null;
};

/** Whether the sender of `row` had received `cause` before, as far as known, and both belong to the same exchange. */
function isCause(cause: MessageRow, row: MessageRow): boolean {
  if (cause.to !== row.from || cause.atMs >= row.atMs) return false;
  const { receivedMs } = cause;
  if (receivedMs !== null && row.sentMs !== null && receivedMs > row.sentMs) return false;
  const [first, second] = [ORDER[cause.kind], ORDER[row.kind]];
  // Votes, and the synchronization with a new leader.
  if (first === undefined || second === undefined) {
    return first === second && cause.kind !== 'ping' && row.kind !== 'ping';
  }
  return first < second && (first === 0 || zxidOf(cause) === zxidOf(row));
}

/** The position of a message without an animation, from 0 to 1. Null for other messages, and before the start. */
export function standsAt({ startMs, standsMs }: Flight, nowMs: number): number | null {
  if (standsMs === null || nowMs < startMs) return null;
  const placeCount = Math.ceil(FLIGHT_MS / standsMs);
  const place = Math.min(placeCount - 1, Math.round((nowMs - startMs) / standsMs));
  return (place + 0.5) / placeCount;
}

export class Flights {
  #flights: Flight[] = [];
  /** The numbers of shown and of all messages, for each frame of the last second. */
  #counts: { readonly atMs: number; readonly shownCount: number; readonly allCount: number }[] = [];

  /** Returns the messages to show. `fresh` are the new ones, and `untoldCount` is the number of missing ones. */
  frame(
    fresh: readonly MessageRow[],
    untoldCount: number,
    nowMs: number,
    { flightCount, beatMs, flightStepMs }: FlightAllowance,
  ): readonly Flight[] {
    this.#flights = this.#flights.filter(({ startMs }) => nowMs - startMs < FLIGHT_MS);
    const share = Math.ceil((flightCount * beatMs) / FLIGHT_MS);
    const inAir = this.#flights.map(({ row }) => row);
    const rare = thinned(fresh.filter(isRare), flightCount - inAir.filter(isRare).length, share);
    const common = fresh.filter((row) => !isRare(row));
    const chosen = new Set([
      ...rare,
      ...thinned(common, flightCount - inAir.length - rare.length, share),
    ]);
    const firstMs = fresh.reduce((least, { atMs }) => Math.min(least, atMs), Infinity);
    let shownCount = 0;
    for (const row of fresh) {
      if (!chosen.has(row)) continue;
      const moves = flightStepMs < beatMs;
      const sentMs = nowMs + (moves ? Math.min(row.atMs - firstMs, beatMs) : 0);
      const startMs = Math.max(sentMs, this.#causeLandsMs(row));
      if (startMs - nowMs > MAX_WAIT_MS) continue;
      this.#flights.push({ row, startMs, standsMs: moves ? null : beatMs });
      shownCount++;
    }
    const allCount = fresh.length + untoldCount;
    if (allCount > 0) this.#counts.push({ atMs: nowMs, shownCount, allCount });
    this.#counts = this.#counts.filter(({ atMs }) => nowMs - atMs < NOTE_WINDOW_MS);
    return this.#flights;
  }

  /**
   * The arrival of the message that caused this one. All are shown much slower than they were, so `row` must wait for
   * it.
   */
  #causeLandsMs(row: MessageRow): number {
    let landsMs = -Infinity;
    for (const flight of this.#flights) {
      if (isCause(flight.row, row)) landsMs = Math.max(landsMs, flight.startMs + FLIGHT_MS);
    }
    return landsMs;
  }

  /** The numbers for the last second. */
  get drawn(): Drawn {
    let shownCount = 0;
    let allCount = 0;
    for (const each of this.#counts) {
      shownCount += each.shownCount;
      allCount += each.allCount;
    }
    return { shownCount, allCount };
  }
}
