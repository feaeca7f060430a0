/** The Playwright fixtures of the packed package in the system's Firefox. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, test } from 'vitest';
import { findFirefox } from '../../scripts/setup/systemPackages.mjs';
import { installPlaywright, runOwnPlaywright } from './playwright.mjs';
import { install, recipe, removeProject, scratch } from './project.mjs';

/** It drives a stock Firefox over WebDriver BiDi. Playwright 1.66.1 sends a command that Firefox 157 rejects. */
const PLAYWRIGHT_FOR_FIREFOX = '@playwright/test@1.64.1';

beforeAll(install);
afterAll(removeProject);

test('the manual’s test, a partition, a crash and a restart of the browser work in Firefox', () => {
  const cwd = join(scratch, 'firefox');
  installPlaywright(cwd, PLAYWRIGHT_FOR_FIREFOX);
  writeFileSync(join(cwd, 'example.spec.ts'), recipe('A room of tabs in Playwright'));
  writeFileSync(join(cwd, 'restart.spec.ts'), recipe('Restart the browser'));
  const launchOptions = { executablePath: findFirefox() };
  runOwnPlaywright(cwd, { browserName: 'firefox', channel: 'moz-firefox', launchOptions });
});
