/**
 * Estimates the offsets between numbered clocks from the messages between them. No message arrives before it was sent, so the
 * fastest messages give the tightest bounds. Tabs on one machine share a clock, so offsets are 0 until a message proves
 * otherwise. Pure.
 */

/** How long a latency sample is used. Clocks drift by up to about 3 ms a minute. */
const WINDOW_MS = 60_000;
/**
 * The offsets are recomputed if a message appears to arrive too early by more than this. Smaller
 * errors are invisible.
 */
const TOLERANCE_MS = 0.05;

/** Samples needed to confirm a minimum latency, because a single message may have been paired wrongly. */
const AGREEING_COUNT = 3;

/** The minimum latency from one clock's server to another's, as measured by the two clocks. */
class MinLatency {
  #sinceMs = -Infinity;
  /** The lowest latencies of the current and the previous window, in ms. */
  #current: readonly number[] = [];
  #previous: readonly number[] = [];

  get tookMs(): number {
    return shortest([...this.#current, ...this.#previous])[AGREEING_COUNT - 1] ?? Infinity;
  }

  note(tookMs: number, atMs: number): void {
    if (atMs - this.#sinceMs > WINDOW_MS) {
      this.#previous = this.#current;
      this.#current = [];
      this.#sinceMs = atMs;
    }
    if (tookMs < (this.#current[AGREEING_COUNT - 1] ?? Infinity))
      this.#current = shortest([...this.#current, tookMs]);
  }
}

const shortest = (times: readonly number[]): readonly number[] =>
  [...times].sort((one, other) => one - other).slice(0, AGREEING_COUNT);

export class ClockOffsets {
  /** The clock that all others are compared with. */
  readonly #reference: number;
  readonly #minLatencies = new Map<number, Map<number, MinLatency>>();
  readonly #offsets = new Map<number, number>();

  constructor(reference: number) {
    this.#reference = reference;
  }

  /** Returns the offset in milliseconds to add to that clock's times. */
  of(clock: number): number {
    return this.#offsets.get(clock) ?? 0;
  }

  /** Sets the initial offset of a new clock. The offset is used until a message contradicts it. */
  assume(clock: number, offsetMs: number): void {
    this.#offsets.set(clock, offsetMs);
  }

  /**
   * Call when a clock will have no more messages. Its offset is frozen, and it is left out of later
   * estimates.
   */
  retire(clock: number): void {
    this.#minLatencies.delete(clock);
    for (const all of this.#minLatencies.values()) all.delete(clock);
  }

  /**
   * Records when a message was sent and received, each by its own clock. Returns the largest change of any
   * offset, which is 0 if the message fits the current offsets.
   */
  note(from: number, sentMs: number, to: number, receivedMs: number): number {
    this.#pair(from, to).note(receivedMs - sentMs, receivedMs);
    const tookMs = receivedMs + this.of(to) - sentMs - this.of(from);
    return tookMs < -TOLERANCE_MS ? this.#estimate() : 0;
  }

  #pair(from: number, to: number): MinLatency {
    const all = this.#minLatencies.get(from) ?? new Map<number, MinLatency>();
    this.#minLatencies.set(from, all);
    const pair = all.get(to) ?? new MinLatency();
    all.set(to, pair);
    return pair;
  }

  #tookMs(from: number, to: number): number {
    return this.#minLatencies.get(from)?.get(to)?.tookMs ?? Infinity;
  }

  /**
   * Recomputes the offsets, and returns the largest change. It starts with the reference clock and
   * adds one clock at a time. The next clock is always the one whose offset from an already added
   * clock is known most precisely.
   */
  #estimate(): number {
    const clocks = new Set([this.#reference]);
    for (const [from, all] of this.#minLatencies)
      for (const clock of [from, ...all.keys()]) clocks.add(clock);
    const offsets = new Map([[this.#reference, 0]]);
    while (offsets.size < clocks.size) {
      const next = this.#nearest(clocks, offsets);
      offsets.set(next.clock, next.offset);
    }
    let largestChange = 0;
    for (const [clock, offset] of offsets) {
      largestChange = Math.max(largestChange, Math.abs(offset - this.of(clock)));
      this.#offsets.set(clock, offset);
    }
    return largestChange;
  }

  #nearest(
    clocks: ReadonlySet<number>,
    offsets: ReadonlyMap<number, number>,
  ): { readonly clock: number; readonly offset: number } {
    let smallestRange = Infinity;
    let best: { clock: number; offset: number } | null = null;
    for (const clock of clocks) {
      if (offsets.has(clock)) continue;
      best ??= { clock, offset: this.of(clock) };
      for (const [other, offset] of offsets) {
        const earliest = offset - this.#tookMs(other, clock);
        const latest = offset + this.#tookMs(clock, other);
        // If messages went in only one direction, the range is infinite. Cap it, so that such a
        // clock can still be chosen.
        const range = Math.min(latest - earliest, Number.MAX_VALUE);
        if ((earliest === -Infinity && latest === Infinity) || range >= smallestRange) continue;
        smallestRange = range;
        best = { clock, offset: between(earliest, latest, [this.of(clock), offset]) };
      }
    }
    if (best === null) throw new Error('No clock without an offset is left');
    return best;
  }
}

/** Returns the first `preferred` value within the bounds. Falls back to their midpoint, or to the only finite bound. */
export function between(earliest: number, latest: number, preferred: readonly number[]): number {
  const fitting = preferred.find((each) => each >= earliest && each <= latest);
  if (fitting !== undefined) return fitting;
  if (earliest === -Infinity) return latest;
  if (latest === Infinity) return earliest;
  return (earliest + latest) / 2;
}
