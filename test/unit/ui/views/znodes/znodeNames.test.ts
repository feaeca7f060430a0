/** Names sorted in time slices of a few milliseconds end up in the same order as with `sort()`. */

import { expect, test } from 'vitest';
import { unwatched } from '../../../../../src/ui/base/scheduling/longWork.ts';
import { sortedInSlices } from '../../../../../src/ui/views/znodes/znodeNames.ts';
import * as fc from 'fast-check';

test('names end up sorted, whatever their number and order', async () => {
  const names = fc.uniqueArray(fc.string({ minLength: 1, unit: 'binary' }), { maxLength: 50 });
  // Many names that differ only at their ends, as sequential nodes do.
  const counts = fc.integer({ min: 0, max: 5_000 });
  await fc.assert(
    fc.property(names, counts, fc.integer({ min: 1 }), async (some, count, step) => {
      const numbered = Array.from({ length: count }, (_, at) => `n-${(at * step) % 7_919}`);
      const all = [...numbered, ...some];
      expect(await sortedInSlices(all, unwatched)).toEqual([...all].sort());
    }),
  );
});

test('sorting stops when it is cancelled', async () => {
  const work = { ...unwatched, signal: AbortSignal.abort() };
  await expect(sortedInSlices(['b', 'a'], work)).rejects.toThrow(/abort/i);
});
