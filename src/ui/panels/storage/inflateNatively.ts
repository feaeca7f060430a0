/** Inflates a zip's entry with the browser's own inflater, which is several times faster than one in JavaScript. */

/** Small, because a browser inflates all of a chunk at once. */
const STEP_BYTES = 16 * 1024;

export async function* inflateNatively(packed: Uint8Array): AsyncGenerator<Uint8Array> {
  let at = 0;
  const reader = new ReadableStream<BufferSource>({
    pull: (steps) =>
      at < packed.length ? steps.enqueue(packed.slice(at, (at += STEP_BYTES))) : steps.close(),
  })
    .pipeThrough(new DecompressionStream('deflate-raw'))
    .getReader();
  for (let next = await reader.read(); !next.done; next = await reader.read()) yield next.value;
}
