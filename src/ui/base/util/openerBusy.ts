/** Shows that a control is busy while the menu, popover or dialog that it opens is loading. */

import { on } from 'svelte/events';

/** Falls back to the hovered control, because Safari does not focus a button when it is clicked. */
const findOpener = (): Element | null =>
  document.querySelector('body :focus') ?? document.querySelector('button:hover');

/**
 * Marks the opener as busy, and returns a function that removes the mark. `onleave` is called when
 * the user turns to something else, because a dialog that appears seconds later would steal the
 * focus.
 */
export function markOpenerBusy(onleave: () => void): () => void {
  let opener: Element | null = null;
  const mark = (next: Element | null): void => {
    opener?.removeAttribute('aria-busy');
    opener = next;
    opener?.setAttribute('aria-busy', 'true');
  };
  mark(findOpener());
  const removers = [
    // Move the busy mark with the focus. When a menu entry opens a dialog, the menu closes and
    // gives the focus back to its button.
    on(window, 'focusin', () => mark(findOpener())),
    on(window, 'keydown', ({ key }) => (key === 'Tab' || key === 'Escape') && onleave()),
    on(window, 'pointerdown', (event) => {
      if (opener === null || !event.composedPath().includes(opener)) onleave();
    }),
  ];
  return () => {
    for (const remove of removers) remove();
    mark(null);
  };
}
