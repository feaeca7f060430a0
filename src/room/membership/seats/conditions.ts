/** Lets asynchronous code wait until a condition on changing state holds. */

import type { Clock } from '../../../core/ports/clock.ts';

export class Conditions {
  readonly #clock: Clock;
  readonly #checks = new Set<() => void>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Resolves with true when `condition` holds, or with false after `timeoutMs`. */
  when(condition: () => boolean, timeoutMs: number): Promise<boolean> {
    if (condition()) return Promise.resolve(true);
    return new Promise((resolve) => {
      const finish = (held: boolean): void => {
        timer.cancel();
        this.#checks.delete(check);
        resolve(held);
      };
      const check = (): void => {
        if (condition()) finish(true);
      };
      const timer = this.#clock.after(timeoutMs, () => finish(false));
      this.#checks.add(check);
    });
  }

  /** Call whenever the state has changed. */
  check(): void {
    for (const check of this.#checks) check();
  }
}
