/**
 * Chooses how many continuations (possible futures of a run) to simulate for one "What if?"
 * question. Pure.
 */

import type { ContinuationFault } from './continuations.ts';

const DEFAULT_CONTINUATION_COUNT = 100;
const MIN_CONTINUATION_COUNT = 10;
/** Maximum number of events to replay per query, which is a few seconds of work. */
const MAX_REPLAYED_COUNT = 1_000_000;

/**
 * Returns fewer continuations for a long run, because each continuation replays the run up to the queried position. A power cut
 * always gets the default count, because its continuations need only the disks and share one replay.
 */
export function chooseContinuationCount(fault: ContinuationFault, eventCount: number): number {
  if (fault === 'powerCut') return DEFAULT_CONTINUATION_COUNT;
  const affordable = Math.floor(MAX_REPLAYED_COUNT / Math.max(1, eventCount));
  return Math.max(MIN_CONTINUATION_COUNT, Math.min(DEFAULT_CONTINUATION_COUNT, affordable));
}
