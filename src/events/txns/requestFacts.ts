/** Decodes a REQUEST that a learner forwards to the leader: its session, its operation and its znodes. Pure. */

import type { TxnFacts } from './txnFacts.ts';
import type { PacketEvent } from '../../core/ports/probe.ts';
import { JuteError, JuteReader } from '../../core/wire/jute.ts';
import { decodeForwardedRequest, type ForwardedRequest } from '../../core/wire/learnerPayloads.ts';
import { readMultiRequest } from '../../core/wire/multiRecords.ts';
import { OpCode, opName } from '../../core/wire/opCodes.ts';

/** Requests whose payload starts with the only path. */
const ABOUT_ONE_PATH: ReadonlySet<number> = new Set<number>([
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

export const readRequestId = ({ data }: PacketEvent): string | undefined =>
  data?.subarray(0, REQUEST_ID_BYTES).join();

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

/** `create /color`, or only the known part of that. */
export function requestText(data: Uint8Array): string {
  const request = peekRequest(data);
  if (request === null) return '';
  const paths = unlessTruncated(() => pathsOf(request)) ?? [];
  return [opName(request.type), ...paths].join(' ');
}

const pathsOf = ({ type, payload }: ForwardedRequest): readonly string[] =>
  ABOUT_ONE_PATH.has(type) ? [new JuteReader(payload).string() ?? ''] : [];

function unlessTruncated<Value>(read: () => Value): Value | null {
  try {
    return read();
  } catch (error) {
    if (error instanceof JuteError) return null;
    throw error;
  }
}
