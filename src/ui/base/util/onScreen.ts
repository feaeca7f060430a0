/** Tracks whether an element is on screen. An element that is not visible is drawn rarely. */

import type { Attachment } from 'svelte/attachments';

/** Interval at which an invisible element is updated. Screen readers still read it, and people can scroll to it. */
const HIDDEN_INTERVAL_MS = 1_000;

export class OnScreen {
  /** True until the browser reports otherwise. */
  #seen = true;
  #lastMs = -Infinity;
  #timer: number | undefined;
  readonly #draw: () => void;

  /** `draw` is called when the element is outdated and has become visible, or has waited for the interval. */
  constructor(draw: () => void) {
    this.#draw = draw;
  }

  get seen(): boolean {
    return this.#seen;
  }

  /** To be attached to the element. */
  readonly attach: Attachment<Element> = (element) => {
    const observer = new IntersectionObserver((entries) => {
      const seen = entries.at(-1)?.isIntersecting ?? true;
      if (seen === this.#seen) return;
      this.#seen = seen;
      if (seen) this.#draw();
    });
    observer.observe(element);
    return () => {
      observer.disconnect();
      clearTimeout(this.#timer);
    };
  };

  /** Whether to draw now. If not, `draw` is called later. */
  due(nowMs: number): boolean {
    if (!this.#seen && nowMs - this.#lastMs < HIDDEN_INTERVAL_MS) {
      this.#timer ??= window.setTimeout(() => {
        this.#timer = undefined;
        this.#draw();
      }, HIDDEN_INTERVAL_MS);
      return false;
    }
    this.#lastMs = nowMs;
    return true;
  }
}
