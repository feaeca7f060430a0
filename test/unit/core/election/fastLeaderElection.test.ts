/** Tests how one server's election responds to scripted peers, in virtual time. */

import { beforeEach, describe, expect, it, vi } from 'vitest';
import type { QuorumVerifier } from '../../../../src/core/config/quorumVerifier.ts';
import type {
  ElectionChannel,
  MessageReceiver,
} from '../../../../src/core/election/electionChannel.ts';
import {
  FastLeaderElection,
  FINALIZE_WAIT_MS,
  type ElectionConfig,
} from '../../../../src/core/election/fastLeaderElection.ts';
import { NO_PROPOSAL } from '../../../../src/core/election/vote.ts';
import type { ElectionEvent } from '../../../../src/core/ports/probe.ts';
import { SimClock, SimTime } from '../../../../src/platform/sim/simClock.ts';
import { SimRandom } from '../../../../src/platform/sim/simRandom.ts';
import {
  decodeNotification,
  encodeNotification,
  type Notification,
} from '../../../../src/core/wire/electionMessages.ts';
import { epoch, sid, zxid, type Sid } from '../../../../src/core/wire/ids.ts';
import { ElectingPeer, verifierOf } from './electingPeer.ts';

const CONFIG: ElectionConfig = {
  minNotificationIntervalMs: 200,
  maxNotificationIntervalMs: 60_000,
  finalizeEarly: true,
  observerElectionDelayMs: 200,
};

interface SentVote {
  readonly to: number;
  readonly state: string;
  readonly leader: number;
  readonly round: number;
}

/**
 * A fake channel that records outgoing messages and loops back those the server sends to itself.
 */
class ScriptedChannel implements ElectionChannel {
  readonly membersChanged = (): void => {};
  readonly sent: (SentVote & { readonly notification: Notification })[] = [];
  delivered = true;
  connectAllCount = 0;
  electionEndedCount = 0;
  halted = false;
  readonly disconnected = new Set<Sid>();
  receiver: MessageReceiver | null = null;
  readonly #clock: SimClock;
  readonly #self: Sid;

  constructor(clock: SimClock, self: Sid) {
    this.#clock = clock;
    this.#self = self;
  }

  start(receiver: MessageReceiver): void {
    this.receiver = receiver;
  }

  toSend(to: Sid, message: Uint8Array): void {
    if (to === this.#self) {
      this.#clock.soon(() => void this.receiver?.received(to, message));
      return;
    }
    const notification = decodeNotification(message);
    this.sent.push({
      to: Number(to),
      state: notification.state,
      leader: Number(notification.leader),
      round: Number(notification.electionEpoch),
      notification,
    });
  }

  haveDelivered = (): boolean => this.delivered;
  connectAll = (): void => void this.connectAllCount++;
  halt = (): void => void (this.halted = true);
  electionEnded = (): void => void this.electionEndedCount++;
  hasLost = (from: Sid): boolean => this.disconnected.has(from);
  hasUnsent = (): boolean => !this.delivered;
  connectedToPeer = (to: Sid): boolean => !this.disconnected.has(to);

  /** A summary of what the server has sent since the last call. */
  take(): SentVote[] {
    return this.sent
      .splice(0)
      .map(({ to, state, leader, round }) => ({ to, state, leader, round }));
  }
}

class Fixture {
  readonly time = new SimTime();
  readonly clock = new SimClock(this.time);
  readonly peer: ElectingPeer;
  readonly channel: ScriptedChannel;
  readonly election: FastLeaderElection;
  readonly events: ElectionEvent[] = [];

  constructor(self: number, verifier: QuorumVerifier, config: Partial<ElectionConfig> = {}) {
    this.peer = new ElectingPeer(self, verifier);
    this.channel = new ScriptedChannel(this.clock, this.peer.sid);
    const probe = {
      watches: () => true,
      emit: (event: { readonly topic: string }) => {
        if (event.topic === 'election') this.events.push(event as ElectionEvent);
      },
    };
    const world = { clock: this.clock, random: new SimRandom(1), probe };
    this.election = new FastLeaderElection(world, this.peer, this.channel, {
      ...CONFIG,
      ...config,
    });
    this.election.start();
  }

  /** Starts an election and delivers the server's vote to itself. */
  look(): this {
    this.peer.state = 'LOOKING';
    this.election.lookForLeader(this.peer.done);
    this.time.runFor(0);
    return this;
  }

  receive(from: number, fields: Partial<Notification> = {}): string | null {
    const { receiver } = this.channel;
    if (receiver === null) throw new Error('not started');
    const answer = receiver.received(sid(from), encodeNotification({ ...vote(from), ...fields }));
    this.time.runFor(0);
    return answer;
  }

  disconnect(from: number): void {
    this.channel.disconnected.add(sid(from));
    this.channel.receiver?.lost(sid(from));
    this.time.runFor(0);
  }

  ignored(): string[] {
    return this.events.flatMap((event) => (event.type === 'ignored' ? [event.reason] : []));
  }
}

/** The vote of a server that is looking for a leader, in round 1, with an empty history. */
const vote = (leader: number): Notification => ({
  version: 2,
  state: 'LOOKING',
  leader: sid(leader),
  zxid: zxid(0n),
  electionEpoch: 1n,
  peerEpoch: epoch(0),
  config: verifierOf(3).toString(),
});

const following = (leader: number, round = 1, of = 0): Partial<Notification> => ({
  state: 'FOLLOWING',
  leader: sid(leader),
  electionEpoch: BigInt(round),
  peerEpoch: epoch(of),
});
const leading = (leader: number, round = 1, of = 0): Partial<Notification> => ({
  ...following(leader, round, of),
  state: 'LEADING',
});

