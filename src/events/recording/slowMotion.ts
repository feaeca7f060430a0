/** The delays of slow motion, shared by the servers that apply them and the pages that show them. Pure. */

import type { ProbeEvent } from '../../core/ports/probe.ts';

/**
 * How long a vote takes in slow motion. A failover needs two votes and six other messages in a row. Even with a
 * finalize wait, the failover must end within 10 s, because sessions and waiting writes time out after that.
 */
export const SLOW_VOTE_MS = 1_750;
/** How long each other message takes, until the learner is up to date. */
export const SLOW_MESSAGE_MS = 500;

/** Whether slow motion was on when the server took this step. */
export const isSlowed = (event: ProbeEvent): boolean =>
  'isSlowed' in event && event.isSlowed === true;
