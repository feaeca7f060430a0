/** Compares positions in a run, and searches lists that are sorted by them. */

import type { RunPosition } from '../../lab/playback.ts';

export const START: RunPosition = { eventCount: 0, commandCount: 0, timeMs: 0 };

/** Whether a run at `position` has reached or passed the second position. */
export const hasReached = (
  position: RunPosition,
  { eventCount, commandCount }: RunPosition,
): boolean => eventCount <= position.eventCount && commandCount <= position.commandCount;

/** Counts the leading items that match, by binary search. All matching items must come first. */
export function countLeading<Item>(
  items: readonly Item[],
  matches: (item: Item) => boolean,
): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    const item = items[middle];
    if (item !== undefined && matches(item)) low = middle + 1;
    else high = middle;
  }
  return low;
}
