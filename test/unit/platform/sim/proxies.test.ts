/** Servers behind TCP proxies, which accept a connection before they know whether the server listens. */

import { describe, expect, it } from 'vitest';
import { parseQuorumVerifier } from '../../../../src/core/config/configText.ts';
import type { PeerConfig } from '../../../../src/core/config/peerConfig.ts';
import { SimEnsemble, type SimEnsembleOptions } from '../../../../src/platform/sim/ensemble.ts';
import { RECOVERY_SETTINGS } from '../../../sim/recovery/recoverySettings.ts';

const SASL: Partial<PeerConfig> = {
  jaas: { QuorumServer: { user_zk: 'pw' }, QuorumLearner: { username: 'zk', password: 'pw' } },
  quorumEnableSasl: true,
  quorumLearnerRequireSasl: true,
  quorumServerRequireSasl: true,
};
const SETTINGS = Object.entries<Partial<PeerConfig>>({
  ...RECOVERY_SETTINGS,
  'server without shortcuts': { finalizeEarly: false },
  'server with SASL': SASL,
});

/** A learner allows 20 ms for a closed election connection to be replaced. */
const AT_ONCE_MS = 25;

/** `failedJoins` lists each time that a learner gave up its leader before it was in sync. */
function create(options: Partial<SimEnsembleOptions>, hasProxies: boolean) {
  const ensemble = new SimEnsemble({ seed: 1, participantCount: 3, ...options });
  const { simulation } = ensemble;
  if (hasProxies)
    for (const sid of ensemble.sids) simulation.network.addProxy(ensemble.machine(sid).name);
  const failedJoins: { server: number; reason: string; atMs: number }[] = [];
  simulation.subscribe(['peer'], ({ sid, event }) => {
    if (event.type !== 'state' || event.cause.kind !== 'leaderLost' || !event.cause.wasJoining)
      return;
    failedJoins.push({
      server: Number(sid),
      reason: event.cause.reason,
      atMs: simulation.time.nowMs,
    });
  });
  return { ensemble, simulation, failedJoins };
}

it.each([true, false])(
  'a proxy does not hold the followers of a winner that died during their finalize wait (finalizeEarly: %s)',
  async (finalizeEarly) => {
    const { ensemble, simulation, failedJoins } = create(
      { participantCount: 5, config: { finalizeEarly } },
      true,
    );
    ensemble.start(1, 2, 3, 4);
    await simulation.sleep(100);
    ensemble.crash(4);
    await ensemble.until(() => ensemble.status(1)?.leader === 4n, 'server 1 follows server 4');
    await simulation.sleep(AT_ONCE_MS);
    expect(failedJoins.map(({ server }) => server)).toContain(1);
  },
);

describe.each(SETTINGS)('a %s', (_, config) => {
  it('follows a new leader that it has dialled too early through a proxy', async () => {
    const { ensemble, simulation, failedJoins } = create({ config }, true);
    ensemble.startAll();
    await ensemble.untilServing();
    expect(ensemble.leader()).toBe(3n);
    // Server 2 pauses before it reads the deciding vote, for longer than the finalize wait of server 1.
    simulation.subscribe(['election'], ({ sid, event }) => {
      if (sid !== 1n || event.type !== 'voteChanged' || event.vote.leader !== 2n) return;
      ensemble.machine(2).freeze();
      simulation.time.schedule(250, () => ensemble.machine(2).thaw());
    });
    ensemble.crash(3);
    await ensemble.untilServing();
    expect(failedJoins).toEqual([]);
  });

  it('observes a leader although its first connection closes without an answer', async () => {
    const { ensemble, simulation, failedJoins } = create({ config, observerCount: 1 }, true);
    let dialCount = 0;
    simulation.network.interceptDial = (host, port, connection, handler) => {
      if (host.name !== 'server-4' || port !== 'quorum' || ++dialCount > 1) return handler;
      return {
        opened: () => {
          handler.opened();
          connection.breakOff('connection reset by peer');
        },
        received: (bytes) => handler.received(bytes),
        drained: () => handler.drained(),
        closed: (reason) => handler.closed(reason),
      };
    };
    ensemble.start(1, 2, 3);
    await ensemble.untilServing();
    ensemble.start(4);
    await ensemble.untilServing();
    expect({ dialCount, failedJoins }).toEqual({ dialCount: 2, failedJoins: [] });
  });

  describe.each([
    ['behind proxies', true],
    ['without proxies', false],
  ])('%s', (_, hasProxies) => {
    it.each(['crashes', 'shuts down'])(
      'votes again at once if the winner %s before it answers',
      async (how) => {
        const { ensemble, simulation, failedJoins } = create(
          { config, participantCount: 5 },
          hasProxies,
        );
        let lostMs = Infinity;
        // With five voters, the leader answers nobody until a second follower has registered.
        simulation.subscribe(['zab'], ({ event }) => {
          if (event.type !== 'learnerRegistered' || lostMs !== Infinity) return;
          lostMs = simulation.time.nowMs;
          simulation.time.schedule(0, () =>
            how === 'crashes' ? ensemble.crash(5) : ensemble.requestStop(5),
          );
        });
        ensemble.startAll();
        await ensemble.until(() => lostMs !== Infinity, 'a follower has registered');
        await ensemble.untilServing(1, 2, 3, 4);
        expect((failedJoins[0]?.atMs ?? Infinity) - lostMs).toBeLessThan(AT_ONCE_MS);
      },
    );

    it('votes again at once if the winner refuses its later configuration', async () => {
      const { ensemble, simulation, failedJoins } = create({ config, checked: false }, hasProxies);
      const text = ensemble.verifier.toString().replace(/version=\w+/, 'version=100000000');
      // Otherwise server 3 would adopt that configuration during the election.
      ensemble.configure(3, { reconfigEnabled: false });
      for (const sid of [1, 2])
        ensemble.configure(sid, {
          reconfigEnabled: true,
          quorumVerifier: parseQuorumVerifier(text),
        });
      ensemble.startAll();
      await ensemble.until(() => ensemble.status(3)?.state === 'LEADING', 'server 3 has won');
      const wonMs = simulation.time.nowMs;
      await ensemble.until(() => failedJoins.length > 0, 'a follower gives up');
      expect(simulation.time.nowMs - wonMs).toBeLessThan(AT_ONCE_MS);
    });
  });
});
