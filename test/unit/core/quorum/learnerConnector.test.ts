/** Tests connecting to a leader that may not be listening yet. */

import { describe, expect, it } from 'vitest';
import type { PeerConfig } from '../../../../src/core/config/peerConfig.ts';
import type { CloseReason, ConnectionHandler } from '../../../../src/core/ports/network.ts';
import { connectToLeader } from '../../../../src/core/quorum/learner/learnerConnector.ts';
import { RoleScope } from '../../../../src/core/quorum/roleScope.ts';
import { SendBatch } from '../../../../src/core/quorum/sendBatch.ts';
import { createQuorumPacket } from '../../../../src/core/quorum/leader/broadcast.ts';
import { encodeQuorumPacket, PacketType } from '../../../../src/core/wire/quorumPackets.ts';
import { Simulation } from '../../../../src/platform/sim/simWorld.ts';
import { sid, zxid } from '../../../../src/core/wire/ids.ts';

const LEADER = { sid: sid(2), address: 'tab-2:2888' };
const LIMITS = {
  connectToLearnerMasterLimit: 0,
  initLimit: 10,
  tickTimeMs: 2_000,
  leaderConnectDelayDuringRetryMs: 100,
} as PeerConfig;

const noopHandler: ConnectionHandler = {
  opened: () => {},
  received: () => {},
  drained: () => {},
  closed: () => {},
};

/** The outcome of a follower's attempts to connect, and their times. */
function dial(
  simulation: Simulation,
  hasElectionConnection = (): boolean => true,
  config = LIMITS,
  isLeader = true,
): { readonly outcome: string; readonly atMs: number }[] {
  const outcomes: { outcome: string; atMs: number }[] = [];
  const world = simulation.machine('tab-1', sid(1)).boot();
  const scope = new RoleScope(world, () => {});
  const record = (outcome: string): void =>
    void outcomes.push({ outcome, atMs: world.clock.now() });
  const owner = { opened: () => {}, packet: () => {}, raw: () => {}, drained: () => {} };
  connectToLeader(
    scope,
    new SendBatch(),
    config,
    LEADER,
    { ...owner, closed: (reason) => record(`closed: ${reason}`) },
    {
      connected: () => record('connected'),
      interrupted: () => true,
      failed: record,
      hasElectionConnection,
      isLeader,
    },
  );
  return outcomes;
}

describe('a follower whose leader is not listening yet', () => {
  it('connects a few milliseconds after the leader starts listening', () => {
    const simulation = new Simulation(1);
    const leader = simulation.machine('tab-2', sid(2)).boot();
    const outcomes = dial(simulation);
    let listeningMs = Infinity;
    leader.clock.after(12, () => {
      listeningMs = leader.clock.now();
      leader.network.listen(
        'quorum',
        LEADER.address,
        () => noopHandler,
        () => {},
      );
    });
    simulation.time.runFor(100);
    expect(outcomes.map(({ outcome }) => outcome)).toEqual(['connected']);
    expect((outcomes[0]?.atMs ?? Infinity) - listeningMs).toBeLessThan(30);
  });

  it('waits as long as ZooKeeper does: five tries with the configured pause between them', () => {
    const simulation = new Simulation(1);
    simulation.machine('tab-2', sid(2)).boot();
    const outcomes = dial(simulation);
    simulation.time.runFor(4 * LIMITS.leaderConnectDelayDuringRetryMs);
    expect(outcomes).toEqual([]);
    simulation.time.runFor(1_000);
    expect(outcomes.map(({ outcome }) => outcome)).toEqual([
      expect.stringMatching(/server 2 did not answer in 5 tries/),
    ]);
  });

  describe('and whose retries are quick', () => {
    const QUICK = { ...LIMITS, leaderConnectDelayDuringRetryMs: 5, finalizeEarly: true };

    it.each([210, 2_400])('outlasts a leader that ends its election %i ms later', (lagMs) => {
      const simulation = new Simulation(1);
      const { clock, network } = simulation.machine('tab-2', sid(2)).boot();
      const outcomes = dial(simulation, () => true, QUICK);
      clock.after(lagMs, () =>
        network.listen(
          'quorum',
          LEADER.address,
          () => noopHandler,
          () => {},
        ),
      );
      simulation.time.runFor(lagMs + 210);
      expect(outcomes.map(({ outcome }) => outcome)).toEqual(['connected']);
    });

    it.each([
      { hasElectionConnection: true, isLeader: true, withinMs: 3_250, tries: 25 },
      { hasElectionConnection: false, isLeader: true, withinMs: 100, tries: 5 },
      { hasElectionConnection: true, isLeader: false, withinMs: 100, tries: 5 },
    ])('backs off, and gives up: %o', ({ hasElectionConnection, isLeader, withinMs, tries }) => {
      const simulation = new Simulation(1);
      simulation.machine('tab-2', sid(2)).boot();
      const outcomes = dial(simulation, () => hasElectionConnection, QUICK, isLeader);
      simulation.time.runFor(withinMs);
      expect(outcomes).toMatchObject([{ outcome: expect.stringContaining(`in ${tries} tries`) }]);
    });
  });

  it('gives up within a second of losing its election connection to the leader', () => {
    const simulation = new Simulation(1);
    simulation.machine('tab-2', sid(2)).boot();
    simulation.network.partition(['tab-1'], ['tab-2']);
    let hasElectionConnection = true;
    const outcomes = dial(simulation, () => hasElectionConnection);
    simulation.time.runFor(4_500);
    expect(outcomes).toEqual([]);
    hasElectionConnection = false;
    simulation.time.runFor(1_000);
    expect(outcomes.map(({ outcome }) => outcome)).toEqual([
      expect.stringMatching(/server 2 did not answer in 1 try:/),
    ]);
  });
});

