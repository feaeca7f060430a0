/** The headline describes the state of the cluster at the shown moment. */

import { describe, expect, it } from 'vitest';
import type { ProbeEvent, ProbeRecord, SeatView } from '../../../../src/core/ports/probe.ts';
import { epoch, sid, zxid } from '../../../../src/core/wire/ids.ts';
import type { Caption } from '../../../../src/events/narration/headline/caption.ts';
import { describeCluster } from '../../../../src/events/narration/headline/describeCluster.ts';
import { Membership } from '../../../../src/events/recording/membership.ts';
import type { PageSnapshot } from '../../../../src/ui/snapshot/roomSnapshot.ts';
import { Timeline } from '../../../../src/events/model/timeline/timeline.ts';
import { eventTimes, momentAt, playRun, randomFaults, recordRun } from '../labRun.ts';
import type { ActiveFault } from '../../../../src/core/ports/command.ts';

const textOf = ({ title, detail = '' }: Caption): string => `${title} ${detail}`.trim();

const headlineAt = (timeline: Timeline, atMs: number, isPaused = false): string =>
  textOf(describeCluster(momentAt(timeline, atMs), isPaused));

const WRITES = ['@400 client Alice 2', '@450 create Alice /a 1'];

describe('in the lab', () => {
  it.each([
    [
      ['@400 client Alice 3', '@500 partition 3 | 1 2', '@510 create Alice /lost 1', '@3000 heal'],
      6_000,
      'Server 3 caught up by TRUNC. It rolled back the creation of /lost, which was never committed.',
    ],
    [
      [
        '@400 client Alice 3',
        '@500 partition 3 | 1 2',
        '@510 create Alice /lost 1',
        '@3000 heal',
        '@6000 crash 1',
        '@6100 start 1',
      ],
      8_000,
      'Server 2 is the leader. Servers 1 and 3 follow it.',
    ],
    [['@500 powerOff 3'], 1_520, 'No leader. Servers 1 and 2 are voting.'],
    [[], 400, 'Server 3 is the leader. The logs were all empty, so the highest id won.'],
    [
      [...WRITES, '@500 crash 3'],
      2_000,
      'Server 2 is the new leader. Its log was as new as server 1’s, and its id is higher.',
    ],
    [
      [
        '@400 client Alice 1',
        '@420 crash 2',
        '@450 create Alice /a 1',
        '@500 crash 3',
        '@600 start 2',
      ],
      3_000,
      'Server 1 is the new leader. Its log was newer than server 2’s.',
    ],
    [
      ['@500 crash 1'],
      600,
      'Server 3 is the leader. Server 1 is down. 2 of 3 servers are still a quorum.',
    ],
    [
      ['@500 partition 1 | 2 3'],
      5_000,
      'Server 3 is the leader. Server 1 is cut off. 2 of 3 servers are still a quorum.',
    ],
    [
      ['@500 powerOff 3'],
      900,
      'Server 3 lost power. Its followers will notice when their timeout expires.',
    ],
    [
      ['@500 partition 3 | 1 2'],
      600,
      'Server 3 has lost its quorum. It cannot commit writes, and will step down unless its followers return.',
    ],
    [['@500 crash 2 3'], 5_000, 'No quorum. Only server 1 is running, and a quorum needs 2 of 3.'],
    [['@500 crash 1 2 3'], 600, 'No quorum. No voting server is running.'],
    [
      ['@500 partition 1 | 2 | 3'],
      5_000,
      'No quorum. The network is split, and no side has 2 of the 3 servers.',
    ],
  ])('after %j, at %i ms: %s', (lines, atMs, expected) => {
    expect(headlineAt(playRun(lines), atMs)).toBe(expected);
  });

  it('a finished sync is not described as still going on', () => {
    const run = playRun(['@500 crash 1', '@600 start 1'], { untilMs: 60_000 });
    const all = eventTimes(run).map((atMs) => headlineAt(run, atMs));
    expect(all).toContain('Server 3 is the leader. Server 1 is catching up.');
    for (const atMs of [1_000, 60_000]) {
      expect(headlineAt(run, atMs)).toBe('Server 3 is the leader. Servers 1 and 2 follow it.');
    }
  });

  it('a follower that is syncing is not said not to follow, although another server does not yet', () => {
    const run = playRun(['@500 crash 1 2', '@600 start 1 2'], { voterCount: 5 });
    const all = eventTimes(run).map((atMs) => headlineAt(run, atMs));
    expect(all.join('\n')).toMatch(/Server \d is catching up. Server \d does not follow it yet./);
  });

  it('the wait for a timeout is described, not the DIFF before it', () => {
    const run = playRun([
      ...WRITES,
      '@460 crash 1',
      '@470 set Alice /a 2',
      '@600 start 1',
      '@1000 freeze 3',
    ]);
    for (const atMs of [1_001, 1_500]) {
      expect(headlineAt(run, atMs)).toBe(
        'Server 3 is frozen. Its followers will notice when their timeout expires.',
      );
    }
  });

  it('a replaced leader that resumes is not taken for the leader', () => {
    const run = playRun(['@500 freeze 3', '@4000 thaw 3']);
    const thaw = run.explained.findLast(({ record }) => record.event.type === 'presence');
    expect(headlineAt(run, thaw?.atMs ?? NaN)).toBe(
      'Server 2 is the leader. Server 3 still thinks it leads, but has no quorum.',
    );
  });

  it('a write in flight is mentioned only while paused', () => {
    const run = playRun(WRITES);
    const atMs = (run.commits.at(-1)?.atMs ?? NaN) + 0.01;
    expect(headlineAt(run, atMs, true)).toContain('2 of 3 servers to acknowledge 0x100000002.');
    expect(headlineAt(run, atMs, false)).not.toContain('acknowledge');
    expect(headlineAt(run, 1_000, true)).not.toContain('acknowledge');
  });

  it('“Why?” compares the candidates that took part, and names the deciding field', () => {
    const run = playRun([...WRITES, '@500 partition 3 | 1 2']);
    expect(describeCluster(momentAt(run, 5_000), false).comparison).toMatchObject({
      candidates: [1n, 2n].map((leader) => ({ leader, peerEpoch: 1n, zxid: 0x100000002n })),
      winner: { leader: 2n },
      decidedBy: 'leader',
    });
  });

  it.each(Array.from({ length: 24 }, (_, index) => index + 1))(
    'every claim agrees with the picture at every moment of fault run %i',
    (seed) => {
      const voterCount = seed % 3 === 0 ? 5 : 3;
      const run = playRun(randomFaults(seed, voterCount), { voterCount, seed, untilMs: 15_000 });
      for (const atMs of eventTimes(run)) expectAgreement(momentAt(run, atMs), atMs);
    },
  );
});

