/** Uses the faults, waits, events and failpoints that docs/api.md names for `Ensemble` in 3.1.0. Change it only by the changelog's upgrade steps. */

import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, CreateMode, ErrorCode, KeeperError } from 'tabkeeper/client';
import {
  Ensemble,
  type EnsembleOptions,
  type EventFilter,
  type FailpointStep,
  type Loss,
  type LossOptions,
  type LostWrite,
  type RunningTest,
  type ServerRecord,
  type SessionRef,
  type WaitOptions,
  type WayOptions,
  type WriteOp,
} from 'tabkeeper/testing';

async function clients(ensemble: Ensemble): Promise<void> {
  const zk = await ensemble.connect({ juteMaxBufferBytes: 1_000_000 });
  await zk.create('/app');
  const chrooted = await connect(ensemble.connectString, { chroot: '/app' });
  await chrooted.create('/lock', null, { mode: CreateMode.EPHEMERAL });
  const session = `0x${chrooted.sessionId.toString(16)}`;
  const sessions: ReadonlyMap<string, number | null> = ensemble.sessions;
  assert.equal(typeof sessions.get(session), 'number');
  ensemble.cut(session);
  await ensemble.expire(chrooted.sessionId);
  await zk.sync();
  assert.equal(await zk.exists('/app/lock'), null);
  ensemble.heal();
  await chrooted.close();
  const request = { joiningServers: null, leavingServers: '3', newMembers: null, curConfigId: -1n };
  await assert.rejects(zk.reconfigure(request), KeeperError);
  await zk.close();
}

async function faults(ensemble: Ensemble): Promise<void> {
  ensemble.step('faults that the ensemble survives');
  ensemble.freeze(1);
  assert.equal(ensemble.status(1).frozen, true);
  ensemble.thaw(1);
  ensemble.disk(1, 'slow');
  ensemble.disk(1, 'normal');
  ensemble.clock(1, 5_000);
  const oneWay: WayOptions = { oneWay: true };
  ensemble.hold(1, 2, oneWay);
  ensemble.release(1, 2, oneWay);
  ensemble.slow(1, 2, 5);
  ensemble.break(1, 3);
  await ensemble.fault('hold 1 > 2');
  await ensemble.fault('heal');
  await assert.rejects(ensemble.fault('freeze 9'));
  for (const end of ['kill', 'powerOff', 'wipe'] as const) {
    await ensemble.waitForServing();
    await ensemble[end](1);
    assert.equal(ensemble.status(1).running, false);
    await ensemble.restart(1);
  }
  await ensemble.waitForServing(1, 2, 3);
  const { sid, server, stopped } = ensemble.status(1);
  assert.deepEqual([sid, server, stopped], [1, 1, null]);
  const zk = await connect(ensemble.clientAddress(1));
  assert.notEqual(await zk.exists('/app'), null);
  await zk.close();
}

