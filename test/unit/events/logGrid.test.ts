/** The choice of columns in the transaction log view, and the labels of reused zxids. */

import { describe, expect, it } from 'vitest';
import { epoch, makeZxid, sessionId, sid, type Zxid } from '../../../src/core/wire/ids.ts';
import { OpCode } from '../../../src/core/wire/opCodes.ts';
import {
  chooseColumns,
  findCell,
  type LogColumn,
  rangeOf,
} from '../../../src/events/txns/logGrid.ts';
import { TxnLabels } from '../../../src/events/txns/txnLabels.ts';
import type { ServerLog } from '../../../src/events/txns/txnLogs.ts';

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
  const kindOf = (zxid: Zxid) => (zxid === nth(5) ? null : 'sessions');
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
  const kindOf = (zxid: Zxid) => (zxid === nth(5) ? null : 'sessions');
  const options = { availableWidth: 6, widthOf: () => 1, kindOf, showsSessions: true };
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

it('keeps the end of a log that is far behind in view', () => {
  const logs = [logUpTo(5_000), logUpTo(10)];
  expect(choose(logs, 5).map(describeColumn)).toEqual(['…', 10, '…', 4_999, 5_000]);
});

it('shows a rollback until later writes need its place', () => {
  const later = (counter: number): Zxid => makeZxid(epoch(2), BigInt(counter));
  const showAfter = (count: number): readonly Zxid[] => {
    const log = logUpTo(10);
    const runs = [...log.runs, { first: later(1), last: later(count), writtenMs: 0 }];
    const removed = [{ first: nth(11), last: nth(11), writtenMs: 0 }];
    return choose([{ ...log, runs, removed }], 4).flatMap((column) =>
      column.kind === 'txn' ? column.zxid : [],
    );
  };
  expect(showAfter(1)).toContain(nth(11));
  expect(showAfter(9)).toEqual([7, 8, 9].map(later));
});

it('keeps a highlighted transaction in view', () => {
  expect(choose([logUpTo(50)], 4, [nth(1)]).map(describeColumn)).toEqual([1, '…', 49, 50]);
});

describe('session transactions', () => {
  const rangesOf = (logs: readonly ServerLog[], pinned: Zxid[] = []) =>
    chooseColumns(logs, {
      availableWidth: 5,
      widthOf: () => 1,
      kindOf: (zxid) => (zxid === nth(7) ? null : 'sessions'),
      pinned,
    }).map((column) =>
      rangeOf(column)
        .map((zxid) => Number(zxid - nth(0)))
        .join('-'),
    );

  it('share a column between two writes', () => {
    expect(rangesOf([logUpTo(9)])).toEqual(['1-6', '7-7', '8-9']);
  });

  it('are split where a log ends, where its commits end, and at a highlight', () => {
    expect(rangesOf([logUpTo(6), logUpTo(4)])).toEqual(['1-4', '5-6']);
    expect(rangesOf([{ ...logUpTo(6), committed: nth(2) }])).toEqual(['1-2', '3-6']);
    expect(rangesOf([logUpTo(6)], [nth(3)])).toEqual(['1-2', '3-3', '4-6']);
  });

  it('do not share a column with unlabelled ones', () => {
    const kindOf = (zxid: Zxid) => (zxid <= nth(4) ? 'unlabelled' : 'sessions');
    expect(chooseColumns([logUpTo(6)], { availableWidth: 5, widthOf: () => 1, kindOf })).toEqual([
      { kind: 'unlabelled', first: nth(1), last: nth(4) },
      { kind: 'sessions', first: nth(5), last: nth(6) },
    ]);
  });

  it('are collapsed like others if there are very many', () => {
    expect(rangesOf([logUpTo(10_000)]).slice(1)).toEqual(['9961-10000']);
  });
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
  expect([15, 25].map((atMs) => labels.find(nth(1), atMs)?.action)).toEqual(['create', 'delete']);
});
