/** A recording shows a fault for as long as it lasted. */

import { expect, it } from 'vitest';
import { Membership } from '../../../src/events/recording/membership.ts';
import { findFaultSpans } from '../../../src/events/recording/recordedFaults.ts';
import { recordRun } from './labRun.ts';
import { deliver } from './replay/tabFilms.ts';

it('draws the cuts of a film that has only the commands', () => {
  const lines = ['@100 partition 1 | 2', '@200 heal', '@300 hold 1 2'];
  const records = recordRun(lines, { untilMs: 400 }).filter(({ event }) => event.type !== 'cable');
  const timeline = deliver({ self: 0, membership: Membership.ofCount(3), records });
  expect([50, 150, 250].map((atMs) => timeline.pictureAt(atMs).links.cable(1, 3))).toEqual([
    'open',
    'held',
    'open',
  ]);
  const spans = findFaultSpans(timeline.entries, timeline.sids, 400);
  expect(spans.flatMap(({ fromMs, untilMs }) => [fromMs, untilMs].map(Math.round))).toEqual([
    100, 200, 300, 400,
  ]);
});