describe('a server that starts an election', () => {
  it('votes for itself in a new round, and sends all voters its vote and configuration', () => {
    const fixture = new Fixture(2, verifierOf(4, [4]));
    fixture.peer.logged = zxid(0x100000007n);
    fixture.peer.epoch = epoch(1);
    fixture.look();
    const [first] = fixture.channel.sent;
    expect(first?.notification).toEqual({
      version: 2,
      state: 'LOOKING',
      leader: 2n,
      zxid: 0x100000007n,
      electionEpoch: 1n,
      peerEpoch: 1n,
      config: fixture.peer.verifier.toString(),
    });
    expect(fixture.channel.take().map(({ to }) => to)).toEqual([1, 3]);
    expect(fixture.events.map(({ type }) => type)).toContain('roundStarted');
  });

  it('proposes no leader if it is an observer', () => {
    const fixture = new Fixture(4, verifierOf(4, [4])).look();
    const minimum = -(2n ** 63n);
    expect(fixture.channel.sent[0]?.notification).toMatchObject({
      leader: minimum,
      zxid: minimum,
      peerEpoch: minimum,
      electionEpoch: 1n,
    });
    expect(fixture.channel.take().map(({ to }) => to)).toEqual([1, 2, 3]);
  });

  it('elects itself when it is the only voter', () => {
    const fixture = new Fixture(1, verifierOf(1)).look();
    expect(fixture.peer.outcome).toMatchObject({
      state: 'LEADING',
      kind: 'elected',
      supporters: [1n],
    });
  });

  it('uses the votes that it received before it was ready', () => {
    const fixture = new Fixture(1, verifierOf(3));
    fixture.receive(2, { ...vote(2) });
    fixture.receive(3, { leader: sid(3) });
    fixture.look();
    fixture.time.runFor(0);
    expect(fixture.channel.take().filter(({ leader }) => leader === 3)).toHaveLength(2);
  });
});

describe('a vote', () => {
  let fixture: Fixture;
  beforeEach(() => {
    fixture = new Fixture(2, verifierOf(3)).look();
    fixture.channel.take();
  });

  it('that is better is adopted and broadcast', () => {
    fixture.receive(3);
    expect(fixture.channel.take()).toEqual([
      { to: 1, state: 'LOOKING', leader: 3, round: 1 },
      { to: 3, state: 'LOOKING', leader: 3, round: 1 },
    ]);
    expect(fixture.events.find(({ type }) => type === 'voteChanged')).toMatchObject({
      from: 3n,
      decidedBy: 'sid',
      oldVote: { leader: 2n },
      vote: { leader: 3n },
    });
  });

  it('that is worse is not adopted and gets no reply', () => {
    fixture.receive(1);
    expect(fixture.channel.take()).toEqual([]);
  });

  it('that is worse gets a reply when repeated, because the sender must have missed ours', () => {
    fixture.receive(1);
    fixture.receive(1);
    expect(fixture.channel.take()).toEqual([{ to: 1, state: 'LOOKING', leader: 2, round: 1 }]);
  });

  it('that is worse gets a reply if the sender was still following when ours arrived', () => {
    fixture.receive(1, { state: 'FOLLOWING', leader: sid(3), electionEpoch: 0n });
    fixture.receive(1);
    expect(fixture.channel.take()).toEqual([{ to: 1, state: 'LOOKING', leader: 2, round: 1 }]);
  });

  it('that equals ours gets no reply when repeated', () => {
    const alone = new Fixture(2, verifierOf(5)).look();
    alone.receive(1, { leader: sid(2) });
    alone.channel.take();
    alone.receive(1, { leader: sid(2) });
    expect(alone.channel.take()).toEqual([]);
  });

  it('from a later round moves us to that round, with the better of both votes', () => {
    fixture.receive(1, { electionEpoch: 5n });
    expect(fixture.channel.take().map(({ to, leader, round }) => [to, leader, round])).toEqual([
      [1, 2, 5],
      [3, 2, 5],
    ]);
    fixture.receive(1, { electionEpoch: 7n, zxid: zxid(9n) });
    expect(fixture.channel.take().map(({ leader, round }) => [leader, round])).toEqual([
      [1, 7],
      [1, 7],
    ]);
    expect(fixture.events.filter(({ type }) => type === 'roundAdopted')).toMatchObject([
      { oldRound: 1n, round: 5n },
      { oldRound: 5n, round: 7n },
    ]);
  });

  it('from an earlier round is ignored, and the sender gets our vote immediately', () => {
    fixture.receive(1, { electionEpoch: 4n });
    fixture.channel.take();
    fixture.receive(3, { electionEpoch: 3n, zxid: zxid(99n) });
    fixture.time.runFor(FINALIZE_WAIT_MS / 2);
    expect(fixture.channel.take()).toEqual([{ to: 3, state: 'LOOKING', leader: 2, round: 4 }]);
    expect(fixture.peer.outcome).toBeUndefined();
    expect(fixture.ignored()).toEqual(['its round 3 is older than round 4']);
  });

  it('is counted only with votes from the same round', () => {
    const fixture = new Fixture(2, verifierOf(5)).look();
    fixture.receive(1, { leader: sid(5), electionEpoch: 1n });
    fixture.receive(3, { leader: sid(5), electionEpoch: 2n });
    fixture.receive(4, { leader: sid(5), electionEpoch: 3n });
    fixture.time.runFor(FINALIZE_WAIT_MS);
    expect(fixture.peer.outcome).toBeUndefined();
    fixture.receive(1, { leader: sid(5), electionEpoch: 3n });
    fixture.time.runFor(FINALIZE_WAIT_MS);
    expect(fixture.peer.outcome).toMatchObject({ state: 'FOLLOWING', vote: { id: 5n } });
  });

  it('for a non-voter is ignored', () => {
    fixture.receive(3, { leader: sid(9), zxid: zxid(99n) });
    expect(fixture.ignored()).toEqual(['it votes for server 9, which is not a voter']);
    expect(fixture.channel.take()).toEqual([]);
  });

  it('for a non-voter names that server, unlike a vote for nobody', () => {
    fixture.receive(3, { leader: sid(9) });
    fixture.receive(3, { leader: NO_PROPOSAL.id });
    const ignored = fixture.events.filter((event) => event.type === 'ignored');
    expect(ignored.map(({ unknownLeader }) => unknownLeader)).toEqual([9n, undefined]);
  });

  it('with an out-of-range round is ignored', () => {
    fixture.receive(3, { electionEpoch: 2n ** 63n - 1n });
    expect(fixture.election.logicalClock).toBe(1n);
    expect(fixture.ignored()[0]).toMatch(/^round \d+ is out of range/);
  });

  it('for an untrusted history does not count', () => {
    fixture.receive(3, { zxid: zxid(-1n) });
    expect(fixture.channel.take()).toEqual([]);
    expect(fixture.ignored()[0]).toMatch(/history of its candidate/);
  });
});