/** Checks the headline's text against the picture alone, without the code that classifies the situation. */
function expectAgreement(moment: PageSnapshot, atMs: number): void {
  const { servers, picture, membership } = moment;
  const text = textOf(describeCluster(moment, false));
  const context = `${text} (at ${atMs} ms)`;
  const up = servers.filter(({ presence }) => presence === 'here');
  const peersOf = (id: number): typeof up =>
    up.filter((other) => other.sid === id || picture.links.between(id, other.sid)?.state === 'up');
  const isQuorum = (group: typeof up): boolean =>
    membership.isQuorum(group.map((each) => each.sid));
  const leaders = up.filter(({ state }) => state === 'LEADING');
  const named = servers.find((each) => text.startsWith(`Server ${each.sid} `));
  const canFormQuorum = up.some((each) => isQuorum(peersOf(each.sid)));

  if (/^Server \d (is the (new )?leader|won the election)\./.test(text)) {
    expect(named?.state, context).toBe('LEADING');
    expect(isQuorum(peersOf(named?.sid ?? 0)), context).toBe(true);
  } else if (text.includes('has lost its quorum')) {
    expect(named?.state, context).toBe('LEADING');
  } else {
    expect(leaders, context).toEqual([]);
    if (text.startsWith('No quorum.')) expect(canFormQuorum, context).toBe(false);
    else if (text.startsWith('No leader.')) expect(canFormQuorum, context).toBe(true);
    else if (named !== undefined) expect(named.presence, context).not.toBe('here');
    else expect(text).toMatch(/^The cluster is starting\.$|^No server has a role yet\.$/);
  }

  // Conversely, the only leader is named as such whenever a quorum serves clients with it.
  const [leader] = leaders;
  if (leader?.picture?.serving !== true || leaders.length > 1) return;
  const serving = peersOf(leader.sid).filter(
    (each) => each.picture?.serving === true && each.epoch === leader.epoch,
  );
  if (isQuorum(serving)) expect(text, context).toMatch(`Server ${leader.sid} is the `);
}

