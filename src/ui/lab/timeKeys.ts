/**
 * The keys that control time: Space plays and pauses, the arrows step by events or with Shift by decisions, Home goes to the
 * start and End to the next mark.
 */

import { isComposing } from '../util/composing.ts';
import type { TimeControls } from './timeControls.ts';

/** Elements that need these keys themselves. */
const NEEDS_KEYS = 'input:not([type=range]), select, textarea, [role=menu], dialog';
const PRESSES = 'button, a, summary, [role=button]';

export function timeKeys(event: KeyboardEvent, time: TimeControls): void {
  const { target } = event;
  if (isComposing(event)) return;
  if (event.ctrlKey || event.altKey || event.metaKey || event.defaultPrevented) return;
  if (!(target instanceof Element) || target.closest(NEEDS_KEYS) !== null) return;
  if (event.key === ' ' && target.closest(PRESSES) !== null) return;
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
      time.toNextMark();
      break;
    default:
      return;
  }
  event.preventDefault();
}
