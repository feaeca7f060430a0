/** Reads the text of a file that may be compressed with gzip, up to a limit, and without holding the rest. */

const GZIP = [0x1f, 0x8b];

/** At most the first `maxLength` characters, and the rest of the piece in which they end. */
export async function beginningOf(file: File, maxLength: number): Promise<string> {
  const head = new Uint8Array(await file.slice(0, GZIP.length).arrayBuffer());
  const isPacked = GZIP.every((byte, at) => head[at] === byte);
  const bytes = isPacked
    ? file.stream().pipeThrough(new DecompressionStream('gzip'))
    : file.stream();
  const reader = bytes.pipeThrough(new TextDecoderStream()).getReader();
  let text = '';
  while (text.length < maxLength) {
    const { done, value } = await reader.read();
    if (done) return text;
    text += value;
  }
  await reader.cancel();
  return text;
}
