/**
 * Runs a long task on the main thread in slices of a few milliseconds. Peer links use that thread too, and other servers
 * drop a peer that stays silent.
 */

import { SoonQueue } from '../../room/transport/soonQueue.ts';
import type { LongWork } from './longWork.ts';

/** Length of a slice: half a frame, which delays neither the page nor a server noticeably. */
const TURN_MS = 8;

const turns = new SoonQueue();

/** Runs `task` for each item, with pauses in which other work on the thread can run. Rejects when cancelled. */
export async function inTurns<T>(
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
    if (performance.now() - startMs < TURN_MS) continue;
    progress(doneCount);
    await new Promise<void>((resolve) => void turns.add(resolve));
    signal.throwIfAborted();
    startMs = performance.now();
  }
  progress(doneCount);
}