describe('a server with an untrusted history', () => {
  it('abstains, but joins an existing leader', () => {
    const fixture = new Fixture(1, verifierOf(3));
    fixture.peer.logged = zxid(-1n);
    fixture.look();
    fixture.receive(2, { leader: sid(3) });
    fixture.receive(3);
    fixture.time.runFor(10_000);
    expect(fixture.peer.outcome).toBeUndefined();
    fixture.receive(2, following(3));
    fixture.receive(3, leading(3));
    expect(fixture.peer.outcome).toMatchObject({ state: 'FOLLOWING', vote: { id: 3n } });
  });

  it('does not join a leader that has too few voters', () => {
    const fixture = new Fixture(1, verifierOf(5));
    fixture.peer.logged = zxid(-1n);
    fixture.look();
    fixture.receive(3, following(4));
    fixture.receive(4, leading(4));
    fixture.time.runFor(10_000);
    expect(fixture.peer.outcome).toBeUndefined();
    expect(fixture.channel.sent.every(({ leader }) => leader === 1)).toBe(true);
  });

  it('still asks for a leader in time while the others hold elections', () => {
    const fixture = new Fixture(1, verifierOf(3));
    fixture.peer.logged = zxid(-1n);
    fixture.look();
    fixture.channel.take();
    for (let election = 0; election < 4; election++) {
      fixture.receive(2, { leader: sid(3) });
      fixture.time.runFor(150);
    }
    expect(fixture.channel.take().map(({ to, state }) => [to, state])).toContainEqual([
      3,
      'LOOKING',
    ]);
  });
});

describe('a server with zero weight', () => {
  it('never leads, even with the longest history', () => {
    const groups = ['group.1=1:2:3', 'weight.3=0'];
    const fixture = new Fixture(1, verifierOf(3, [], ...groups)).look();
    fixture.channel.take();
    fixture.receive(3, { zxid: zxid(0x500000000n), peerEpoch: epoch(9) });
    expect(fixture.channel.take()).toEqual([]);
    fixture.receive(2);
    fixture.receive(3, { leader: sid(2) });
    fixture.time.runFor(FINALIZE_WAIT_MS);
    expect(fixture.peer.outcome).toMatchObject({ vote: { id: 2n } });
  });
});

