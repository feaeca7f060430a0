// These tests pass. With BUGS=1 in the environment, each fails, and its report names a bug of app/worker.mjs.

import { expect, type TabEnsemble } from 'tabkeeper/playwright';
import { type StartBackend, test } from './backendFixture';

// Playwright's own assertions wait for only 5 s by default.
const SLOW = { timeout: 30_000 };

test.use({ ensembleOptions: { servers: 3, ui: false } });

async function setUp(ensemble: TabEnsemble, start: StartBackend) {
  const zk = await ensemble.connect({ name: 'test', sessionTimeoutMs: 30_000 });
  await zk.create('/config', 'v1');
  await zk.create('/total', '0');
  async function startWorker(name: string) {
    const url = await start(name, 'worker.mjs', {
      ZK_HOSTS: await ensemble.connectStringFor(name),
    });
    return {
      state: async () => (await fetch(url)).json(),
      order: async (id: string) => (await fetch(`${url}/${id}`, { method: 'POST' })).text(),
    };
  }
  return { zk, startWorker };
}

test('only one worker takes orders after a network failure', async ({
  openEnsemble,
  startBackend,
}) => {
  const ensemble = await openEnsemble();
  const { startWorker } = await setUp(ensemble, startBackend);
  const [w1, w2] = [await startWorker('w1'), await startWorker('w2')];

  await ensemble.cut('w1');
  await ensemble.expire('w1');
  await expect.poll(w2.state, SLOW).toMatchObject({ isOwner: true });
  await ensemble.heal();
  await expect.poll(w1.state, SLOW).toMatchObject({ sessions: 2 });

  expect(await w2.order('tea')).toBe('counted');
  expect(await w1.order('coffee')).toBe('standby');
});

test('a worker has the latest configuration', async ({ openEnsemble, startBackend }) => {
  const { zk, startWorker } = await setUp(await openEnsemble(), startBackend);
  const w1 = await startWorker('w1');

  for (const config of ['v2', 'v3']) {
    await zk.setData('/config', config);
    await expect.poll(w1.state, { timeout: 10_000 }).toMatchObject({ config });
  }
});

test('an order counts once', async ({ openEnsemble, startBackend }) => {
  const ensemble = await openEnsemble();
  const { startWorker } = await setUp(ensemble, startBackend);
  const w1 = await startWorker('w1');

  const lost = await ensemble.loseReply({ client: 'w1', path: '/total' });
  expect(await w1.order('tea')).toBe('counted');
  await lost.reached(); // otherwise the test has proved nothing
  await expect(ensemble).toHaveZnode('/total', '1 after tea', { timeout: 10_000 });
});
