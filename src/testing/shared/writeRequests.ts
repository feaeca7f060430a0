/** The types of the requests with which a client writes znodes. */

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
