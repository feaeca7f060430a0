// These tests pass. With BUGS=1 in the environment, each fails for a bug of app/payroll.mjs. No mark names these bugs:
// you find them in the order of the report's steps.

import { expect, type TabEnsemble } from 'tabkeeper/playwright';
import { type StartBackend, test } from './backendFixture';

// Playwright's own assertions wait for only 5 s by default.
const SLOW = { timeout: 30_000 };

test.use({ ensembleOptions: { servers: 3, ui: false } });

async function setUp(ensemble: TabEnsemble, start: StartBackend) {
  const zk = await ensemble.connect({ name: 'test', sessionTimeoutMs: 30_000 });
  await zk.create('/invoices');
  async function startPayroll(name: string, env = {}) {
    const ZK_HOSTS = await ensemble.connectStringFor(name);
    const url = await start(name, 'payroll.mjs', { ...env, ZK_HOSTS }, ensemble);
    return {
      state: async () => (await fetch(url)).json(),
      pay: async (id: string) => (await fetch(`${url}/${id}`, { method: 'POST' })).text(),
    };
  }
  return { zk, startPayroll };
}

test('an invoice is paid once', async ({ openEnsemble, startBackend }) => {
  const ensemble = await openEnsemble();
  const { startPayroll } = await setUp(ensemble, startBackend);
  const p1 = await startPayroll('p1', { ZK_SESSION_TIMEOUT_MS: '10000' });
  const p2 = await startPayroll('p2');

  await ensemble.holdClient('p1');
  await expect.poll(p2.state, SLOW).toMatchObject({ isLeader: true });

  const answers = { p2: await p2.pay('7'), p1: await p1.pay('7') };
  expect(answers).toEqual({ p2: 'paid', p1: 'standby' });
});

test('every invoice is paid', async ({ openEnsemble, startBackend }) => {
  const ensemble = await openEnsemble();
  const { zk, startPayroll } = await setUp(ensemble, startBackend);
  const p1 = await startPayroll('p1');

  // A slow connection widens the time between two calls from a millisecond to seconds.
  await ensemble.slowClient('p1', 2_000);
  await zk.create('/invoices/7');
  await expect.poll(p1.state, SLOW).toMatchObject({ paid: ['7'] });
  await zk.create('/invoices/8');
  await expect.poll(p1.state, { timeout: 15_000 }).toMatchObject({ paid: ['7', '8'] });
});
