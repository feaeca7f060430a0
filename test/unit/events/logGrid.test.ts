/** The choice of columns in the transaction log view, and the labels of reused zxids. */

import { describe, expect, it } from 'vitest';
import { epoch, makeZxid, sessionId, sid, type Zxid } from '../../../src/core/wire/ids.ts';
import { OpCode } from '../../../src/core/wire/opCodes.ts';
import { chooseColumns } from '../../../src/events/model/writes/logColumns.ts';
import { findCell, type LogColumn, rangeOf } from '../../../src/events/model/writes/logGrid.ts';
import { TxnLabels } from '../../../src/events/model/writes/txnLabels.ts';
import type { ServerLog } from '../../../src/events/model/writes/txnLogs.ts';

const nth = (counter: number): Zxid => makeZxid(epoch(1), BigInt(counter));

const logUpTo = (counter: number): ServerLog => ({
  runs: [{ first: nth(1), last: nth(counter), writtenMs: 0 }],
  isComplete: true,
  hasUpTo: nth(counter),
  lacksAfter: nth(counter),
  earlier: nth(0),
  committed: nth(counter),
  snapshot: nth(0),
  removed: [],
  isServing: true,
});

const choose = (logs: readonly ServerLog[], availableWidth: number, pinned: Zxid[] = []) =>
  chooseColumns(logs, { availableWidth, widthOf: () => 1, pinned });

const describeColumn = (column: LogColumn): number | string =>
  column.kind === 'txn' ? Number(column.zxid - nth(0)) : '…';

it('shows the last write even if many session transactions follow it', () => {
  const kindOf = (zxid: Zxid) => (zxid === nth(5) ? 'write' : 'hidden');
  const columns = chooseColumns([logUpTo(100)], { availableWidth: 6, widthOf: () => 1, kindOf });
  expect(columns.map(describeColumn)).toContain(5);
});

it('shows the last write even if the sessions after it need columns of their own', () => {
  const options = {
    availableWidth: 6,
    widthOf: () => 1,
    isSession: (zxid: Zxid) => zxid !== nth(5),
  };
  expect(chooseColumns([logUpTo(20)], options).map(describeColumn)).toEqual([
    '…',
    5,
    '…',
    18,
    19,
    20,
  ]);
});

it('keeps the last write in view when sessions are unfolded', () => {
  const kindOf = (zxid: Zxid) => (zxid === nth(5) ? 'write' : 'hidden');
  const options = { availableWidth: 6, widthOf: () => 1, kindOf, showsHidden: true };
  const columns = chooseColumns([logUpTo(20)], options);
  expect(columns.map(describeColumn)).toEqual(['…', 5, '…', 18, 19, 20]);
});

it('shows every transaction if all fit', () => {
  expect(choose([logUpTo(4), logUpTo(2)], 4).map(describeColumn)).toEqual([1, 2, 3, 4]);
});

it('collapses a long log and counts what it hides', () => {
  const log = logUpTo(2_403);
  const columns = choose([log], 4);
  expect(columns.map(describeColumn)).toEqual(['…', 2_401, 2_402, 2_403]);
  expect(columns.map((column) => findCell(log, column, [log])?.count)).toEqual([2_400, 1, 1, 1]);
});

const later = (counter: number): Zxid => makeZxid(epoch(2), BigInt(counter));
const withLater = (count: number, log = logUpTo(10)): ServerLog => ({
  ...log,
  runs: [...log.runs, { first: later(1), last: later(count), writtenMs: 0 }],
  committed: later(count),
});
const listTxns = (columns: readonly LogColumn[]): readonly Zxid[] =>
  columns.flatMap((column) => (column.kind === 'txn' ? column.zxid : []));

it('shows the last write of each way in which the logs differ', () => {
  const logs = [logUpTo(5_000), logUpTo(900), logUpTo(10)];
  expect(choose(logs, 5).map(describeColumn)).toEqual(['…', 900, '…', 4_999, 5_000]);
});

it('prefers a write to the ends of sessions that a cut-off leader logged after it', () => {
  const logs = [withLater(9), { ...logUpTo(13), committed: nth(10) }];
  const isSession = (zxid: Zxid) => zxid === nth(12) || zxid === nth(13);
  const columns = chooseColumns(logs, { availableWidth: 4, widthOf: () => 1, isSession });
  expect(listTxns(columns)).toEqual([nth(11), later(9)]);
});

describe('a write that was rolled back after nine later ones', () => {
  const showAfter = (count: number, availableWidth: number): readonly Zxid[] => {
    const removed = [{ first: nth(11), last: nth(11), writtenMs: 0 }];
    const log = { ...withLater(9 + count), removed, removedAfter: later(9) };
    return listTxns(choose([log], availableWidth));
  };

  it('counts as the newest, even if only one write fits', () => {
    expect(showAfter(0, 3)).toEqual([nth(11)]);
  });

  it('ages from its rollback, and then gives up its column', () => {
    expect(showAfter(2, 5)).toEqual([nth(11), later(10), later(11)]);
    expect(showAfter(3, 6)).not.toContain(nth(11));
  });
});

it('keeps a highlighted transaction in view', () => {
  expect(choose([logUpTo(50)], 4, [nth(1)]).map(describeColumn)).toEqual([1, '…', 49, 50]);
});

describe('hidden transactions', () => {
  const show = (count: number, writes: readonly number[], pinned: Zxid[] = []) =>
    chooseColumns([logUpTo(count)], {
      availableWidth: 3,
      widthOf: () => 1,
      kindOf: (zxid) => (writes.map(nth).includes(zxid) ? 'write' : 'hidden'),
      pinned,
    }).map(describeColumn);

  it('get no ellipsis of their own', () => {
    expect(show(200, [60, 120])).toEqual([60, 120]);
    expect(show(200, [])).toEqual([]);
  });

  it('share one ellipsis with the writes among them', () => {
    expect(show(200, [10, 20, 30, 60, 120])).toEqual(['…', 60, 120]);
  });

  it('get a column if they are pinned', () => {
    expect(show(9, [7], [nth(3)])).toEqual([3, 7]);
  });

  it('are collapsed like others if there are very many', () => {
    expect(show(10_000, [9_999])).toEqual(['…', 9_999]);
  });
});

it('splits a group of transactions where a log ends, and where its commits end', () => {
  const rangesOf = (...logs: ServerLog[]) =>
    chooseColumns(logs, { availableWidth: 5, widthOf: () => 1, kindOf: () => 'unlabelled' }).map(
      rangeOf,
    );
  expect(rangesOf(logUpTo(6), logUpTo(4))).toEqual([
    [nth(1), nth(4)],
    [nth(5), nth(6)],
  ]);
  expect(rangesOf({ ...logUpTo(6), committed: nth(2) })).toEqual([
    [nth(1), nth(2)],
    [nth(3), nth(6)],
  ]);
});

it('tells two transactions with the same zxid apart by when they were written', () => {
  const labels = new TxnLabels();
  for (const [timeMs, txnType] of [
    [10, OpCode.create],
    [20, OpCode.delete],
  ] as const) {
    const txn = { zxid: nth(1), sessionId: sessionId(1n), txnType };
    const event = { topic: 'txn', type: 'proposed', ...txn } as const;
    labels.read({ sid: sid(1), timeMs, wallTimeMs: timeMs, sequence: 1, event });
  }
  expect([15, 25].map((atMs) => labels.find(nth(1), atMs)?.op)).toEqual([
    OpCode.create,
    OpCode.delete,
  ]);
});
