/**
 * Fails on purpose, for `failedTest.spec.ts`: it waits for a quorum with two of three tabs closed.
 */

import { test } from '../../../src/testing/playwright/fixtures.ts';

const QUORUM_WAIT_MS = 3_000;

test('one of three is a quorum', async ({ openEnsemble }) => {
  const startMs = Date.now();
  const ensemble = await openEnsemble({ ui: false });
  await test.step('the leader is closed, and the next one too', async () => {
    await ensemble.closeLeader();
    await ensemble.closeLeader();
  });
  test.setTimeout(Date.now() - startMs + QUORUM_WAIT_MS);
  await ensemble.waitForQuorum();
});
