/**
 * Long work on the page's own thread, done a few milliseconds at a time. The links to other tabs need that thread too,
 * and the other servers give up a silent one. Only the reply that lists a node's children is read in one piece, which
 * takes 60 ms for 300,000 of them.
 */

import { SoonQueue } from '../../room/transport/soonQueue.ts';
import type { LongWork } from './longWork.ts';

/** Longest time in one piece: half a frame, which delays neither the page nor a server noticeably. */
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
