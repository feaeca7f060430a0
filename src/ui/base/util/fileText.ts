/** Reads the text of a chosen file, which can be in any Unicode encoding. Refuses all others. */

import { gunzipUpTo, GzipError, isGzip } from '../../../inspect/gunzip.ts';
import { sizeText } from './sizeText.ts';

/** The longest text that Chromium can hold. */
export const MAX_TEXT_BYTES = 2 ** 29 - 24;
const UTF_16_MARKS = { 'utf-16le': [0xff, 0xfe], 'utf-16be': [0xfe, 0xff] } as const;
const UNKNOWN_CHARACTER = '\ufffd';
/** Bytes that an error shows before and after the first one that is not UTF-8. */
const CONTEXT_BYTES = 20;

/** Decompresses gzip, up to `maxBytes`. @throws Error if the file is not Unicode text */
export async function fileText(bytes: Uint8Array, maxBytes = MAX_TEXT_BYTES): Promise<string> {
  return decodeUnicode(isGzip(bytes) ? await decompress(bytes, maxBytes) : bytes);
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

function decodeUnicode(bytes: Uint8Array): string {
  const wide = utf16Of(bytes);
  const text = tryDecode(bytes, wide ?? 'utf-8');
  if (text !== null) return text;
  throw new Error(
    wide === null ? describeEncoding(bytes) : 'The file starts as UTF-16 but is not valid UTF-16.',
  );
}

/** Null if the bytes are not text in this encoding. */
function tryDecode(bytes: Uint8Array, encoding: string): string | null {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (error) {
    if (error instanceof TypeError) return null;
    throw error;
  }
}

/**
 * Recognizes UTF-16 by its byte order mark, or by a 0 beside the first byte if the text starts with an ASCII character.
 */
function utf16Of([first, second]: Uint8Array): keyof typeof UTF_16_MARKS | null {
  const starts = (mark: readonly number[]): boolean => first === mark[0] && second === mark[1];
  if (starts(UTF_16_MARKS['utf-16le']) || (first !== 0 && second === 0)) return 'utf-16le';
  if (starts(UTF_16_MARKS['utf-16be']) || (first === 0 && second !== 0)) return 'utf-16be';
  return null;
}

/** Shows the first word that is not UTF-8 as Windows-1252, so that the user can see whether that is the encoding. */
function describeEncoding(bytes: Uint8Array): string {
  const readable = new TextDecoder('utf-8').decode(bytes).split(UNKNOWN_CHARACTER, 1)[0] ?? '';
  const at = new TextEncoder().encode(readable).length;
  const windows = new TextDecoder('windows-1252');
  const before = windows.decode(bytes.subarray(Math.max(0, at - CONTEXT_BYTES), at));
  const after = windows.decode(bytes.subarray(at, at + CONTEXT_BYTES));
  const word =
    (/[\p{L}\p{N}]*$/u.exec(before)?.[0] ?? '') + (/^.[\p{L}\p{N}]*/su.exec(after)?.[0] ?? '');
  const line = readable.split('\n').length;
  return `The file is not UTF-8 but probably Windows-1252, in which line ${line} has “${word}”. Save it as UTF-8 and choose it again.`;
}
