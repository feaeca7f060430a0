/**
 * The clock that timestamps a member's events. It counts from 1970, so a page and its Worker get
 * comparable times. The clocks of two machines can still differ.
 */

import type { Clock } from '../../core/ports/clock.ts';

export const readEventClock = (clock: Clock): number =>
  (clock.originMs ?? performance.timeOrigin) + clock.now();
