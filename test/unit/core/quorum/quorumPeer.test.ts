import { describe, expect, test } from 'vitest';
import type { ProbeEvent } from '../../../../src/core/ports/probe.ts';
import { makePeerConfig } from '../../../../src/core/config/makePeerConfig.ts';
import { startPeer } from '../../../../src/core/quorum/quorumPeerMain.ts';
import type { RunningPeer } from '../../../../src/core/quorum/runningPeer.ts';
import { ScriptedEnsemble } from '../../../sim/scriptedEnsemble.ts';
import { narrate } from '../../../../src/events/narration/sentences/narrator.ts';
import { ScriptedClient } from '../../../sim/scriptedClient.ts';
import { Simulation } from '../../../../src/platform/sim/simWorld.ts';
import { sid } from '../../../../src/core/wire/ids.ts';

const NO_BYTES = new Uint8Array(0);

/** All events of one type, each with the server that reported it. */
function listen<T extends ProbeEvent['type']>(ensemble: ScriptedEnsemble, type: T) {
  const events: { sid: bigint; event: Extract<ProbeEvent, { type: T }> }[] = [];
  ensemble.simulation.subscribe(['peer', 'zab', 'txn', 'storage', 'election'], (record) => {
    if (record.event.type === type) {
      events.push({ sid: record.sid, event: record.event as Extract<ProbeEvent, { type: T }> });
    }
  });
  return events;
}

