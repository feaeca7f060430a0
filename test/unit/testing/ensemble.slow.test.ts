import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  CreateMode,
  ErrorCode,
  KeeperError,
  type ZooKeeper,
} from '../../../src/platform/node/client.ts';
import { Ensemble, type EnsembleOptions } from '../../../src/testing/ensemble.ts';

/** Real sockets and elections on a busy machine. */
const LIMIT_MS = 60_000;

let open: Ensemble[] = [];
let folder = '';

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'tabkeeper-ensemble-'));
});
afterEach(async () => {
  await Promise.all(open.map((ensemble) => ensemble.close()));
  open = [];
  rmSync(folder, { recursive: true, force: true });
});

async function start(options: EnsembleOptions): Promise<Ensemble> {
  const ensemble = await Ensemble.start({ timeoutMs: LIMIT_MS, ...options });
  open.push(ensemble);
  return ensemble;
}

const text = async (client: ZooKeeper, path: string): Promise<string> => {
  await client.sync(path);
  const { data } = await client.getData(path);
  return new TextDecoder().decode(data ?? new Uint8Array());
};

/** Creates a znode. After a connection loss it checks whether the znode exists. */
async function createSurely(client: ZooKeeper, path: string, data: string): Promise<void> {
  try {
    await client.create(path, data);
  } catch (error) {
    if (!(error instanceof KeeperError) || error.code !== ErrorCode.ConnectionLoss) throw error;
    await client.connected();
    if ((await client.exists(path)) === null) await createSurely(client, path, data);
  }
}

