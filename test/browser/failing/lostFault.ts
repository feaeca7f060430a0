/** Fails on purpose, for `failedTest.spec.ts`: its fault ends with the last tab. */

import { test } from '../../../src/testing/playwright/fixtures.ts';

test('a server restarts with a slow disk', async ({ openEnsemble }) => {
  const ensemble = await openEnsemble({ servers: 1, ui: false });
  await ensemble.tab(1).evaluate(() => globalThis.tabkeeper?.fault('disk 1 slow'));
  await ensemble.restart(await ensemble.closeTab(1));
});
