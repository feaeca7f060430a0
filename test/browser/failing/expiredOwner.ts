/** Fails on purpose, for `failedTest.spec.ts`: a backend works on after its session has expired behind a cut. */

import { connect, CreateMode } from '../../../src/platform/node/client.ts';
import { expect, test } from '../../../src/testing/playwright/fixtures.ts';

test('only the owner writes', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({ servers: 3, ui: false });
  const hosts = await ensemble.connectStringFor('w1');
  await ensemble.tab(1).evaluate(() => globalThis.tabkeeper?.client.create('/total'));
  await using first = await connect(hosts, { sessionTimeoutMs: 30_000 });
  await first.create('/owner', '', { mode: CreateMode.EPHEMERAL });
  await ensemble.cut('w1');
  await ensemble.fault('expire w1');
  await ensemble.waitForEvent('session.closed', { sessionId: first.sessionId });
  await ensemble.heal();
  await using second = await connect(hosts);
  const { version } = await second.setData('/total', '1');
  expect(version).toBe(0);
});
