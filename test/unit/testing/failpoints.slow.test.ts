/** Failpoints on real sockets. Each step is checked by what the other servers received, and by what is on the disk. */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it, onTestFinished } from 'vitest';
import { OpCode } from '../../../src/core/wire/opCodes.ts';
import { readFilm } from '../../../src/events/recording/film/film.ts';
import { findOpening } from '../../../src/events/narration/sentences/filmOpening.ts';
import { CreateMode, ErrorCode } from '../../../src/platform/node/client.ts';
import {
  Ensemble,
  type EnsembleOptions,
  type FailpointStep,
} from '../../../src/testing/ensemble.ts';
import { serversByEnsemble } from '../../../src/testing/ensembleServers.ts';

const WITH_SASL: EnsembleOptions = {
  settings: {
    jaas: {
      QuorumServer: { user_zookeeper: 'secret' },
      QuorumLearner: { username: 'zookeeper', password: 'secret' },
    },
    quorumEnableSasl: true,
    quorumLearnerRequireSasl: true,
    quorumServerRequireSasl: true,
  },
};
const COMPARED = /^(\w+INFO|ACKEPOCH|DIFF|SNAP|NEWLEADER|UPTODATE|PROPOSAL|ACK|COMMIT)$/;

async function start(options: EnsembleOptions = {}) {
  const ensemble = await Ensemble.start({ servers: 3, topics: ['packet', 'txn'], ...options });
  onTestFinished(() => ensemble.close());
  const leader = await ensemble.leader();
  const [low = 0, high = 0] = await ensemble.followers();
  return { ensemble, leader, low, high };
}

/** Everything that `server` got from `peer` on the quorum port, apart from pings and SASL. */
async function received(ensemble: Ensemble, server: number, peer: number): Promise<string[]> {
  await ensemble.waitForEvent('connection.closed', { server, peer, port: 'quorum' });
  return ensemble
    .events('packet.received', { server, peer })
    .map(({ packet }) => packet)
    .filter((packet) => COMPARED.test(packet));
}

/** Restarts the server, and returns the last zxid on its disk. */
async function lastLogged(ensemble: Ensemble, server: number): Promise<bigint> {
  ensemble.clearEvents();
  await ensemble.restart(server);
  return (await ensemble.waitForEvent('storage.loaded', { server })).zxid;
}

describe('in a failover', () => {
  /** Kills the leader. `high` is the next one, and `low` its only follower. */
  async function crashAt(step: FailpointStep, who: 'low' | 'high', options?: EnsembleOptions) {
    const { ensemble, leader, ...rest } = await start(options);
    const [crashed, other] = who === 'low' ? [rest.low, rest.high] : [rest.high, rest.low];
    // The last packets of the first synchronization must not count.
    await ensemble.connect({ server: crashed });
    await (await ensemble.connect({ server: other })).sync();
    await expect.poll(() => ensemble.status(crashed).zxid).toBe(ensemble.status(other).zxid);
    ensemble.clearEvents();
    const failpoint = await ensemble.failpoint(crashed, step);
    await ensemble.kill(leader);
    await failpoint.reached();
    expect(ensemble.status(crashed).running).toBe(false);
    return { ensemble, crashed, other };
  }

  it.each([
    ['beforeNewVote', false],
    ['afterElection', true],
  ] as const)('%s: the winner has received the vote for it: %s', async (step, hasVote) => {
    const { ensemble, crashed: peer, other: server } = await crashAt(step, 'low');
    await ensemble.waitForEvent('connection.closed', { server, peer, port: 'election' });
    const votes = ensemble.events('election.notificationReceived', { server, peer });
    expect(votes.some(({ vote }) => vote.leader === server)).toBe(hasVote);
    expect(ensemble.events('connection.opened', { server, port: 'quorum' })).toEqual([]);
  });

  const steps = [
    ['beforeLeaderInfo', 'high', []],
    ['beforeAckEpoch', 'low', ['FOLLOWERINFO']],
    ['beforeNewLeader', 'high', ['LEADERINFO', 'DIFF']],
    ['beforeNewLeaderAck', 'low', ['FOLLOWERINFO', 'ACKEPOCH']],
    ['afterNewLeaderAck', 'low', ['FOLLOWERINFO', 'ACKEPOCH', 'ACK']],
    ['beforeUpToDate', 'high', ['LEADERINFO', 'DIFF', 'NEWLEADER']],
  ] as const;

  it.each(steps)('%s on %s: the other server has received %j', async (step, who, packets) => {
    const { ensemble, crashed, other } = await crashAt(step, who);
    expect(await received(ensemble, other, crashed)).toEqual(packets);
  });

  it.each([
    ['a SASL handshake', WITH_SASL, 'DIFF'],
    ['a snapshot', { settings: { forceSnapshotSync: true } }, 'SNAP'],
  ] as const)('a batch is cut at its step after %s', async (_, options, sync) => {
    const { ensemble, crashed, other } = await crashAt('beforeNewLeader', 'high', options);
    expect(await received(ensemble, other, crashed)).toEqual(['LEADERINFO', sync]);
    const [closed] = ensemble.events('connection.closed', { peer: crashed, port: 'quorum' });
    expect(closed?.by).toBe('them');
  });
});

