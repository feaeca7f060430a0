/** Warns when a fault heals by itself although the test has not given it a duration. */

import type { AutomationFault } from '../../platform/browser/automationContract.ts';
import { describeFault } from './roomState.ts';

/** The faults are read this long before and after one is due, to tell its expiry from an earlier repair in the page. */
const MARGIN_MS = 250;

export class FaultExpiry {
  readonly #read: () => void;
  readonly #warn: (text: string) => void;
  #known: readonly { readonly text: string; readonly dueMs: number }[] = [];
  #timer: NodeJS.Timeout | undefined;

  /** `read` must lead to a call of {@link update}. */
  constructor(read: () => void, warn: (text: string) => void) {
    this.#read = read;
    this.#warn = warn;
  }

  /** `askedMs` is when the tabs were asked, so that no fault is due later here than in its tab. */
  update(faults: readonly AutomationFault[], askedMs: number): void {
    const nowMs = Date.now();
    const current = faults.map(describeFault);
    const expired = this.#known.filter(
      ({ text, dueMs }) => dueMs <= nowMs && !current.includes(text),
    );
    if (expired.length > 0) {
      this.#warn(
        `A fault ran out and healed by itself: ${expired.map(({ text }) => text).join('; ')}. Faults last one minute by default, and up to an hour with openEnsemble({ autoHeal: false }).`,
      );
    }
    this.#known = faults
      .filter(({ isTimed }) => !isTimed)
      .map((fault) => ({ text: describeFault(fault), dueMs: askedMs + fault.leftMs }));
    this.stop();
    if (this.#known.length === 0) return;
    const leftMs = Math.min(...this.#known.map(({ dueMs }) => dueMs)) - nowMs;
    this.#timer = setTimeout(this.#read, Math.max(leftMs - MARGIN_MS, MARGIN_MS)).unref();
  }

  stop(): void {
    clearTimeout(this.#timer);
  }
}
