/**
 * String encoding compatible with ZooKeeper's servers. They encode each UTF-16 unit separately
 * (CESU-8: a character outside the BMP becomes two 3-byte surrogates) but decode standard UTF-8.
 * The decoder here accepts both forms.
 */

const REPLACEMENT = '\ufffd';
/** With the `u` flag, a pair is one character, which is outside this range. */
const LONE_SURROGATE = /[\ud800-\udfff]/gu;
/** The same paths, ACLs and addresses arrive again and again, so short ASCII strings are cached. */
const MAX_CACHED_BYTES = 64;
const CACHE_SIZE = 256;
const cache = new Array<string>(CACHE_SIZE).fill('');

/** The maximum number of bytes for a string of this many UTF-16 units. */
export const maxEncodedBytes = (unitCount: number): number => unitCount * 3;

/**
 * Writes `text` into `target` at `offset` and returns the offset after it. `target` must have room
 * for {@link maxEncodedBytes}.
 */
export function encodeInto(text: string, target: Uint8Array, offset: number): number {
  let at = offset;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit < 0x80) {
      target[at++] = unit;
    } else if (unit < 0x800) {
      target[at++] = 0xc0 | (unit >> 6);
      target[at++] = 0x80 | (unit & 0x3f);
    } else {
      target[at++] = 0xe0 | (unit >> 12);
      target[at++] = 0x80 | ((unit >> 6) & 0x3f);
      target[at++] = 0x80 | (unit & 0x3f);
    }
  }
  return at;
}

/** Standard UTF-8, like Java's `String.getBytes`. Only jute's strings are CESU-8. */
export { utf8ToBytes as encodeUtf8 } from '@noble/hashes/utils.js';

/**
 * Decodes `bytes` from `start` to `end`. Invalid UTF-8 becomes U+FFFD, as in Java; it never throws.
 */
export function decodeUtf8(bytes: Uint8Array, start = 0, end = bytes.length): string {
  if (end - start > MAX_CACHED_BYTES) return decode(bytes, start, end);
  let hash = 0;
  for (let at = start; at < end; at++) hash = (hash * 31 + byteAt(bytes, at)) & (CACHE_SIZE - 1);
  const cached = cache[hash] ?? '';
  if (equalsAscii(cached, bytes, start, end)) return cached;
  return (cache[hash] = decode(bytes, start, end));
}

function equalsAscii(text: string, bytes: Uint8Array, start: number, end: number): boolean {
  if (text.length !== end - start) return false;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit !== bytes[start + i] || unit >= 0x80) return false;
  }
  return true;
}

const decode = (bytes: Uint8Array, start: number, end: number): string =>
  (isAscii(bytes, start, end) ? decodeAscii : decodeMixed)(bytes, start, end);

function isAscii(bytes: Uint8Array, start: number, end: number): boolean {
  for (let i = start; i < end; i++) if (byteAt(bytes, i) >= 0x80) return false;
  return true;
}

function decodeAscii(bytes: Uint8Array, start: number, end: number): string {
  let text = '';
  let at = start;
  // Append four characters at a time. Appending one by one builds a deep rope that the engine has
  // to flatten before use.
  for (; at + 4 <= end; at += 4) {
    text += String.fromCharCode(
      byteAt(bytes, at),
      byteAt(bytes, at + 1),
      byteAt(bytes, at + 2),
      byteAt(bytes, at + 3),
    );
  }
  for (; at < end; at++) text += String.fromCharCode(byteAt(bytes, at));
  return text;
}

function decodeMixed(bytes: Uint8Array, start: number, end: number): string {
  const units: string[] = [];
  let at = start;
  while (at < end) {
    const length = sequenceLength(bytes, at, end);
    units.push(length === 0 ? REPLACEMENT : String.fromCodePoint(codePoint(bytes, at, length)));
    at += length === 0 ? malformedLength(bytes, at, end) : length;
  }
  return replaceLoneSurrogates(units.join(''));
}

/**
 * The length of the character at `at` in bytes, or 0 if none begins there. Surrogates count as
 * characters, because CESU-8 uses them.
 */
function sequenceLength(bytes: Uint8Array, at: number, end: number): number {
  const first = byteAt(bytes, at);
  if (first < 0x80) return 1;
  const length = first >= 0xf0 ? 4 : first >= 0xe0 ? 3 : 2;
  if (first < 0xc2 || first > 0xf4 || at + length > end) return 0;
  for (let i = at + 1; i < at + length; i++) if ((byteAt(bytes, i) & 0xc0) !== 0x80) return 0;
  const point = codePoint(bytes, at, length);
  const overlong = point < (length === 4 ? 0x10000 : length === 3 ? 0x800 : 0x80);
  return overlong || point > 0x10ffff ? 0 : length;
}

/**
 * How many bytes one replacement character stands for. As in Java, that is the longest valid start
 * of a character: `E2 82` before an ASCII letter gives one replacement, not two.
 */
function malformedLength(bytes: Uint8Array, at: number, end: number): number {
  const first = byteAt(bytes, at);
  const second = at + 1 < end ? byteAt(bytes, at + 1) : 0;
  // These first bytes limit the second, which could otherwise be overlong or above U+10FFFF.
  const min = first === 0xe0 ? 0xa0 : first === 0xf0 ? 0x90 : 0x80;
  const max = first === 0xf4 ? 0x8f : 0xbf;
  if (first < 0xe0 || first > 0xf4 || second < min || second > max) return 1;
  const hasThird = first >= 0xf0 && at + 2 < end && (byteAt(bytes, at + 2) & 0xc0) === 0x80;
  return hasThird ? 3 : 2;
}

function codePoint(bytes: Uint8Array, at: number, length: number): number {
  const first = byteAt(bytes, at);
  if (length === 1) return first;
  let point = first & (0x7f >> length);
  for (let i = at + 1; i < at + length; i++) point = (point << 6) | (byteAt(bytes, i) & 0x3f);
  return point;
}

/** Replaces lone surrogates. Pairs already form one character in UTF-16. */
function replaceLoneSurrogates(text: string): string {
  return text.replace(LONE_SURROGATE, REPLACEMENT);
}

function byteAt(bytes: Uint8Array, index: number): number {
  const byte = bytes[index];
  return byte === undefined ? 0 : byte;
}
