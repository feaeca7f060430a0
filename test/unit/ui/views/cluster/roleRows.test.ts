/** What a server's details say about its role, checked against the events of a lab run. */

import { expect, it } from 'vitest';
import type { ProbeRecord } from '../../../../../src/core/ports/probe.ts';
import { sid } from '../../../../../src/core/wire/ids.ts';
import { Membership } from '../../../../../src/events/recording/membership.ts';
import { serverViews } from '../../../../../src/events/model/servers/serverViews.ts';
import { Timeline } from '../../../../../src/events/model/timeline/timeline.ts';
import { Playback } from '../../../../../src/extras/lab/playback.ts';
import { roleRows } from '../../../../../src/ui/views/cluster/roleRows.ts';

const SETUP = { participantCount: 3, observerCount: 1, pace: 'quick', withoutRule: null } as const;
const STEP_MS = 1000;

/** Starts three voters and an observer, then runs a command each second. */
function record(...commands: readonly string[]): readonly ProbeRecord[] {
  const records: ProbeRecord[] = [];
  const playback = new Playback(
    { setup: { ...SETUP, seed: 1 }, commands: [] },
    { record: (each) => records.push(each), client: () => {} },
  );
  for (const [index, command] of ['start 1 2 3 4', ...commands].entries()) {
    playback.do(command);
    playback.playUntil(STEP_MS * (index + 1));
  }
  return records;
}

function rowsAt(records: readonly ProbeRecord[], server: number, atMs = Infinity) {
  const timeline = new Timeline({ self: 0, membership: Membership.ofCount(3), isLab: true });
  timeline.add({ sid: sid(0), records, missedCount: 0 });
  const view = serverViews(timeline.pictureAt(atMs), timeline).find((each) => each.sid === server);
  const rows = roleRows(view ?? expect.unreachable());
  return Object.fromEntries(rows.map(({ label, text }) => [label, text]));
}

it('describes a leader, a follower and an observer', () => {
  const records = record();
  const took = expect.stringMatching(/^\d+ ms after its first vote$/);
  const common = { Phase: 'Broadcast: replicating writes' };
  const learner = { ...common, 'Catch-up': 'DIFF: only what it was missing' };
  expect([3, 1, 4].map((server) => rowsAt(records, server))).toEqual([
    { ...common, Followers: 'Servers 1 and 2', Observers: 'Server 4', 'Voting ended': took },
    { ...learner, Leader: 'Server 3', 'Voting ended': took },
    { ...learner, 'Gets writes from': 'Server 3' },
  ]);
});

it('shows what was true at the playhead', () => {
  const records = record('stop 1', 'start 1', 'stop 3');
  const followers = [1, 2, 3].map((step) => rowsAt(records, 3, step * STEP_MS - 1)['Followers']);
  expect(followers).toEqual(['Servers 1 and 2', 'Server 2', 'Servers 1 and 2']);
  expect(rowsAt(records, 3)).toEqual({});
});

it('names the new leader after a failover', () => {
  expect(rowsAt(record('stop 3'), 1)['Leader']).toBe('Server 2');
});

it('forgets the leader while looking for another', () => {
  expect(rowsAt(record('stop 2 3'), 1)).toEqual({ Phase: 'Election: choosing a leader' });
});

it('lists no followers if it has not seen the role begin', () => {
  const late = record('stop 1', 'start 1').filter(({ timeMs }) => timeMs >= STEP_MS);
  expect(rowsAt(late, 3)).not.toHaveProperty('Followers');
});
