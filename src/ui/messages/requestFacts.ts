/** The content of a REQUEST to the leader: its session, its operation and its nodes. Pure. */

import type { TxnFacts } from '../../events/txnFacts.ts';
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

/** Null if the data was cut short or is not a request. */
export const requestFacts = (data: Uint8Array): TxnFacts | null =>
  unlessCut(() => {
    const request = decodeForwardedRequest(data);
    const paths =
      request.type === OpCode.multi
        ? readMultiRequest(new JuteReader(request.payload)).map((op) => op.path ?? '')
        : pathsOf(request);
    return { sessionId: request.sessionId, paths };
  });

/** `create /color`, or only the known part of that. */
export function requestText(data: Uint8Array): string {
  const request = unlessCut(() => decodeForwardedRequest(data));
  if (request === null) return '';
  const paths = unlessCut(() => pathsOf(request)) ?? [];
  return [opName(request.type), ...paths].join(' ');
}

const pathsOf = ({ type, payload }: ForwardedRequest): readonly string[] =>
  ABOUT_ONE_PATH.has(type) ? [new JuteReader(payload).string() ?? ''] : [];

function unlessCut<Value>(read: () => Value): Value | null {
  try {
    return read();
  } catch (error) {
    if (error instanceof JuteError) return null;
    throw error;
  }
}
