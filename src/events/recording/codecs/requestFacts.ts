/** Decodes a REQUEST that a learner forwards to the leader: its session, its operation and its znodes. Pure. */

import { escapeControls } from '../../../core/base/userText.ts';
import type { PacketEvent } from '../../../core/ports/probe.ts';
import { JuteError, JuteReader } from '../../../core/wire/jute.ts';
import {
  decodeForwardedRequest,
  type ForwardedRequest,
} from '../../../core/wire/learnerPayloads.ts';
import { readMultiRequest } from '../../../core/wire/multiRecords.ts';
import { OpCode, opName } from '../../../core/wire/opCodes.ts';
import { PacketType } from '../../../core/wire/quorumPackets.ts';
import { peekTxnType } from '../../../core/wire/txns.ts';
import { type SessionId } from '../../../core/wire/ids.ts';

export interface TxnFacts {
  readonly sessionId: SessionId;
  readonly paths: readonly string[];
}

/** Requests whose payload starts with the only path. */
export const ABOUT_ONE_PATH: ReadonlySet<number> = new Set<number>([
  OpCode.create,
  OpCode.create2,
  OpCode.createContainer,
  OpCode.createTTL,
  OpCode.delete,
  OpCode.setData,
  OpCode.setACL,
  OpCode.sync,
]);

/** A REQUEST and its PROPOSAL both start with the session's id and the client's number for the request. */
const REQUEST_ID_BYTES = 12;

/** The size of a REQUEST's header: the request id, followed by the operation type. */
export const REQUEST_HEADER_BYTES = REQUEST_ID_BYTES + 4;

/**
 * Returns a key that matches a REQUEST with its PROPOSAL. Session id and request number are not
 * enough: the request that opens a session has number 0, and so does the leader's expiry of that
 * session. So the key also says whether the operation closes the session.
 */
export function readRequestId({ data, packetType }: PacketEvent): string | undefined {
  if (data === null) return undefined;
  const type = packetType === PacketType.REQUEST ? peekRequest(data)?.type : peekTxnType(data);
  return [...data.subarray(0, REQUEST_ID_BYTES), type === OpCode.closeSession].join();
}

/** Null if the data was truncated or is not a request. */
export const requestFacts = (data: Uint8Array): TxnFacts | null =>
  unlessTruncated(() => {
    const request = decodeForwardedRequest(data);
    const paths =
      request.type === OpCode.multi
        ? readMultiRequest(new JuteReader(request.payload)).map((op) => op.path ?? '')
        : pathsOf(request);
    return { sessionId: request.sessionId, paths };
  });

/** Null if the data was truncated or is not a request. */
export const peekRequest = (data: Uint8Array): ForwardedRequest | null =>
  unlessTruncated(() => decodeForwardedRequest(data));

/** Describes a request, such as `create /color`. Leaves out any part that truncated data does not contain, unless the path is known. */
export function requestText(data: Uint8Array, knownPath?: string): string {
  const request = peekRequest(data);
  if (request === null) return '';
  const paths =
    unlessTruncated(() => pathsOf(request)) ?? (knownPath === undefined ? [] : [knownPath]);
  return escapeControls([opName(request.type), ...paths].join(' '));
}

const pathsOf = ({ type, payload }: ForwardedRequest): readonly string[] =>
  ABOUT_ONE_PATH.has(type) ? [new JuteReader(payload).string() ?? ''] : [];

export function unlessTruncated<Value>(read: () => Value): Value | null {
  try {
    return read();
  } catch (error) {
    if (error instanceof JuteError) return null;
    throw error;
  }
}
