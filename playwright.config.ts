/** The tests in real tabs. Each test belongs to exactly one project. See docs/internals/tests.md. */

import { defineConfig, type Project } from '@playwright/test';
import { chromium, headlessShell, WITHOUT_ADDRESS_BAR } from './test/chromium.ts';
import { IS_UNATTENDED } from './test/unattended.ts';

const specs = (...names: readonly string[]): string[] =>
  names.map((name) => `browser/*/${name}.spec.ts`);

/** Specs that open no room. */
const PAGES = specs(
  'acceptance',
  'adapter',
  'challenges',
  'check',
  'chromium',
  'code*',
  'docs',
  'incident',
  'inspect',
  'lab*',
  'layout',
  'lessons',
  'longLog',
  'simulate',
  'site',
);
const THIRD_PARTY = specs('kazoo', 'patroni');

/** Tests of acknowledged writes. They run alone, and a retry could hide a write that is lost only now and then. */
const DURABILITY = /@durability/;
/** Tests that need every core for their tabs. */
const DEMANDING = /@demanding/;

const args = ['--no-sandbox', WITHOUT_ADDRESS_BAR];
// The headless shell has no window. Playwright's workers load this file again without the arguments, but inherit the variable.
if (process.argv.some((word) => /^--(headed|debug|ui)\b/.test(word)))
  process.env['TEST_HEADED'] = '1';
/** For the two large projects, however they are started, so that a rerun of one spec repeats the same experiment. */
const IN_SHELL =
  process.env['TEST_HEADED'] === '1' ? {} : { launchOptions: { args, ...headlessShell() } };

/** Playwright empties the output folder, and projects can run side by side. */
const project = (name: string, options: Project): Project => ({
  name,
  outputDir: `test-results/${name}`,
  ...options,
});

const report = process.env['TEST_REPORT'] ?? 'test-results/browser.json';

export default defineConfig({
  testDir: 'test',
  testMatch: ['chaos/**/*.spec.ts', 'browser/**/*.spec.ts'],
  projects: [
    project('pages', { testMatch: PAGES, grepInvert: [DURABILITY, DEMANDING], use: IN_SHELL }),
    project('rooms', {
      testIgnore: [...PAGES, ...THIRD_PARTY],
      grepInvert: [DURABILITY, DEMANDING],
      use: IN_SHELL,
    }),
    project('demanding', { testIgnore: THIRD_PARTY, grep: DEMANDING, grepInvert: DURABILITY }),
    project('durability', { testIgnore: THIRD_PARTY, grep: DURABILITY, retries: 0 }),
    project('third-party', { testMatch: THIRD_PARTY }),
    project('solr', { testMatch: 'solr/*.spec.ts', retries: 0 }),
  ],
  // Starting three tabs is slow on a busy machine. A passing test never waits for these timeouts.
  timeout: 180_000,
  expect: { timeout: 45_000 },
  workers: 1,
  forbidOnly: process.env['CI'] === 'true',
  // A test can time out on a busy machine. The report lists it as flaky if the retry passes.
  retries: IS_UNATTENDED ? 1 : 0,
  reporter: [['list'], ['json', { outputFile: report }], ['html', { open: 'never' }]],
  use: {
    browserName: 'chromium',
    launchOptions: { args, ...chromium() },
  },
});
