/** Base64 with the platform's `btoa` and `atob`. `Uint8Array.toBase64` is too new for the supported browsers. Pure. */

/** JavaScript limits the number of arguments in a call. */
const BYTES_PER_CALL = 8 * 1024;

export function toBase64(bytes: Uint8Array): string {
  let characters = '';
  for (let at = 0; at < bytes.length; at += BYTES_PER_CALL)
    characters += String.fromCharCode(...bytes.subarray(at, at + BYTES_PER_CALL));
  return btoa(characters);
}

/** @throws DOMException if the text is not Base64 */
export const fromBase64 = (text: string): Uint8Array<ArrayBuffer> =>
  Uint8Array.from(atob(text), (character) => character.charCodeAt(0));

/** RFC 4648 section 5, unpadded. For invite links and signalling. */
export const toBase64Url = (bytes: Uint8Array): string =>
  toBase64(bytes).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');

/** Returns null for text that {@link toBase64Url} could not have produced, such as text with nonzero trailing bits. */
export function fromBase64Url(text: string): Uint8Array | null {
  if (/[^\w-]/.test(text) || text.length % 4 === 1) return null;
  const bytes = fromBase64(text.replaceAll('-', '+').replaceAll('_', '/'));
  return toBase64Url(bytes) === text ? bytes : null;
}
