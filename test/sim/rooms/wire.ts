/** One direction of a reliable connection under virtual time. It delivers in order, each message after its own delay. */

import type { SimClock, SimTime } from '../../../src/platform/sim/simClock.ts';

export class Wire {
  readonly #time: SimTime;
  readonly #delayMs: () => number;
  #lastMs = 0;

  constructor(time: SimTime, delayMs: () => number) {
    this.#time = time;
    this.#delayMs = delayMs;
  }

  /** A frozen `receiver` gets the message when it thaws. */
  carry(deliver: () => void, receiver: SimClock | null = null): void {
    const { nowMs } = this.#time;
    const ownMs = this.#delayMs();
    // The margin keeps rounding errors from reordering messages.
    const delayMs = nowMs + ownMs >= this.#lastMs ? ownMs : this.#lastMs - nowMs + 1e-6;
    this.#lastMs = nowMs + delayMs;
    this.#time.schedule(delayMs, deliver, receiver);
  }
}
