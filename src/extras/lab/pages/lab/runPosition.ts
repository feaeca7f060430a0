/** Compares positions in a run. */

import type { RunPosition } from '../../playback.ts';

export const START: RunPosition = { eventCount: 0, commandCount: 0, timeMs: 0 };

/** Whether a run at `position` has reached or passed the second position. */
export const hasReached = (
  position: RunPosition,
  { eventCount, commandCount }: RunPosition,
): boolean => eventCount <= position.eventCount && commandCount <= position.commandCount;
