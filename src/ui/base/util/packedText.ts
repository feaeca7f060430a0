/**
 * Reads the text of a file that may be gzipped, up to a limit, without holding the rest of the file
 * in memory.
 */

import { GzipError, isGzip } from '../../../inspect/gunzip.ts';
import { readHead, streamContent } from '../../../inspect/inputFile.ts';
import { decoderFor } from '../../../inspect/textDecoder.ts';

/** Enough for gzip's magic number, and for the byte order mark of UTF-16. */
const HEAD_BYTES = 2;

/**
 * Reads about the first `maxLength` characters. The result can be longer, because the last chunk is
 * not cut.
 */
export async function readTextPrefix(file: File, maxLength: number): Promise<string> {
  const content = {
    bytes: file,
    isGzip: isGzip(await readHead({ bytes: file, isGzip: false }, HEAD_BYTES)),
  };
  const decoder = decoderFor(await readHead(content, HEAD_BYTES));
  let text = '';
  try {
    for await (const chunk of streamContent(content)) {
      text += decoder.decode(chunk, { stream: true });
      if (text.length >= maxLength) return text;
    }
  } catch (error) {
    if (!(error instanceof GzipError)) throw error;
    throw new Error(`${file.name} is corrupt or truncated.`, { cause: error });
  }
  return text + decoder.decode();
}
