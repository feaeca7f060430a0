/** Diverged histories: a server has transactions that the others never had, or have dropped. */

import { expect, vi } from 'vitest';
import { makePeerConfig } from '../../../../../src/core/config/makePeerConfig.ts';
import { buildDatabaseOptions } from '../../../../../src/core/quorum/optionsFromConfig.ts';
import { ZKDatabase } from '../../../../../src/core/storage/zkDatabase.ts';
import { ScriptedEnsemble } from '../../../../sim/scriptedEnsemble.ts';
import { epoch, makeZxid, sid } from '../../../../../src/core/wire/ids.ts';
import { countOf, dieWithTail, fill, fillAt, running } from './scene.ts';
import { trap } from './trap.ts';

// Simulations are CPU-bound, so allow for a busy machine.
vi.setConfig({ testTimeout: 60_000 });

trap(
  'a server that joins late with the highest zxid of all is truncated to the others’ history (ZOOKEEPER-1154)',
  ['a learner that is ahead gets a DIFF instead of a TRUNC', 'a follower ignores TRUNC'],
  async () => {
    const { ensemble, leader, others, lastSync } = await running({ seed: 1, participantCount: 3 });
    await fillAt(ensemble, leader, '/kept-', 5);
    await dieWithTail(ensemble, leader, 4);
    await ensemble.untilServing(...others);
    ensemble.start(leader);
    await ensemble.untilServing(...ensemble.sids);
    expect(lastSync(leader)?.sync).toBe('TRUNC');
    for (let round = 0; round < 2; round++) {
      const tree = await ensemble.checkTreesEqual();
      expect([countOf(tree, '/kept-'), countOf(tree, '/lost-')]).toEqual([5, 0]);
      // Truncated transactions must not return after a restart either.
      ensemble.crash(leader);
      ensemble.start(leader);
      await ensemble.untilServing(...ensemble.sids);
    }
  },
);

trap(
  'TRUNC deletes snapshots that contain truncated transactions (ZOOKEEPER-1549, 4837)',
  ['TRUNC does not delete newer snapshots'],
  async () => {
    const { ensemble, leader, others, lastSync } = await running({ seed: 2, participantCount: 3 });
    await fillAt(ensemble, leader, '/kept-', 5);
    await dieWithTail(ensemble, leader, 4);
    await ensemble.untilServing(...others);
    // A new ZooKeeper leader does the same: it loads its uncommitted transactions and takes a snapshot.
    const machine = ensemble.machine(leader);
    const config = makePeerConfig({ sid: leader, quorumVerifier: null, dataDir: '/data' });
    const database = new ZKDatabase(machine.boot(), buildDatabaseOptions(config), () => {});
    let snapshotTaken = false;
    database.load(() => {
      database.takeSnapshot(() => {
        snapshotTaken = true;
      });
    });
    await ensemble.until(() => snapshotTaken, 'a snapshot of the tail is taken');
    machine.crash();
    ensemble.start(leader);
    await ensemble.untilServing(...ensemble.sids);
    expect(lastSync(leader)?.sync).toBe('TRUNC');
    // After more writes its log matches its leader's, but a snapshot with the uncommitted transactions would still be on disk.
    await fillAt(ensemble, await ensemble.untilQuorum(), '/later-', 5);
    await ensemble.simulation.sleep(100);
    ensemble.crash(leader);
    ensemble.start(leader);
    await ensemble.untilServing(...ensemble.sids);
    expect(countOf(await ensemble.checkTreesEqual(), '/lost-')).toBe(0);
  },
);

trap(
  'a new leader applies its logged transactions to its tree before it leads (ZOOKEEPER-2845)',
  ['logged but unapplied transactions are missing when a new epoch starts'],
  async () => {
    const { ensemble, leader } = await running({ seed: 3, participantCount: 3 });
    expect(leader).toBe(sid(3));
    const { network } = ensemble.simulation;
    const client = await ensemble.connect(3);
    await ensemble.simulation.settle(client.create('/before', new Uint8Array()));
    await ensemble.simulation.sleep(50);
    // Server 2 logs the next one, and the leader never learns of it.
    network.block('server-3', 'server-1');
    network.block('server-2', 'server-3');
    const disk = ensemble.invariants.history(sid(2));
    const before = disk.lastZxid;
    client.create('/logged', new Uint8Array()).catch(() => {});
    await ensemble.until(() => disk.lastZxid > before, 'server 2 has logged it');
    ensemble.crash(3, 'silent');
    client.disconnect();
    network.heal();
    await ensemble.untilServing(1, 2);
    expect(ensemble.leader()).toBe(sid(2));
    expect((await ensemble.checkTreesEqual()).has('/logged')).toBe(true);
  },
);

