/** The words for the end of a session. Pure. */

import { counted } from './sentence.ts';
import type { ExpiryCause } from '../../model/servers/sessionEnd.ts';

/**
 * Returns a phrase such as `expired after 10 seconds without a heartbeat`. `expired` is true if the leader expired the
 * session, and false if its client closed it.
 */
export function sessionEndText(expired: boolean | undefined, cause?: ExpiryCause): string {
  if (expired === undefined) return 'ended';
  if (!expired) return 'was closed by its client';
  if (cause === undefined) return 'expired';
  return cause.kind === 'forced'
    ? 'was expired on request'
    : `expired after ${counted(cause.timeoutMs / 1_000, 'second')} without a heartbeat`;
}
