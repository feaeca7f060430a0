import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { ProbeEvent, StateCause } from '../../../src/core/ports/probe.ts';
import type { Member, TabServerStatus } from '../../../src/room/membership/admin.ts';
import { tourSteps } from '../../../src/ui/hints/tourSteps.ts';
import { RELOAD_MS, TourWitness } from '../../../src/ui/hints/tourWitness.ts';
import { epoch, sid, zxid } from '../../../src/core/wire/ids.ts';

let came: string[];
let witness: TourWitness;

beforeEach(() => {
  vi.useFakeTimers();
  came = [];
  witness = new TourWitness((step) => came.push(step));
});

afterEach(() => vi.useRealTimers());

/** Longer than a tab takes to reload. */
const later = (): void => void vi.advanceTimersByTime(RELOAD_MS);

const vote = { leader: sid(2), zxid: zxid(0n), peerEpoch: epoch(1) };

function happened(event: ProbeEvent): void {
  witness.read({ sid: sid(1), timeMs: 0, wallTimeMs: 0, sequence: 1, event });
}

const peer = (number: number, state: 'here' | 'closed' | 'silent'): void =>
  happened({ topic: 'room', type: 'presence', peer: sid(number), state });

function turned(state: TabServerStatus['state'], cause: StateCause): void {
  happened({ topic: 'peer', type: 'state', state, cause });
}

const losesLeader = (number: number): void =>
  turned('LOOKING', { kind: 'leaderLost', leader: sid(number), reason: '' });

const follows = (): void => turned('FOLLOWING', { kind: 'joined', vote, supporters: [] });

/** The leader's tab closes permanently, and another server leads. */
function leaderCloses(number: number): void {
  peer(number, 'closed');
  losesLeader(number);
  follows();
  later();
}

/** Updates server 1's view of a room of three in which these servers are present. */
function look(serving: boolean, ...here: readonly number[]): void {
  const members = [1, 2, 3].map((number): Member => {
    const isHere = here.includes(number);
    return {
      sid: sid(number),
      kind: 'participant',
      isSelf: number === 1,
      disk: 'here',
      presence: isHere ? 'here' : 'absent',
      state: isHere ? 'FOLLOWING' : null,
      serving: isHere && serving,
      zxid: null,
      loggedZxid: null,
      epoch: null,
      clientCount: 0,
      link: null,
    };
  });
  const status: TabServerStatus = {
    sid: sid(1),
    state: serving ? 'FOLLOWING' : 'LOOKING',
    leader: null,
    epoch: epoch(1),
    zxid: zxid(0n),
    serving,
    servers: [],
    stopped: null,
  };
  witness.look(status, members);
}

describe('a tour step is complete', () => {
  it('when another server serves beside this one, not when it is alone', () => {
    look(false, 1);
    look(false, 1, 2);
    expect(came).toEqual([]);
    look(true, 1, 2);
    expect(came).toEqual(['company']);
  });

  it('when this tab reads a node that another tab created', () => {
    witness.hear({ type: 'read', path: '/theirs' });
    look(true, 1, 2);
    witness.hear({ type: 'created', path: '/mine' });
    for (const path of ['/mine', '/', '/zookeeper', '/zookeeper/quota']) {
      witness.hear({ type: 'read', path });
    }
    expect(came).toEqual(['company']);
    witness.hear({ type: 'read', path: '/zookeepers' });
    expect(came).toEqual(['company', 'replicated']);
  });

  it('when there is a new leader after the old leader’s tab has closed', () => {
    losesLeader(3);
    peer(3, 'closed');
    expect(came).toEqual([]);
    follows();
    later();
    expect(came).toEqual(['succession']);
  });

  it('but not when the leader’s tab was only reloaded', () => {
    peer(3, 'closed');
    losesLeader(3);
    follows();
    peer(3, 'here');
    look(true, 1, 2, 3);
    later();
    expect(came).toEqual(['company']);
  });

  it('but not when the leader was only lost for a while', () => {
    peer(3, 'silent');
    losesLeader(3);
    peer(3, 'here');
    follows();
    look(true, 1, 2, 3);
    later();
    expect(came).toEqual(['company']);
  });

  it('when the leader whose tab was closed is back, and serves', () => {
    leaderCloses(3);
    peer(3, 'here');
    look(true, 1, 2);
    expect(came).not.toContain('return');
    look(true, 1, 2, 3);
    expect(came).toContain('return');
  });

  it('but not when another server comes back while that leader is away', () => {
    leaderCloses(3);
    peer(2, 'closed');
    later();
    peer(2, 'here');
    look(true, 1, 2);
    expect(came).not.toContain('return');
  });

  it('when a serving room loses its majority, but not before it had one', () => {
    look(false, 1);
    look(true, 1, 2);
    look(false, 1, 2);
    later();
    expect(came).not.toContain('noQuorum');
    look(false, 1);
    later();
    expect(came).toContain('noQuorum');
  });

  it('but not when a tab of the majority was only reloaded', () => {
    look(true, 1, 2);
    look(false, 1);
    look(true, 1, 2);
    later();
    expect(came).not.toContain('noQuorum');
  });
});

it('a room with one voter has no step that requires an election', () => {
  expect(tourSteps(1).map(({ name }) => name)).toEqual([
    'company',
    'replicated',
    'watched',
    'past',
  ]);
  expect(tourSteps(5)[0]?.how).toContain('2 more tabs');
});
