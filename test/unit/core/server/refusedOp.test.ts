import { expect, test } from 'vitest';
import { findRefusedOp } from '../../../../src/core/server/refusedOp.ts';
import { toBytes } from '../../../../src/core/wire/jute.ts';
import { OpCode } from '../../../../src/core/wire/opCodes.ts';

const request = (...strings: string[]) =>
  toBytes((writer) => strings.forEach((text) => writer.string(text)));

test.each([
  ['its path, and not its value', OpCode.setData, request('/a', 'secret'), '/a'],
  ['no path that is very long', OpCode.create, request(`/${'a'.repeat(200)}`), null],
  ['no path if it is malformed', OpCode.delete, request('/abc').subarray(0, 6), null],
  ['no path if it starts with another text', OpCode.reconfig, request('server.4=host'), null],
  ['no path if it is a multi that failed as a whole', OpCode.multi, request('/a'), null],
])('a refused request is named by %s', (_, type, payload, path) => {
  const txn = { type: OpCode.error, err: -8 } as const;
  expect(findRefusedOp({ type, payload, txn, isRestricted: false })).toEqual({ op: type, path });
});

test('a refused request of a client that may not write has no path, which could be any text', () => {
  const txn = { type: OpCode.error, err: -102 } as const;
  const refused = { type: OpCode.create, payload: request('/RUDE'), txn, isRestricted: true };
  expect(findRefusedOp(refused)).toEqual({ op: OpCode.create, path: null });
});
