/** Faults of an ensemble in a test, on real sockets: their effects on clients and servers. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { connect, CreateMode, type ZooKeeper } from '../../../src/platform/node/client.ts';
import { Ensemble, type EnsembleOptions } from '../../../src/testing/ensemble.ts';

const LIMIT_MS = 60_000;

let ensemble: Ensemble;
let leader: number;
let followers: readonly number[];
/** How often a server has stopped serving. */
let interruptionCount = 0;

async function start(options: EnsembleOptions = {}): Promise<void> {
  ensemble = await Ensemble.start({
    servers: 3,
    timeoutMs: LIMIT_MS,
    onEvent: ({ event }) => {
      if (event.type === 'serving' && !event.serving) interruptionCount++;
    },
    ...options,
  });
  leader = await ensemble.leader();
  followers = ensemble.servers.filter((server) => server !== leader);
}

beforeEach(() => start());
afterEach(() => ensemble.close());

const stateOf = (client: ZooKeeper, wanted: string): Promise<void> =>
  expect.poll(() => client.state, { timeout: LIMIT_MS }).toBe(wanted);

describe('A held client', { timeout: LIMIT_MS }, () => {
  it('resumes its session on no server, not even on one that is added later', async () => {
    await ensemble.close();
    await start({ settings: { reconfigEnabled: true } });
    const { session } = await ensemble.connect({ sessionTimeoutMs: LIMIT_MS });
    ensemble.holdClient(session.sessionId);
    await ensemble.addServer();
    const resumed = ensemble.servers.map((server) =>
      expect(ensemble.connect({ server, session, connectTimeoutMs: 300 })).rejects.toThrow(
        'within 300 ms',
      ),
    );
    await Promise.all(resumed);
    expect(ensemble.events('session.reattached')).toEqual([]);
  });
});

describe('Faults of a server', { timeout: LIMIT_MS }, () => {
  it('a frozen leader loses its role, and follows the new leader when it thaws', async () => {
    ensemble.freeze(leader);
    expect(ensemble.status(leader)).toMatchObject({ running: true, frozen: true });
    expect(await ensemble.leader()).not.toBe(leader);
    await ensemble.waitForServing(...followers);
    ensemble.thaw(leader);
    await ensemble.waitForServing(...ensemble.servers);
    expect(ensemble.status(leader).state).toBe('FOLLOWING');
  });

  it('a frozen server can be killed and started again, and is then no longer frozen', async () => {
    const [follower = 0] = followers;
    ensemble.freeze(follower);
    await expect(ensemble.stop(follower)).rejects.toThrow('thaw it first, or kill it');
    await ensemble.restart(follower);
    await ensemble.waitForServing(follower);
    expect(ensemble.status(follower).frozen).toBe(false);
  });

  it('slow disks make writes slow', async () => {
    const client = await ensemble.connect();
    for (const server of ensemble.servers) ensemble.disk(server, 'slow');
    const beginMs = performance.now();
    await client.create('/slow', '');
    expect(performance.now() - beginMs).toBeGreaterThan(45);
  });

  it('a full disk stops a server, which restarts with its data once there is space', async () => {
    const client = await connect(ensemble.clientAddress(leader));
    await client.create('/before', '');
    const [full = 0] = followers;
    ensemble.disk(full, 'full');
    await client.create('/while', '');
    await expect.poll(() => ensemble.status(full).stopped).toContain('no space is left');
    ensemble.disk(full, 'normal');
    await ensemble.restart(full);
    expect(ensemble.status(full).stopped).toBeNull();
    await ensemble.waitForServing(...ensemble.servers);
    expect(new Set(ensemble.servers.map((server) => ensemble.status(server).zxid)).size).toBe(1);
    await client.close();
  });

  it('a clock jump changes the ctime of new znodes, and expires no session', async () => {
    const client = await ensemble.connect();
    await client.create('/before', '');
    ensemble.clock(leader, 3_600_000);
    await client.create('/after', '');
    const [before, after] = await Promise.all(
      ['/before', '/after'].map(async (path) => Number((await client.exists(path))?.ctime)),
    );
    expect(Number(after) - Number(before)).toBeGreaterThanOrEqual(3_600_000);
    expect(client.state).toBe('connected');
  });

  it('a server without power is silent, and can restart', async () => {
    await ensemble.powerOff(leader);
    expect(ensemble.status(leader).running).toBe(false);
    await ensemble.waitForServing(...followers);
    await ensemble.restart(leader);
    await ensemble.waitForServing(...ensemble.servers);
  });

  it('a wiped server gets all data from the others', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'tabkeeper-wipe-'));
    await ensemble.close();
    await start({ dataDir: folder });
    const client = await ensemble.connect();
    await client.create('/kept', 'yes');
    const [wiped = 0] = followers;
    await ensemble.wipe(wiped);
    await ensemble.restart(wiped);
    await ensemble.waitForServing(...ensemble.servers);
    expect(ensemble.status(wiped).zxid).toBe(ensemble.status(leader).zxid);
    await ensemble.close();
    rmSync(folder, { recursive: true });
  });
});

