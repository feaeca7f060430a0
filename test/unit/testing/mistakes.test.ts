/** A plausible mistake in a test is an error that names it, before anything is written. */

import { expect, onTestFinished, test } from 'vitest';
import * as recipes from '../../../src/client/recipes/recipes.ts';
import { ErrorCode, Op } from '../../../src/platform/node/client.ts';
import { Ensemble, type EnsembleOptions } from '../../../src/testing/ensemble.ts';

async function start(options: EnsembleOptions = {}): Promise<Ensemble> {
  const ensemble = await Ensemble.start({
    servers: 3,
    topics: ['txn', 'request', 'packet'],
    ...options,
  });
  onTestFinished(() => ensemble.close());
  return ensemble;
}

test.each([
  [{ mode: undefined }, /undefined is not a valid mode.*EPHEMERAL/],
  [{ mode: null }, /null is not a valid mode/],
  [{ acl: undefined }, /acl is undefined.*CREATOR_ALL_ACL/],
  [{ acls: [] }, /no option "acls"; its options are mode, acl, ttlMs/],
  [{ ttl: 1_000 }, /no option "ttl"/],
])('a create with %o writes nothing', async (options, message) => {
  const zk = await (await start({ servers: 1 })).connect();
  await expect(zk.create('/a', '', options as never)).rejects.toThrow(message);
  expect(() => Op.create('/a', '', options as never)).toThrow(message);
  expect(await zk.create('/a', '', { ttlMs: undefined } as never)).toBe('/a');
});

test('every wait takes a timeout', async () => {
  const ensemble = await start();
  for (const server of [1, 2]) await ensemble.kill(server);
  for (const wait of ['leader', 'followers', 'waitForQuorum', 'waitForServing'] as const) {
    await expect(ensemble[wait]({ timeout: 5 })).rejects.toThrow('timed out after 5 ms');
  }
  await expect(ensemble.waitForServing(3, { timeout: 5 })).rejects.toThrow(
    'after 5 ms while waiting for server 3 to serve',
  );
});

test('a wait refuses a timeout that it cannot use, but not an undefined one', async () => {
  const ensemble = await start();
  for (const options of [{ timeoutMs: 5 }, 5, { timeout: '5s' }, AbortSignal.abort()])
    await expect(ensemble.leader(options as never)).rejects.toThrow(/must be|timeout/);
  expect(ensemble.servers).toContain(await ensemble.leader({ timeout: undefined } as never));
});

test('a filter refuses a value that no event can have', async () => {
  const ensemble = await start();
  await (await ensemble.connect()).create('/jobs');
  for (const [name, filter, text] of [
    ['txn.proposed', { paths: ['jobs'] }, "paths: ['jobs']"],
    ['txn.applied', { path: '/jobs/' }, "path: '/jobs/'"],
    ['peer.state', { server: 0 }, 'start at 1'],
    ['peer.state', { 'cause.vote.leader': '4' }, 'above 3'],
    ['zab.established', { epoch: 0x100000001 }, 'upper 32 bits'],
    ['zab.established', { supporters: [3, 2] }, 'ascending'],
    ['zab.pingCheck', { synced: [2, 2] }, 'only once'],
    ['zab.syncChosen', { proposalCount: -1 }, 'never negative'],
    ['request.replied', { errorCode: 101 }, 'no such code'],
  ] as const) {
    expect(() => ensemble.events(name, filter as never)).toThrow(text);
  }
});

test.each([{ servers: 1 }, { servers: 3, observers: 1 }])(
  'no value of a real event is refused: %o',
  async (options) => {
    const ensemble = await start(options);
    const zk = await ensemble.connect();
    await zk.exists('/a', true);
    await zk.create('/a', '', { mode: 1 });
    await expect(zk.create('/a')).rejects.toThrow('NodeExists');
    await zk.close();
    await ensemble.restart(await ensemble.leader());
    await ensemble.waitForQuorum();
    for (const event of ensemble.events())
      expect(ensemble.events(event.name, event)).toContain(event);
  },
);

test('a filter can name a server that may be added later', async () => {
  const ensemble = await start({ settings: { reconfigEnabled: true } });
  expect(ensemble.events('peer.state', { server: 5 })).toEqual([]);
});

test('a misspelt constant of a watch is refused, and an omitted one is not', async () => {
  const zk = await (await start({ servers: 1 })).connect();
  await expect(zk.addWatch('/', undefined as never, () => {})).rejects.toThrow(
    /mode must be .*PERSISTENT_RECURSIVE/,
  );
  await zk.addWatch('/');
  await expect(zk.removeWatches('/', undefined as never)).rejects.toThrow(
    /type must be .*Children/,
  );
  await zk.removeWatches('/');
});

test('connected() takes a timeout, after which the client keeps trying', async () => {
  const ensemble = await start({ servers: 1 });
  const zk = await ensemble.connect();
  const isDisconnected = new Promise((resolve) => zk.on('state', resolve));
  await ensemble.kill(1);
  await isDisconnected;
  await expect(zk.connected({ timeout: 5 })).rejects.toThrow(/ConnectionLoss.*within 5 ms/);
  const waits = [0, Infinity].map((timeout) => zk.connected({ timeout }));
  await ensemble.restart(1);
  await Promise.all(waits);
  await expect(zk.connected({ timeoutMs: 5 } as never)).rejects.toMatchObject({
    code: ErrorCode.BadArguments,
    message: expect.stringContaining('no option "timeoutMs"'),
  });
});

test('a recipe refuses a limit that it would ignore, and takes a lease as options', async () => {
  const ensemble = await start({ servers: 1 });
  const zk = await ensemble.connect();
  await zk.create('/n');
  const signal = AbortSignal.abort();
  await recipes.withLock(zk, '/lock', (lease) => recipes.increment(zk, '/n', 1, lease), {});
  const connect = () => ensemble.connect();
  const stopped = { signal, timeout: 5 } as never;
  const calls = {
    withLock: () => recipes.withLock(zk, '/lock', () => {}, { timeout: 5 } as never),
    waitForDeletion: () => recipes.waitForDeletion(zk, '/gone', 5 as never),
    retry: () => recipes.retry(async () => {}, signal as never),
    update: () => recipes.update(zk, '/n', () => '1', { timeoutMs: 5 } as never),
    increment: () => recipes.increment(zk, '/n', 1, { timeout: 5 } as never),
    getLeader: () => recipes.getLeader(zk, '/election', { timeout: 5 } as never),
    runForLeader: () => recipes.runForLeader(connect, '/election', async () => {}, stopped),
    joinGroup: () => recipes.joinGroup(connect, '/group', 'a', stopped),
    watchTree: () => recipes.watchTree(connect, '/n', () => {}, stopped),
  };
  for (const [name, call] of Object.entries(calls)) {
    await expect(call()).rejects.toThrow(new RegExp(`${name} .*AbortSignal.timeout`));
  }
});

test.each(['withLock', 'runForLeader', 'joinGroup'] as const)(
  '%s refuses an undefined or misspelt ACL',
  async (name) => {
    const call = (options: object) => recipes[name](null as never, '/a', 'id' as never, options);
    await expect(call({ acl: undefined })).rejects.toThrow('acl is undefined');
    await expect(call({ acls: [] })).rejects.toThrow('no option "acls"');
  },
);

test('the error for a misspelt permission names it', async () => {
  const zk = await (await start({ servers: 1 })).connect();
  const acl = [{ perms: undefined, id: { scheme: 'world', id: 'anyone' } }];
  await expect(zk.create('/a', '', { acl } as never)).rejects.toThrow(/perms must be .*Perms.READ/);
});
