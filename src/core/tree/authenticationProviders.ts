/**
 * The `digest`, `ip`, `sasl` and `x509` authentication schemes (ZooKeeper's `server/auth`). `world` and `auth` need
 * no provider.
 */

import { _SHA1 as Sha1 } from '@noble/hashes/legacy.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';
import type { Id } from '../wire/dataRecords.ts';
import { decodeUtf8 } from '../wire/utf8.ts';
import { isIpNetwork, isInIpNetwork } from './ipNetworks.ts';
import { isDistinguishedName } from './x509Ids.ts';

interface AuthenticationProvider {
  /** Whether ids of this scheme count as authenticated, so that `auth` expands to them. */
  readonly isAuthenticated: boolean;
  /** Whether a new ACL may use the scheme only if the server's configuration enables it. */
  readonly isOptional?: true;
  /** Whether `id` is valid in an ACL. */
  isValid(id: string): boolean;
  /** Whether the client's `id` matches an ACL entry's `aclExpression`. */
  matches(id: string, aclExpression: string): boolean;
}

const digestProvider: AuthenticationProvider = {
  isAuthenticated: true,
  isValid: (id) => splitLikeJava(id).length === 2,
  matches: (id, aclExpression) => id === aclExpression,
};

const ipProvider: AuthenticationProvider = {
  isAuthenticated: false,
  isValid: isIpNetwork,
  matches: isInIpNetwork,
};

/** An id with `@` must be a Kerberos name. The user `super` matches every entry of this scheme. */
const saslProvider: AuthenticationProvider = {
  isAuthenticated: true,
  isOptional: true,
  isValid: (id) => !id.includes('@') || /^[^/@]*(\/[^/@]*)?@[^/@]*$/.test(id),
  matches: (id, aclExpression) => id === aclExpression || id === 'super',
};

const x509Provider: AuthenticationProvider = {
  isAuthenticated: true,
  isOptional: true,
  isValid: isDistinguishedName,
  matches: (id, aclExpression) => id === aclExpression,
};

const providers: ReadonlyMap<string, AuthenticationProvider> = new Map([
  ['digest', digestProvider],
  ['ip', ipProvider],
  ['sasl', saslProvider],
  ['x509', x509Provider],
]);

/** Returns null for an unknown scheme. */
export const authenticationProvider = (scheme: string): AuthenticationProvider | null =>
  providers.get(scheme) ?? null;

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

/**
 * The ids granted by the digest credential `user:password`. `superDigest` is the digest of the
 * super user, who passes every check, or null if none is configured.
 */
export function digestIds(credential: Uint8Array, superDigest: string | null): readonly Id[] {
  const digest = generateDigest(decodeUtf8(credential));
  const own: Id = { scheme: 'digest', id: digest };
  return digest === superDigest ? [{ scheme: 'super', id: '' }, own] : [own];
}

/** Splits like Java's `split(":")`, which drops trailing empty strings. */
function splitLikeJava(id: string): string[] {
  return id.replace(/:+$/, '').split(':');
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