describe('once a quorum agrees with our vote,', () => {
  it('we wait 200 ms for a better vote, and then lead', () => {
    const fixture = new Fixture(3, verifierOf(3)).look();
    fixture.time.runFor(50);
    fixture.receive(1, { leader: sid(3) });
    expect(fixture.events.at(-1)).toMatchObject({
      type: 'quorumOfVotes',
      supporters: [1n, 3n],
      finalizeWaitMs: FINALIZE_WAIT_MS,
    });
    fixture.time.runFor(FINALIZE_WAIT_MS - 1);
    expect(fixture.peer.outcome).toBeUndefined();
    fixture.time.runFor(1);
    expect(fixture.peer.outcome).toMatchObject({
      state: 'LEADING',
      kind: 'elected',
      supporters: [1n, 3n],
      tookMs: 250,
      vote: { id: 3n, zxid: 0n, electionEpoch: 1n, peerEpoch: 0n },
    });
  });

  it('a vote that is no better restarts the wait', () => {
    const fixture = new Fixture(3, verifierOf(5)).look();
    fixture.receive(1, { leader: sid(3) });
    fixture.receive(2, { leader: sid(3) });
    fixture.time.runFor(150);
    fixture.receive(4, { leader: sid(1), electionEpoch: 1n });
    fixture.time.runFor(150);
    expect(fixture.peer.outcome).toBeUndefined();
    fixture.time.runFor(50);
    expect(fixture.peer.outcome?.state).toBe('LEADING');
  });

  it('a better vote reopens the election', () => {
    const fixture = new Fixture(2, verifierOf(3)).look();
    fixture.receive(1, { leader: sid(2) });
    fixture.time.runFor(150);
    fixture.receive(3);
    fixture.time.runFor(100);
    expect(fixture.peer.outcome).toBeUndefined();
    fixture.time.runFor(100);
    expect(fixture.peer.outcome).toMatchObject({ state: 'FOLLOWING', vote: { id: 3n } });
  });

  it('a better vote from an earlier round does not delay us', () => {
    const fixture = new Fixture(2, verifierOf(3));
    fixture.look();
    fixture.receive(1, { leader: sid(2), electionEpoch: 2n });
    fixture.receive(3, { electionEpoch: 1n, zxid: zxid(77n) });
    fixture.time.runFor(FINALIZE_WAIT_MS);
    expect(fixture.peer.outcome?.state).toBe('LEADING');
  });

  it('we ignore messages from servers that already have a leader, like ZooKeeper', () => {
    const fixture = new Fixture(3, verifierOf(5)).look();
    fixture.receive(1, { leader: sid(3) });
    fixture.receive(2, { leader: sid(3) });
    for (const from of [1, 2, 4]) fixture.receive(from, following(1));
    fixture.receive(1, leading(1));
    expect(fixture.peer.outcome).toBeUndefined();
    fixture.time.runFor(FINALIZE_WAIT_MS);
    expect(fixture.peer.outcome).toMatchObject({ state: 'LEADING', kind: 'elected' });
  });

  it('we do not wait if every voter agrees', () => {
    const fixture = new Fixture(3, verifierOf(4, [4])).look();
    fixture.receive(1, { leader: sid(3) });
    expect(fixture.peer.outcome).toBeUndefined();
    fixture.receive(2, { leader: sid(3) });
    expect(fixture.peer.outcome).toMatchObject({
      state: 'LEADING',
      supporters: [1n, 2n, 3n],
      tookMs: 0,
    });
  });

  it('we do not wait for a voter that has disconnected', () => {
    const fixture = new Fixture(2, verifierOf(3));
    fixture.disconnect(3);
    fixture.look().receive(1, { leader: sid(2) });
    expect(fixture.peer.outcome).toMatchObject({ state: 'LEADING', tookMs: 0 });
  });

  it('we stop waiting when the last missing voter disconnects', () => {
    const fixture = new Fixture(2, verifierOf(3)).look();
    fixture.receive(1, { leader: sid(2) });
    fixture.time.runFor(FINALIZE_WAIT_MS / 2);
    expect(fixture.peer.outcome).toBeUndefined();
    fixture.disconnect(3);
    expect(fixture.peer.outcome).toMatchObject({ state: 'LEADING', tookMs: FINALIZE_WAIT_MS / 2 });
  });

  it('we wait for a connected voter, and for one that has never connected', () => {
    const fixture = new Fixture(2, verifierOf(5));
    fixture.disconnect(5);
    fixture.look();
    for (const from of [1, 3]) fixture.receive(from, { leader: sid(3) });
    fixture.time.runFor(FINALIZE_WAIT_MS - 1);
    expect(fixture.peer.outcome).toBeUndefined();
  });

  it('we still wait if the candidate itself has disconnected', () => {
    const fixture = new Fixture(1, verifierOf(5)).look();
    for (const from of [5, 4, 3]) fixture.receive(from, { leader: sid(5) });
    for (const disconnected of [5, 2]) fixture.disconnect(disconnected);
    fixture.time.runFor(FINALIZE_WAIT_MS - 1);
    expect(fixture.peer.outcome).toBeUndefined();
  });

  it('we still wait if the remaining servers are not a quorum', () => {
    const fixture = new Fixture(4, verifierOf(5)).look();
    for (const from of [1, 2]) fixture.receive(from, { leader: sid(4) });
    for (const disconnected of [2, 5, 3]) fixture.disconnect(disconnected);
    fixture.time.runFor(FINALIZE_WAIT_MS - 1);
    expect(fixture.peer.outcome).toBeUndefined();
    fixture.time.runFor(1);
    expect(fixture.peer.outcome?.state).toBe('LEADING');
  });

  it('we still wait if finalizeEarly is off', () => {
    const fixture = new Fixture(3, verifierOf(3), { finalizeEarly: false }).look();
    for (const from of [1, 2]) fixture.receive(from, { leader: sid(3) });
    fixture.time.runFor(FINALIZE_WAIT_MS - 1);
    expect(fixture.peer.outcome).toBeUndefined();
    fixture.time.runFor(1);
    expect(fixture.peer.outcome?.state).toBe('LEADING');
  });
});

