import { defineConfig } from '@playwright/test';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import browser from '../../../playwright.config.ts';
import type { TabkeeperWorkerFixtures } from '../../../src/testing/playwright/fixtures.ts';
import { built } from '../harness/built.ts';

/**
 * Configuration for the tests that fail on purpose. `failedTest.spec.ts` runs them in a separate
 * process.
 */
export default defineConfig<object, TabkeeperWorkerFixtures>({
  ...browser,
  projects: [{}],
  testDir: '.',
  testMatch: [
    'blindRetry.mjs',
    'expiredOwner.ts',
    'heldLock.ts',
    'lostFault.ts',
    'lostQuorum.ts',
    'lostSession.ts',
    'lostUpdate.ts',
    'missingAwait.ts',
    'ownContext.ts',
    'secret.ts',
    'sharedRoom.ts',
  ],
  outputDir: fileURLToPath(new URL('../../../test-results/failing', import.meta.url)),
  retries: 0,
  reporter: [['list', { printSteps: true }], ['./failedSteps.ts']],
  use: {
    ...browser.use,
    tabkeeperApp: resolve(built('app')),
  },
});
