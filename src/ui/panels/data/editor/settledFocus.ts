/** Tracks the focus for a layout that depends on it. */

import type { Attachment } from 'svelte/attachments';

/** A press moves the focus before it becomes a click. The report waits for the release, so that the target stays under the pointer. */
export const watchSettledFocus =
  (report: (hasFocus: boolean) => void): Attachment =>
  (element) => {
    const listening = new AbortController();
    const options = { capture: true, signal: listening.signal };
    let isPressed = false;
    const update = (): void => {
      // Removing the element blurs it during a render, when state must not change.
      if (!isPressed) queueMicrotask(() => report(document.activeElement === element));
    };
    const release = (): void => {
      isPressed = false;
      update();
    };
    // A tap moves the focus with its mouse events, which follow its pointer events.
    for (const type of ['pointerdown', 'mousedown'])
      addEventListener(type, () => (isPressed = true), options);
    for (const type of ['pointerup', 'pointercancel', 'mouseup', 'keydown'])
      addEventListener(type, release, options);
    for (const type of ['focus', 'blur']) element.addEventListener(type, update, options);
    return () => listening.abort();
  };