async function faultsAndFilms(test?: RunningTest): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'tabkeeper-released-'));
  const records: ServerRecord[] = [];
  const options: EnsembleOptions = {
    servers: 3,
    dataDir: join(folder, 'data'),
    filmData: true,
    onEvent: (record) => records.push(record),
    ...(test === undefined ? {} : { test }),
  };
  const ensemble = await Ensemble.start(options);
  try {
    await clients(ensemble);
    await faults(ensemble);
    assert.ok(records.length > 0 && records.every(({ sid, server }) => Number(sid) === server));
    await ensemble.saveFilm(join(folder, 'test.film'), 'a title');
    assert.ok(readFileSync(join(folder, 'test.film')).length > 0);
  } finally {
    await ensemble.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

const LONG: WaitOptions = { timeout: 60_000 };
const SHORT: WaitOptions = { timeout: 50 };

async function waits(): Promise<void> {
  const ensemble = await Ensemble.start({ servers: 3, tickTimeMs: 500, timeoutMs: 600_000 });
  try {
    const leader = await ensemble.leader(LONG);
    const { acceptedEpochs = [], epoch } = await ensemble.waitForEvent('zab.epochProposed', {
      server: leader,
    });
    assert.equal(Math.max(...acceptedEpochs.map((accepted) => accepted.epoch)) + 1, epoch);
    assert.ok(acceptedEpochs.some(({ sid }) => sid === leader));

    const zk = await ensemble.connect({ server: leader, sessionTimeoutMs: 30_000 });
    const disconnected = new Promise((resolve) => zk.on('state', resolve));
    const followers = await ensemble.followers(LONG);
    for (const server of [leader, ...followers]) await ensemble.kill(server);
    await disconnected;
    await assert.rejects(zk.connected({ timeout: 50 }), { code: ErrorCode.ConnectionLoss });
    await assert.rejects(ensemble.leader(SHORT));
    await assert.rejects(ensemble.followers(SHORT));
    await assert.rejects(ensemble.waitForQuorum(SHORT));

    for (const server of ensemble.servers) await ensemble.restart(server);
    await ensemble.waitForQuorum(LONG);
    await ensemble.waitForServing(leader, LONG);
    await zk.connected({ timeout: 60_000 });
    await zk.create('/after');
  } finally {
    await ensemble.close();
  }
}

/** A session id as our client, kazoo, Java and node-zookeeper-client report it. */
function namesOf(id: bigint): SessionRef[] {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64BE(id);
  return [id, String(id), id.toString(16), `0x${id.toString(16)}`, bytes, bytes.toString('hex')];
}

async function holdAndSlow(ensemble: Ensemble): Promise<void> {
  const server = await ensemble.leader();
  const zk = await ensemble.connect({ server, sessionTimeoutMs: 30_000 });
  const other = await ensemble.connect({ server, sessionTimeoutMs: 30_000 });
  assert.equal(ensemble.sessions.get(`0x${zk.sessionId.toString(16)}`), server);
  for (const [index, session] of namesOf(zk.sessionId).entries()) {
    ensemble.holdClient(session);
    const held = zk.create(`/held-${index}`);
    await other.create(`/passed-${index}`);
    assert.equal(await other.exists(`/held-${index}`), null);
    ensemble.releaseClient(session);
    await held;
  }
  assert.throws(() => ensemble.holdClient(Number(zk.sessionId) as never));

  ensemble.slowClient(zk.sessionId, 100);
  const startMs = performance.now();
  await zk.exists('/');
  assert.ok(performance.now() - startMs > 150);
  await ensemble.fault(`release ${zk.sessionId}`);

  const sessionId = String(zk.sessionId);
  await ensemble.expire(sessionId);
  await ensemble.waitForEvent('session.closed', { sessionId });
}

async function clientFaults(): Promise<void> {
  const ensemble = await Ensemble.start({
    servers: 3,
    tickTimeMs: 2000,
    timeoutMs: 60_000,
    settings: { stepDownEarly: false },
  });
  let pending: Promise<unknown>;
  try {
    const { timeoutMs = 0 } = await ensemble.waitForEvent('peer.state', { state: 'LEADING' });
    assert.ok(timeoutMs > 0);
    await holdAndSlow(ensemble);
    pending = ensemble.waitForEvent('storage.digestMismatch', { timeout: 600_000 });
  } finally {
    await ensemble.close();
  }
  await assert.rejects(pending, /closed/);
}

async function failpoints(): Promise<void> {
  const ensemble = await Ensemble.start({ servers: 3, tickTimeMs: 500, topics: ['txn'] });
  try {
    const leader = await ensemble.leader();
    const zk = await ensemble.connect({ server: leader });
    const step: FailpointStep = 'beforeCommit';
    const failpoint = await ensemble.failpoint(leader, step);
    ensemble.clearEvents();
    await assert.rejects(zk.create('/order'), { code: ErrorCode.ConnectionLoss });
    await failpoint.reached();
    assert.equal(ensemble.status(leader).running, false);
    await ensemble.waitForQuorum();

    const filter: EventFilter<'zab.synchronizing'> = { server: leader };
    assert.deepEqual(ensemble.events('zab.synchronizing', filter), []);
    await ensemble.restart(leader);
    const event = await ensemble.waitForEvent('zab.synchronizing', filter);
    assert.ok((await ensemble.followers()).length > 0);
    assert.equal(typeof event.zxid, 'bigint');
    assert.notEqual(event.leader, leader);
    assert.notEqual(await (await ensemble.connect()).exists('/order'), null);
  } finally {
    await ensemble.close();
  }
}

async function losses(): Promise<void> {
  const ensemble = await Ensemble.start({ servers: 1 });
  try {
    const zk = await connect(ensemble.connectString);
    ensemble.nameSession(zk.sessionId, 'billing');
    for (const loss of ['loseReply', 'loseRequest'] as const) {
      const lost = await ensemble[loss]({ path: `/${loss}` });
      await assert.rejects(zk.create(`/${loss}`), { code: ErrorCode.ConnectionLoss });
      await lost.reached();
      assert.equal((await zk.exists(`/${loss}`)) !== null, loss === 'loseReply');
    }
    await zk.close();
    await assert.rejects(zk.exists('/'), { code: ErrorCode.SessionExpired });
    await assert.rejects(Ensemble.start({ settings: { tickTime: 200 } as never }), TypeError);
  } finally {
    await ensemble.close();
  }
}

async function namedClients(): Promise<void> {
  const ensemble = await Ensemble.start({ servers: 1 });
  try {
    const zk = await connect(await ensemble.connectStringFor('w1'));
    const other = await ensemble.connect({ name: 'w2' });
    const options: LossOptions = { client: 'w1', path: '/total' };
    const lost = await ensemble.loseReply(options);
    await other.create('/total');
    await assert.rejects(zk.setData('/total', '1'), { code: ErrorCode.ConnectionLoss });
    await lost.reached();
    await zk.create('/owner', null, { mode: CreateMode.EPHEMERAL });
    await ensemble.expire('w1');
    assert.equal(await other.exists('/owner'), null);
    await zk.close();
  } finally {
    await ensemble.close();
  }
}

async function lostWrites(): Promise<void> {
  const ensemble = await Ensemble.start({ servers: 3 });
  try {
    const zk = await connect(await ensemble.connectStringFor('w1', { server: 2 }));
    assert.equal(ensemble.sessions.get(`0x${zk.sessionId.toString(16)}`), 2);
    const op: WriteOp = 'create';
    const loss: Loss = await ensemble.loseReply({ childrenOf: '/jobs', op });
    await zk.create('/jobs');
    await assert.rejects(zk.create('/jobs/1'), { code: ErrorCode.ConnectionLoss });
    const write: LostWrite = await loss.reached();
    assert.deepEqual(write, { op, path: '/jobs/1', sessionId: zk.sessionId, client: 'w1' });
    ensemble.note('w1', 'queued job 1');
    await zk.close();
  } finally {
    await ensemble.close();
  }
}

export async function run(): Promise<void> {
  for (const part of [
    faultsAndFilms,
    waits,
    clientFaults,
    failpoints,
    losses,
    namedClients,
    lostWrites,
  ])
    await part();
}
