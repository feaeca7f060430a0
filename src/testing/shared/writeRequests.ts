/** Reads the requests with which a client writes znodes. A request is its frame, without the length. */

import { readRequestHeader } from '../../core/wire/connectRecords.ts';
import { JuteError, JuteReader } from '../../core/wire/jute.ts';
import { readMultiRequest } from '../../core/wire/multiRecords.ts';
import { OpCode, opName } from '../../core/wire/opCodes.ts';

export const CREATES: readonly number[] = [
  OpCode.create,
  OpCode.create2,
  OpCode.createContainer,
  OpCode.createTTL,
];

export const WRITES: ReadonlySet<number> = new Set([
  ...CREATES,
  OpCode.delete,
  OpCode.setData,
  OpCode.setACL,
  OpCode.multi,
]);

export const writeName = (type: number): string =>
  CREATES.includes(type) ? 'create' : opName(type);

export interface WriteRequest {
  readonly type: number;
  /** Without a sequential znode's number. */
  readonly paths: readonly string[];
}

/** The request's type must be one of {@link WRITES}. */
export function readWriteRequest(request: Uint8Array): WriteRequest {
  const body = new JuteReader(request);
  const { type } = readRequestHeader(body);
  try {
    if (type !== OpCode.multi) return { type, paths: [body.string() ?? ''] };
    const ops = readMultiRequest(body).filter((op) => op.type !== OpCode.check);
    return { type, paths: ops.map(({ path }) => path ?? '') };
  } catch (error) {
    // The server refuses it too, so it writes nothing.
    if (error instanceof JuteError) return { type, paths: [] };
    throw error;
  }
}
