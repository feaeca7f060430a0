/** ACL checking and normalization (`ZooKeeperServer.checkACL`, `PrepRequestProcessor.fixupACL`). */

import type { ACL, Id } from '../wire/dataRecords.ts';
import { ErrorCode, refusal } from '../wire/errorCodes.ts';
import { authenticationProvider } from './authenticationProviders.ts';

/**
 * Whether a client with `ids` has any of `perms` (a bit mask of `Perms`). A null or empty ACL
 * allows everything, and the super user passes every check.
 */
export function checkACL(acls: readonly ACL[] | null, perms: number, ids: readonly Id[]): boolean {
  if (acls === null || acls.length === 0) return true;
  if (ids.some((id) => id.scheme === 'super')) return true;
  return acls.some((acl) => (acl.perms & perms) !== 0 && matchesAnyId(acl.id, ids));
}

function matchesAnyId(expression: Id, ids: readonly Id[]): boolean {
  if (isAnyone(expression)) return true;
  const provider = authenticationProvider(expression.scheme);
  if (provider === null) return false;
  return ids.some(
    (id) => id.scheme === expression.scheme && provider.matches(id.id, expression.id),
  );
}

const isAnyone = (id: Id): boolean => id.scheme === 'world' && id.id === 'anyone';

/**
 * Normalizes a requested ACL for storage: removes duplicates and replaces `auth` with the client's
 * ids from `authInfo`. Throws `KeeperError` InvalidACL for an empty list, an unknown scheme, an id
 * that is invalid in its scheme, or `auth` from an unauthenticated client. A scheme such as `x509`
 * is unknown unless it is in `optionalSchemes`.
 */
export function fixupACL(
  path: string,
  authInfo: readonly Id[],
  acls: readonly ACL[] | null,
  optionalSchemes: readonly string[] = [],
): readonly ACL[] {
  const unique = withoutDuplicates(acls ?? []);
  const fixed = unique.every((acl) => isAnyone(acl.id))
    ? unique
    : unique.flatMap((acl) => fixupOne(acl, authInfo, optionalSchemes) ?? throwInvalidACL(path));
  return fixed.length === 0 ? throwInvalidACL(path) : fixed;
}

function fixupOne(
  acl: ACL,
  authInfo: readonly Id[],
  optionalSchemes: readonly string[],
): readonly ACL[] | null {
  if (isAnyone(acl.id)) return [acl];
  if (acl.id.scheme === 'auth') return expandAuth(acl.perms, authInfo);
  const provider = authenticationProvider(acl.id.scheme);
  if (provider?.isOptional && !optionalSchemes.includes(acl.id.scheme)) return null;
  return provider !== null && provider.isValid(acl.id.id) ? [acl] : null;
}

function expandAuth(perms: number, authInfo: readonly Id[]): readonly ACL[] | null {
  const authenticated = authInfo.filter((id) => authenticationProvider(id.scheme)?.isAuthenticated);
  return authenticated.length === 0 ? null : authenticated.map((id) => ({ perms, id }));
}

/** Keeps the first occurrence. Must be linear: a request can hold tens of thousands of entries. */
function withoutDuplicates(acls: readonly ACL[]): readonly ACL[] {
  if (acls.length < 2) return acls;
  const seen = new Set<string>();
  return acls.filter(({ perms, id }) => {
    const key = `${perms} ${id.scheme.length} ${id.scheme}${id.id}`;
    if (seen.has(key)) return false;
    seen.add(key);
    return true;
  });
}

function throwInvalidACL(path: string): never {
  throw refusal(ErrorCode.InvalidACL, path);
}

/** Hides password hashes (`digest:alice:x`), as `getACL` does for a client without ADMIN. */
export function maskDigestIds(acls: readonly ACL[]): readonly ACL[] {
  return acls.map((acl) =>
    acl.id.scheme === 'digest'
      ? { perms: acl.perms, id: { scheme: 'digest', id: acl.id.id.replace(/:.*/s, ':x') } }
      : acl,
  );
}
