/** Reports a fault that ends although the test has not asked for that: it runs out, or the last tab that knew it closes. */

import type { ClientNames } from '../../events/recording/index.ts';
import type { AutomationFault } from '../../platform/browser/automationContract.ts';
import { describeFaults, stopsServer } from './roomState.ts';

/** The faults are read this long before and after one is due, to tell its expiry from an earlier repair in the page. */
const MARGIN_MS = 250;

export interface ExpiryWorld {
  /** Whether the test has asked for faults that run out. */
  readonly autoHeal: boolean;
  readonly names: ClientNames;
  /** Must lead to a call of {@link FaultExpiry.update}. */
  read(): void;
  warn(text: string): void;
  fail(text: string, faults: readonly string[]): void;
}

export class FaultExpiry {
  readonly #world: ExpiryWorld;
  #askedMs = -Infinity;
  #known: readonly (AutomationFault & { readonly dueMs: number })[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor(world: ExpiryWorld) {
    this.#world = world;
  }

  /**
   * `askedMs` is when the tabs were asked, so that no fault is due later here than in its tab. `isRestarted`: none of
   * the pages of the previous update is left.
   */
  update(faults: readonly AutomationFault[], askedMs: number, isRestarted = false): void {
    // Reads can overtake each other.
    if (askedMs < this.#askedMs) return;
    this.#askedMs = askedMs;
    const nowMs = Date.now();
    const gone = this.#known.filter(
      (known) =>
        !faults.some(
          ({ server, part, state }) =>
            server === known.server && part === known.part && state === known.state,
        ),
    );
    const lost = gone.filter((fault) => isRestarted && fault.dueMs > nowMs && !stopsServer(fault));
    const expired = gone.filter(
      (fault) => !fault.isTimed && fault.dueMs <= nowMs && !(isRestarted && stopsServer(fault)),
    );
    this.#known = faults.map((fault) => ({ ...fault, dueMs: askedMs + fault.leftMs }));
    this.stop();
    this.#report(lost, expired);
    const untimed = this.#known.filter(({ isTimed }) => !isTimed);
    if (untimed.length === 0) return;
    const leftMs = Math.min(...untimed.map(({ dueMs }) => dueMs)) - nowMs;
    this.#timer = setTimeout(this.#world.read, Math.max(leftMs - MARGIN_MS, MARGIN_MS)).unref();
  }

  /** The test no longer needs the faults so far. */
  forget(): void {
    this.#known = [];
  }

  stop(): void {
    clearTimeout(this.#timer);
  }

  #report(lost: readonly AutomationFault[], expired: readonly AutomationFault[]): void {
    const { autoHeal, names, warn, fail } = this.#world;
    if (lost.length > 0) {
      fail(
        'These faults ended because every tab was closed or reloaded. Keep one tab open, or call heal() first and inject them again after restart().',
        describeFaults(lost, names),
      );
    }
    if (expired.length === 0) return;
    const faults = describeFaults(expired, names);
    if (autoHeal) warn(`With autoHeal, a fault has healed by itself: ${faults.join('; ')}.`);
    else fail('These faults ended because a fault lasts an hour at most.', faults);
  }
}
