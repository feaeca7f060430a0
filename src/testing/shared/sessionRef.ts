/** Reads the argument by which a test names a client's session. */

import { types } from 'node:util';
import { type SessionId, sessionId, sessionIdToString } from '../../core/wire/ids.ts';
import { parseSessionId } from '../../faults/sessionNames.ts';
import { ArgumentError, wrongArgument } from '../../client/optionChecks.ts';

/**
 * A session id: a bigint, text in hex or decimal, or the eight bytes that node-zookeeper-client's `getSessionId()` returns.
 * Faults also take a client's name.
 */
export type SessionRef = string | bigint | Uint8Array;

const ID_BYTES = 8;

/** Returns the id as ZooKeeper prints it: `0x...`. */
export const formatSession = (session: unknown): string =>
  sessionIdToString(readSessionId(session));

export function readSessionId(session: unknown): SessionId {
  if (typeof session === 'string') return parseSessionId(session);
  if (typeof session === 'bigint') return sessionId(BigInt.asIntN(64, session));
  // `instanceof` fails in Jest, which runs a test in a realm of its own.
  if (types.isUint8Array(session) && session.length === ID_BYTES) {
    return sessionId(Buffer.from(session).readBigInt64BE());
  }
  if (typeof session === 'number' && Math.abs(session) > Number.MAX_SAFE_INTEGER) {
    throw new ArgumentError(
      `the session id ${session} has lost precision, because a number cannot hold 64 bits. Pass it as text or as a bigint, also in JSON: str(client.client_id[0]) in kazoo, Long.toString(zk.getSessionId()) in Java`,
    );
  }
  throw wrongArgument(
    'a session',
    "its id, such as client.sessionId, text in hex or decimal, or node-zookeeper-client's getSessionId()",
    session,
  );
}
