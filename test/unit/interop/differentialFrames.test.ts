/** The frames that the differential test sends to both ensembles. */

import { expect, test } from 'vitest';
import { type Damage, encodeFrame, type Operation } from '../../interop/differential/operations.ts';

const PATCH: Damage = { kind: 'patch', at: 8, value: -2 };
const encode = (operation: Operation, damage: Damage = { kind: 'none' }): Uint8Array =>
  encodeFrame(operation, 1, damage, { base: '/a', lastZxid: 0n });

test('a patch changes other requests, but never the timeout of a createSession', () => {
  expect(encode({ op: 'createSession' }, PATCH)).toEqual(encode({ op: 'createSession' }));
  expect(encode({ op: 'sasl', token: 'x' }, PATCH)).not.toEqual(encode({ op: 'sasl', token: 'x' }));
});
