/**
 * Events are shown to everyone in a room, so they must not repeat text from a client that may not write. Otherwise a
 * refused `create /ANY_TEXT` would put a message on the host's screen.
 */

import type { Id } from '../wire/dataRecords.ts';
import type { WriteFacts, WritePolicy, WriteSource } from './writePolicy.ts';

const EMPTY_TREE: WriteFacts = {
  exists: () => false,
  dataOf: () => null,
  childCountOf: () => 0,
  ownEphemerals: () => new Set(),
};
/** The session's id, the client's number for the request, and the operation. */
const FORWARDED_HEADER_BYTES = 16;

/** A policy may make exceptions for certain znodes, but whoever may change the root's ACL may write anything. */
export const isRestricted = (
  policy: WritePolicy | undefined,
  source: WriteSource | null,
): boolean =>
  policy !== undefined &&
  source !== null &&
  !policy(source, { op: 'setACL', path: '/' }, EMPTY_TREE);

/** A server puts the connection's address first, before any id that the client adds. */
export const findClientHost = ([first]: readonly Id[]): string | null =>
  first?.scheme === 'ip' ? first.id : null;

/** The part of a REQUEST packet's data that its event may have. */
export function toShownRequest(
  data: Uint8Array,
  authInfo: readonly Id[] | null,

  policy: WritePolicy | undefined,
): Uint8Array {
  // Only the request that opens a session has no ids, and its data is the timeout.
  if (authInfo === null) return data;
  const source = { client: findClientHost(authInfo) };
  return isRestricted(policy, source) ? data.subarray(0, FORWARDED_HEADER_BYTES) : data;
}
