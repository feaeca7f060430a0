/** Remembers the greatest recent length of a queue. Most requests wait too briefly for polling to see them. */

import type { Clock } from '../ports/clock.ts';
import { PEAK_WINDOW_SECONDS, type QueueLength } from '../ports/inside.ts';

export class RecentPeak {
  readonly #clock: Pick<Clock, 'now'>;
  /** One entry for each second in which the queue shrank, oldest first. */
  readonly #peaks: { readonly second: number; count: number }[] = [];

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock;
  }

  /** Call with the queue's length just before it shrinks. */
  record(count: number): void {
    const second = this.#second();
    const last = this.#peaks.at(-1);
    if (last?.second === second) last.count = Math.max(last.count, count);
    else if (this.#peaks.push({ second, count }) > PEAK_WINDOW_SECONDS) this.#peaks.shift();
  }

  /** `count` is the queue's current length. */
  read(count: number): QueueLength {
    const since = this.#second() - PEAK_WINDOW_SECONDS;
    const recent = this.#peaks.filter(({ second }) => second > since);
    return { count, peakCount: Math.max(count, ...recent.map((peak) => peak.count)) };
  }

  #second(): number {
    return Math.floor(this.#clock.now() / 1_000);
  }
}
