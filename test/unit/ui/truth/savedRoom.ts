/** Saves a page's recording, and opens it as the player does. */

import { expect } from 'vitest';
import { openSavedPast, writeSavedPast } from '../../../../src/events/model/timeline/savedPast.ts';
import type { Timeline } from '../../../../src/events/model/timeline/timeline.ts';
import type { SimPage } from './simPage.ts';

export function saveAndOpen({ timeline, tab }: SimPage, hasValues = false): Timeline {
  const work = writeSavedPast(timeline, hasValues);
  let slice = work.next();
  while (slice.done !== true) slice = work.next();
  const { nowMs } = tab.seated.parts.events;
  const saver = { self: timeline.self, timeMs: nowMs, wallTimeMs: tab.clock.wallTime() };
  return openSavedPast(slice.value, saver) ?? expect.fail('it does not open');
}
