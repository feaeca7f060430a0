/** What slow motion means, for the servers that apply it and the pages that show it. Pure. */

import type { ProbeEvent } from '../core/ports/probe.ts';

/** How long each message of an election or a synchronization takes. A failover has eight in a row, and must end before a waiting write times out. */
export const SLOW_MESSAGE_MS = 800;

/** Whether slow motion was on when the server took this step. */
export const isSlowed = (event: ProbeEvent): boolean =>
  'isSlowed' in event && event.isSlowed === true;

/** To follow a duration that may have been slowed. */
export const slowedSuffix = (wasSlowed: boolean): string => (wasSlowed ? ' in slow motion' : '');
