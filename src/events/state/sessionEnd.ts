/** Describes why a session ended. Pure. */

import { counted } from '../text/sentence.ts';

export interface SessionEnd {
  /** True if the leader expired the session, false if its client closed it. */
  readonly expired?: boolean;
  /** The session timeout, or null if unknown. */
  readonly timeoutMs?: number | null;
}

/** Returns a phrase such as `expired after 10 seconds without a heartbeat`. */
export function sessionEndText({ expired, timeoutMs = null }: SessionEnd): string {
  if (expired === undefined) return 'ended';
  if (!expired) return 'was closed by its client';
  return timeoutMs === null
    ? 'expired because its client stopped sending heartbeats'
    : `expired after ${counted(timeoutMs / 1_000, 'second')} without a heartbeat`;
}
