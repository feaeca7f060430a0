/** Finds the session that a fault names. ZooKeeper clients expose the session id as a number or as a string. */

import { type SessionId, sessionId, sessionIdToString } from '../core/wire/ids.ts';
import { FaultError } from './fault.ts';

const MAX_LISTED_COUNT = 5;

/** @throws FaultError if the session is not open. The message lists a few of the open sessions. */
export function findSession(name: string | bigint, open: Iterable<SessionId>): SessionId {
  const found = typeof name === 'string' ? tryParseSessionId(name) : sessionId(name);
  const there = [...open];
  if (found !== null && there.includes(found)) return found;
  const wanted = typeof name === 'string' ? name : sessionIdToString(sessionId(name));
  const listed = there.slice(0, MAX_LISTED_COUNT).map(sessionIdToString).join(', ') || 'none';
  const moreCount = there.length - MAX_LISTED_COUNT;
  const list = moreCount > 0 ? `${listed} and ${moreCount} more` : listed;
  throw new FaultError(`there is no session ${wanted}. Open sessions: ${list}.`);
}

/** Parses a session id in hex (`0x...`) or decimal. Returns null for any other text. */
export const tryParseSessionId = (text: string): SessionId | null =>
  /^(0x[\da-f]{1,16}|-?\d{1,20})$/i.test(text) ? sessionId(BigInt.asIntN(64, BigInt(text))) : null;
