/**
 * The `digest`, `ip`, `sasl` and `x509` authentication schemes (ZooKeeper's `server/auth`). `world` and `auth` need
 * no provider.
 */

import type { Id } from '../wire/dataRecords.ts';
import { decodeUtf8 } from '../wire/utf8.ts';
import { isIpNetwork, isInIpNetwork } from './ipNetworks.ts';
import { generateDigest } from './passwordDigest.ts';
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