describe('a connection that closes before the leader’s first packet', () => {
  function behindProxy(): Simulation {
    const simulation = new Simulation(1);
    simulation.machine('tab-2', sid(2)).boot();
    simulation.network.addProxy('tab-2');
    return simulation;
  }

  it.each([
    { finalizeEarly: false, isLeader: true, withinMs: 650, tries: 5 },
    { finalizeEarly: true, isLeader: false, withinMs: 650, tries: 5 },
    { finalizeEarly: true, isLeader: true, withinMs: 3_250, tries: 20 },
  ])('counts as a failed attempt: %o', ({ finalizeEarly, isLeader, withinMs, tries }) => {
    const simulation = behindProxy();
    const outcomes = dial(simulation, () => true, { ...LIMITS, finalizeEarly }, isLeader);
    simulation.time.runFor(withinMs);
    expect(outcomes.filter(({ outcome }) => outcome !== 'connected')).toMatchObject([
      { outcome: expect.stringContaining(`did not answer in ${tries} tries`) },
    ]);
  });

  it.each<CloseReason>([
    { kind: 'broken', message: 'it rejected our certificate', tlsFailure: 'mismatch' },
    { kind: 'broken', message: 'it may not trust our certificate', followsTlsHandshake: true },
  ])('is final after a TLS handshake: $message', (reason) => {
    const simulation = behindProxy();
    simulation.network.interceptDial = (_host, _port, _connection, handler) => ({
      ...noopHandler,
      opened: () => handler.opened(),
      closed: () => handler.closed(reason),
    });
    const outcomes = dial(simulation);
    simulation.time.runFor(1_000);
    expect(outcomes.map(({ outcome }) => outcome)).toEqual([
      'connected',
      expect.stringMatching(/^closed: it .* our certificate$/),
    ]);
  });

  it('is final if the next one is refused, which a proxy would not do', () => {
    const simulation = new Simulation(1);
    const { network } = simulation.machine('tab-2', sid(2)).boot();
    const listener = network.listen(
      'quorum',
      LEADER.address,
      (connection) => {
        connection.close();
        listener.close();
        return noopHandler;
      },
      () => {},
    );
    const outcomes = dial(simulation);
    simulation.time.runFor(10);
    expect(outcomes.map(({ outcome }) => outcome)).toEqual([
      'connected',
      'the other side closed the connection',
    ]);
  });

  const LEADERINFO = encodeQuorumPacket(createQuorumPacket(PacketType.LEADERINFO, zxid(0n), null));

  it.each([
    ['after that packet', LEADERINFO, 0],
    ['after initLimit', new Uint8Array(0), LIMITS.initLimit * LIMITS.tickTimeMs],
  ])('is retried, but not one that closes %s', (_, bytes, closeMs) => {
    const simulation = new Simulation(1);
    const { clock, network } = simulation.machine('tab-2', sid(2)).boot();
    let acceptedCount = 0;
    network.listen(
      'quorum',
      LEADER.address,
      (connection) => {
        const isFirst = ++acceptedCount === 1;
        if (!isFirst) connection.write(bytes);
        clock.after(isFirst ? 0 : closeMs, () => connection.close());
        return noopHandler;
      },
      () => {},
    );
    const outcomes = dial(simulation);
    simulation.time.runFor(closeMs + 1_000);
    expect(outcomes.map(({ outcome }) => outcome)).toEqual([
      'connected',
      'connected',
      'closed: the other side closed the connection',
    ]);
  });
});
