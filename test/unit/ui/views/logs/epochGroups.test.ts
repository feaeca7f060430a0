import fc from 'fast-check';
import { expect, it } from 'vitest';
import { zxid } from '../../../../../src/core/wire/ids.ts';
import type { LogColumn } from '../../../../../src/events/txns/logGrid.ts';
import { groupByEpoch } from '../../../../../src/ui/views/logs/epochGroups.ts';

const at = (epoch: number, counter = 5) => zxid((BigInt(epoch) << 32n) + BigInt(counter));
const write = (epoch: number): LogColumn => ({ kind: 'txn', zxid: at(epoch) });
const collapsed = (from: number, to: number): LogColumn => ({
  kind: 'collapsed',
  after: at(from),
  before: at(to),
});

const group = (columns: readonly LogColumn[], epochs: readonly number[]) =>
  groupByEpoch(columns, {
    widthOf: ({ kind }) => (kind === 'txn' ? 6 : 1),
    labelWidth: 0,
    epochs: epochs.map(BigInt),
  });
const read = (...args: Parameters<typeof group>) =>
  group(...args).flatMap(({ epoch, empty }) =>
    epoch === null
      ? empty.map(({ first, last }) => (first === last ? `(${first})` : `(${first}–${last})`))
      : `${epoch}`,
  );

it('brackets an epoch without a write, but no number that an election skipped', () => {
  expect(read([write(1), write(4)], [1, 2, 4])).toEqual(['1', '(2)', '4']);
});

it('lets more than three empty epochs share a bracket', () => {
  expect(read([write(1)], [1, 2, 3, 4])).toEqual(['1', '(2)', '(3)', '(4)']);
  expect(read([write(1)], [1, 2, 3, 4, 5])).toEqual(['1', '(2–5)']);
});

it('names every known epoch once and in order, in columns that are wide enough', () => {
  const kinds = fc.array(fc.constantFrom('skipped', 'empty', 'write', 'collapsed'), {
    maxLength: 14,
  });
  fc.assert(
    fc.property(kinds, (all) => {
      const known = all.flatMap((kind, index) => (kind === 'skipped' ? [] : index + 1));
      const columns: LogColumn[] = [];
      let [previous, hasHidden] = [0, false];
      for (const [index, kind] of all.entries()) {
        hasHidden ||= kind === 'collapsed';
        if (kind !== 'write') continue;
        if (hasHidden) columns.push(collapsed(previous, index + 1));
        columns.push(write(index + 1));
        [previous, hasHidden] = [index + 1, false];
      }
      const groups = group(columns, known);
      const named = groups.flatMap(({ epoch, empty }) =>
        epoch === null
          ? empty.flatMap(({ first, last }) =>
              known.filter((each) => each >= first && each <= last),
            )
          : Number(epoch),
      );
      expect(named).toEqual(known);
      expect(groups.reduce((sum, { columnCount }) => sum + columnCount, 0)).toBe(columns.length);
      for (const { empty, width, padding } of groups)
        expect(width + padding).toBeGreaterThanOrEqual(
          empty.reduce((sum, each) => sum + each.width, 0),
        );
    }),
  );
});
