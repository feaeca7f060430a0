/** Large znodes with `jute.maxbuffer` at 10 MB, on every path that data takes between servers. */

import { describe, expect, test, vi } from 'vitest';
import type { SimEnsembleOptions } from '../../../../src/platform/sim/ensemble.ts';
import { ScriptedEnsemble } from '../../../sim/scriptedEnsemble.ts';
import type { ScriptedClient } from '../../../sim/scriptedClient.ts';
import { CreateMode } from '../../../../src/core/wire/createModes.ts';
import { OPEN_ACL_UNSAFE, Perms } from '../../../../src/core/wire/dataRecords.ts';
import { sid, type Sid } from '../../../../src/core/wire/ids.ts';
import { OpCode } from '../../../../src/core/wire/opCodes.ts';
import { writeSetWatches } from '../../../../src/core/wire/watchRecords.ts';

// Simulations are CPU-bound, so allow for a busy machine.
vi.setConfig({ testTimeout: 120_000 });

const LARGE = { juteMaxBufferBytes: 10_000_000 };
const DEFAULT = {};
const NODE_BYTES = 3_000_000;
/** Enough for their paths together to exceed the default `jute.maxbuffer`. */
const EPHEMERAL_COUNT = 18_000;
const NO_DATA = new Uint8Array();
const NAME = 'e'.repeat(144);

const bytesOf = (length: number, value: number): Uint8Array => new Uint8Array(length).fill(value);

async function running(options: Partial<SimEnsembleOptions> = {}): Promise<ScriptedEnsemble> {
  const ensemble = new ScriptedEnsemble({
    seed: 1,
    participantCount: 3,
    config: LARGE,
    ...options,
  });
  ensemble.startAll();
  await ensemble.untilServing();
  return ensemble;
}

async function followerOf(ensemble: ScriptedEnsemble): Promise<Sid> {
  const leader = await ensemble.untilQuorum();
  return ensemble.running.find((one) => one !== leader) ?? sid(0);
}

/** Crashes all servers and restarts them from their disks. */
async function restart(ensemble: ScriptedEnsemble): Promise<void> {
  for (const one of ensemble.running) ensemble.crash(one);
  ensemble.startAll();
  await ensemble.untilServing();
}

/** Each server's copy of the node: its length and first bytes; null where the node is missing. */
async function seen(ensemble: ScriptedEnsemble, path: string): Promise<readonly (string | null)[]> {
  const answers: (string | null)[] = [];
  for (const one of ensemble.running) {
    const client = await ensemble.connect(one);
    await ensemble.simulation.settle(client.sync('/'));
    const stat = await ensemble.simulation.settle(client.exists(path));
    const node = stat === null ? null : await ensemble.simulation.settle(client.getData(path));
    answers.push(node === null ? null : `${node.data?.length} of ${node.data?.[0]}`);
    await ensemble.simulation.settle(client.close());
  }
  return answers;
}

/** Collects the sync types that the leader chooses for this server from now on. */
function syncsOf(ensemble: ScriptedEnsemble, server: Sid): readonly string[] {
  const syncs: string[] = [];
  ensemble.simulation.subscribe(['zab'], (record) => {
    const { event } = record;
    if (record.sid === server && event.topic === 'zab' && event.type === 'synchronizing')
      syncs.push(event.sync);
  });
  return syncs;
}

async function childrenOfRoot(ensemble: ScriptedEnsemble): Promise<readonly number[]> {
  const counts: number[] = [];
  for (const one of ensemble.running) {
    const client = await ensemble.connect(one);
    await ensemble.simulation.settle(client.sync('/'));
    counts.push((await ensemble.simulation.settle(client.getChildren('/'))).length);
    await ensemble.simulation.settle(client.close());
  }
  return counts;
}

async function makeEphemerals(ensemble: ScriptedEnsemble, client: ScriptedClient): Promise<void> {
  const made = Array.from({ length: EPHEMERAL_COUNT }, (_, at) =>
    client.create(`/${NAME}${String(at).padStart(5, '0')}`, NO_DATA, CreateMode.EPHEMERAL),
  );
  await ensemble.simulation.settle(Promise.all(made));
}

