/** Faults in a stock Firefox. `test/installed/firefox.test.mjs` runs this beside the manual's test. */

import { expect, sees, test } from 'tabkeeper/playwright';

test('a partition over WebRTC replaces the leader', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({ ui: false, transport: 'webrtc' });
  const former = await ensemble.leader();
  await ensemble.partition([former]);
  await expect(former).toHaveRole('looking');
  await expect(ensemble).toHaveLeader();
  await ensemble.heal();
  await expect(former).toHaveRole('follower');
});

test('a crashed tab says no goodbye, and keeps its data', async ({ openEnsemble, page }) => {
  await page.clock.setFixedTime('2024-02-02T10:00:00Z');
  const ensemble = await openEnsemble({ ui: false });
  await (await ensemble.connect()).create('/greeting', 'hello');
  const crashed = await ensemble.crash();
  await sees(await ensemble.leader(), crashed, 'crashed');
  const tab = await ensemble.reopen(crashed);
  await expect(tab).toHaveZnode('/greeting', 'hello');
  expect(await tab.evaluate(() => new Date().getUTCFullYear())).not.toBe(2024);
});

test.describe(() => {
  // Nothing listens there, so a request that does not bypass it fails.
  test.use({ proxy: { server: 'http://127.0.0.1:1' } });

  test('a proxy does not keep a room from opening', async ({ openEnsemble }) => {
    await expect(await openEnsemble({ servers: 1, ui: false })).toHaveLeader();
  });
});