describe('in a write', () => {
  const inFiles = (): EnsembleOptions => {
    const dataDir = mkdtempSync(join(tmpdir(), 'failpoints-'));
    onTestFinished(() => rmSync(dataDir, { recursive: true }));
    return { dataDir };
  };

  /** Starts a write that the leader proposes with `zxid`. */
  async function crashAt(step: FailpointStep, who: 'leader' | 'low', options?: EnsembleOptions) {
    const started = await start(options);
    const { ensemble, leader } = started;
    const failpoint = await ensemble.failpoint(started[who], step);
    // A new session is a transaction too, but must not trigger the failpoint.
    const zk = await ensemble.connect({ server: leader });
    const opened = zk.lastZxid || BigInt(ensemble.status(leader).zxid);
    for (const server of ensemble.servers) {
      await ensemble.waitForEvent('txn.applied', { server, zxid: opened });
      if (server === leader) continue;
      await ensemble.waitForEvent('packet.received', { peer: server, packet: 'ACK', zxid: opened });
    }
    ensemble.clearEvents();
    const outcome = zk.create('/a').catch((error: unknown) => error);
    await failpoint.reached();
    return { ...started, zxid: opened + 1n, outcome: await outcome };
  }

  it.each([
    ['afterProposal', false, ['PROPOSAL'], ['PROPOSAL']],
    ['beforeCommit', true, ['PROPOSAL'], ['PROPOSAL']],
    ['afterFirstCommit', true, ['PROPOSAL'], ['PROPOSAL', 'COMMIT']],
  ] as const)(
    '%s on the leader: no reply, and the write survives',
    async (step, hasQuorum, ...packets) => {
      const { ensemble, leader, low, high, zxid, outcome } = await crashAt(step, 'leader');
      expect(outcome).toMatchObject({ code: ErrorCode.ConnectionLoss });
      // The followers' next connections do not count.
      const got = await Promise.all(
        [low, high].map((server) => received(ensemble, server, leader)),
      );
      const ofWrite = got.map((names) => names.filter((name) => name !== 'FOLLOWERINFO'));
      expect(ofWrite.sort((one, other) => one.length - other.length)).toEqual(packets);
      expect(ensemble.events('txn.committed', { server: leader, zxid }).length > 0).toBe(hasQuorum);
      await ensemble.waitForQuorum();
      expect(await (await ensemble.connect({ server: low })).exists('/a')).not.toBeNull();
    },
  );

  it.each([
    ['afterProposal', 'memory', false],
    ['afterProposal', 'files', false],
    ['beforeAck', 'memory', true],
  ] as const)('%s on the leader: its log in %s has the write: %s', async (step, disk, isLogged) => {
    const options = disk === 'files' ? inFiles() : {};
    const { ensemble, leader, zxid } = await crashAt(step, 'leader', options);
    expect(ensemble.events('txn.acked', { server: leader, by: leader })).toEqual([]);
    expect(await lastLogged(ensemble, leader)).toBe(isLogged ? zxid : zxid - 1n);
  });

  it.each([
    ['beforeAck', []],
    ['afterAck', ['ACK']],
  ] as const)(
    '%s on a follower: it has logged the write, and the leader has received %j',
    async (step, packets) => {
      const { ensemble, leader, low, zxid, outcome } = await crashAt(step, 'low');
      expect(outcome).toBe('/a');
      expect(await received(ensemble, leader, low)).toEqual(packets);
      expect(await lastLogged(ensemble, low)).toBe(zxid);
    },
  );

  it('a proposal that is larger than the socket’s buffers still leaves', async () => {
    const bytes = 12 * 1024 * 1024;
    const { ensemble, leader, low } = await start({ settings: { juteMaxBufferBytes: 2 * bytes } });
    const zk = await ensemble.connect({ server: leader });
    await ensemble.failpoint(leader, 'afterProposal');
    await expect(zk.create('/large', new Uint8Array(bytes))).rejects.toThrow();
    const { peer } = await ensemble.waitForEvent(
      'packet.received',
      ({ server, dataBytes }) => server === low && dataBytes > bytes,
    );
    expect(peer).toBe(leader);
  });
});

