/** A plausible mistake in a test gets a warning, and the call behaves as it did in earlier releases. */

import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import * as recipes from '../../../src/client/recipes/recipes.ts';
import { Ensemble, type EnsembleOptions } from '../../../src/testing/ensemble.ts';

let warnings: string[];
beforeEach(() => {
  warnings = [];
  vi.spyOn(console, 'warn').mockImplementation((text: string) => void warnings.push(text));
});
afterEach(() => void vi.restoreAllMocks());

async function start(options: EnsembleOptions = {}): Promise<Ensemble> {
  const ensemble = await Ensemble.start({
    servers: 3,
    topics: ['txn', 'request', 'packet'],
    ...options,
  });
  onTestFinished(() => ensemble.close());
  return ensemble;
}

test('an undefined mode warns once, and a missing mode does not', async () => {
  const zk = await (await start({ servers: 1 })).connect();
  await zk.create('/plain', '', {});
  expect(warnings).toEqual([]);
  for (const path of ['/a', '/b']) {
    const { stat } = await zk.create2(path, '', { mode: undefined } as never);
    expect(stat.ephemeralOwner).toBe(0n);
  }
  expect(warnings).toEqual([expect.stringMatching(/mode is undefined.*EPHEMERAL/)]);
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

test('a wait warns about a timeout that it cannot use', async () => {
  const ensemble = await start();
  for (const options of [{ timeoutMs: 5 }, 5, { timeout: '5s' }]) {
    expect(ensemble.servers).toContain(await ensemble.leader(options as never));
    expect(warnings.splice(0)).toEqual([expect.stringMatching(/leader ignores .*timeout/)]);
  }
});

test('a filter warns about a value that no event can have, and matches nothing', async () => {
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
    expect(ensemble.events(name, filter as never)).toEqual([]);
    expect(warnings.splice(0)).toEqual([expect.stringContaining(text)]);
  }
});

test.each([{ servers: 1 }, { servers: 3, observers: 1 }])(
  'no value of a real event gets a warning: %o',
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
    expect(warnings).toEqual([]);
  },
);

test('a filter can name a server that may be added later', async () => {
  const ensemble = await start({ settings: { reconfigEnabled: true } });
  expect(ensemble.events('peer.state', { server: 5 })).toEqual([]);
  expect(warnings).toEqual([]);
});

test('a misspelt constant of a watch warns, and an omitted one does not', async () => {
  const zk = await (await start({ servers: 1 })).connect();
  await zk.addWatch('/');
  await zk.removeWatches('/');
  expect(warnings).toEqual([]);
  await zk.addWatch('/', undefined, () => {});
  await zk.removeWatches('/', undefined);
  expect(warnings).toEqual([
    expect.stringMatching(/mode is undefined.*PERSISTENT_RECURSIVE/),
    expect.stringMatching(/type is undefined.*Children/),
  ]);
});

test('a null mode and an undefined ACL warn, and give a persistent znode that is open to all', async () => {
  const zk = await (await start({ servers: 1 })).connect();
  const { stat } = await zk.create2('/a', '', { mode: null, acl: undefined } as never);
  expect(stat.ephemeralOwner).toBe(0n);
  expect((await zk.getACL('/a')).acl).toMatchObject([{ perms: 31, id: { id: 'anyone' } }]);
  expect(warnings).toEqual([
    expect.stringMatching(/mode is null/),
    expect.stringMatching(/acl is undefined.*CREATOR_ALL_ACL/),
  ]);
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
  expect(warnings).toEqual([]);
  await zk.connected({ timeoutMs: 5 } as never);
  expect(warnings).toEqual([expect.stringMatching(/connected ignores .*timeoutMs/)]);
});

test('a recipe warns about a limit that it ignores, and not about a signal or a lease', async () => {
  const ensemble = await start({ servers: 1 });
  const zk = await ensemble.connect();
  await zk.create('/n');
  const signal = AbortSignal.abort();
  await recipes.withLock(zk, '/lock', (lease) => recipes.increment(zk, '/n', 1, lease), {});
  expect(warnings).toEqual([]);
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
    await call();
    expect(warnings.splice(0)).toEqual([expect.stringMatching(`${name} .*AbortSignal.timeout`)]);
  }
});

test.each(['withLock', 'runForLeader', 'joinGroup'] as const)(
  '%s warns about an undefined ACL',
  async (name) => {
    // Each warning is given once per copy of the module.
    vi.resetModules();
    const recipe = (await import('../../../src/client/recipes/recipes.ts'))[name];
    const options = { acl: undefined, signal: AbortSignal.abort() };
    await Promise.allSettled([recipe(null as never, '/a', 'id' as never, options)]);
    expect(warnings).toEqual([expect.stringContaining('acl is undefined')]);
  },
);

test('the error for a misspelt permission names it', async () => {
  const zk = await (await start({ servers: 1 })).connect();
  const acl = [{ perms: undefined, id: { scheme: 'world', id: 'anyone' } }];
  await expect(zk.create('/a', '', { acl } as never)).rejects.toThrow(/perms must be .*Perms.READ/);
});
