/** Measures the longest time without a leader while a run plays. */

import type { Playback } from './playback.ts';
import { servingLeader } from './servingLeader.ts';

/** Number of steps per slice, a few milliseconds of work. */
const SLICE_COUNT = 1_000;

interface Stretch {
  /** Play this many commands, and continue until `endMs`. */
  readonly commandCount: number;
  readonly endMs: number;
  /** When to start measuring: `now` starts immediately, and `served` starts once a leader is serving. */
  readonly from: 'now' | 'served';
}

/** Returns the longest time in which no leader had a quorum. Yields null between slices of work. */
export function* measureLongestOutageMs(
  playback: Playback,
  { commandCount, endMs, from }: Stretch,
): Generator<null, number> {
  const { ensemble, time } = playback.world;
  let counts = from === 'now';
  let longestMs = 0;
  let sinceMs: number | null = null;
  for (let stepCount = 1; ; stepCount++) {
    if (servingLeader(ensemble) === null) sinceMs ??= time.nowMs;
    else {
      if (counts && sinceMs !== null) longestMs = Math.max(longestMs, time.nowMs - sinceMs);
      sinceMs = null;
      counts = true;
    }
    const doneCount = playback.position.commandCount;
    if (doneCount >= commandCount && time.nextEventMs() > endMs) break;
    // Play only one command or event at a time, so that an outage is measured from the exact step
    // that caused it.
    playback.playTo({ eventCount: 0, commandCount: doneCount + 1, timeMs: 0 }, 1);
    if (stepCount % SLICE_COUNT === 0) yield null;
  }
  return counts && sinceMs !== null ? Math.max(longestMs, endMs - sinceMs) : longestMs;
}
