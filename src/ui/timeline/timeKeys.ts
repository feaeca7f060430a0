/** The keyboard shortcuts of the timeline. They work anywhere on the page, except in elements that use the same keys. */

import { isComposing } from '../util/composing.ts';
import type { TimeControls } from './timeControls.ts';

const USES_KEYS = [
  'input:not([data-testid=moment]), select, textarea, [contenteditable]',
  '[role=menu], [role=dialog], [role=tree], [role=tablist], [role=listbox]',
  '[tabindex="0"]:not(button)',
].join();
const USES_SPACE = 'button, a, summary, [role=button]';

export function handleTimeKey(
  event: KeyboardEvent,
  time: TimeControls,
  toNextMark: () => void,
): void {
  const { target } = event;
  if (isComposing(event)) return;
  if (event.ctrlKey || event.altKey || event.metaKey || event.defaultPrevented) return;
  if (!(target instanceof Element) || target.closest(USES_KEYS) !== null) return;
  if (event.key === ' ' && target.closest(USES_SPACE) !== null) return;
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
