/** Reads the text of a chosen file, which must be UTF-8, or UTF-16 with a byte order mark. */

import { decoderFor } from '../../../inspect/textDecoder.ts';
import { gunzipUpTo, GzipError, isGzip } from '../../../inspect/gunzip.ts';
import { sizeText } from './sizeText.ts';

/** The longest text that Chromium can hold. */
export const MAX_TEXT_BYTES = 2 ** 29 - 24;
const NOT_UTF_8 = 'The file is not UTF-8 text. Save it as UTF-8 and choose it again.';

/** Decompresses gzip, up to `maxBytes`. @throws Error if the file is not Unicode text */
export async function fileText(bytes: Uint8Array, maxBytes = MAX_TEXT_BYTES): Promise<string> {
  return decodeStrictly(isGzip(bytes) ? await decompress(bytes, maxBytes) : bytes);
}

async function decompress(bytes: Uint8Array, maxBytes: number): Promise<Uint8Array> {
  try {
    const content = await gunzipUpTo(bytes, maxBytes);
    if (content !== null) return content;
  } catch (error) {
    if (!(error instanceof GzipError)) throw error;
    throw new Error('The gzip file is corrupt or truncated.', { cause: error });
  }
  throw new Error(`The file decompresses to more than ${sizeText(maxBytes)}, which is too large.`);
}

function decodeStrictly(bytes: Uint8Array): string {
  // Reject UTF-16 without a byte order mark, which can also be valid UTF-8. It has a zero in its
  // first two bytes, and no supported format does.
  if (bytes.subarray(0, 2).includes(0)) throw new Error(NOT_UTF_8);
  try {
    return decoderFor(bytes, { fatal: true }).decode(bytes);
  } catch (cause) {
    throw cause instanceof TypeError ? new Error(NOT_UTF_8, { cause }) : cause;
  }
}
