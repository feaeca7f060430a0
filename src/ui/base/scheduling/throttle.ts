/** Limits how often a view recomputes. The slower the task is, the longer the pause after it. */

import { frameBudget } from './frameBudget.ts';

/** The pause after the task, as a multiple of its duration. */
const PAUSE_FACTOR = 50;
const MAX_PAUSE_MS = 3_000;

export class Throttle {
  readonly #task: () => void;
  #ranMs = -Infinity;
  #tookMs = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(task: () => void) {
    this.#task = task;
  }

  /** Runs the task now. */
  run(): void {
    this.cancel();
    this.#ranMs = performance.now();
    this.#task();
    this.#tookMs = performance.now() - this.#ranMs;
  }

  /** Runs the task in a later turn, as soon as its pause is over and at least `minPauseMs` after its last run. */
  request(minPauseMs: number): void {
    const pauseMs = Math.max(minPauseMs, Math.min(MAX_PAUSE_MS, PAUSE_FACTOR * this.#tookMs));
    const waitMs = Math.max(0, this.#ranMs + pauseMs - performance.now());
    this.#timer ??= setTimeout(this.#runIfRequested, waitMs);
  }

  readonly #runIfRequested = (): void => {
    if (frameBudget.isHeld) frameBudget.draw(this.#runIfRequested);
    else if (this.#timer !== undefined) this.run();
  };

  cancel(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }
}
