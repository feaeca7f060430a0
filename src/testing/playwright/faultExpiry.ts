/** Warns when a fault ends although the test has not asked for that: it runs out, or the last tab that knew it closes. */

import type { ClientNames } from '../../events/text/clientNames.ts';
import type { AutomationFault } from '../../platform/browser/automationContract.ts';
import { describeFaults, stopsServer } from './roomState.ts';

/** The faults are read this long before and after one is due, to tell its expiry from an earlier repair in the page. */
const MARGIN_MS = 250;

export class FaultExpiry {
  readonly #read: () => void;
  readonly #warn: (text: string) => void;
  readonly #names: ClientNames | undefined;
  #known: readonly (AutomationFault & { readonly dueMs: number })[] = [];
  #timer: NodeJS.Timeout | undefined;

  /** `read` must lead to a call of {@link update}. */
  constructor(read: () => void, warn: (text: string) => void, names?: ClientNames) {
    this.#names = names;
    this.#read = read;
    this.#warn = warn;
  }

  /**
   * `askedMs` is when the tabs were asked, so that no fault is due later here than in its tab. `isRestarted`: none of
   * the pages of the previous update is left.
   */
  update(faults: readonly AutomationFault[], askedMs: number, isRestarted = false): void {
    const nowMs = Date.now();
    const gone = this.#known.filter(
      (known) =>
        !faults.some(
          ({ server, part, state }) =>
            server === known.server && part === known.part && state === known.state,
        ),
    );
    const lost = gone.filter((fault) => isRestarted && fault.dueMs > nowMs && !stopsServer(fault));
    if (lost.length > 0) {
      this.#warn(
        `These faults ended because every tab was closed: ${describeFaults(lost, this.#names).join('; ')}. Inject them again after the first restart().`,
      );
    }
    const expired = gone.filter(({ isTimed, dueMs }) => !isTimed && dueMs <= nowMs);
    if (expired.length > 0) {
      this.#warn(
        `A fault ran out and healed by itself: ${describeFaults(expired, this.#names).join('; ')}. Faults last one minute by default, and up to an hour with openEnsemble({ autoHeal: false }).`,
      );
    }
    this.#known = faults.map((fault) => ({ ...fault, dueMs: askedMs + fault.leftMs }));
    this.stop();
    const untimed = this.#known.filter(({ isTimed }) => !isTimed);
    if (untimed.length === 0) return;
    const leftMs = Math.min(...untimed.map(({ dueMs }) => dueMs)) - nowMs;
    this.#timer = setTimeout(this.#read, Math.max(leftMs - MARGIN_MS, MARGIN_MS)).unref();
  }

  stop(): void {
    clearTimeout(this.#timer);
  }
}
