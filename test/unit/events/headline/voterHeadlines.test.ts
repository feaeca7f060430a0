/** The headlines that a speaker sees while promoting and demoting servers. */

import { expect, it } from 'vitest';
import type { ProbeRecord } from '../../../../src/core/ports/probe.ts';
import { sid } from '../../../../src/core/wire/ids.ts';
import { describeCluster } from '../../../../src/events/narration/headline/describeCluster.ts';
import { Membership } from '../../../../src/events/recording/membership.ts';
import { EnsemblePicture } from '../../../../src/events/model/servers/ensemblePicture.ts';
import { Timeline } from '../../../../src/events/model/timeline/timeline.ts';
import { eventTimes, momentAt, playRun, recordRun } from '../labRun.ts';

const OPTIONS = { settings: 'reconfig=on', untilMs: 4_000 };
const PROMOTION = ['@300 add 4', '@600 demote 4', '@1000 promote 4'];

/** Every second sentence from that time on. */
function detailsSince(timeline: Timeline, fromMs: number): readonly string[] {
  const details = eventTimes(timeline)
    .filter((atMs) => atMs >= fromMs)
    .map((atMs) => describeCluster(momentAt(timeline, atMs), false))
    .map(({ detail }) => detail ?? '');
  return details.filter((detail, index) => detail !== details[index - 1]);
}

const lastDetail = (timeline: Timeline) =>
  describeCluster(momentAt(timeline, Infinity), false).detail;

it('a promotion goes from the proposal straight to the new voters', () => {
  expect(detailsSince(playRun(PROMOTION, OPTIONS), 1_000).slice(-2)).toEqual([
    'It needs both quorums to give server 4 a vote.',
    'The voters are now servers 1, 2, 3 and 4.',
  ]);
});

it('the change is described while the leader’s events are still on their way', () => {
  const records = recordRun(PROMOTION, OPTIONS);
  const isProposal = ({ event, timeMs }: ProbeRecord): boolean =>
    event.type === 'membership' && timeMs >= 1_000;
  const proposedMs = records.find(isProposal)?.timeMs ?? 0;
  const timeline = new Timeline({ self: 0, membership: Membership.ofCount(3), isLab: true });
  const arrived = records.filter((each) => each.sid !== sid(3) || each.timeMs < proposedMs);
  timeline.add({ sid: sid(0), records: arrived, missedCount: 0 });
  expect(detailsSince(timeline, proposedMs)).toEqual([
    'It needs both quorums to give server 4 a vote.',
    'The voters are now servers 1, 2, 3 and 4.',
  ]);
});

it('the change stays in the headline if the new voter has to look for the leader', () => {
  const timeline = playRun([...PROMOTION, '@2000 break 3 4'], OPTIONS);
  expect(lastDetail(timeline)).toBe('The voters are now servers 1, 2, 3 and 4.');
});

it('the election does not come back after the voters have changed', () => {
  const lines = [...PROMOTION, '@1500 demote 4', '@2000 crash 4', '@2500 start 4'];
  expect(lastDetail(playRun(lines, OPTIONS))).toBe('Servers 1 and 2 follow it.');
});

it('a voter that joined after the election is reported when it goes down', () => {
  const timeline = playRun(['@0 crash 1', '@1000 start 1', '@2000 crash 1'], { untilMs: 3_000 });
  expect(lastDetail(timeline)).toBe('Server 1 is down. 2 of 3 servers are still a quorum.');
});

it('the change is the news also if the other servers’ reports of it are ordered before the leader’s', () => {
  const records = recordRun(['@1000 demote 1'], OPTIONS);
  const activation = records.findLast(
    (each) => each.sid === sid(3) && each.event.type === 'membership',
  );
  const picture = new EnsemblePicture(0, true, Membership.ofCount(3));
  for (const isLate of [false, true])
    for (const record of records) if ((record === activation) === isLate) picture.read(record);
  expect(picture.news).toEqual({ kind: 'voters' });
});
