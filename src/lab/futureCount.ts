/** Chooses how many futures to simulate for one query. Pure. */

import type { FutureFault } from './futures.ts';

export const DEFAULT_FUTURE_COUNT = 100;
const MIN_FUTURE_COUNT = 10;
/** Maximum number of events to replay per query, which is a few seconds of work. */
const MAX_REPLAYED_COUNT = 1_000_000;

/**
 * Returns fewer futures for a long run, because each future replays the run up to the queried position. A power cut
 * always gets the default count, because its futures need only the disks and share one replay.
 */
export function chooseFutureCount(fault: FutureFault, eventCount: number): number {
  if (fault === 'powerCut') return DEFAULT_FUTURE_COUNT;
  const affordable = Math.floor(MAX_REPLAYED_COUNT / Math.max(1, eventCount));
  return Math.max(MIN_FUTURE_COUNT, Math.min(DEFAULT_FUTURE_COUNT, affordable));
}
