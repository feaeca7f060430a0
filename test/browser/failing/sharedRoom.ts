/** The second test fails on purpose, for `failedTest.spec.ts`, in the room that the first has used. */

import { expect, test } from '../../../src/testing/playwright/fixtures.ts';

const SHARED = { shared: true, ui: false };

test('passes', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble(SHARED);
  const [follower = 0] = await ensemble.followers();
  await ensemble.freeze(follower);
});

test('fails after a failpoint', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble(SHARED);
  const zk = await ensemble.connect();
  await ensemble.failpoint(await ensemble.leader(), 'beforeCommit');
  await expect(zk.create('/order', 'a secret')).rejects.toThrow();
  await ensemble.waitForQuorum();
  await ensemble.waitForEvent('zab.syncChosen', { sync: 'TRUNC' }, { timeout: 1 });
});
