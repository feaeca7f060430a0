/** Reads the text of a file that may be compressed with gzip, up to a limit, and without holding the rest. */

import { chunksOf, gunzip, GzipError, isGzip } from '../../../inspect/gunzip.ts';

/** At most the first `maxLength` characters, and the rest of the piece in which they end. */
export async function beginningOf(file: File, maxLength: number): Promise<string> {
  const head = new Uint8Array(await file.slice(0, 2).arrayBuffer());
  const chunks = chunksOf(file.stream());
  const decoder = new TextDecoder();
  let text = '';
  try {
    for await (const chunk of isGzip(head) ? gunzip(chunks) : chunks) {
      text += decoder.decode(chunk, { stream: true });
      if (text.length >= maxLength) return text;
    }
  } catch (error) {
    if (!(error instanceof GzipError)) throw error;
    throw new Error(`${file.name} is corrupt or truncated.`, { cause: error });
  }
  return text + decoder.decode();
}