describe('a test ensemble', { timeout: LIMIT_MS }, () => {
  it('of one server serves clients alone', async () => {
    const ensemble = await start({});
    expect(ensemble.servers).toEqual([1]);
    expect(await ensemble.leader()).toBe(1);
    const client = await ensemble.connect();
    await client.create('/a', 'eins');
    expect(await text(client, '/a')).toBe('eins');
    const below = await ensemble.connect({ chroot: '/a' });
    expect(await text(below, '/')).toBe('eins');
  });

  it('of three servers has one leader, and all servers know an acknowledged write', async () => {
    const ensemble = await start({ servers: 3, observers: 1 });
    const statuses = ensemble.servers.map((server) => ensemble.status(server));
    const states = statuses.map(({ state }) => state).sort();
    expect(states).toEqual(['FOLLOWING', 'FOLLOWING', 'LEADING', 'OBSERVING']);
    expect(ensemble.connectString.split(',')).toEqual(
      ensemble.servers.map((server) => ensemble.clientAddress(server)),
    );
    const client = await ensemble.connect();
    await client.create('/a', 'eins');
    const leader = await ensemble.leader();
    for (const server of ensemble.servers) await ensemble.waitForServing(server);
    expect(ensemble.status(leader)).toMatchObject({ running: true, leader, serving: true });
  });

  for (const where of ['memory', 'a directory']) {
    it(`elects another leader when one is killed, and lets it rejoin with its data in ${where}`, async () => {
      const ensemble = await start({
        servers: 3,
        ...(where === 'memory' ? {} : { dataDir: folder }),
      });
      const client = await ensemble.connect();
      await client.create('/before', '1');
      const killed = await ensemble.leader();
      await ensemble.kill(killed);
      expect(ensemble.status(killed)).toMatchObject({ running: false, stopped: null });
      expect(await ensemble.leader()).not.toBe(killed);
      await createSurely(client, '/while', '2');
      await ensemble.restart(killed);
      await ensemble.waitForServing(killed);
      for (const server of ensemble.servers) await ensemble.stop(server);
      await Promise.all(ensemble.servers.map((server) => ensemble.restart(server)));
      await ensemble.waitForServing();
      const after = await ensemble.connect();
      expect(await text(after, '/before')).toBe('1');
      expect(await text(after, '/while')).toBe('2');
    });
  }

  it.each([
    ['restart, stop', false],
    ['restart, kill', false],
    ['restart, powerOff', false],
    ['restart, wipe', false],
    ['stop, restart', true],
    ['restart, restart', true],
    ['restart, wipe, restart', true],
    ['powerOff, powerOff, restart', true],
  ] as const)('carries out the last of several requests at once: %s', async (requests, runs) => {
    const ensemble = await start({});
    await (await ensemble.connect()).create('/before', '1');
    const verbs = requests.split(', ') as ('restart' | 'stop' | 'kill' | 'powerOff' | 'wipe')[];
    await Promise.all(verbs.map((verb) => ensemble[verb](1)));
    expect(ensemble.status(1)).toMatchObject({ running: runs, stopped: null });
    if (!runs) return;
    await ensemble.waitForServing();
    const found = await (await ensemble.connect()).exists('/before');
    expect(found === null).toBe(requests.includes('wipe'));
  });

  it('leaves its data in the directory for the next ensemble', async () => {
    const first = await start({ dataDir: folder });
    await (await first.connect()).create('/kept', 'yes');
    await first.close();
    const second = await start({ dataDir: folder });
    expect(await text(await second.connect(), '/kept')).toBe('yes');
  });

  it('gives a directory to one of two ensembles that start at once', async () => {
    const results = await Promise.allSettled([1, 2].map(() => start({ dataDir: folder })));
    const refusals = results.flatMap((one) =>
      one.status === 'rejected' ? [String(one.reason)] : [],
    );
    expect(refusals).toEqual([expect.stringContaining(`${folder} is in use by another server`)]);
  });

  it('keeps the directory of a server that is down and wiped', async () => {
    await (await start({ dataDir: folder })).wipe(1);
    await expect(start({ dataDir: join(folder, 'server.1') })).rejects.toThrow('is in use');
  });

  it('stops a server whose directory is deleted, and can start it again', async () => {
    const ensemble = await start({ dataDir: folder });
    rmSync(join(folder, 'server.1'), { recursive: true });
    await expect.poll(() => ensemble.status(1).running, { timeout: 10_000 }).toBe(false);
    expect(ensemble.status(1).stopped).toContain('it was deleted');
    await ensemble.restart(1);
    expect(await ensemble.leader()).toBe(1);
  });

  it('stops serving in the minority side of a partition, and heals', async () => {
    const ensemble = await start({ servers: 3 });
    const former = await ensemble.leader();
    const others = ensemble.servers.filter((server) => server !== former);
    ensemble.partition([former]);
    await ensemble.waitForServing(...others);
    expect(await ensemble.leader()).not.toBe(former);
    const client = await ensemble.connect();
    await createSurely(client, '/while', 'cut off');
    // The others may be faster than the tick at which the leader counts its followers.
    await expect.poll(() => ensemble.status(former).serving).toBe(false);
    ensemble.heal();
    await ensemble.waitForServing(...ensemble.servers);
    expect(new Set(ensemble.servers.map((server) => ensemble.status(server).zxid)).size).toBe(1);
  });

  it('heals in about a second, however long it had no quorum', async () => {
    const waits = new Map<number, number>();
    let longestPauseMs = 0;
    const ensemble = await start({
      servers: 3,
      topics: ['election'],
      onEvent: ({ sid, event }) => {
        if (event.type !== 'timedOut') return;
        waits.set(Number(sid), (waits.get(Number(sid)) ?? 0) + 1);
        longestPauseMs = Math.max(longestPauseMs, event.nextWaitMs);
      },
    });
    ensemble.partition([1], [2], [3]);
    // By then the backoff, doubled on each attempt, would be 25 s.
    const triedOften = (): boolean => ensemble.servers.every((one) => (waits.get(one) ?? 0) >= 7);
    await expect.poll(triedOften, { timeout: LIMIT_MS }).toBe(true);
    // Healing takes one pause and an election. The planned pause is the same on a busy machine; the measured time is not.
    expect(longestPauseMs).toBeLessThanOrEqual(500);
    const healedMs = performance.now();
    ensemble.heal();
    await ensemble.waitForServing();
    expect(performance.now() - healedMs).toBeLessThan(5_000);
  });

  it('reports that no side of a partition has a majority', async () => {
    const ensemble = await start({ servers: 5, timeoutMs: 5_000 });
    ensemble.partition([1, 2], [3, 4], [5]);
    await expect(ensemble.waitForServing()).rejects.toThrow(
      'no group has a majority: 3 of 5 voters have to run and reach each other; the groups are 1, 2 | 3, 4 | 5',
    );
  });

  it('ends sessions whose client has gone, and deletes their ephemeral nodes', async () => {
    const ensemble = await start({ servers: 1 });
    const [watcher, other] = [
      await ensemble.connect(),
      await ensemble.connect({ sessionTimeoutMs: 1_000 }),
    ];
    await other.create('/mine', 'x', { mode: CreateMode.EPHEMERAL });
    const gone = new Promise<string>((resolve) => {
      void watcher.exists('/mine', ({ name }) => resolve(name));
    });
    await other.close();
    expect(await gone).toBe('NodeDeleted');
  });

  it('reports its servers’ events', async () => {
    const seen = new Set<string>();
    const ensemble = await start({
      servers: 3,
      topics: ['election'],
      onEvent: ({ sid, event }) => seen.add(`${sid} ${event.topic}`),
    });
    for (const server of ensemble.servers) {
      expect(seen).toContain(`${server} peer`);
      expect(seen).toContain(`${server} election`);
    }
  });

  it('rejects invalid arguments, and names the valid ones', async () => {
    await expect(Ensemble.start({ servers: 0 })).rejects.toThrow('a whole number from 1 to 99');
    await expect(Ensemble.start({ observers: 1 })).rejects.toThrow('servers: 2 or more');
    const ensemble = await start({});
    for (const verb of ['kill', 'restart', 'wipe'] as const) {
      await expect(ensemble[verb](4)).rejects.toThrow('there is no server 4; there are 1');
    }
    expect(() => ensemble.partition([1], [9])).toThrow('there is no server 9');
  });

  it('describes its servers when a wait times out', async () => {
    const ensemble = await start({ servers: 3, timeoutMs: 5_000 });
    await ensemble.kill(await ensemble.leader());
    const [alone] = ensemble.servers.filter((server) => ensemble.status(server).running);
    for (const server of ensemble.servers) if (server !== alone) await ensemble.kill(server);
    const waiting = ensemble.leader();
    await expect(waiting).rejects.toThrow(`${alone}: LOOKING`);
    await expect(waiting).rejects.toThrow(
      `2 of 3 voters have to run and reach each other; the groups are ${alone}`,
    );
  });

  it('accepts nodes as large as its setting allows, from its own clients too', async () => {
    const ensemble = await start({ settings: { juteMaxBufferBytes: 3_000_000 } });
    const client = await ensemble.connect();
    await client.create('/large', new Uint8Array(2_500_000));
    expect((await client.getData('/large')).data).toHaveLength(2_500_000);
  });

  it('stops connecting at its timeout when no server answers', async () => {
    const ensemble = await start({});
    await ensemble.kill(1);
    const trying = ensemble.connect({ connectTimeoutMs: 200 });
    await expect(trying).rejects.toMatchObject({ code: ErrorCode.ConnectionLoss });
    await expect(trying).rejects.toThrow('within 200 ms');
  });
});

it(
  'regains its quorum when the server that restarts wins the election',
  async () => {
    const ensemble = await start({ servers: 3 });
    await ensemble.kill(2);
    await ensemble.kill(3);
    await ensemble.restart(2);
    await ensemble.waitForQuorum({ timeout: 10_000 });
    expect([1, 2]).toContain(await ensemble.leader());
  },
  LIMIT_MS,
);
