/** The positions of the rows in the message sequence. */

import { expect, it } from 'vitest';
import type { MessageRow } from '../../../../../src/events/model/timeline/rows.ts';
import {
  Lanes,
  MESSAGE_REM,
  SequenceLayout,
  wrapText,
} from '../../../../../src/ui/views/messages/sequenceLayout.ts';

const LANES = new Lanes([1, 2, 3], 30);

const rowAt = (atMs: number): MessageRow => ({
  type: 'message',
  id: atMs,
  atMs,
  kind: 'ack',
  from: 1,
  to: 2,
  key: '',
  sent: null,
  received: null,
  sentMs: null,
  receivedMs: null,
});

it.each([0, 1])('finds the row at any height among 100,000, at %i rem per ms', (remPerMs) => {
  const rows = Array.from({ length: 100_000 }, (_, index) => rowAt(index));
  const layout = new SequenceLayout(rows, LANES, remPerMs);
  const placed = layout.place(77_777, 77_780);
  expect(placed.map(({ top }) => layout.indexAt(top + 0.1))).toEqual([77_777, 77_778, 77_779]);
  expect(placed.map(({ gap }) => gap)).toEqual([remPerMs, remPerMs, remPerMs]);
});

it('ends the line of a message that has not arrived short of its receiver', () => {
  expect(LANES.endOf(rowAt(0))).toBe(LANES.x(2) - 2.5);
  expect(LANES.endOf({ ...rowAt(0), from: 3 })).toBe(LANES.x(2) + 2.5);
});

it('says how long a pause was', () => {
  const layout = new SequenceLayout([0, 5, 3_005].map(rowAt), LANES);
  expect(layout.place(0, 3).map(({ pauseText }) => pauseText)).toEqual([null, null, '3 s later']);
  expect(layout.heightOf(2)).toBe(2 * MESSAGE_REM);
});

it('is never taller than a browser can show', () => {
  const layout = new SequenceLayout([0, 86_400_000].map(rowAt), LANES, 1);
  expect(layout.heightOf(2) * 24).toBeLessThan(8_000_000);
});

it('wraps a word that is longer than a line, and loses none of it', () => {
  const lines = wrapText(`create /${'x'.repeat(100)}`, 10);
  expect(lines.length).toBeGreaterThan(3);
  expect(lines.join('')).toBe(`create/${'x'.repeat(100)}`);
});