describe('a server that learns of an existing leader', () => {
  it('joins it once the leader and a quorum confirm it in the same round', () => {
    const fixture = new Fixture(1, verifierOf(3)).look();
    fixture.receive(2, following(3, 7, 4));
    expect(fixture.peer.outcome).toBeUndefined();
    fixture.receive(3, leading(3, 7, 4));
    expect(fixture.peer.outcome).toMatchObject({
      state: 'FOLLOWING',
      kind: 'joined',
      supporters: [2n, 3n],
      vote: { id: 3n, peerEpoch: 4n, electionEpoch: 7n },
    });
    expect(fixture.election.logicalClock).toBe(7n);
  });

  it('does not trust followers until the leader itself confirms', () => {
    const fixture = new Fixture(1, verifierOf(5)).look();
    for (const from of [2, 3, 4]) fixture.receive(from, following(5, 7, 4));
    fixture.receive(5, following(4, 7, 4));
    fixture.receive(4, following(5, 7, 4));
    fixture.time.runFor(5_000);
    expect(fixture.peer.outcome).toBeUndefined();
  });

  it('does not trust a leader without a quorum of followers', () => {
    const fixture = new Fixture(1, verifierOf(3)).look();
    fixture.receive(3, leading(3, 7, 4));
    fixture.time.runFor(5_000);
    expect(fixture.peer.outcome).toBeUndefined();
    // The other servers' votes decide. The leader without a quorum votes too once it gives up.
    fixture.receive(2, { leader: sid(2), zxid: zxid(9n) });
    fixture.time.runFor(FINALIZE_WAIT_MS);
    expect(fixture.peer.outcome).toMatchObject({ state: 'FOLLOWING', vote: { id: 2n } });
  });

  it('joins when servers with different protocol versions report different epochs', () => {
    const fixture = new Fixture(3, verifierOf(5)).look();
    for (const from of [1, 2]) fixture.receive(from, { ...following(5, 10, 23), version: 0 });
    fixture.receive(4, following(5, 10, 24));
    expect(fixture.peer.outcome).toBeUndefined();
    fixture.receive(5, leading(5, 10, 24));
    expect(fixture.peer.outcome).toMatchObject({ state: 'FOLLOWING', vote: { id: 5n } });
  });

  it('leads when a follower whose vote was lost reports FOLLOWING and completes a quorum', () => {
    const fixture = new Fixture(2, verifierOf(3)).look();
    fixture.receive(1);
    expect(fixture.channel.electionEndedCount).toBe(0);
    fixture.receive(1, following(2));
    expect(fixture.peer.outcome?.state).toBe('LEADING');
    expect(fixture.channel.electionEndedCount).toBe(1);
  });

  it('matches votes whose zxids and rounds differ, but not votes whose epochs differ', () => {
    const fixture = new Fixture(1, verifierOf(5)).look();
    fixture.receive(5, { ...leading(5, 3, 2), zxid: zxid(0x100000000n) });
    fixture.receive(2, { ...following(5, 9, 1) });
    fixture.receive(3, { ...following(5, 8, 2), zxid: zxid(0x1n) });
    expect(fixture.peer.outcome).toBeUndefined();
    fixture.receive(4, { ...following(5, 2, 2) });
    expect(fixture.peer.outcome).toMatchObject({ state: 'FOLLOWING', supporters: [3n, 4n, 5n] });
  });

  it('ignores differences in epoch between old and new versions', () => {
    const fixture = new Fixture(1, verifierOf(3)).look();
    fixture.receive(3, leading(3, 5, 2));
    fixture.receive(2, { ...following(3, 6, 1), version: 0 });
    expect(fixture.peer.outcome).toMatchObject({ state: 'FOLLOWING', supporters: [2n, 3n] });
  });

  it('joins it in its own round by counting the votes of that round too', () => {
    const fixture = new Fixture(2, verifierOf(3)).look();
    fixture.receive(3, leading(3));
    expect(fixture.peer.outcome).toBeUndefined();
    fixture.receive(1, following(3));
    expect(fixture.peer.outcome).toMatchObject({ state: 'FOLLOWING', kind: 'joined' });
  });

  it('ignores differences in epoch within its own round, which has only one leader', () => {
    const fixture = new Fixture(1, verifierOf(3)).look();
    fixture.receive(3, leading(3, 1, 2));
    fixture.receive(2, following(3, 1, 1));
    expect(fixture.peer.outcome).toMatchObject({ state: 'FOLLOWING', supporters: [2n, 3n] });
  });

  it('does not lead on FOLLOWING notifications left over from another round', () => {
    const fixture = new Fixture(3, verifierOf(3)).look();
    fixture.receive(1, following(3, 9, 4));
    fixture.receive(2, following(3, 9, 4));
    fixture.time.runFor(1_000);
    expect(fixture.peer.outcome).toBeUndefined();
  });

  it('does not lead again when the same FOLLOWING notifications arrive in its next round', () => {
    const fixture = new Fixture(3, verifierOf(3)).look();
    for (const from of [1, 2]) fixture.receive(from, following(3));
    expect(fixture.peer.outcome?.state).toBe('LEADING');
    fixture.look();
    expect(fixture.election.logicalClock).toBe(2n);
    for (const from of [1, 2]) fixture.receive(from, following(3));
    fixture.time.runFor(5_000);
    expect(fixture.peer.outcomes).toHaveLength(1);
  });

  it('leads if a quorum already follows it in the current round', () => {
    const fixture = new Fixture(3, verifierOf(3)).look();
    fixture.receive(1, following(3));
    fixture.receive(2, following(3));
    expect(fixture.peer.outcome?.state).toBe('LEADING');
  });

  it('votes for that leader if it is better and no quorum confirms it in time', () => {
    const fixture = new Fixture(1, verifierOf(5)).look();
    fixture.receive(3, following(4));
    fixture.receive(4, leading(4));
    fixture.channel.take();
    fixture.time.runFor(CONFIG.minNotificationIntervalMs);
    const expected = { state: 'LOOKING', leader: 4, round: 1 };
    expect(fixture.channel.take()).toEqual([2, 3, 4, 5].map((to) => ({ to, ...expected })));
    fixture.time.runFor(FINALIZE_WAIT_MS);
    expect(fixture.peer.outcome).toMatchObject({
      state: 'FOLLOWING',
      kind: 'elected',
      supporters: [1n, 3n, 4n],
      vote: { id: 4n },
    });
  });

  it('does not vote for a worse leader, one of another round, or one it knows only from others', () => {
    const worse = new Fixture(5, verifierOf(5)).look();
    worse.receive(4, leading(4));
    const other = new Fixture(1, verifierOf(5)).look();
    other.receive(4, leading(4, 7));
    const secondHand = new Fixture(1, verifierOf(5)).look();
    secondHand.receive(3, following(4));
    secondHand.receive(2, leading(4));
    for (const fixture of [worse, other, secondHand]) {
      fixture.time.runFor(5_000);
      expect(fixture.peer.outcome).toBeUndefined();
      expect(fixture.channel.sent.every(({ leader }) => leader === Number(fixture.peer.sid))).toBe(
        true,
      );
    }
  });

  it('observes it if it is not a voter', () => {
    const fixture = new Fixture(4, verifierOf(4, [4])).look();
    fixture.receive(2, following(3, 7, 4));
    fixture.receive(3, leading(3, 7, 4));
    expect(fixture.peer.outcome).toMatchObject({ state: 'OBSERVING', vote: { id: 3n } });
  });

  it('ignores a notification from an observer', () => {
    const fixture = new Fixture(1, verifierOf(3)).look();
    fixture.channel.take();
    fixture.receive(2, { ...leading(2), state: 'OBSERVING' });
    expect(fixture.ignored()[0]).toMatch(/is an observer/);
    expect(fixture.channel.take()).toEqual([]);
  });
});

