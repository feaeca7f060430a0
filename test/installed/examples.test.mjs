/** The manual's Playwright examples against the packed package, and its fixtures on the latest and the oldest supported Playwright. */
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, test } from 'vitest';
import { checkFailures } from './failures.mjs';
import { installPlaywright, playwrightCli, runOwnPlaywright } from './playwright.mjs';
import {
  install,
  installed,
  json,
  project,
  recipe,
  removeProject,
  run,
  scratch,
} from './project.mjs';

beforeAll(install);
afterAll(removeProject);

test('the examples pass when they are run as the manual says', () => {
  cpSync(join(installed, 'docs/examples/playwright'), join(scratch, 'cluster-tests'), {
    recursive: true,
  });
  writeFileSync(join(scratch, 'cluster-tests/manual.spec.ts'), recipe('Your own application'));
  console.log(run(process.execPath, [playwrightCli, 'test', '--config', 'cluster-tests']).trim());
});

test('each failed test gets its report in Playwright', () => checkFailures(scratch, 'playwright'));

test('the fixtures work on the oldest supported Playwright', async () => {
  const cwd = join(scratch, 'oldest');
  const range = json(join(project, 'package.json')).peerDependencies['@playwright/test'];
  installPlaywright(cwd, `@playwright/test@${range.replace('>=', '')}.0`);
  // It asks for the old headless mode, which today's Chromium no longer has.
  const launchOptions = { ignoreDefaultArgs: ['--headless'], args: ['--headless=new'] };
  runOwnPlaywright(cwd, { launchOptions });
  await checkFailures(cwd, 'playwright', { launchOptions });
});
