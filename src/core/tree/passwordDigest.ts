/** The id that the `digest` scheme derives from a password. Clients need it without the other schemes. */

import { _SHA1 as Sha1 } from '@noble/hashes/legacy.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';

/**
 * Returns `user:base64(sha1("user:password"))`, the id used in ACLs
 * (`DigestAuthenticationProvider.generateDigest`).
 */
export function generateDigest(idPassword: string): string {
  const colon = idPassword.indexOf(':');
  const user = colon === -1 ? idPassword : idPassword.slice(0, colon);
  // Uses the class rather than the `sha1` wrapper, whose option checks would add to the code that
  // every tab loads before it can show a room.
  const hash = new Sha1().update(utf8ToBytes(idPassword)).digest();
  return `${user}:${base64(hash)}`;
}

const BASE64_ALPHABET = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';

/** Padded Base64 (RFC 4648). `btoa` is a host API, not part of ECMAScript. */
function base64(bytes: Uint8Array): string {
  let text = '';
  for (let at = 0; at < bytes.length; at += 3) text += encodeGroup(bytes.subarray(at, at + 3));
  return text;
}

function encodeGroup(bytes: Uint8Array): string {
  const [first = 0, second = 0, third = 0] = bytes;
  const bits = (first << 16) | (second << 8) | third;
  const digits = [18, 12, 6, 0].map((shift) => BASE64_ALPHABET.charAt((bits >> shift) & 0x3f));
  return digits
    .slice(0, bytes.length + 1)
    .join('')
    .padEnd(4, '=');
}
