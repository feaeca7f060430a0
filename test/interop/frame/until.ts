/** Waits for a condition. The limit is generous, so that tests on a busy machine get slower but do not fail. */

import { setTimeout as pause } from 'node:timers/promises';

const TIMEOUT_MS = 120_000;
const POLL_MS = 25;

/**
 * Resolves with the first result that is neither null nor false. Rejects after two minutes, naming
 * `what`, or immediately if `look` throws.
 */
export async function until<T>(
  what: string,
  look: () => T | null | false | Promise<T | null | false>,
  timeoutMs = TIMEOUT_MS,
): Promise<T> {
  const end = performance.now() + timeoutMs;
  for (;;) {
    const answer = await look();
    if (answer !== null && answer !== false) return answer;
    if (performance.now() > end) throw new Error(`timed out after ${timeoutMs} ms: ${what}`);
    await pause(POLL_MS);
  }
}
