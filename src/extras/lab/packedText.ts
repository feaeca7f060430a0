/** Compresses text and encodes it as base64url, for use in a link. */

import { fromBase64Url, toBase64Url } from '../../room/membership/invites/encoding.ts';
import { trimPastedLink } from '../../room/membership/invites/pastedLink.ts';
import { MAX_RUN_LENGTH } from '../../inspect/runs/runLimits.ts';

/** Thrown if a link cannot be decoded. The message is user-facing. */
export class InvalidRunLinkError extends Error {
  override readonly name = 'InvalidRunLinkError';
}

const FORMAT = 'deflate-raw';
/** A stored block of length 0 that is not the last block (RFC 1951, section 3.2.4). It adds nothing to the text. */
const EMPTY_BLOCK = Uint8Array.of(0, 0, 0, 0xff, 0xff);
const RUN_IN_LINK = /[#&]run=([^&]*)/;

/** The encoded run in a URL fragment, or null. */
export const extractEncodedRun = (fragment: string): string | null =>
  RUN_IN_LINK.exec(fragment)?.[1] ?? null;

/**
 * Compresses and encodes the text. The result always ends in a letter or digit, because chat apps drop a trailing `-`
 * or `_` from a link.
 */
export async function compressForLink(text: string): Promise<string> {
  const stream = new Blob([text]).stream().pipeThrough(new CompressionStream(FORMAT));
  const bytes = new Uint8Array(await new Response(stream).arrayBuffer());
  const encoded = toBase64Url(bytes);
  if (!/[-_]$/.test(encoded)) return encoded;
  // Base64url can end in `-` or `_` only if the byte count is a multiple of 3. Prepending an empty
  // block of five bytes changes the count but not the text.
  return toBase64Url(Uint8Array.from([...EMPTY_BLOCK, ...bytes]));
}

/** The longest text to unpack, and the error message for a longer one. */
export interface UnpackLimit {
  readonly maxLength: number;
  readonly message: string;
}

const RUN_LIMIT: UnpackLimit = {
  maxLength: MAX_RUN_LENGTH,
  message: 'The run in this link is too long for the lab. Ask for a shorter run.',
};

/** @throws InvalidRunLinkError */
export async function decompressFromLink(encoded: string, limit = RUN_LIMIT): Promise<string> {
  const bytes = fromBase64Url(trimPastedLink(encoded));
  if (bytes === null) throw truncatedLink();
  const text = new Blob([new Uint8Array(bytes)])
    .stream()
    .pipeThrough(new DecompressionStream(FORMAT))
    .pipeThrough(new TextDecoderStream());
  return readAll(text.getReader(), limit);
}

async function readAll(
  reader: ReadableStreamDefaultReader<string>,
  limit: UnpackLimit,
): Promise<string> {
  let text = '';
  for (;;) {
    const { done, value } = await next(reader);
    if (done) return text;
    text += value;
    if (text.length <= limit.maxLength) continue;
    await reader.cancel();
    throw new InvalidRunLinkError(limit.message);
  }
}

async function next(
  reader: ReadableStreamDefaultReader<string>,
): Promise<ReadableStreamReadResult<string>> {
  try {
    return await reader.read();
  } catch (cause) {
    // The stream reads only from the link, so any error means that the link is damaged.
    throw truncatedLink({ cause });
  }
}

const truncatedLink = (why?: ErrorOptions): InvalidRunLinkError =>
  new InvalidRunLinkError('This link is incomplete or damaged. Copy the whole link again.', why);
