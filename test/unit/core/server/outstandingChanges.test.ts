import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { ServerMetrics } from '../../../../src/core/base/serverMetrics.ts';
import {
  type ChangeRecord,
  OutstandingChanges,
} from '../../../../src/core/server/outstandingChanges.ts';
import { zxid } from '../../../../src/core/wire/ids.ts';

type Step =
  | { readonly kind: 'change'; readonly nodes: readonly number[] }
  | { readonly kind: 'apply' | 'fail' };

const node = fc.nat({ max: 30 });
const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 8,
    arbitrary: fc.record({
      kind: fc.constant('change' as const),
      nodes: fc.array(node, { minLength: 1, maxLength: 3 }),
    }),
  },
  { weight: 6, arbitrary: fc.record({ kind: fc.constant('apply' as const) }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('fail' as const) }) },
);

const recordOf = (at: bigint, path: string): ChangeRecord => ({
  zxid: zxid(at),
  path,
  stat: null,
  childCount: 0,
  acl: [],
  dataLength: 0,
  contentCrc: 0,
  nodeDigest: 0,
  treeDigest: 0n,
});

it('returns each node’s latest outstanding change after any mix of applies and rollbacks', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 200 }), fc.boolean(), (steps, isBusy) => {
      const changes = new OutstandingChanges(new ServerMetrics().counters);
      let expected: ChangeRecord[] = [];
      let lastZxid = 0n;
      const change = (nodes: readonly number[]): void => {
        lastZxid++;
        for (const each of nodes) {
          const record = recordOf(lastZxid, `/${each}`);
          changes.add(record);
          expected.push(record);
        }
      };
      // The list is only compacted when it is long.
      if (isBusy) for (let count = 0; count < 1500; count++) change([count % 30]);
      for (const each of steps) {
        if (each.kind === 'change') change(each.nodes);
        else if (each.kind === 'apply') {
          const until = zxid((expected[0]?.zxid ?? 0n) + (isBusy ? 100n : 1n));
          changes.removeUpTo(until);
          expected = expected.filter((record) => record.zxid > until);
        } else {
          const failed = expected.at(-1)?.zxid ?? zxid(0n);
          changes.rollback(failed);
          expected = expected.filter((record) => record.zxid !== failed);
        }
        expect([...changes.records()]).toEqual(expected);
      }
      for (let number = 0; number <= 30; number++) {
        const last = expected.findLast(({ path }) => path === `/${number}`);
        expect(changes.get(`/${number}`)).toBe(last);
      }
    }),
  );
});
