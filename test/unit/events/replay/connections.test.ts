/** A replay shows an election connection before the votes that it carries. */

import { expect, it } from 'vitest';
import { sid } from '../../../../src/core/wire/ids.ts';
import { Membership } from '../../../../src/events/recording/membership.ts';
import { buildReplay } from '../../../../src/events/narration/replay/buildReplay.ts';
import { CausalCut } from '../../../../src/events/model/timeline/causalCut.ts';
import type { Entry } from '../../../../src/events/model/timeline/causalOrder.ts';
import { Timeline } from '../../../../src/events/model/timeline/timeline.ts';
import { playRun, recordRun } from '../labRun.ts';

const opens =
  (opener: number, peer: number, direction: 'dialled' | 'accepted') =>
  ({ record: { sid: reporter, event } }: Pick<Entry, 'record'>): boolean =>
    event.topic === 'connection' &&
    event.type === 'opened' &&
    event.port === 'election' &&
    event.direction === direction &&
    Number(reporter) === opener &&
    Number(event.peer) === peer;

it('a step in which a connection is accepted also has its opening', () => {
  const { entries } = playRun([], { untilMs: 400 });
  const accepted = entries.find(opens(1, 3, 'accepted'));
  const added = accepted && new CausalCut(entries).add(accepted, () => false);
  expect(added?.some(opens(3, 1, 'dialled'))).toBe(true);
});

it('a dropped connection gets no step once the kept one has carried a vote', () => {
  const records = recordRun([], { untilMs: 400 });
  const isDrop = ({ event }: (typeof records)[number]): boolean =>
    event.topic === 'connection' && event.type === 'closed' && event.cause === 'lowerSid';
  const drop = records.find((record) => isDrop(record) && record.sid === 1n);
  const change = records.findLast(
    ({ sid: reporter, event }) => reporter === 1n && event.type === 'voteChanged',
  );
  if (drop === undefined || change === undefined) throw new Error('The run has changed.');
  const listKinds = (recorded: typeof records): readonly string[] => {
    const timeline = new Timeline({ self: 0, membership: Membership.ofCount(3), isLab: true });
    timeline.add({ sid: sid(0), records: recorded, missedCount: 0 });
    return buildReplay(timeline, { kind: 'election', fromMs: 0 }).steps.map(({ kind }) => kind);
  };
  expect(listKinds(records).join(' ')).toMatch(/dropped.* switch/);
  // In a busy tab, the lower id's attempt can end this late.
  const late = {
    ...drop,
    event: { ...drop.event, peer: sid(3) },
    timeMs: change.timeMs + 0.001,
    wallTimeMs: change.wallTimeMs,
  };
  const kinds = listKinds(
    records
      .filter((record) => !isDrop(record))
      .flatMap((record) => (record === change ? [record, late] : record)),
  );
  expect(kinds).not.toContain('dropped');
  expect(kinds.join(' ')).toContain('kept switch won');
});
