import { expect, type TabEnsemble } from 'tabkeeper/playwright';
import { type StartBackend, test } from './backendFixture';

async function startInstance(
  start: StartBackend,
  ensemble: TabEnsemble,
  name: string,
  program = 'backend.mjs',
  env = {},
) {
  const url = await start(name, program, {
    ...env,
    ZK_HOSTS: await ensemble.connectStringFor(name),
  });
  return {
    role: async () => (await fetch(url)).text(),
    order: async (item: string) => (await fetch(`${url}/${item}`, { method: 'POST' })).text(),
  };
}

// Playwright's own assertions wait for only 5 s by default.
const SLOW = { timeout: 30_000 };

test('a backend keeps its lock through a failover, and loses it with its session', async ({
  openEnsemble,
  startBackend,
}) => {
  const ensemble = await openEnsemble({ servers: 3, ui: false });
  const zk = await ensemble.connect({ sessionTimeoutMs: 30_000 });
  await zk.create('/last-order');
  const contenders = async () => {
    await zk.sync('/lock');
    return (await zk.getChildren('/lock')).children;
  };

  const first = await startInstance(startBackend, ensemble, 'first');
  await expect.poll(first.role, SLOW).toBe('active');
  const second = await startInstance(startBackend, ensemble, 'second');
  await expect.poll(contenders, SLOW).toHaveLength(2);

  await ensemble.closeLeader();
  await expect(ensemble).toHaveLeader();
  await expect.poll(first.role, SLOW).toBe('active');
  expect(await first.order('tea')).toBe('saved');
  expect(await second.order('coffee')).toBe('standby');
  await expect(ensemble).toHaveZnode('/last-order', 'tea');

  await ensemble.expire('first');
  await expect.poll(second.role, SLOW).toBe('active');
  expect(await second.order('coffee')).toBe('saved');
});

/** Starts two instances, and silences the first one's connection until the second has taken over its lock. */
async function silenceTheHolder(start: StartBackend, ensemble: TabEnsemble, program: string) {
  const env = { ZK_SESSION_TIMEOUT_MS: '10000' };
  const first = await startInstance(start, ensemble, 'first', program, env);
  await expect.poll(first.role, SLOW).toBe('active');
  const zk = await ensemble.connect();
  await zk.create('/last-order');
  const second = await startInstance(start, ensemble, 'second', program);

  await ensemble.holdClient('first');
  await ensemble.waitForEvent('session.closed', { expired: true });
  await expect.poll(second.role, SLOW).toBe('active');
  return { first, second };
}

test('the bug: a backend that ignores Disconnected works on after losing its lock', async ({
  openEnsemble,
  startBackend,
}) => {
  const ensemble = await openEnsemble({ servers: 3, ui: false });
  const { first, second } = await silenceTheHolder(startBackend, ensemble, 'carelessBackend.mjs');
  // Both accept orders.
  expect(await first.order('tea')).toBe('saved');
  expect(await second.order('coffee')).toBe('saved');
});

test('the fix: a backend that pauses while disconnected stops before the other takes over', async ({
  openEnsemble,
  startBackend,
}) => {
  const ensemble = await openEnsemble({ servers: 3, ui: false });
  const { first, second } = await silenceTheHolder(startBackend, ensemble, 'backend.mjs');
  expect(await first.order('tea')).toBe('standby');
  expect(await second.order('coffee')).toBe('saved');
});
