/** Reads a directory repeatedly, with pauses that keep the delay for its server small. */

/** The pause after each look, as a multiple of its duration. The server's writes wait during a look. */
const PAUSE_FACTOR = 50;
const MIN_PAUSE_MS = 1_000;
/** On a busy machine a look can take long without delaying any write. */
const MAX_PAUSE_MS = 10_000;

/** Looks at once, or after a first pause if `later`. Returns a function that stops it. `look` must not reject. */
export function pacedLooks(look: () => Promise<void>, later = false): () => void {
  let timer = 0;
  let watching = true;
  const lookAndPause = async (): Promise<void> => {
    const startMs = performance.now();
    await look();
    const tookMs = performance.now() - startMs;
    if (watching) pause(Math.min(Math.max(MIN_PAUSE_MS, PAUSE_FACTOR * tookMs), MAX_PAUSE_MS));
  };
  const pause = (ms: number): void => {
    timer = window.setTimeout(() => void lookAndPause(), ms);
  };
  if (later) pause(MIN_PAUSE_MS);
  else void lookAndPause();
  return () => {
    watching = false;
    window.clearTimeout(timer);
  };
}
