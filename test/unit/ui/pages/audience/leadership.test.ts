import { expect, test } from 'vitest';
import type { ServerReport } from '../../../../../src/room/membership/signalling/messages.ts';
import {
  type Leadership,
  trackLeadership,
} from '../../../../../src/ui/pages/audience/leadership.ts';
import { reportWith } from '../../../room/memberStates.ts';

const report = (leader: number, epoch: number, serving = true): ServerReport =>
  reportWith({ serving, leader, epoch: epoch.toString(16) });

const track = (...reports: (ServerReport | null)[]) =>
  reports.reduce<Leadership | null>(trackLeadership, null);

test('a phone names the leader that the new one took over from', () => {
  expect(
    track(report(2, 15), null, report(3, 15, false), report(3, 16), report(3, 16)),
  ).toMatchObject({ leader: 3, formerLeader: 2 });
});

test.each([
  ['is the first', [report(3, 1)]],
  ['succeeded itself', [report(2, 1), report(3, 2), report(3, 3)]],
  ['follows an epoch that the phone slept through', [report(2, 1), report(3, 3)]],
  ['is an old one that is cut off', [report(2, 2), report(3, 1)]],
])('a phone names no predecessor of a leader that %s', (_what, reports) => {
  expect(track(...reports)).toMatchObject({ leader: 3, formerLeader: null });
});
