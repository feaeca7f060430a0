/** Calls `draw` before each frame, with the milliseconds since the last one. Returns a function that stops it. */
export function eachFrame(draw: (elapsedMs: number) => void): () => void {
  let lastMs: number | null = null;
  let frame = requestAnimationFrame(function next(atMs) {
    draw(atMs - (lastMs ?? atMs));
    lastMs = atMs;
    frame = requestAnimationFrame(next);
  });
  return () => cancelAnimationFrame(frame);
}
