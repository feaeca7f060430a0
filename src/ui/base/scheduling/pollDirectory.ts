/** Reads a directory repeatedly, with pauses that keep the delay for its server small. */

/**
 * The pause after each read, as a multiple of the read's duration. The server's writes wait during
 * a read.
 */
const PAUSE_FACTOR = 50;
const MIN_PAUSE_MS = 1_000;
/**
 * Limits the pause. On a busy machine a read can take long without delaying any write, and the
 * pause would then be needlessly long.
 */
const MAX_PAUSE_MS = 10_000;

/**
 * Reads immediately, or after a first pause if `isDelayed`. Returns a function that stops polling.
 * `read` must not reject.
 */
export function pollDirectory(read: () => Promise<void>, isDelayed = false): () => void {
  let timer = 0;
  let isPolling = true;
  const readAndPause = async (): Promise<void> => {
    const startMs = performance.now();
    await read();
    const tookMs = performance.now() - startMs;
    if (isPolling) pause(Math.min(Math.max(MIN_PAUSE_MS, PAUSE_FACTOR * tookMs), MAX_PAUSE_MS));
  };
  const pause = (ms: number): void => {
    timer = window.setTimeout(() => void readAndPause(), ms);
  };
  if (isDelayed) pause(MIN_PAUSE_MS);
  else void readAndPause();
  return () => {
    isPolling = false;
    window.clearTimeout(timer);
  };
}
