/** The `Clock` and `Random` ports of a Node process. */

import { randomFillSync } from 'node:crypto';
import type { Clock, Timer } from '../../core/ports/clock.ts';
import type { Random } from '../../core/ports/random.ts';
import {
  clearImmediate,
  clearTimeout,
  monotonicNow,
  setImmediate,
  setTimeout,
  wallNow,
} from './realTimers.ts';

/** About 25 days. Node runs a timer with a longer delay at once. */
const MAX_TIMEOUT_MS = 2 ** 31 - 1;

function afterLongDelay(delayMs: number, task: () => void): Timer {
  let timer = nodeClock.after(MAX_TIMEOUT_MS, () => {
    timer = nodeClock.after(delayMs - MAX_TIMEOUT_MS, task);
  });
  return { cancel: () => timer.cancel() };
}

export const nodeClock: Clock = {
  now: monotonicNow,
  wallTime: wallNow,
  after(delayMs: number, task: () => void): Timer {
    if (delayMs > MAX_TIMEOUT_MS) return afterLongDelay(delayMs, task);
    const timer = setTimeout(task, Math.ceil(delayMs));
    return { cancel: () => clearTimeout(timer) };
  },
  soon(task: () => void): Timer {
    const immediate = setImmediate(task);
    return { cancel: () => clearImmediate(immediate) };
  },
};

export const nodeRandom: Random = {
  uint32: () => randomFillSync(new Uint32Array(1))[0] ?? 0,
  bytes: (length) => randomFillSync(new Uint8Array(length)),
};
