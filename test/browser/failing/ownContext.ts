/** Fails on purpose, for `failedTest.spec.ts`: in a project's own context, after the only tab was closed and reopened. */

import { expect, test as base } from '../../../src/testing/playwright/fixtures.ts';

const test = base.extend({
  context: async ({ browser }, use) => {
    const context = await browser.newContext();
    await use(context);
    await context.close();
  },
});

test.describe.configure({ timeout: 30_000 });

test('in its own context', async ({ openEnsemble }, testInfo) => {
  const ensemble = await openEnsemble({ servers: 1, ui: false });
  const zk = await ensemble.connect();
  await ensemble.failpoint(1, 'beforeCommit');
  await expect(zk.create('/a')).rejects.toThrow();
  await ensemble.closeTab(1);
  await ensemble.reopen(1);
  process.stdout.write(`The timeout is ${testInfo.timeout} ms.\n`);
  await expect(ensemble).toHaveZnode('/missing', { timeout: 1 });
});
