/**
 * Runs a long task on the main thread in slices of a few milliseconds. Peer links use that thread too, and other servers
 * drop a peer that stays silent.
 */

import { SoonQueue } from '../../../room/transport/soonQueue.ts';
import type { LongWork } from './longWork.ts';

/** Length of a slice: half a frame, which delays neither the page nor a server noticeably. */
const SLICE_MS = 8;

const slices = new SoonQueue();

/** Runs `task` for each item, with pauses in which other work on the thread can run. Rejects when cancelled. */
export async function inSlices<T>(
  items: Iterable<T>,
  { signal, progress }: LongWork,
  task: (item: T) => void,
): Promise<void> {
  signal.throwIfAborted();
  let doneCount = 0;
  let startMs = performance.now();
  for (const item of items) {
    task(item);
    doneCount += 1;
    if (performance.now() - startMs < SLICE_MS) continue;
    progress(doneCount);
    await new Promise<void>((resolve) => void slices.add(resolve));
    signal.throwIfAborted();
    startMs = performance.now();
  }
  progress(doneCount);
}
