/** Finds the session that a fault names. Each client library has its own form of a session id. */

import { type SessionId, sessionId, sessionIdToString } from '../core/wire/ids.ts';
import { FaultError } from './fault.ts';

const MAX_LISTED_COUNT = 5;

/** @throws FaultError if the session is not open. The message lists a few of the open sessions. */
export function findSession(name: string, open: Iterable<SessionId>): SessionId {
  const found = parseSessionId(name);
  const there = [...open];
  if (there.includes(found)) return found;
  const listed = there.slice(0, MAX_LISTED_COUNT).map(sessionIdToString).join(', ') || 'none';
  const moreCount = there.length - MAX_LISTED_COUNT;
  const list = moreCount > 0 ? `${listed} and ${moreCount} more` : listed;
  throw new FaultError(`there is no session ${name}. Open sessions: ${list}.`);
}

/** @throws FaultError that says how to get the id from each library */
export function parseSessionId(text: string): SessionId {
  const id = tryParseSessionId(text);
  if (id !== null) return id;
  throw new FaultError(describeWrongSessionId(text));
}

export const describeWrongSessionId = (text: string): string =>
  `"${text}" is not a session id. Write it in hex or decimal with all its digits, such as kazoo's client_id[0], Java's getSessionId() or node-zookeeper-client's getSessionId().toString('hex').`;

/**
 * Parses a session id in hex or decimal. Returns null for any other text. Hex needs no `0x` if it is a whole id: the top
 * byte is a server's id, from 1 up, so that has 15 or 16 digits in hex, and at least 17 in decimal.
 */
export function tryParseSessionId(text: string): SessionId | null {
  const prefixed = /^[\da-f]{15,16}$/i.test(text) ? `0x${text}` : text;
  if (!/^(0x[\da-f]{1,16}|-?\d{1,20})$/i.test(prefixed)) return null;
  return sessionId(BigInt.asIntN(64, BigInt(prefixed)));
}