describe('a znode of 3 MB', () => {
  test('can be written through a follower and reaches observers, and no server loses its connection', async () => {
    const ensemble = await running({ observerCount: 1 });
    const epoch = ensemble.status(1)?.epoch;
    const client = await ensemble.connect(await followerOf(ensemble));
    await ensemble.simulation.settle(client.create('/large', bytesOf(NODE_BYTES, 1)));
    expect(await seen(ensemble, '/large')).toEqual(Array(4).fill('3000000 of 1'));
    await ensemble.simulation.settle(client.setData('/large', bytesOf(9_000_000, 2)));
    expect(await seen(ensemble, '/large')).toEqual(Array(4).fill('9000000 of 2'));
    expect(ensemble.status(1)?.epoch).toBe(epoch);
  });

  test('can be read several times at once, after a write', async () => {
    const ensemble = await running();
    const client = await ensemble.connect(await followerOf(ensemble));
    await ensemble.simulation.settle(client.create('/large', bytesOf(9_000_000, 1)));
    const written = client.create('/next', NO_DATA);
    const reads = Promise.all(Array.from({ length: 4 }, () => client.getData('/large')));
    await ensemble.simulation.settle(written);
    const lengths = (await ensemble.simulation.settle(reads)).map(({ data }) => data?.length);
    expect(lengths).toEqual(Array(4).fill(9_000_000));
  });

  test('survives a multi, a DIFF, a SNAP and a restart of each server', async () => {
    const ensemble = await running({ config: { ...LARGE, snapCount: 2 } });
    const leader = await ensemble.untilQuorum();
    const [late = sid(0), other = sid(0)] = ensemble.sids.filter((one) => one !== leader);
    const client = await ensemble.connect(other);
    ensemble.crash(late);
    const ops = ['/a', '/b'].map((path, index) => ({
      type: OpCode.create,
      path,
      data: bytesOf(NODE_BYTES, index),
      acl: OPEN_ACL_UNSAFE,
      flags: CreateMode.PERSISTENT,
    }));
    await ensemble.simulation.settle(client.multi(ops));
    const syncs = syncsOf(ensemble, late);
    ensemble.start(late);
    await ensemble.untilServing();
    expect(await seen(ensemble, '/b')).toEqual(Array(3).fill('3000000 of 1'));
    for (const one of ensemble.sids) ensemble.configure(one, { ...LARGE, forceSnapshotSync: true });
    await restart(ensemble);
    expect(await seen(ensemble, '/b')).toEqual(Array(3).fill('3000000 of 1'));
    expect(new Set(syncs)).toEqual(new Set(['DIFF', 'SNAP']));
  });

  test('is truncated if it was never committed', async () => {
    const ensemble = await running();
    const { simulation } = ensemble;
    const leader = await ensemble.untilQuorum();
    const others = ensemble.sids.filter((one) => one !== leader);
    const client = await ensemble.connect(leader);
    await simulation.settle(client.create('/before', bytesOf(1, 1)));
    ensemble.partition([leader], others);
    const lost = client.create('/large', bytesOf(NODE_BYTES, 1)).catch(String);
    const syncs = syncsOf(ensemble, leader);
    const hasNewLeader = (): boolean => others.some((one) => ensemble.leader() === one);
    await ensemble.until(hasNewLeader, 'one of the others leads');
    expect(await simulation.settle(lost)).toMatch(/ConnectionLoss/);
    ensemble.heal();
    await ensemble.untilServing();
    expect(syncs).toEqual(['TRUNC']);
    expect(await seen(ensemble, '/large')).toEqual([null, null, null]);
  });

  test('stays when jute.maxbuffer returns to its default', async () => {
    const ensemble = await running();
    const leader = await ensemble.untilQuorum();
    const late = await followerOf(ensemble);
    ensemble.crash(late);
    const client = await ensemble.connect(leader);
    await ensemble.simulation.settle(client.create('/large', bytesOf(NODE_BYTES, 1)));
    const syncs = syncsOf(ensemble, late);
    for (const one of ensemble.sids) ensemble.configure(one, DEFAULT);
    await restart(ensemble);
    expect(await seen(ensemble, '/large')).toEqual(Array(3).fill('3000000 of 1'));
    // A DIFF would contain a proposal too large for this setting.
    expect(syncs).toEqual(['SNAP']);
  });

  test('can have an ACL of the same size', async () => {
    const ensemble = await running({ config: { ...LARGE, forceSnapshotSync: true } });
    const client = await ensemble.connect(1);
    const acl = Array.from({ length: 30_000 }, (_, at) => ({
      perms: Perms.ALL,
      id: { scheme: 'digest', id: `${'u'.repeat(80)}${at}:${'p'.repeat(10)}` },
    }));
    const open = client.create('/listed', bytesOf(1, 1), CreateMode.PERSISTENT, [
      ...OPEN_ACL_UNSAFE,
      ...acl,
    ]);
    await ensemble.simulation.settle(open);
    await restart(ensemble);
    expect(await seen(ensemble, '/listed')).toEqual(Array(3).fill('1 of 1'));
  });
});

