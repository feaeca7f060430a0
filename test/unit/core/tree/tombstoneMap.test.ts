import * as fc from 'fast-check';
import assert from 'node:assert/strict';
import { describe, expect, it } from 'vitest';
import { TombstoneMap } from '../../../../src/core/tree/watchManager.ts';

const key = fc.nat({ max: 300 });
const step = fc.oneof(
  fc.record({ kind: fc.constant('set'), key }),
  fc.record({ kind: fc.constant('delete'), key }),
);

describe('a map with tombstones for deleted keys', () => {
  it('behaves like a plain Map', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 1000, size: 'max' }), (steps) => {
        const map = new TombstoneMap<number, number>();
        const plain = new Map<number, number>();
        for (const [index, { kind, key }] of steps.entries()) {
          if (kind === 'delete') assert.equal(map.delete(key), plain.delete(key));
          else {
            map.set(key, index);
            plain.set(key, index);
          }
          // `expect` would take seconds for this many steps.
          assert.deepEqual(
            [map.size, map.has(key), map.get(key)],
            [plain.size, plain.has(key), plain.get(key)],
          );
        }
        expect(new Map(map)).toEqual(plain);
      }),
    );
  });
});
