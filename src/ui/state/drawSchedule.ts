/** Decides when a cluster is drawn again. */

import { frameBudget } from '../base/scheduling/frameBudget.ts';

/** Interval for updates of an invisible cluster. Screen readers and programs still read it. */
const HIDDEN_INTERVAL_MS = 1_000;
/** After this long with nothing but pings, only the timeline's end moves, and it is drawn at this interval. */
const QUIET_MS = 5_000;

/** What a batch of events means for the picture. */
interface Arrival {
  readonly isUrgent: boolean;
  /** False if there are only pings, and no view lists them. */
  readonly hasNews: boolean;
  readonly hasSlowedMessage: boolean;
}

export class DrawSchedule {
  isVisible = true;
  readonly #update: () => void;
  #drawnMs = -Infinity;
  #activeMs = -Infinity;
  #hiddenTimer: ReturnType<typeof setTimeout> | undefined;

  constructor(update: () => void) {
    this.#update = update;
  }

  arrived({ isUrgent, hasNews, hasSlowedMessage }: Arrival): void {
    const nowMs = performance.now();
    if (isUrgent) this.#activeMs = nowMs;
    const isQuiet = !hasNews && nowMs - this.#activeMs >= QUIET_MS;
    // A slowed message is on its way for less than the longest beat of a busy machine.
    if (this.isVisible && hasSlowedMessage) this.#draw();
    else if (!isQuiet || (this.isVisible && nowMs - this.#drawnMs >= QUIET_MS))
      this.soon(!isUrgent);
  }

  /** Updates only once a second while the page is hidden, or all new events can wait. */
  soon(isIdle = false): void {
    if (this.isVisible && !isIdle) frameBudget.draw(this.#draw);
    else {
      const waitMs = this.#drawnMs + HIDDEN_INTERVAL_MS - performance.now();
      this.#hiddenTimer ??= setTimeout(this.#draw, Math.max(0, waitMs));
    }
  }

  stop(): void {
    clearTimeout(this.#hiddenTimer);
  }

  readonly #draw = (): void => {
    // Timers call this too, without the budget.
    if (frameBudget.isHeld) return frameBudget.draw(this.#draw);
    clearTimeout(this.#hiddenTimer);
    this.#hiddenTimer = undefined;
    this.#drawnMs = performance.now();
    this.#update();
  };
}
