/** What the monitoring commands report about a simulated ensemble. */

import { expect, test, vi } from 'vitest';
import { AdminCommands } from '../../../../src/core/admin/adminCommands.ts';
import type { CommandResponse } from '../../../../src/core/admin/command.ts';
import { formatJson } from '../../../../src/core/admin/json.ts';
import { collectMetrics, formatMetrics } from '../../../../src/core/admin/prometheus.ts';
import type { PeerConfig } from '../../../../src/core/config/peerConfig.ts';
import { ScriptedEnsemble } from '../../../sim/scriptedEnsemble.ts';

// Simulations are CPU-bound, so allow for a busy machine.
vi.setConfig({ testTimeout: 60_000 });

const HOST = {
  environment: {},
  systemProperties: {},
  initialConfiguration: null,
  snapshotTimeMs: () => null,
};

async function start(config: Partial<PeerConfig> = {}) {
  const ensemble = new ScriptedEnsemble({ seed: 1, participantCount: 3, observerCount: 1, config });
  const electionsMs = new Map<number, number[]>();
  ensemble.simulation.subscribe(['election'], ({ sid, event }) => {
    if (event.type !== 'decided') return;
    electionsMs.set(Number(sid), [...(electionsMs.get(Number(sid)) ?? []), event.tookMs]);
  });
  ensemble.startAll();
  await ensemble.until(() => [1, 2, 4].every((sid) => ensemble.serving(sid)), 'the learners serve');
  const peer = (sid: number) => ensemble.loadedPeer(sid) ?? expect.unreachable('it is not running');
  const ask = async (sid: number, name: string) => {
    const responses: CommandResponse[] = [];
    const caller = { authorization: null, remoteHost: '127.0.0.1', certificateSubject: null };
    new AdminCommands(peer(sid), HOST, { isEnabled: true, intervalMs: 0 }).run(
      { name, parameters: new Map(), body: '', ...caller },
      (response) => responses.push(response),
    );
    await ensemble.until(() => responses.length > 0, `${name} is answered`);
    return JSON.parse(formatJson(responses[0]?.body ?? null));
  };
  const scrape = (sid: number): string => formatMetrics(collectMetrics(peer(sid)));
  return { ensemble, electionsMs, ask, scrape };
}

test('each role counts the transactions that pass through it', async () => {
  const { ensemble, ask } = await start();
  const client = await ensemble.connect(4);
  for (const path of ['/a', '/b'])
    await ensemble.simulation.settle(client.create(path, new Uint8Array()));
  await ensemble.until(
    () => [1, 2].every((sid) => ensemble.memory(sid)?.getNode('/b')),
    'both apply',
  );
  // The session is a transaction too.
  const count = 3;
  expect(await ask(3, 'mntr')).toMatchObject({
    peer_state: 'leading - broadcast',
    quorum_size: 3,
    learners: 3,
    synced_followers: 2,
    synced_observers: 1,
    proposal_count: count,
    commit_count: count,
    cnt_quorum_ack_latency: count,
    diff_count: 3,
    cnt_leader_unavailable_time: 1,
  });
  expect(await ask(1, 'mntr')).toMatchObject({
    learner_proposal_received_count: count,
    learner_commit_received_count: count,
    cnt_follower_sync_time: 1,
    cnt_dbinittime: 1,
  });
  const observer = await ask(4, 'mntr');
  expect(observer).toMatchObject({ cnt_updatelatency: count, cnt_observer_sync_time: 1 });
  expect(observer.p999_updatelatency).toBe(observer.max_updatelatency);
  expect((await ask(3, 'observers')).observers).toMatchObject([{ sid: 4, requests: count }]);
  await ask(3, 'orst');
  expect((await ask(3, 'observers')).observers).toMatchObject([{ requests: 0, last_zxid: -1 }]);
});

test('metrics outlive a role, and time each election and the outage around it', async () => {
  const { ensemble, electionsMs, ask } = await start();
  await ensemble.connect(1);
  ensemble.crash(3);
  await ensemble.until(() => ensemble.leader() === 2n && ensemble.serving(1), 'server 2 leads');
  const values = await ask(1, 'mntr');
  const totalMs = (electionsMs.get(1) ?? []).reduce((sum, ms) => sum + Math.floor(ms), 0);
  expect(values).toMatchObject({
    looking_count: 2,
    cnt_election_time: 2,
    sum_election_time: totalMs,
    cnt_follower_sync_time: 2,
    cnt_unavailable_time: 2,
  });
  expect(values.connection_request_count).toBeGreaterThan(0);
  expect(values.sum_unavailable_time).toBeGreaterThanOrEqual(
    totalMs + values.sum_follower_sync_time,
  );
  expect(await ask(1, 'leader')).toMatchObject({ is_leader: false, leader_id: 2 });
});

test('without a quorum, commands say so, and Prometheus keeps the totals but has no gauges', async () => {
  const { ensemble, ask, scrape } = await start();
  expect(scrape(1)).toContain('# TYPE quorum_size gauge\nquorum_size 3.0\n');
  ensemble.crash(2);
  ensemble.crash(3);
  await ensemble.until(() => scrape(1).includes('looking_count_total 2.0'), 'server 1 is looking');
  expect(scrape(1)).not.toContain('gauge');
  expect(scrape(1)).toContain('election_time_count 1.0\n');
  expect(scrape(1)).toContain('readlatency{quantile="0.99",} NaN\n');
  expect(await ask(1, 'srvr')).toEqual({
    command: 'srvr',
    error: 'This ZooKeeper instance is not currently serving requests',
  });
});

test('a leader that accepts no clients still reports its followers', async () => {
  const { ask } = await start({ leaderServes: false });
  expect(await ask(3, 'mntr')).toMatchObject({ server_state: 'leader', synced_followers: 2 });
});

test('Prometheus gets each counter once, and only the quantiles of ZooKeeper 3.10', async () => {
  const page = (await start()).scrape(3);
  const counters = page.match(/(?<=^# TYPE )\w+(?= counter$)/gm) ?? [];
  expect(counters).toContain('looking_count_total');
  expect(counters.filter((name) => !name.endsWith('_total'))).toEqual([]);
  expect(new Set(page.match(/(?<=quantile=")[\d.]+/g))).toEqual(new Set(['0.5', '0.95', '0.99']));
});