describe('where only a part of the cluster is visible', () => {
  const later = (from: number, event: ProbeEvent): ProbeRecord => {
    const timeMs = 1_000_000;
    return { sid: sid(from), timeMs, wallTimeMs: timeMs, sequence: timeMs, event };
  };
  const seat = (peer: number, changes: Partial<SeatView>): ProbeRecord =>
    later(1, {
      topic: 'room',
      type: 'seat',
      peer: sid(peer),
      seat: {
        kind: 'participant',
        disk: 'here',
        presence: 'here',
        state: null,
        serving: false,
        zxid: null,
        loggedZxid: null,
        epoch: null,
        ...changes,
      },
    });
  const silent = (peer: number): ProbeRecord =>
    later(1, { topic: 'room', type: 'presence', peer: sid(peer), state: 'silent' });
  const looking = (id: number): ProbeRecord =>
    later(id, { topic: 'peer', type: 'state', state: 'LOOKING', cause: { kind: 'started' } });
  const election = recordRun([], { untilMs: 400 }).filter(({ event }) => event.topic !== 'room');

  function headlineOf(scene: 'room' | 'logs', records: readonly ProbeRecord[]): string {
    const self = scene === 'room' ? 1 : 0;
    const timeline = new Timeline({ self, membership: Membership.ofCount(3) });
    timeline.add({ sid: sid(self), records, missedCount: 0 });
    return textOf(describeCluster(momentAt(timeline, Infinity, scene), false));
  }

  it('nothing is claimed before the first event', () => {
    expect(headlineOf('room', [])).toBe('Nothing has happened yet.');
  });

  it('a silent leader is not called frozen, since the page cannot know', () => {
    expect(headlineOf('room', [...election, silent(3)])).toMatch(/^Server 3 is not responding\./);
  });

  it('a tab that is cut off does not claim that the others have no quorum', () => {
    expect(headlineOf('room', [...election, silent(2), silent(3), looking(1)])).toBe(
      'No quorum in reach. Only 1 of 3 servers can be reached, and a quorum needs 2.',
    );
  });

  it('a tab whose server was killed does not count towards a quorum', () => {
    const killed = [2, 3].flatMap((id) => [seat(id, { state: 'FOLLOWING' }), seat(id, {})]);
    expect(headlineOf('room', [...election, ...killed, looking(1)])).toMatch(
      /^No quorum\. Only server 1/,
    );
  });

  it('faults injected into a room count, before any server notices them', () => {
    const withFaults = (faults: readonly ActiveFault[]): string =>
      headlineOf('room', [
        ...election,
        later(1, { topic: 'room', type: 'deed', command: '', faults }),
      ]);
    expect(withFaults([{ server: 3, kind: 'process', state: 'frozen' }])).toBe(
      'Server 3 is frozen. Its followers will notice when their timeout expires.',
    );
    expect(withFaults([{ server: 3, kind: 'process', state: 'stopped' }])).toMatch(
      /^Server 3 stopped\./,
    );
    const cut = (from: number, state: string): ActiveFault => ({
      server: 3,
      kind: 'delay',
      from,
      delayMs: state === 'held' ? Infinity : 20,
    });
    expect(withFaults([cut(1, 'held')])).toContain('Server 1 is cut off.');
    expect(withFaults([cut(1, 'held'), cut(2, 'held')])).toMatch(/^Server 3 has lost its quorum/);
    expect(withFaults([cut(1, 'slow'), cut(2, 'slow')])).toBe(withFaults([]));
  });

  it('observers do not change the headline', () => {
    expect(headlineOf('room', [...election, looking(4), silent(4)])).toBe(
      headlineOf('room', election),
    );
  });

  it('an old election does not explain a later epoch whose events were lost', () => {
    const again = [1, 2, 3].map((id) =>
      seat(id, { state: id === 3 ? 'LEADING' : 'FOLLOWING', serving: true, epoch: epoch(5n) }),
    );
    expect(headlineOf('room', [...election, ...again])).toBe(
      'Server 3 is the leader. Servers 1 and 2 follow it.',
    );
  });

  it('a follower whose data has diverged is pointed out', () => {
    const event = { zxid: zxid(1n), expected: 1n, actual: 2n };
    const mismatch = later(2, { topic: 'storage', type: 'digestMismatch', ...event });
    expect(headlineOf('room', [...election, mismatch])).toContain('Server 2’s data differs');
  });

  it('servers without a log are not taken to be down', () => {
    const logOf = (id: number): readonly ProbeRecord[] =>
      election.filter((record) => record.sid === sid(id));
    expect(headlineOf('logs', logOf(1))).toBe(
      'Server 1 follows server 3. Nothing is recorded about server 3 at this moment.',
    );
    expect(headlineOf('logs', logOf(3))).toMatch(/^Server 3 is the leader\./);
    expect(headlineOf('logs', [looking(1)])).toBe('No leader is known. Server 1 is voting.');
  });
});
