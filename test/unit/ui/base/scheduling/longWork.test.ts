/** Writing a large file can be cancelled, and reports its progress. */

import { expect, test } from 'vitest';
import type { TimelineRow } from '../../../../../src/events/model/timeline/rows.ts';
import { rowsAsJsonLines } from '../../../../../src/ui/views/messages/exportSequence.ts';
import { inSlices } from '../../../../../src/ui/base/scheduling/inSlices.ts';
import { sid } from '../../../../../src/core/wire/ids.ts';
import { unwatched } from '../../../../../src/ui/base/scheduling/longWork.ts';

const ROW_COUNT = 20_000;
const rows = Array.from({ length: ROW_COUNT }, (_, id): TimelineRow => {
  const event = { topic: 'peer', type: 'warning', message: `number ${id}` } as const;
  const record = { sid: sid(1), timeMs: id, wallTimeMs: id, sequence: id, event };
  return { type: 'mark', isDetail: false, id, atMs: id, sid: 1, record };
});

test('the reader makes one line of each event, however the file was split', async () => {
  const told: number[] = [];
  const { file, count } = await rowsAsJsonLines(rows, {
    ...unwatched,
    progress: (doneCount) => void told.push(doneCount),
  });
  const lines = (await file.text()).trimEnd().split('\n');
  expect([count, lines.length]).toEqual([ROW_COUNT, ROW_COUNT]);
  expect(lines.at(-1)).toContain(`number ${ROW_COUNT - 1}`);
  expect(told.at(-1)).toBe(ROW_COUNT);
});

test('long work stops at its next pause after the user cancels it', async () => {
  const cancelling = new AbortController();
  const done: number[] = [];
  const endless = (function* () {
    for (let item = 0; ; item++) yield item;
  })();
  const work = { signal: cancelling.signal, progress: () => cancelling.abort() };
  await expect(inSlices(endless, work, (item) => done.push(item))).rejects.toThrow(/abort/i);
  expect(done.length).toBeGreaterThan(0);
});
