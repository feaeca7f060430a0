/**
 * Computes two curves over time: the number of simulated continuations in which a write is durable, and the number in which
 * it has been acknowledged. Pure.
 */

import type { WriteTiming } from './writeTimings.ts';

export interface CurvePoint {
  readonly afterMs: number;
  /** The number of continuations in which the write survives a power cut at that time. */
  readonly safeCount: number;
  readonly answeredCount: number;
}

export interface DurabilityCurves {
  /** The total number of continuations. */
  readonly continuationCount: number;
  /** One point for each time at which a count changes, starting at the request. */
  readonly points: readonly CurvePoint[];
  /** The time from which the write is durable in every continuation. Null if some continuation loses it. */
  readonly durableAfterMs: number | null;
  /** The number of continuations in which the reply comes before the write is durable. */
  readonly earlyReplyCount: number;
  /** The leader refuses the write in some continuations, and accepts it in none. */
  readonly isRefused: boolean;
  /**
   * The write had reached enough disks to be durable, but a later fault in the run, such as a wipe,
   * lost it.
   */
  readonly isLostLater: boolean;
}

export function computeDurabilityCurves(timings: readonly WriteTiming[]): DurabilityCurves {
  const safe = timesOf(timings.map(({ safeAfterMs }) => safeAfterMs));
  const answered = timesOf(timings.map(({ answeredAfterMs }) => answeredAfterMs));
  const times = [...new Set([0, ...safe, ...answered])].sort(ascending);
  return {
    continuationCount: timings.length,
    isRefused: safe.length === 0 && timings.some(({ isRefused }) => isRefused),
    isLostLater: timings.some(({ isLostLater }) => isLostLater),
    points: times.map((afterMs) => ({
      afterMs,
      safeCount: countUntil(safe, afterMs),
      answeredCount: countUntil(answered, afterMs),
    })),
    durableAfterMs: safe.length === timings.length ? (safe.at(-1) ?? null) : null,
    earlyReplyCount: timings.filter(
      ({ safeAfterMs, answeredAfterMs }) =>
        (answeredAfterMs ?? Infinity) < (safeAfterMs ?? Infinity),
    ).length,
  };
}

const ascending = (one: number, other: number): number => one - other;

const timesOf = (times: readonly (number | null)[]): readonly number[] =>
  times.filter((time) => time !== null).sort(ascending);

const countUntil = (times: readonly number[], untilMs: number): number =>
  times.filter((time) => time <= untilMs).length;