describe('a member of an ensemble', () => {
  test('reports the leader, the epoch and the members', async () => {
    const ensemble = new ScriptedEnsemble({ seed: 11, participantCount: 3 });
    ensemble.startAll();
    expect(ensemble.status(1)).toMatchObject({ state: 'LOOKING', leader: null, serving: false });
    await ensemble.untilServing();
    const leader = ensemble.leader();
    for (const one of ensemble.sids) {
      expect(ensemble.status(one)).toMatchObject({ sid: one, leader, epoch: 1n, serving: true });
      expect(ensemble.status(one)?.servers).toHaveLength(3);
    }
  });

  test('does not claim to serve clients without a client port', async () => {
    const config = { clientAddress: null };
    const ensemble = new ScriptedEnsemble({ seed: 11, participantCount: 3, config });
    const texts: string[] = [];
    ensemble.simulation.subscribe(['peer'], (record) => {
      if (record.event.type === 'serving') texts.push(narrate(record)?.text ?? '');
    });
    ensemble.startAll();
    await ensemble.untilServing();
    expect(texts).toHaveLength(3);
    for (const text of texts) {
      expect(text).toMatch(
        /^Server \d became ready, but has no client port for clients to connect to\.$/,
      );
    }
  });

  test('is replaced as leader without a timeout after a clean shutdown', async () => {
    const ensemble = new ScriptedEnsemble({ seed: 12, participantCount: 3 });
    ensemble.startAll();
    await ensemble.untilServing();
    const leader = await ensemble.untilQuorum();
    const startMs = ensemble.simulation.time.nowMs;
    await ensemble.stop(leader);
    await ensemble.until(() => ensemble.leader() !== null, 'another leads');
    expect(ensemble.simulation.time.nowMs - startMs).toBeLessThan(400);
  });

  test('keeps its tree in memory across a leader change, without reloading', async () => {
    const ensemble = new ScriptedEnsemble({ seed: 13, participantCount: 3 });
    ensemble.startAll();
    await ensemble.untilServing();
    const client = await ensemble.connect(1);
    await ensemble.simulation.settle(client.create('/a', NO_BYTES));
    await ensemble.simulation.sleep(100);
    const loads = listen(ensemble, 'loaded');
    const leader = await ensemble.untilQuorum();
    ensemble.crash(leader);
    await ensemble.until(
      () => ensemble.leader() !== null && ensemble.leader() !== leader,
      'another leads',
    );
    expect(loads).toEqual([]);
  });

  test('holds an election and continues in the next epoch when its counter runs out (ZOOKEEPER-1277)', async () => {
    const ensemble = new ScriptedEnsemble({
      seed: 14,
      participantCount: 3,
      config: { initialZxidCounter: 0xfffffff0n },
    });
    const states = listen(ensemble, 'state');
    ensemble.startAll();
    await ensemble.untilServing();
    for (let i = 0; i < 40; i++) {
      // A write during the change of epochs loses its connection; the test repeats it.
      await ensemble.untilServing();
      const client = ensemble.client();
      const write = async (): Promise<void> => {
        await client.connect(ensemble.clientAddress(1 + (i % 3)));
        await client.create(`/rollover-${i}`, NO_BYTES);
        await client.close();
      };
      await ensemble.simulation.settle(write().catch(() => undefined));
    }
    const exhausted = states.filter(({ event }) => event.cause.kind === 'counterExhausted');
    expect(exhausted.length).toBeGreaterThan(1);
    await ensemble.checkTreesEqual();
  });

  test('votes if initialize is created after a start without it (db.autocreate=false)', async () => {
    const ensemble = new ScriptedEnsemble({
      seed: 15,
      participantCount: 3,
      config: { dbAutocreate: false },
    });
    ensemble.startAll();
    await ensemble.simulation.sleep(5_000);
    expect(ensemble.leader()).toBeNull();
    for (const one of ensemble.sids) {
      await ensemble.stop(one);
      ensemble.machine(one).disk.put('initialize', NO_BYTES);
    }
    ensemble.startAll();
    await ensemble.untilServing();
    expect(ensemble.leader()).not.toBeNull();
  });

  test('cannot vote after losing its disk until it has resynchronized (db.autocreate=false)', async () => {
    const ensemble = new ScriptedEnsemble({
      seed: 15,
      participantCount: 3,
      config: { dbAutocreate: false },
    });
    for (const one of ensemble.sids) ensemble.machine(one).disk.put('initialize', NO_BYTES);
    ensemble.startAll();
    await ensemble.untilServing();
    const client = await ensemble.connect(1);
    await ensemble.simulation.settle(client.create('/precious', NO_BYTES));
    await ensemble.simulation.sleep(100);
    for (const one of [2, 3]) ensemble.crash(one);
    ensemble.invariants.diskWiped(sid(3));
    ensemble.machine(3).disk.wipe();
    ensemble.start(3);
    await ensemble.simulation.sleep(20_000);
    expect(ensemble.leader()).toBeNull();
    ensemble.start(2);
    await ensemble.untilServing();
    expect((await ensemble.checkTreesEqual()).has('/precious')).toBe(true);
    // Server 3 can vote again.
    ensemble.crash(2);
    await ensemble.untilServing(1, 3);
  });
});

test('a server without an ensemble runs standalone', async () => {
  const simulation = new Simulation(17);
  const machine = simulation.machine('alone', sid(0));
  const config = makePeerConfig({
    sid: null,
    quorumVerifier: null,
    dataDir: '/data',
    clientAddress: 'alone:2181',
  });
  const clients = simulation.machine('client', sid(0), 'client').boot();
  const start = async (): Promise<RunningPeer> => {
    const peer = startPeer(config, machine.boot(), { environment: [] });
    await simulation.until(() => peer.status().serving, 10_000);
    expect(peer.status()).toMatchObject({ state: 'LEADING', leader: 0n, serving: true });
    return peer;
  };
  const connect = async (): Promise<ScriptedClient> => {
    const client = new ScriptedClient(clients, 10_000);
    await simulation.settle(client.connect('alone:2181'));
    return client;
  };

  const peer = await start();
  await simulation.settle((await connect()).create('/alone', NO_BYTES));
  let stopped = false;
  peer.stop(() => (stopped = true));
  await simulation.until(() => stopped, 10_000);
  expect(peer.status().serving).toBe(false);
  machine.crash();
  await start();
  expect(await simulation.settle((await connect()).exists('/alone'))).not.toBeNull();
});
