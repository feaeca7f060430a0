/** Dials that wait for a link to come up, each with its own timeout. */

import type { Clock, Timer } from '../../core/ports/clock.ts';
import type { Port } from '../../core/ports/network.ts';
import type { PendingPipe } from './pendingPipe.ts';

const MAX_WAITING_DIAL_COUNT = 64;

interface WaitingDial {
  readonly port: Port;
  readonly pipe: PendingPipe;
  timer: Timer;
}

export class WaitingDials {
  readonly #clock: Clock;
  readonly #timeoutMs: number;
  readonly #waiting = new Set<WaitingDial>();

  constructor(clock: Clock, timeoutMs: number) {
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
  }

  add(port: Port, pipe: PendingPipe): void {
    if (this.#waiting.size >= MAX_WAITING_DIAL_COUNT) {
      this.#clock.soon(() => pipe.fail('too many dials wait for this link'));
      return;
    }
    const dial: WaitingDial = { port, pipe, timer: this.#startTimeout(() => dial) };
    this.#waiting.add(dial);
  }

  /** Starts every timeout again. */
  extend(): void {
    for (const dial of this.#waiting) {
      dial.timer.cancel();
      dial.timer = this.#startTimeout(() => dial);
    }
  }

  #startTimeout(dial: () => WaitingDial): Timer {
    return this.#clock.after(this.#timeoutMs, () => {
      this.#waiting.delete(dial());
      dial().pipe.fail(`no link came up within ${this.#timeoutMs / 1000} s`);
    });
  }

  get isEmpty(): boolean {
    return this.#waiting.size === 0;
  }

  /** Removes and returns all dials, and cancels their timeouts. */
  take(): readonly WaitingDial[] {
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const { timer } of waiting) timer.cancel();
    return waiting;
  }
}
