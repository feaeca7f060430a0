/**
 * The non-linear scale of the timeline bar. An election takes a tenth of a second while a room stays open for hours, so
 * busy periods get more than their share of the width and idle periods get less. Pure.
 */

import { countLeading } from '../../../core/base/binarySearch.ts';

/** Events closer together than this share a point. */
const MIN_DISTANCE_MS = 0.2;
/** Maximum number of points. No timeline bar is wider than this in pixels. */
const MAX_POINT_COUNT = 3_000;

/** Writes that are at most this far apart form a burst. */
const BURST_PAUSE_MS = 1_000;

/** Returns the first and last event of each burst. With a point for every write, a burst would fill the whole bar. */
export const findBurstBoundaries = <Each extends { readonly atMs: number }>(
  events: readonly Each[],
): readonly Each[] =>
  events.filter(({ atMs }, index) => {
    const sinceMs = atMs - (events[index - 1]?.atMs ?? -Infinity);
    const untilMs = (events[index + 1]?.atMs ?? Infinity) - atMs;
    return Math.max(sinceMs, untilMs) > BURST_PAUSE_MS;
  });

export class TimelineScale {
  readonly #times: readonly number[];
  /** The position of each time, from 0 to 1. */
  readonly #positions: readonly number[];

  /**
   * `times` must be in ascending order. The scale runs from the first time to the last. `weightAt` stretches
   * or shrinks the part that starts at a time.
   */
  constructor(times: readonly number[], weightAt: (timeMs: number) => number = () => 1) {
    this.#times = downsample(times);
    const positions = [0];
    for (let at = 1; at < this.#times.length; at++) {
      const quietMs = (this.#times[at] ?? 0) - (this.#times[at - 1] ?? 0);
      const length = weightAt(this.#times[at - 1] ?? 0) * Math.log2(1 + quietMs / MIN_DISTANCE_MS);
      positions.push((positions[at - 1] ?? 0) + length);
    }
    const total = positions.at(-1) ?? 0;
    this.#positions = positions.map((position) => (total === 0 ? 0 : position / total));
  }

  /** Returns the position of a time on the bar, from 0 at the left end to 1 at the right. */
  positionOf(timeMs: number): number {
    return interpolate(timeMs, this.#times, this.#positions);
  }

  timeAt(position: number): number {
    return interpolate(position, this.#positions, this.#times);
  }
}

/** Drops times too close to the one before, and limits their number. Always keeps the last. */
function downsample(times: readonly number[]): readonly number[] {
  const step = Math.max(1, Math.ceil(times.length / MAX_POINT_COUNT));
  let lastMs = -Infinity;
  return times.filter((timeMs, index) => {
    const isLast = index === times.length - 1;
    if (!isLast && (index % step !== 0 || timeMs - lastMs < MIN_DISTANCE_MS)) return false;
    lastMs = timeMs;
    return true;
  });
}

/** The value for `key`, by linear interpolation. `keys` and `values` are both ascending. */
function interpolate(key: number, keys: readonly number[], values: readonly number[]): number {
  const high = Math.min(
    keys.length - 1,
    Math.max(
      1,
      countLeading(keys, (each) => each <= key),
    ),
  );
  const low = Math.max(0, high - 1);
  const [from = 0, to = 0] = [keys[low], keys[high]];
  const [first = 0, last = 0] = [values[low], values[high]];
  if (to <= from) return last;
  return first + (last - first) * Math.min(1, Math.max(0, (key - from) / (to - from)));
}
