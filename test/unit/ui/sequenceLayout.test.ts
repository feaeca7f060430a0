import { describe, expect, it } from 'vitest';
import type { MessageRow } from '../../../src/events/rows.ts';
import { SequenceLayout } from '../../../src/ui/messages/sequenceLayout.ts';

const LINE = 20;
const ROW_COUNT = 100_000;

const row = (id: number, atMs = id): MessageRow => ({
  type: 'message',
  id,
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
const rows = Array.from({ length: ROW_COUNT }, (_, index) => row(index));

describe('the layout of a sequence', () => {
  it.each(['order', 'time'] as const)('requests only the visible rows: %s', (spacing) => {
    const layout = new SequenceLayout(rows, spacing, LINE, LINE);
    const top = layout.height / 2;
    const { from, to } = layout.visible(top, 600);
    expect(to - from).toBeLessThan(300);
    for (const index of [from - 1, to]) {
      const { y } = layout.ends(index);
      expect(y < top || y > top + 600).toBe(true);
    }
  });

  it('finds the row under a pointer, or none', () => {
    const layout = new SequenceLayout(rows, 'order', LINE, 1);
    expect(layout.nearest(layout.ends(777).y)).toBe(777);
    const apart = new SequenceLayout([row(1, 0), row(2, 10_000)], 'time', LINE, 1);
    expect(apart.nearest(5_000)).toBe(-1);
  });

  it('is never taller than a browser can show', () => {
    const days = new SequenceLayout([row(1, 0), row(2, 86_400_000)], 'time', LINE, 64);
    expect(days.height).toBeLessThan(8_100_000);
  });
});
