/** The clock of a member's events. It counts from 1970, so a page and its Worker agree, but two machines do not. */

import type { Clock } from '../../core/ports/clock.ts';

export const readEventClock = (clock: Clock): number =>
  (clock.originMs ?? performance.timeOrigin) + clock.now();