describe('an observer', () => {
  it('learns the result from the voters without affecting it', () => {
    const fixture = new Fixture(4, verifierOf(4, [4])).look();
    fixture.receive(1, { leader: sid(3) });
    fixture.receive(2, { leader: sid(3) });
    fixture.time.runFor(FINALIZE_WAIT_MS);
    expect(fixture.peer.outcome).toMatchObject({
      state: 'OBSERVING',
      supporters: [1n, 2n],
      vote: { id: 3n },
    });
  });

  it('lets the voters start first after it has lost its leader', () => {
    const fixture = new Fixture(4, verifierOf(4, [4])).look();
    fixture.receive(2, following(3));
    fixture.receive(3, leading(3));
    expect(fixture.peer.outcome?.state).toBe('OBSERVING');
    fixture.channel.take();
    fixture.look();
    expect(fixture.channel.take()).toEqual([]);
    fixture.receive(2, { leader: sid(2) });
    fixture.time.runFor(CONFIG.observerElectionDelayMs);
    expect(fixture.channel.take().length).toBeGreaterThan(0);
    expect(fixture.election.logicalClock).toBeGreaterThan(1n);
  });
});

describe('an observer that is looking for a leader', () => {
  it('does not reply to voters, which would start an endless exchange', () => {
    const fixture = new Fixture(4, verifierOf(4, [4])).look();
    fixture.receive(3);
    fixture.receive(1);
    fixture.channel.take();
    fixture.receive(1);
    fixture.receive(1, { electionEpoch: 0n });
    expect(fixture.channel.take()).toEqual([]);
  });
});

describe('while no messages arrive,', () => {
  it('a server repeats its vote after 200 ms, 400 ms and so on, at most 60 s apart', () => {
    const fixture = new Fixture(1, verifierOf(3)).look();
    fixture.time.runFor(200_000);
    const waits = fixture.events.flatMap((event) =>
      event.type === 'timedOut' ? [event.nextWaitMs] : [],
    );
    expect(waits).toEqual([400, 800, 1600, 3200, 6400, 12800, 25600, 51200, 60000, 60000]);
    // The server's vote to itself is delivered each time and restarts the timeout.
    expect(fixture.channel.take()).toHaveLength(2 * (1 + waits.length));
  });

  it('a server reconnects to all peers if none of its messages were sent', () => {
    const fixture = new Fixture(1, verifierOf(3)).look();
    fixture.channel.take();
    fixture.channel.delivered = false;
    fixture.time.runFor(200);
    expect(fixture.channel.connectAllCount).toBe(1);
    expect(fixture.channel.take()).toEqual([]);
    expect(fixture.events.at(-1)).toMatchObject({ type: 'timedOut', action: 'connectAll' });
  });
});

describe('a server that already has a leader', () => {
  const settled = (): Fixture => {
    const fixture = new Fixture(2, verifierOf(4, [4])).look();
    fixture.receive(1, following(3, 5, 1));
    fixture.receive(3, leading(3, 5, 1));
    fixture.channel.take();
    return fixture;
  };

  it('replies to LOOKING voters with its leader and round', () => {
    const fixture = settled();
    fixture.receive(1, { electionEpoch: 9n, zxid: zxid(99n) });
    expect(fixture.channel.take()).toEqual([{ to: 1, state: 'FOLLOWING', leader: 3, round: 5 }]);
    expect(fixture.peer.lookingPeers).toEqual([1n]);
  });

  it.each([
    { afterMs: 100, proposed: 1 },
    { afterMs: 1_000, proposed: 2 },
  ])(
    'votes for server $proposed if it loses its leader $afterMs ms after a better vote arrived',
    ({ afterMs, proposed }) => {
      const fixture = settled();
      fixture.receive(1, { electionEpoch: 6n, zxid: zxid(99n) });
      fixture.time.runFor(afterMs);
      fixture.look();
      expect(fixture.channel.take().at(-1)).toMatchObject({ leader: proposed, round: 6 });
    },
  );

  it('reports the epoch agreed after the election', () => {
    const fixture = settled();
    if (fixture.peer.vote !== null)
      fixture.peer.vote = { ...fixture.peer.vote, peerEpoch: epoch(2) };
    fixture.receive(1);
    expect(fixture.channel.sent[0]?.notification.peerEpoch).toBe(2n);
  });

  it('does not answer voters that also have a leader', () => {
    const fixture = settled();
    fixture.receive(1, following(3));
    fixture.receive(3, leading(3));
    expect(fixture.channel.take()).toEqual([]);
  });

  it('replies to non-voters with its leader, whatever their state', () => {
    const fixture = settled();
    fixture.receive(4, { leader: sid(-(2n ** 63n)) });
    fixture.receive(77, following(1));
    expect(fixture.channel.take()).toEqual([
      { to: 4, state: 'FOLLOWING', leader: 3, round: 5 },
      { to: 77, state: 'FOLLOWING', leader: 3, round: 5 },
    ]);
  });

  it('does not reply before its first election', () => {
    const fixture = new Fixture(2, verifierOf(4, [4]));
    expect(fixture.receive(4)).toBeNull();
    expect(fixture.channel.take()).toEqual([]);
  });
});

