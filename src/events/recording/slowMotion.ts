/** What slow motion means, for the servers that apply it and the pages that show it. Pure. */

import type { ProbeEvent } from '../../core/ports/probe.ts';

/**
 * How long a vote takes. A failover has two votes and six other messages in a row. It must end within 10 s, when
 * sessions and waiting writes time out, also if the election has a finalize wait.
 */
export const SLOW_VOTE_MS = 1_750;
/** How long each other message takes, until the learner is up to date. */
export const SLOW_MESSAGE_MS = 500;

/** Whether slow motion was on when the server took this step. */
export const isSlowed = (event: ProbeEvent): boolean =>
  'isSlowed' in event && event.isSlowed === true;
