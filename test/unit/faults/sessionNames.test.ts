import { expect, it } from 'vitest';
import { sessionId } from '../../../src/core/wire/ids.ts';
import { findSession } from '../../../src/faults/sessionNames.ts';

it('lists only a few of many open sessions', () => {
  const open = Array.from({ length: 50 }, (_, index) => sessionId(BigInt(index + 1)));
  expect(() => findSession('0x99', open)).toThrow(
    'Open sessions: 0x1, 0x2, 0x3, 0x4, 0x5 and 45 more.',
  );
});
