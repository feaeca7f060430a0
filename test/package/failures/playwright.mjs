/** Runs `cases.mjs` in Playwright. */

import { expect, test as base } from 'tabkeeper/playwright';
import { createIn, listTests } from '../failures/cases.mjs';

async function collectChecks(use) {
  const checks = [];
  await use((check) => checks.push(check));
  for (const check of checks) await check();
}

const test = base.extend({
  early: [({}, use) => collectChecks(use), { auto: true }],
  late: ({ openEnsemble: _ }, use) => collectChecks(use),
  cleanUp: ({ openEnsemble: _ }, use) => collectChecks(use),
});

for (const { title, run, group, copy, retries = 0 } of listTests('playwright', import.meta.url)) {
  test.describe(group, () => {
    test.describe.configure({ retries });
    test(title, async ({ openEnsemble, cleanUp, early, late }, testInfo) => {
      const startMs = Date.now();
      const open = (path, options) =>
        test.step('Prepare', async () =>
          createIn(await openEnsemble({ servers: 1, ui: false, ...options }), path, cleanUp));
      const timeOutIn = (ms) => test.setTimeout(Date.now() - startMs + ms + 1_000);
      const atTeardown = { early, late };
      await run({ open, expect, timeOutIn, atTeardown, copy, attempt: testInfo.retry });
    });
  });
}
