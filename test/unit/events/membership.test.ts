/** The majority rule, and how a membership gets from the servers to the timeline and to films. */

import { describe, expect, it } from 'vitest';
import type { ProbeEvent, ProbeRecord } from '../../../src/core/ports/probe.ts';
import { sid } from '../../../src/core/wire/ids.ts';
import {
  formatFilmHeader,
  formatFilmRecord,
  readFilm,
} from '../../../src/events/recording/film/film.ts';
import { Membership } from '../../../src/events/recording/membership.ts';
import { Timeline } from '../../../src/events/model/timeline/timeline.ts';
import { recordFailover } from './simulatedEvents.ts';

const record = (server: number, timeMs: number, event: ProbeEvent): ProbeRecord => ({
  sid: sid(server),
  timeMs,
  wallTimeMs: timeMs,
  sequence: timeMs,
  event,
});

/** Without `voters`, this is the event of an older version. */
const following = (server: number, timeMs: number, voters?: readonly number[]): ProbeRecord =>
  record(server, timeMs, {
    topic: 'peer',
    type: 'state',
    state: 'FOLLOWING',
    cause: { kind: 'reconfigured' },
    ...(voters && { voters: voters.map((voter) => sid(voter)) }),
  });

function timelineOf(self: number, records: readonly ProbeRecord[]): Timeline {
  const timeline = new Timeline({ self, membership: Membership.ofCount(1) });
  timeline.add({ sid: sid(self), records, missedCount: 0 });
  return timeline;
}

describe('a membership', () => {
  it('needs more than half of its voters for a quorum', () => {
    const sizes = [1, 2, 3, 4, 5].map((count) => Membership.ofCount(count).quorumSize);
    expect(sizes).toEqual([1, 2, 2, 3, 3]);
  });

  it('counts each voter once and no other server, whatever the ids are', () => {
    const membership = new Membership([30, sid(4), 10]);
    expect(membership.voters).toEqual([4, 10, 30]);
    expect([1, 4].map((server) => membership.isVoter(server))).toEqual([false, true]);
    expect(membership.isQuorum([4, sid(30)])).toBe(true);
    expect(membership.isQuorum([4, sid(4), 1, 2])).toBe(false);
  });

  it('is reported by a server with every change of state', async () => {
    const states = (await recordFailover(7)).filter(({ event }) => event.type === 'state');
    const reported = states.map(({ event }) => Membership.reportedIn(event)?.voters.join());
    expect(new Set(reported)).toEqual(new Set(['1,2,3']));
  });
});

describe('a timeline', () => {
  it('explains events with the reported membership', () => {
    const closed = record(10, 3, {
      topic: 'room',
      type: 'presence',
      peer: sid(30),
      state: 'closed',
    });
    const voters = [10, 20, 30];
    const timeline = timelineOf(0, [following(10, 1, voters), following(20, 2, voters), closed]);
    expect(timeline.reasonsUntil(Infinity).at(-1)?.membership.voters).toEqual(voters);
  });

  it('keeps its initial membership for events of an older version', () => {
    expect(timelineOf(1, [following(1, 1)]).membership.voters).toEqual([1]);
  });

  it('in a room ignores the membership that a server without a vote reports', () => {
    const timeline = timelineOf(1, [following(1, 1, [1, 2, 3]), following(4, 2, [4])]);
    expect(timeline.membership.voters).toEqual([1, 2, 3]);
  });
});

describe('a film', () => {
  const header = formatFilmHeader({ title: '', voterCount: 3, self: 0, missedCount: 0 });
  const votersOf = (...lines: readonly (string | null)[]): readonly number[] =>
    readFilm(lines.join('\n')).membership.voters;

  it('takes its membership from its events', () => {
    expect(votersOf(header, formatFilmRecord(following(10, 1, [10, 20, 30])))).toEqual([
      10, 20, 30,
    ]);
  });

  it('of an older version uses the count in its header', () => {
    expect(votersOf(header, formatFilmRecord(following(1, 1)))).toEqual([1, 2, 3]);
  });

  it('of an older version without a header uses the servers that led or followed', () => {
    expect(votersOf(formatFilmRecord(following(5, 1)), formatFilmRecord(following(7, 2)))).toEqual([
      5, 7,
    ]);
  });
});