describe('a failpoint', () => {
  it('on a server that is down applies to its next start, and only to that one', async () => {
    const { ensemble, leader, low } = await start();
    await ensemble.kill(low);
    const failpoint = await ensemble.failpoint(low, 'afterNewLeaderAck');
    await ensemble.restart(low);
    await failpoint.reached();
    expect(ensemble.status(low)).toMatchObject({ running: false, stopped: null });
    await ensemble.restart(low);
    await ensemble.waitForServing(leader, low);
    await failpoint.reached();
  });

  it.each(['afterProposal', 'beforeAck', 'beforeCommit', 'afterFirstCommit'] as const)(
    '%s treats a reconfiguration as a write, even one that demotes the leader',
    async (step) => {
      for (const demoted of ['leader', 'low'] as const) {
        const started = await start({ servers: 4, settings: { reconfigEnabled: true } });
        const { ensemble, leader } = started;
        const failpoint = await ensemble.failpoint(leader, step, { path: '/zookeeper/config' });
        await expect(ensemble.demote(started[demoted])).rejects.toMatchObject({
          code: ErrorCode.ConnectionLoss,
        });
        await failpoint.reached();
        const commits = ensemble.events('packet.sent', {
          server: leader,
          packet: 'COMMITANDACTIVATE',
        });
        expect(commits).toHaveLength(step === 'afterFirstCommit' ? 1 : 0);
      }
    },
  );

  it('comes before the election in the film, which opens there and has the write’s path', async () => {
    const { ensemble, leader } = await start();
    const zk = await ensemble.connect({ server: leader });
    await ensemble.failpoint(leader, 'afterProposal');
    await expect(zk.create('/order')).rejects.toThrow();
    await ensemble.waitForQuorum();
    const servers = serversByEnsemble.get(ensemble);
    servers?.film.fail('on purpose');
    const folder = mkdtempSync(join(tmpdir(), 'failpoints-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    await ensemble.saveFilm(join(folder, 'film'));
    const film = readFilm(gunzipSync(readFileSync(join(folder, 'film'))).toString());
    // With the steps of its clients, a film opens at the failure.
    const records = film.records.filter(({ event }) => event.type !== 'note' || !event.client);
    const { atMs, fault } = findOpening({ ...film, records });
    expect(fault).toBe(`Server ${leader} reached the failpoint afterProposal.`);
    const lost = film.records.find(
      ({ event }) => event.type === 'state' && event.cause.kind === 'leaderLost',
    );
    expect(lost?.timeMs).toBeGreaterThan(atMs);
    expect(film.records.map(({ event }) => event)).toContainEqual(
      expect.objectContaining({ paths: ['/order'] }),
    );
  });
});

it('the deletion of an empty container is no client’s write', async () => {
  const { ensemble, leader } = await start({ settings: { containerCheckIntervalMs: 100 } });
  const zk = await ensemble.connect({ server: leader });
  await zk.create('/locks', null, { mode: CreateMode.CONTAINER });
  await zk.create('/locks/held', null, { mode: CreateMode.EPHEMERAL });
  await ensemble.failpoint(leader, 'beforeCommit');
  await zk.close();
  await ensemble.waitForEvent('txn.applied', { txnType: OpCode.deleteContainer });
  expect(ensemble.status(leader).running).toBe(true);
});
