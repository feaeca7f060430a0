/**
 * The private APIs of Playwright that `src/testing/playwright/adapter.ts` uses. The adapter tolerates their absence, so
 * a change would otherwise go unnoticed. If a test here fails after an upgrade, find the API's successor, and keep the
 * old way for the older versions that we support. `launch.slow.test.ts` checks the launch options sent to a server.
 */

import { readFile } from 'node:fs/promises';
import { expect, test as base } from '@playwright/test';
import { strFromU8, unzipSync } from 'fflate';
import {
  completeNewContexts,
  evaluate,
  IN_ALL_HOOKS,
  keepRealTime,
} from '../../../src/testing/playwright/adapter.ts';

const changed = (api: string): string =>
  `Playwright has changed its private ${api}. Update src/testing/playwright/adapter.ts.`;

let isFixtureActive = false;
const test = base.extend<{ inAllHooks: void }>({
  inAllHooks: [
    async ({}, use) => {
      isFixtureActive = true;
      await use();
      isFixtureActive = false;
    },
    { auto: IN_ALL_HOOKS },
  ],
});

/** Reuses its context, as VS Code's "Show browser" does. */
const reusing = base.extend({
  reuseContext: true,
  browser: [
    async ({ browser }, use) => {
      const undo = completeNewContexts(browser, (options) => ({
        ...options,
        userAgent: 'completed',
      }));
      await use(browser);
      undo();
    },
    { scope: 'worker' },
  ],
});

// One test records a trace of its own.
test.use({ trace: 'off' });

test.describe('Playwright’s private APIs @gate', () => {
  let wasActiveInBeforeAll = false;
  test.beforeAll(() => void (wasActiveInBeforeAll = isFixtureActive));

  test('all-hooks-included runs a fixture for beforeAll', () => {
    expect(wasActiveInBeforeAll, changed('auto: all-hooks-included')).toBe(true);
  });

  test('_wrapApiCall keeps a call out of the trace', async ({ context, page }, testInfo) => {
    const path = testInfo.outputPath('trace.zip');
    await context.tracing.start();
    await page.evaluate(() => 'shown call');
    expect(await evaluate(page, () => 'hidden call')).toBe('hidden call');
    await context.tracing.stop({ path });
    const trace = Object.values(unzipSync(await readFile(path)))
      .map((file) => strFromU8(file))
      .join();
    expect(trace).toContain('shown call');
    expect(trace.includes('hidden call'), changed('_wrapApiCall')).toBe(false);
  });

  test('_wrapApiCall leaves the message of an error as it is', async ({ page }) => {
    await expect(
      evaluate(page, () => Promise.reject(new Error('failed'))),
      changed('_wrapApiCall'),
    ).rejects.toThrow(/^page\.evaluate: Error: failed/);
  });

  test('__pwClock returns the app’s page to real time', async ({ context, page }) => {
    const [app, other] = ['http://localhost/app', 'http://localhost/other'];
    await context.route('**', (route) => route.fulfill({ contentType: 'text/html', body: '' }));
    await keepRealTime(context, app);
    await page.clock.setFixedTime(1_000);
    await page.goto(other);
    expect(await page.evaluate(() => Date.now())).toBe(1_000);
    await page.goto(app);
    expect(await page.evaluate(() => Date.now()), changed('__pwClock')).toBeGreaterThan(1_000);
  });

  reusing('_newContextForReuse creates the reused context', async ({ page }) => {
    expect(await page.evaluate(() => navigator.userAgent), changed('_newContextForReuse')).toBe(
      'completed',
    );
  });
});