describe('a non-voter that sends a notification during an election', () => {
  it('gets our vote of the current round', () => {
    const fixture = new Fixture(2, verifierOf(4, [4])).look();
    fixture.receive(3);
    fixture.channel.take();
    fixture.receive(4, { leader: sid(-(2n ** 63n)) });
    expect(fixture.channel.take()).toEqual([{ to: 4, state: 'LOOKING', leader: 3, round: 1 }]);
  });

  it.each(['OBSERVING', 'FOLLOWING'] as const)(
    'gets no reply to its own reply, if it is %s',
    (state) => {
      const fixture = new Fixture(2, verifierOf(4, [4])).look();
      fixture.channel.take();
      fixture.receive(4, { ...leading(3), state });
      expect(fixture.channel.take()).toEqual([]);
    },
  );
});

describe('a malformed or legacy notification', () => {
  const raw = (bytes: Uint8Array): string | null | undefined => {
    const fixture = new Fixture(2, verifierOf(3)).look();
    fixture.channel.take();
    const answer = fixture.channel.receiver?.received(sid(1), bytes);
    // The election continues after any message.
    fixture.receive(3);
    expect(fixture.channel.take().map(({ leader }) => leader)).toEqual([3, 3]);
    return answer;
  };
  const valid = encodeNotification(vote(1));
  const withConfigLength = (length: number): Uint8Array => {
    const bytes = valid.slice();
    new DataView(bytes.buffer).setInt32(40, length);
    return bytes;
  };

  it.each([
    ['shorter than any version', valid.slice(0, 27)],
    ['truncated after 12 bytes', valid.slice(0, 12)],
    ['with a length between two versions', valid.slice(0, 30)],
    ['truncated inside its configuration', valid.slice(0, 60)],
    ['with a negative configuration length', withConfigLength(-123)],
    ['with a configuration length past its end', withConfigLength(10_000)],
    ['with a huge configuration length', withConfigLength(2 ** 31 - 1)],
    ['with an unknown state', Uint8Array.from(valid, (byte, i) => (i === 3 ? 9 : byte))],
  ])('%s is rejected with a reason', (_what, bytes) => {
    expect(raw(bytes)).toEqual(expect.any(String));
  });

  it('in one of the two old formats is accepted', () => {
    const fixture = new Fixture(2, verifierOf(3)).look();
    const receive = (bytes: Uint8Array) => fixture.channel.receiver?.received(sid(3), bytes);
    expect(receive(encodeNotification(vote(3)).slice(0, 28))).toBeNull();
    expect(receive(encodeNotification(vote(3)).slice(0, 40))).toBeNull();
    expect(fixture.channel.sent.at(-1)?.leader).toBe(3);
  });

  it('with an unreadable configuration still counts as a vote', () => {
    const fixture = new Fixture(2, verifierOf(3)).look();
    fixture.channel.take();
    expect(fixture.receive(3, { config: 'server.1=nonsense' })).toBeNull();
    expect(fixture.channel.take().map(({ leader }) => leader)).toEqual([3, 3]);
    expect(fixture.ignored()[0]).toMatch(/configuration cannot be parsed/);
  });
});

describe('a newer configuration', () => {
  const newer = verifierOf(3, [], 'version=100000003').toString();

  it('is passed to the server; if the server adopts it, the vote in the message is ignored', () => {
    const fixture = new Fixture(2, verifierOf(3)).look();
    fixture.channel.take();
    fixture.peer.adoptsConfig = true;
    fixture.receive(3, { config: newer });
    expect(fixture.peer.configs).toEqual([0x100000003n]);
    expect(fixture.channel.take()).toEqual([]);
    fixture.peer.adoptsConfig = false;
    fixture.receive(3, { config: newer });
    expect(fixture.channel.take()).toHaveLength(2);
  });

  it('is ignored while we have a leader', () => {
    const fixture = new Fixture(2, verifierOf(3)).look();
    fixture.receive(1, following(3));
    fixture.receive(3, leading(3));
    fixture.receive(3, { config: newer });
    expect(fixture.peer.configs).toEqual([]);
  });

  it('adds its voters to those that must agree', () => {
    const fixture = new Fixture(1, verifierOf(3));
    fixture.peer.lastSeen = verifierOf(5, [], 'version=100000003');
    fixture.look();
    expect(fixture.channel.take().map(({ to }) => to)).toEqual([2, 3, 4, 5]);
    fixture.receive(5, { zxid: zxid(9n) });
    fixture.receive(2, { leader: sid(5), zxid: zxid(9n) });
    fixture.time.runFor(FINALIZE_WAIT_MS);
    expect(fixture.peer.outcome).toMatchObject({ supporters: [1n, 2n, 5n], vote: { id: 5n } });
  });
});

describe('an election', () => {
  it('produces no result once cancelled, and leaves no timer after shutdown', () => {
    const fixture = new Fixture(3, verifierOf(3)).look();
    fixture.receive(1, { leader: sid(3) });
    fixture.election.cancel();
    fixture.time.runFor(60_000);
    expect(fixture.peer.outcome).toBeUndefined();
    fixture.look();
    expect(fixture.election.logicalClock).toBe(2n);
    fixture.election.shutdown();
    fixture.time.runFor(60_000);
    expect(fixture.peer.outcome).toBeUndefined();
    expect(fixture.channel.halted).toBe(true);
    expect(fixture.time.nextEventMs()).toBe(Infinity);
  });

  it('may start before the server has handled the result of the last one', () => {
    const fixture = new Fixture(1, verifierOf(1));
    const rounds: bigint[] = [];
    const lost = (): void => {
      rounds.push(fixture.election.logicalClock);
      if (rounds.length < 3) fixture.election.lookForLeader(lost);
    };
    fixture.election.lookForLeader(lost);
    fixture.time.runFor(0);
    expect(rounds).toEqual([1n, 2n, 3n]);
  });

  it('cannot start while another one runs', () => {
    const fixture = new Fixture(3, verifierOf(3)).look();
    expect(() => fixture.look()).toThrow(/cannot start an election while looking/);
  });
});