test('a client that reconnects sets its watches again, even if their paths take 3 MB', async () => {
  const ensemble = await running();
  const { simulation } = ensemble;
  const client = await ensemble.connect(await followerOf(ensemble));
  const paths = Array.from({ length: 20_000 }, (_, at) => `/${NAME}${at}`);
  const watches = { dataWatches: [], existWatches: paths, childWatches: [] };
  const relativeZxid = client.lastZxid;
  const set = client.request(OpCode.setWatches, null, (writer) =>
    writeSetWatches(writer, { ...watches, relativeZxid }),
  );
  await simulation.settle(set);
  await simulation.settle(client.create(paths[19_999] ?? '', NO_DATA));
  expect(client.events.map(({ path }) => path)).toEqual([paths[19_999]]);
});

describe('a session with 18,000 ephemeral nodes of 150 characters', () => {
  test.each([
    ['10 MB', LARGE],
    ['its default', DEFAULT],
  ])('is closed with jute.maxbuffer at %s, also for a server that was away', async (_, config) => {
    const ensemble = await running({ config });
    const epoch = ensemble.status(1)?.epoch;
    const leader = await ensemble.untilQuorum();
    const [near = sid(0), away = sid(0)] = ensemble.sids.filter((one) => one !== leader);
    const client = await ensemble.connect(near);
    await makeEphemerals(ensemble, client);
    ensemble.crash(away);
    await ensemble.simulation.settle(client.close());
    ensemble.start(away);
    await ensemble.untilServing();
    expect(ensemble.status(1)?.epoch).toBe(epoch);
    expect(await childrenOfRoot(ensemble)).toEqual(Array(3).fill(1));
    await restart(ensemble);
    expect(await childrenOfRoot(ensemble)).toEqual(Array(3).fill(1));
  });
});

test('a server that missed more data than a connection can hold catches up by DIFF', async () => {
  const ensemble = await running({ config: DEFAULT });
  const late = await followerOf(ensemble);
  const client = await ensemble.connect(await ensemble.untilQuorum());
  const { simulation } = ensemble;
  await simulation.settle(client.create('/often', NO_DATA));
  await ensemble.until(() => ensemble.status(late)?.zxid === client.lastZxid, 'it has the node');
  ensemble.crash(late);
  for (let round = 0; round < 80; round++) {
    await simulation.settle(client.setData('/often', bytesOf(1_000_000, round)));
  }
  const syncs = syncsOf(ensemble, late);
  ensemble.start(late);
  await ensemble.untilServing();
  expect(syncs).toEqual(['DIFF']);
  expect(await seen(ensemble, '/often')).toEqual(Array(3).fill('1000000 of 79'));
});
