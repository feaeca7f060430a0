/** Keeps a server from deleting TTL znodes: without `extendedTypesEnabled`, it takes each TTL for a session that has ended. */

import { formatCount } from '../base/formatCount.ts';
import { excerpt } from '../base/userText.ts';
import { ephemeralTypeOf } from '../tree/ephemeralType.ts';
import type { DatabaseState } from './databaseState.ts';

/** Returns why the server must not start, or null. A session of server 255 can look like a TTL, but is a known session. */
export function findDisabledTTLs({ tree, sessions }: DatabaseState): string | null {
  const paths = [...tree.sessionsWithEphemerals].flatMap(([owner, owned]) =>
    !sessions.has(owner) && ephemeralTypeOf(owner, { extendedTypesEnabled: true }) === 'TTL'
      ? [...owned]
      : [],
  );
  const [first] = paths;
  if (first === undefined) return null;
  return `the data has ${formatCount(paths.length, 'TTL znode')}, such as ${excerpt(first)}, which would be deleted; set extendedTypesEnabled=true on every server`;
}