describe('Faults of the network', { timeout: LIMIT_MS }, () => {
  it('a leader loses its role when its links are held, and follows when they are released', async () => {
    for (const follower of followers) ensemble.hold(leader, follower);
    expect(await ensemble.leader()).not.toBe(leader);
    for (const follower of followers) ensemble.release(leader, follower);
    await ensemble.waitForServing(...ensemble.servers);
  });

  it('a slow link makes writes slow, in one direction or both', async () => {
    const client = await ensemble.connect();
    for (const follower of followers) ensemble.slow(leader, follower, 200, { oneWay: true });
    const beginMs = performance.now();
    await client.create('/slow', '');
    expect(performance.now() - beginMs).toBeGreaterThan(190);
  });

  it('a broken link reconnects by itself', async () => {
    const [follower = 0] = followers;
    // The link may return faster than a test can ask for its status.
    const interruptionsBefore = interruptionCount;
    ensemble.break(follower, leader);
    await expect.poll(() => interruptionCount).toBeGreaterThan(interruptionsBefore);
    await ensemble.waitForServing(...ensemble.servers);
  });
});

describe('Faults of a client', { timeout: LIMIT_MS }, () => {
  it('an expired session ends with its ephemeral nodes, and others continue', async () => {
    const [client, other] = [await ensemble.connect(), await ensemble.connect()];
    await client.create('/lock', '', { mode: CreateMode.EPHEMERAL });
    await ensemble.expire(client.sessionId);
    await stateOf(client, 'expired');
    await other.sync('/');
    expect(await other.exists('/lock')).toBeNull();
    await expect(ensemble.expire(client.sessionId)).rejects.toThrow('Open sessions: 0x');
  });

  it('a client that is cut off reaches no server until the network heals', async () => {
    const [client, other] = [
      await ensemble.connect({ sessionTimeoutMs: LIMIT_MS }),
      await ensemble.connect(),
    ];
    await client.create('/lock', '', { mode: CreateMode.EPHEMERAL });
    const { sessionId } = client;
    ensemble.cut(sessionId);
    await stateOf(client, 'disconnected');
    expect(await other.exists('/lock')).not.toBeNull();
    ensemble.heal();
    await stateOf(client, 'connected');
    expect(client.sessionId).toBe(sessionId);
  });

  it('a client that is cut off for long loses its session', async () => {
    const [client, other] = [
      await ensemble.connect({ sessionTimeoutMs: 1_000 }),
      await ensemble.connect(),
    ];
    await client.create('/lock', '', { mode: CreateMode.EPHEMERAL });
    ensemble.cut(client.sessionId);
    await expect.poll(() => other.exists('/lock'), { timeout: LIMIT_MS }).toBeNull();
    ensemble.heal();
    await stateOf(client, 'expired');
  });
});

it(
  'Ensemble.fault takes a fault as text, and lists the possible ones after a mistake',
  async () => {
    const [one = 0, two = 0] = followers;
    await ensemble.fault(`freeze ${one}`);
    expect(ensemble.status(one).frozen).toBe(true);
    await ensemble.fault(`thaw ${one}`);
    await ensemble.fault(`partition ${one} | ${two} ${leader}`);
    await expect.poll(() => ensemble.status(one).serving).toBe(false);
    await ensemble.fault('heal');
    await ensemble.fault(`crash ${two}`);
    await ensemble.fault(`start ${two}`);
    await ensemble.waitForServing(...ensemble.servers);
    await expect(ensemble.fault('freeze 4')).rejects.toThrow('this ensemble has 1 to 3');
    await expect(ensemble.fault('melt 1')).rejects.toThrow('The faults are: start, stop, crash');
    await expect(ensemble.fault(`start ${two}`)).rejects.toThrow('is already running');
    await expect(ensemble.fault(`thaw ${two}`)).rejects.toThrow('is not frozen');
    await expect(ensemble.fault('cut 0x123')).rejects.toThrow('Open sessions: none');
    expect(() => ensemble.hold(1, 1)).toThrow('a link needs two servers');
  },
  LIMIT_MS,
);

it(
  'An ensemble closes at once, even if its servers are frozen',
  async () => {
    await ensemble.connect();
    for (const server of ensemble.servers) ensemble.freeze(server);
    const beginMs = performance.now();
    await ensemble.close();
    expect(performance.now() - beginMs).toBeLessThan(5_000);
  },
  LIMIT_MS,
);
