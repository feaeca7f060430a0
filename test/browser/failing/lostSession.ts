/** Fails on purpose, for `failedTest.spec.ts`: a session expires during a fault that is then ended. */

import { CreateMode } from '../../../src/platform/node/client.ts';
import { expect, test } from '../../../src/testing/playwright/fixtures.ts';

test('the owner stays', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({ ui: false, autoHeal: false });
  const zk = await ensemble.connect({ name: 'owner', sessionTimeoutMs: 6_000 });
  for (const path of ['/app', '/app/config']) await zk.create(path);
  await zk.create('/app/owner', '', { mode: CreateMode.EPHEMERAL });
  await ensemble.holdClient(zk.sessionId);
  await expect(ensemble).not.toHaveZnode('/app/owner');
  await ensemble.releaseClient(zk.sessionId);
  await ensemble.closeLeader();
  await expect(ensemble).toHaveLeader();
  await expect(ensemble).toHaveZnode('/app/owner', { timeout: 1_000 });
});
