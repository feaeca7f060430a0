/** The history view's text and line-by-line diffs. */

import { describe, expect, test } from 'vitest';
import type { HistoryReport } from '../../../../../src/inspect/data/treeHistory.ts';
import { dataDiff, isSameAfter } from '../../../../../src/ui/panels/history/dataDiff.ts';
import {
  describeCommits,
  describeStart,
  findZxidProblem,
  parseZxid,
  rangeOf,
} from '../../../../../src/ui/panels/history/historyText.ts';

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const lines = (before: string | null, after: string | null): string[] =>
  dataDiff(before === null ? null : bytes(before), after === null ? null : bytes(after)).lines.map(
    ({ mark, text }) => `${{ same: ' ', added: '+', removed: '-' }[mark]}${text}`,
  );

describe('a comparison of data', () => {
  test('shows only the lines that differ', () => {
    expect(lines('a\nb\nc', 'a\nB\nc')).toEqual([' a', '-b', '+B', ' c']);
    expect(lines('a\nc', 'a\nb\nc')).toEqual([' a', '+b', ' c']);
    expect(lines(null, 'new')).toEqual(['+new']);
    expect(lines('gone', null)).toEqual(['-gone']);
    expect(lines('same', 'same')).toEqual([]);
  });

  test('compares JSON by value, not by formatting', () => {
    expect(dataDiff(bytes('{"a":1,"b":2}'), bytes('{ "a": 1,\n "b": 3 }'))).toMatchObject({
      as: 'json',
    });
    expect(lines('{"a":1,"b":2}', '{ "a": 1,\n "b": 3 }')).toEqual([
      ' {',
      '   "a": 1',
      '-  "b": 2',
      '+  "b": 3',
      ' }',
    ]);
    expect(dataDiff(bytes('{"a":1}'), bytes('{broken')).as).toBe('text');
  });

  test('shows JSON as it is stored: large numbers, decimals and repeated keys', () => {
    expect(lines('{"id":72057594037927937}', '{"id":72057594037927938}')).toEqual([
      ' {',
      '-  "id": 72057594037927937',
      '+  "id": 72057594037927938',
      ' }',
    ]);
    expect(lines(null, '{"a":1.10,"a":1e3}')).toEqual(['+{', '+  "a": 1.10', '+  "a": 1e3', '+}']);
  });

  test('shows a change that affects only the spacing of JSON', () => {
    expect(lines('{"a":1}', '{"a": 1}')).toEqual(['-{"a":1}', '+{"a": 1}']);
  });

  test('says when there is more than it compares, and whether that differs', () => {
    const long = new Uint8Array(64 * 1024 + 1).fill(97);
    const other = long.slice();
    other[64 * 1024] = 98;
    expect(dataDiff(long, other)).toMatchObject({ lines: [], comparedBytes: 64 * 1024 });
    expect(dataDiff(bytes('a'), bytes('b')).comparedBytes).toBeNull();
    const sides = { before: { data: long }, after: { data: other } };
    expect(isSameAfter(sides, 64 * 1024)).toBe(false);
    expect(isSameAfter({ before: null, after: sides.before }, 64 * 1024 + 1)).toBe(true);
  });

  test('compares binary data as hex', () => {
    const diff = dataDiff(new Uint8Array([0xff, 1]), bytes('a'));
    expect(diff.as).toBe('hex');
    expect(diff.lines.map(({ text }) => text.split(/ {2,}/))).toEqual([
      ['ff 01', '··'],
      ['61', 'a'],
    ]);
  });

  test('leaves out equal lines far from any change, and counts them', () => {
    const many = Array.from({ length: 50 }, (_, index) => `line ${index}`);
    const diff = dataDiff(bytes(many.join('\n')), bytes([...many, 'end'].join('\n')));
    expect(diff.lines.at(-1)).toEqual({ mark: 'added', text: 'end' });
    expect(diff.hiddenCount).toBe(47);
  });

  test('finds an equal line after hundreds of changed ones', () => {
    const many = (word: string): string =>
      Array.from({ length: 250 }, (_, index) => `${word}${index}`).join('\n');
    expect(lines(`${many('a')}\nkept\nend`, `${many('b')}\nkept\nEND`)).toContain(' kept');
  });

  test('shows all lines as replaced when there are too many to compare', () => {
    const all = (word: string): Uint8Array =>
      bytes(Array.from({ length: 600 }, (_, index) => `${word}${index}`).join('\n'));
    const { lines: shown } = dataDiff(all('a'), all('b'));
    expect(shown.filter(({ mark }) => mark === 'removed')).toHaveLength(600);
    expect(shown.filter(({ mark }) => mark === 'added')).toHaveLength(600);
  });
});

describe('the history view', () => {
  const report: HistoryReport = {
    floor: { kind: 'beginning' },
    txnCount: 5,
    firstZxid: '0x100000001',
    lastZxid: '0x100000005',
    epochs: [{ epoch: 1, count: 5 }],
    olderCount: 0,
    findings: [],
  };

  test('refuses a zxid outside the history', () => {
    const floor = { kind: 'snapshot', file: 'snapshot.100000002', zxid: '0x100000002' } as const;
    const range = rangeOf({ ...report, floor, firstZxid: '0x100000003' });
    const zxids = ['0x100000001', '0x100000002', '0x100000005', '0x100000006'];
    expect(zxids.map((zxid) => findZxidProblem(zxid, range))).toEqual([
      '0x100000001 is before the history, which starts at 0x100000002.',
      null,
      null,
      '0x100000006 is after the history, which ends at 0x100000005.',
    ]);
    expect(findZxidProblem('0x0', rangeOf(report))).toBeNull();
  });

  test('says which older transactions it lacks', () => {
    expect(describeStart(report)).toContain('the ensemble’s first transaction');
    const floor = { kind: 'snapshot', file: 'snapshot.9', zxid: '0x9' } as const;
    expect(describeStart({ ...report, floor })).toContain('Earlier logs were purged');
    expect(describeStart({ ...report, floor, olderCount: 3 })).toContain('3 older transactions');
    expect(describeStart({ ...report, floor: { kind: 'lost' } })).toContain(
      'older znodes are missing',
    );
  });

  test('says what is not committed yet, and that this is unknown without a leader', () => {
    expect(describeCommits({ txnCount: 5, lastZxid: '0x5' }, 5)).toBe(
      'Everything up to 0x5 is committed.',
    );
    expect(describeCommits({ txnCount: 5, lastZxid: '0x5' }, 4)).toContain(
      'the commit of 1 transaction.',
    );
    expect(describeCommits({ txnCount: 5, lastZxid: '0x5' }, null)).toContain('has no leader');
    expect(describeCommits({ txnCount: 0, lastZxid: null }, 0)).toBeNull();
  });

  test('accepts a zxid as people write it', () => {
    expect(parseZxid(' 0x100000003 ')).toBe('0x100000003');
    expect(parseZxid('1_0000_0003')).toBe('0x100000003');
    expect(parseZxid('0x')).toBeNull();
    expect(parseZxid('color')).toBeNull();
    expect(parseZxid('12345678901234567')).toBeNull();
  });
});
