import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { PathIndex } from '../../../../src/core/tree/pathIndex.ts';

const PATHS = Array.from({ length: 60 }, (_, row) => `/node-${row}`);

describe('PathIndex', () => {
  it('finds every path that was added and not removed, in any order', async () => {
    const row = fc.nat({ max: PATHS.length - 1 });
    await fc.assert(
      fc.property(fc.array(row, { maxLength: 300 }), (rows) => {
        const index = new PathIndex((at) => PATHS[at] ?? '');
        const present = new Set<number>();
        for (const each of rows) {
          const path = PATHS[each] ?? '';
          if (present.delete(each)) index.remove(path);
          else {
            index.add(path, each);
            present.add(each);
          }
        }
        const expected = PATHS.map((_, at) => (present.has(at) ? at : -1));
        expect(PATHS.map((path) => index.find(path))).toEqual(expected);
        expect(index.count).toBe(present.size);
      }),
      { numRuns: 300 },
    );
  });

  it('rejects adding a path twice or removing a missing one', () => {
    const index = new PathIndex(() => '/a');
    index.add('/a', 0);
    expect(() => index.add('/a', 1)).toThrow('the path is already indexed');
    expect(() => index.remove('/b')).toThrow('the path is not indexed');
  });
});
