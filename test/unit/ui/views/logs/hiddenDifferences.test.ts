import { expect, it } from 'vitest';
import { type Zxid, zxid } from '../../../../../src/core/wire/ids.ts';
import { firstOfEpoch, NO_ZXID } from '../../../../../src/events/model/writes/logRuns.ts';
import {
  type ComparedLog,
  findHiddenDifferences,
} from '../../../../../src/ui/views/logs/hiddenDifferences.ts';

/** 105 is the fifth transaction of epoch 1. */
const toZxid = (short: number): Zxid =>
  zxid((BigInt(Math.floor(short / 100)) << 32n) + BigInt(short % 100));
const toShort = (value: Zxid): number => Number((value >> 32n) * 100n + (value & 0xffn));

/** `ends` has the last transaction of each epoch. */
function row(isInSync: boolean, ...ends: readonly number[]): ComparedLog {
  const runs = ends.map(toZxid).map((last) => ({ first: firstOfEpoch(last), last, writtenMs: 0 }));
  const hasUpTo = runs.at(-1)?.last ?? NO_ZXID;
  const log = { runs, hasUpTo, lacksAfter: hasUpTo, isComplete: true, isServing: isInSync };
  return {
    isInSync,
    log: { ...log, earlier: NO_ZXID, committed: hasUpTo, snapshot: NO_ZXID, removed: [] },
  };
}

const find = (
  rows: readonly ComparedLog[],
  writes: readonly number[] = [],
  due = 0,
): readonly number[] =>
  [...findHiddenDifferences(rows, toZxid(due), (each) => !writes.includes(toShort(each)))]
    .map(toShort)
    .sort();

it('finds the sessions that only an old leader has, and those that it lacks', () => {
  expect(find([row(true, 103), row(true, 103), row(false, 105)])).toEqual([104, 105]);
  expect(find([row(true, 103, 201), row(true, 103, 201), row(false, 104)])).toEqual([104, 201]);
});

it('finds none where a write sets the same rows apart', () => {
  expect(find([row(true, 106), row(true, 106), row(false, 103)], [105])).toEqual([]);
  expect(find([row(true, 106), row(false, 105), row(false, 103)], [105])).toEqual([106]);
});

it('waits for the report of a server that is in sync, until that is due', () => {
  const rows = [row(true, 105), row(true, 103), row(true, 103)];
  expect(find(rows, [], 103)).toEqual([]);
  expect(find(rows, [], 104)).toEqual([104]);
});

it('also waits for it while another server is away', () => {
  expect(find([row(true, 106), row(true, 105), row(false, 103)], [105], 105)).toEqual([]);
});

it('does not take the unknown start of a log for a difference', () => {
  const partial = row(true, 203);
  const rows = [
    row(false, 104),
    row(true, 104, 203),
    { ...partial, log: { ...partial.log, isComplete: false } },
  ];
  expect(find(rows, [202], 203)).toEqual([]);
});

it('finds none beside a write that tells the same rows apart, whichever of them has it', () => {
  expect(find([row(true, 103, 206), row(true, 103, 206), row(false, 104)], [104])).toEqual([]);
});
