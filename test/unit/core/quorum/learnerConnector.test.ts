/** Tests connecting to a leader that may not be listening yet. */

import { describe, expect, it } from 'vitest';
import type { PeerConfig } from '../../../../src/core/config/peerConfig.ts';
import type { ConnectionHandler } from '../../../../src/core/ports/network.ts';
import { connectToLeader } from '../../../../src/core/quorum/learner/learnerConnector.ts';
import { RoleScope } from '../../../../src/core/quorum/roleScope.ts';
import { SendBatch } from '../../../../src/core/quorum/sendBatch.ts';
import { Simulation } from '../../../../src/platform/sim/simWorld.ts';
import { sid } from '../../../../src/core/wire/ids.ts';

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
    { ...owner, closed: () => {} },
    {
      connected: () => record('connected'),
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
