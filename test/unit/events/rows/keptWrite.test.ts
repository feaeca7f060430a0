/** With a rule switched off, a server can rejoin with a write that it should have dropped. */

import { expect, test } from 'vitest';
import type { ProbeRecord } from '../../../../src/core/ports/probe.ts';
import { sid } from '../../../../src/core/wire/ids.ts';
import { Membership } from '../../../../src/events/recording/membership.ts';
import { Timeline } from '../../../../src/events/model/timeline/timeline.ts';
import { Playback } from '../../../../src/extras/lab/playback.ts';
import { parseRun } from '../../../../src/extras/lab/runText.ts';
import { groupEvents } from '../../../../src/events/narration/rows/groupEvents.ts';

test.each([
  ['', true],
  [' without=fix-1154', false],
  [' without=catchUp', false],
])('in a run%s, it is %s that Events says the write was rolled back', (option, isRolledBack) => {
  const run = parseRun(`tabkeeper run 1
ensemble 3 seed=7${option}
@0 start 1 2 3
@2000 client Alice 3
@3000 create Alice /x 41
@4000 hold 3 > 1
@4000 hold 3 > 2
@4100 set Alice /x 42
@4500 crash 3
@20000 heal
@21000 client Bob 1
@23000 start 3`);
  const records: ProbeRecord[] = [];
  new Playback(run, { record: (each) => void records.push(each), client: () => {} }).playUntil(
    28_000,
  );
  const timeline = new Timeline({ self: 0, membership: Membership.ofCount(3), isLab: true });
  timeline.add({ sid: sid(0), records, missedCount: 0 });
  const rows = groupEvents(timeline, Infinity, { nameWrite: null, clientNames: new Map() });
  const texts = rows.map(({ text, detail }) => `${text}. ${detail}`);
  const about = [/^set \/x 42/, /^Server 3 caught up/].map((start) =>
    texts.findLast((text) => start.test(text)),
  );
  expect(about.map((text) => text?.includes('rolled back'))).toEqual([isRolledBack, isRolledBack]);
});
