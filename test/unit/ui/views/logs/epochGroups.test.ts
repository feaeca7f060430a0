import { expect, it } from 'vitest';
import { zxid } from '../../../../../src/core/wire/ids.ts';
import type { LogColumn } from '../../../../../src/events/model/writes/logGrid.ts';
import { groupByEpoch } from '../../../../../src/ui/views/logs/epochGroups.ts';

const at = (epoch: number, counter = 5) => zxid((BigInt(epoch) << 32n) + BigInt(counter));
const write = (epoch: number): LogColumn => ({ kind: 'txn', zxid: at(epoch) });
const collapsed = (from: number, to: number): LogColumn => ({
  kind: 'collapsed',
  after: at(from),
  before: at(to, 9),
});

const group = (columns: readonly LogColumn[], labelWidth = 0) =>
  groupByEpoch(columns, { widthOf: ({ kind }) => (kind === 'txn' ? 6 : 1), labelWidth });
const read = (...columns: LogColumn[]) =>
  group(columns).map(({ epoch, columnCount }) => `${epoch} × ${columnCount}`);

it('brackets only the epochs that have a visible write', () => {
  expect(read(write(1), write(4))).toEqual(['1 × 1', '4 × 1']);
  expect(read(write(1), collapsed(2, 2), write(4))).toEqual(['1 × 1', 'null × 1', '4 × 1']);
});

it('includes a collapsed column in the bracket of its epoch, unless it covers several', () => {
  expect(read(write(1), collapsed(1, 1), write(2))).toEqual(['1 × 2', '2 × 1']);
  expect(read(write(1), collapsed(1, 2), write(3))).toEqual(['1 × 1', 'null × 1', '3 × 1']);
});

it('brackets the current epoch even if its writes are all collapsed', () => {
  const options = { widthOf: () => 1, labelWidth: 0, currentEpoch: 2n };
  expect(groupByEpoch([write(1), collapsed(2, 2)], options).map(({ epoch }) => epoch)).toEqual([
    1n,
    2n,
  ]);
});

it('widens a group that is narrower than its bracket', () => {
  expect(group([write(1), collapsed(1, 2)], 8).map(({ padding }) => padding)).toEqual([2, 0]);
});
