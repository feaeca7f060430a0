/** Save as JSON Lines. */

import { expect, test } from 'vitest';
import type { ProbeRecord } from '../../../../../src/core/ports/probe.ts';
import { sid, zxid } from '../../../../../src/core/wire/ids.ts';
import { readFilm } from '../../../../../src/events/recording/film/film.ts';
import { Membership } from '../../../../../src/events/recording/membership.ts';
import { Timeline } from '../../../../../src/events/model/timeline/timeline.ts';
import { playRun } from '../../../events/labRun.ts';
import { unwatched } from '../../../../../src/ui/base/scheduling/longWork.ts';
import { eventsAsJsonLines } from '../../../../../src/ui/views/messages/exportSequence.ts';

function toTimeline(events: readonly ProbeRecord['event'][]): Timeline {
  const timeline = new Timeline({ self: 0, membership: Membership.ofCount(3), isLab: true });
  const records = events.map((event, at) => ({
    sid: sid(1),
    timeMs: at,
    wallTimeMs: at,
    sequence: at + 1,
    event,
  }));
  timeline.add({ sid: sid(1), records, missedCount: 0 });
  return timeline;
}

const warning = (number: number) =>
  ({ topic: 'peer', type: 'warning', message: `number ${number}` }) as const;

test('the file replays a write that a SNAP has replaced as lost', async () => {
  const run = playRun(
    [
      '@500 client ann 3',
      '@500 client bob 1',
      '@1000 partition 3 | 1 2',
      '@1100 create ann /lost',
      '@15000 create bob /kept',
      '@16000 heal',
    ],
    { untilMs: 30_000 },
  );
  expect(run.entries.some(({ record }) => record.event.type === 'snapshotInstalled')).toBe(true);
  const { file } = await eventsAsJsonLines(run, Infinity, unwatched);
  const { membership, records } = readFilm(await file.text());
  const replayed = new Timeline({ self: 0, membership, isLab: true });
  replayed.add({ sid: sid(0), records, missedCount: 0 });
  const readLogs = (timeline: Timeline) =>
    [...timeline.logsAt(Infinity).logs].map(([server, { runs, committed }]) => [
      server,
      runs,
      committed,
    ]);
  expect(readLogs(replayed)).toEqual(readLogs(run));
  const lost = zxid(0x100000003n);
  const { label, fate } = replayed.writesAt(Infinity).writeAt(lost, Infinity);
  expect(label?.path).toBe('/lost');
  expect(fate.kind).toBe('lost');
});

test('the file ends where the lab’s user has got to', async () => {
  const { count } = await eventsAsJsonLines(toTimeline([0, 1, 2].map(warning)), 1, unwatched);
  expect(count).toBe(2);
});

test('a large file has one line for each event, and reports its progress', async () => {
  const eventCount = 20_000;
  const timeline = toTimeline(Array.from({ length: eventCount }, (_, at) => warning(at)));
  const reported: number[] = [];
  const { file, count } = await eventsAsJsonLines(timeline, Infinity, {
    ...unwatched,
    progress: (doneCount) => void reported.push(doneCount),
  });
  const lines = (await file.text()).trimEnd().split('\n');
  expect([count, lines.length, reported.at(-1)]).toEqual([eventCount, eventCount, eventCount]);
  expect(lines.at(-1)).toContain(`number ${eventCount - 1}`);
});