describe('a candidate that joins another leader', () => {
  it.each([
    { finalizeEarly: true, sent: [{ to: 1, state: 'FOLLOWING', leader: 3, round: 7 }] },
    { finalizeEarly: false, sent: [] },
  ])('notifies its supporters if finalizeEarly is $finalizeEarly', ({ finalizeEarly, sent }) => {
    const fixture = new Fixture(5, verifierOf(5), { finalizeEarly }).look();
    fixture.receive(1, vote(5));
    fixture.channel.take();
    for (const from of [2, 4]) fixture.receive(from, following(3, 7));
    fixture.receive(3, leading(3, 7));
    expect(fixture.peer.outcome).toMatchObject({ kind: 'joined' });
    expect(fixture.channel.take()).toEqual(sent);
  });

  it('is reported to the peer, unless the news is older than its vote', () => {
    const fixture = new Fixture(1, verifierOf(5)).look();
    const reported = vi.spyOn(fixture.peer, 'followingPeer');
    // Server 5's own vote is still on its way.
    for (const from of [2, 3]) fixture.receive(from, { leader: sid(5) });
    fixture.time.runFor(FINALIZE_WAIT_MS);
    fixture.receive(5, following(4, 0));
    expect(reported).not.toHaveBeenCalled();
    fixture.look();
    for (const from of [2, 5]) fixture.receive(from, { leader: sid(5), electionEpoch: 2n });
    fixture.time.runFor(FINALIZE_WAIT_MS);
    fixture.receive(5, following(4, 0, 1));
    expect(reported.mock.calls).toEqual([[5n, 4n]]);
  });

  it.each([
    { names: 'the leader of its own epoch', answer: following(3, 4, 2), hasWithdrawn: false },
    { names: 'a leader of a later epoch', answer: following(3, 4, 3), hasWithdrawn: true },
    { names: 'a leader of this round', answer: following(3, 5, 2), hasWithdrawn: true },
  ])('has withdrawn if it names $names: $hasWithdrawn', ({ answer, hasWithdrawn }) => {
    // Server 1 has just started, and knows no earlier leader.
    const fixture = new Fixture(1, verifierOf(3)).look();
    const reported = vi.spyOn(fixture.peer, 'followingPeer');
    fixture.receive(2, { electionEpoch: 5n, peerEpoch: epoch(2) });
    fixture.time.runFor(FINALIZE_WAIT_MS);
    fixture.receive(2, answer);
    expect(reported).toHaveBeenCalledTimes(Number(hasWithdrawn));
  });

  it.each([
    { round: 1, hasWithdrawn: false },
    { round: 2, hasWithdrawn: true },
  ])(
    'has withdrawn if it names the leader that we lost in round 1 with round $round: $hasWithdrawn',
    ({ round, hasWithdrawn }) => {
      // Server 3 fails before the others have reached its epoch.
      const fixture = new Fixture(1, verifierOf(3)).look();
      const reported = vi.spyOn(fixture.peer, 'followingPeer');
      fixture.receive(3, { peerEpoch: epoch(1) });
      fixture.time.runFor(FINALIZE_WAIT_MS);
      fixture.look().receive(2, { electionEpoch: 3n });
      fixture.time.runFor(FINALIZE_WAIT_MS);
      fixture.receive(2, following(3, round, 1));
      expect(reported).toHaveBeenCalledTimes(Number(hasWithdrawn));
    },
  );
});

describe('a server that hears of a better candidate only after its election', () => {
  /** Server 2 is elected by server 1 in round 1, hears of server 3, and has server 1's vote again in round 2. */
  function outvoted(config: Partial<ElectionConfig> = {}): Fixture {
    const fixture = new Fixture(2, verifierOf(3), config).look();
    fixture.receive(1, vote(2));
    fixture.time.runFor(FINALIZE_WAIT_MS);
    fixture.receive(3);
    fixture.look().receive(1, { ...vote(2), electionEpoch: 2n });
    return fixture;
  }

  it('waits for that candidate in the next election', () => {
    const fixture = outvoted();
    fixture.time.runFor(4_000);
    fixture.receive(3, { electionEpoch: 2n });
    fixture.time.runFor(FINALIZE_WAIT_MS);
    expect(fixture.peer.outcomes.map((outcome) => outcome.vote.id)).toEqual([2n, 3n]);
  });

  it('waits only once for a candidate that stays silent', () => {
    const fixture = outvoted();
    fixture.time.runFor(5_000);
    fixture.look().receive(1, { ...vote(2), electionEpoch: 3n });
    fixture.time.runFor(FINALIZE_WAIT_MS);
    expect(fixture.peer.outcomes.map(({ tookMs }) => tookMs)).toEqual([200, 4_500, 200]);
  });

  it('does not wait again for a candidate that it has elected since', () => {
    const fixture = outvoted();
    fixture.receive(3, { electionEpoch: 2n });
    fixture.time.runFor(FINALIZE_WAIT_MS);
    fixture.look().receive(1, { ...vote(2), electionEpoch: 3n });
    fixture.time.runFor(FINALIZE_WAIT_MS);
    expect(fixture.peer.outcomes.map((outcome) => outcome.vote.id)).toEqual([2n, 3n, 2n]);
  });

  it('stops waiting when that candidate disconnects', () => {
    const fixture = outvoted();
    fixture.disconnect(3);
    expect(fixture.peer.outcomes).toHaveLength(2);
  });

  it('does not wait if finalizeEarly is off', () => {
    const fixture = outvoted({ finalizeEarly: false });
    fixture.time.runFor(FINALIZE_WAIT_MS);
    expect(fixture.peer.outcomes).toHaveLength(2);
  });
});