trap(
  'a server with a failed disk does not continue in memory (ZOOKEEPER-4882)',
  ['a server keeps running after a disk failure'],
  async () => {
    const { ensemble, leader, others } = await running({ seed: 4, participantCount: 3 });
    const client = await ensemble.connect(others[0] ?? 1);
    await fill(ensemble, client, '/before-', 5);
    ensemble.machine(leader).disk.failNext('failed', (operation) => operation === 'flush');
    // The followers' acknowledgements are a quorum even without the leader's own.
    const writing = client.create('/after', new Uint8Array()).catch(() => {});
    await ensemble.until(() => ensemble.exitReason(leader) !== null, 'the leader stops');
    await ensemble.simulation.settle(writing);
    await ensemble.untilServing(...others);
    ensemble.start(leader);
    await ensemble.untilServing(...ensemble.sids);
    for (const server of ensemble.sids) ensemble.crash(server, 'silent');
    ensemble.startAll();
    await ensemble.untilServing(...ensemble.sids);
    expect(countOf(await ensemble.checkTreesEqual(), '/before-')).toBe(5);
  },
);

trap(
  'a leader sends nothing from a history that a SNAP has replaced',
  ['SNAP does not delete the logs it replaces'],
  async () => {
    const ensemble = new ScriptedEnsemble({
      seed: 5,
      participantCount: 5,
      config: { snapshotSizeFactor: 0 },
    });
    ensemble.configure(4, { snapshotSizeFactor: 0, forceSnapshotSync: true });
    ensemble.startAll();
    await ensemble.untilServing();
    expect(ensemble.leader()).toBe(sid(5));
    await fillAt(ensemble, 4, '/old-', 5);
    ensemble.crash(1);
    await fillAt(ensemble, 4, '/older-', 3);
    await dieWithTail(ensemble, sid(5), 4);
    await ensemble.untilServing(2, 3, 4);
    // Sent before the new epoch has a write, so that its log seems to continue the old one.
    ensemble.start(5);
    await ensemble.untilServing(2, 3, 4, 5);
    expect(ensemble.invariants.history(sid(5)).snapshotZxid).toBe(makeZxid(epoch(2), 0n));
    await fillAt(ensemble, 2, '/new-', 25);
    await ensemble.simulation.sleep(100);
    ensemble.crash(4);
    await ensemble.untilServing(2, 3, 5);
    expect(ensemble.leader()).toBe(sid(5));
    // Far behind: it lacks more than server 5 has in memory.
    ensemble.start(1);
    await ensemble.untilServing(1, 2, 3, 5);
    const tree = await ensemble.checkTreesEqual();
    expect([countOf(tree, '/lost-'), countOf(tree, '/new')]).toEqual([0, 25]);
  },
);

trap(
  'a history of a later epoch wins over a longer one (ZOOKEEPER-335)',
  ['vote comparison ignores the epoch'],
  async () => {
    const { ensemble, leader, others } = await running({ seed: 6, participantCount: 3 });
    await fillAt(ensemble, leader, '/kept-', 5);
    await dieWithTail(ensemble, leader, 4);
    // Their epoch starts, but has no write.
    await ensemble.untilServing(...others);
    const oldEpoch = ensemble.status(others[0] ?? 1)?.epoch;
    ensemble.crash(others[1] ?? 2);
    ensemble.start(leader);
    await ensemble.untilServing(leader, others[0] ?? 1);
    expect(ensemble.leader()).toBe(others[0]);
    expect(ensemble.status(leader)?.epoch).toBe((oldEpoch ?? 0n) + 1n);
    expect(countOf(await ensemble.checkTreesEqual(), '/lost-')).toBe(0);
  },
);
