import type { ChildProcess } from 'node:child_process';
import { dirname, join } from 'node:path';
import { expect, type TabEnsemble, test } from 'tabkeeper/playwright';
import { startProcess } from './startProcess';

const children: ChildProcess[] = [];
test.afterEach(() => {
  for (const child of children.splice(0)) child.kill();
});

// The test starts the backend, because Playwright's webServer runs before the ensemble has addresses.
async function startBackend(connectString: string, program = 'backend.mjs', env = {}) {
  const file = join(dirname(test.info().file), 'app', program);
  const { url, child } = await startProcess(file, { ...env, ZK_HOSTS: connectString });
  children.push(child);
  return {
    role: async () => (await fetch(url)).text(),
    order: async (item: string) => (await fetch(`${url}/${item}`, { method: 'POST' })).text(),
  };
}

// Playwright's own assertions wait for only 5 s by default.
const SLOW = { timeout: 30_000 };

test('a backend keeps its lock through a failover, and loses it with its session', async ({
  openEnsemble,
}) => {
  const ensemble = await openEnsemble({ servers: 3, ui: false });
  const zk = await ensemble.connect({ sessionTimeoutMs: 30_000 });
  await zk.create('/last-order');
  const contenders = async () => {
    await zk.sync('/lock');
    return (await zk.getChildren('/lock')).children;
  };

  const first = await startBackend(await ensemble.connectString());
  await expect.poll(first.role, SLOW).toBe('active');
  const [holder] = await contenders();
  const second = await startBackend(await ensemble.connectString());
  await expect.poll(contenders, SLOW).toHaveLength(2);

  await ensemble.closeLeader();
  await expect(ensemble).toHaveLeader();
  await expect.poll(first.role, SLOW).toBe('active');
  expect(await first.order('tea')).toBe('saved');
  expect(await second.order('coffee')).toBe('standby');
  await expect(ensemble).toHaveZnode('/last-order', 'tea');

  const { stat } = await zk.getData(`/lock/${holder}`);
  await ensemble.expire(stat.ephemeralOwner);
  await expect.poll(second.role, SLOW).toBe('active');
  expect(await second.order('coffee')).toBe('saved');
});

/** Starts two instances, and silences the first one's connection until the second has taken over its lock. */
async function silenceTheHolder(ensemble: TabEnsemble, program: string) {
  const hosts = await ensemble.connectString();
  const first = await startBackend(hosts, program, { ZK_SESSION_TIMEOUT_MS: '10000' });
  await expect.poll(first.role, SLOW).toBe('active');
  const zk = await ensemble.connect();
  await zk.create('/last-order');
  const [holder] = (await zk.getChildren('/lock')).children;
  const { stat } = await zk.getData(`/lock/${holder}`);
  const second = await startBackend(hosts, program);

  await ensemble.holdClient(stat.ephemeralOwner);
  await ensemble.waitForEvent('session.closed', { sessionId: stat.ephemeralOwner });
  await expect.poll(second.role, SLOW).toBe('active');
  return { first, second };
}

test('the bug: a backend that ignores Disconnected works on after losing its lock', async ({
  openEnsemble,
}) => {
  const ensemble = await openEnsemble({ servers: 3, ui: false });
  const { first, second } = await silenceTheHolder(ensemble, 'carelessBackend.mjs');
  // Both accept orders.
  expect(await first.order('tea')).toBe('saved');
  expect(await second.order('coffee')).toBe('saved');
});

test('the fix: a backend that pauses while disconnected stops before the other takes over', async ({
  openEnsemble,
}) => {
  const ensemble = await openEnsemble({ servers: 3, ui: false });
  const { first, second } = await silenceTheHolder(ensemble, 'backend.mjs');
  expect(await first.order('tea')).toBe('standby');
  expect(await second.order('coffee')).toBe('saved');
});
