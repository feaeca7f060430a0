/** The keyboard shortcuts of the timeline. They work anywhere on the page, except in elements that use the same keys. */

import type { TimeControls } from './timeControls.ts';

const USES_KEYS = [
  'input:not([data-testid=moment]), select, textarea, [contenteditable]',
  '[role=menu], [role=dialog], [role=tree], [role=tablist], [role=listbox]',
  '[tabindex="0"]:not(button, [data-testid=replay-evidence] *)',
].join();
const USES_SPACE = 'button, a, summary, [role=button]';

/** Whether the key is meant for the page, and not for the element that has the focus. */
export function isPageKey(event: KeyboardEvent): boolean {
  const { target } = event;
  if (event.ctrlKey || event.altKey || event.metaKey || event.defaultPrevented) return false;
  if (!(target instanceof Element) || target.closest(USES_KEYS) !== null) return false;
  return event.key !== ' ' || target.closest(USES_SPACE) === null;
}

export function handleTimeKey(
  event: KeyboardEvent,
  time: TimeControls,
  toNextMark: () => void,
): void {
  if (!isPageKey(event)) return;
  const by = event.shiftKey ? 'decision' : 'event';
  switch (event.key) {
    case ' ':
      time.toggle();
      break;
    case 'ArrowLeft':
      time.step('back', by);
      break;
    case 'ArrowRight':
      time.step('next', by);
      break;
    case 'Home':
      time.toStart();
      break;
    case 'End':
      toNextMark();
      break;
    default:
      return;
  }
  event.preventDefault();
}
