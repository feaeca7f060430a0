/** The order of places in a run. Pure. */

import type { RunPosition } from '../../lab/playback.ts';

/** Whether something at the second place had happened by the first. */
export const hasReached = (
  position: RunPosition,
  { eventCount, commandCount }: RunPosition,
): boolean => eventCount <= position.eventCount && commandCount <= position.commandCount;
