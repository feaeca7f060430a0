/** Runs Playwright on projects that have launch settings of their own. Node stands in for the browser, and exits at once. */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { resolveCommand } from '../../../../scripts/setup/programs.mjs';

const FIXTURES = new URL('../../../../src/testing/playwright/fixtures.ts', import.meta.url);

const SPEC = `
import { expect, test } from '${FIXTURES.href}';
const worker = (fixture) => [fixture, { scope: 'worker' }];
const projects = {
  'frozen options': {},
  'launchOptions that use playwright': {
    launchOptions: worker(({ launchOptions, playwright }, use) => use({ ...launchOptions, slowMo: playwright ? 1 : 0 })),
  },
  'a channel that uses playwright through another fixture': {
    name: worker(({ playwright }, use) => use(playwright.chromium.name())),
    channel: worker(({ name }, use) => use(name === 'chromium' ? undefined : name)),
  },
};
for (const [title, fixtures] of Object.entries(projects)) {
  test.extend(fixtures)(title, async ({ playwright }) => {
    const { message } = await playwright.chromium.launch().catch((error) => error);
    expect(message).toContain('<launching> ' + process.execPath);
    expect(message).toContain('--own-flag --allow-loopback-in-peer-connection');
  });
}`;

test('projects with their own launch fixtures or frozen options start, with the flag for WebRTC', () => {
  const cwd = mkdtempSync(join(tmpdir(), 'tabkeeper-launch-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  writeFileSync(join(cwd, 'own.spec.mjs'), SPEC);
  writeFileSync(
    join(cwd, 'playwright.config.mjs'),
    `export default { workers: 1, use: { launchOptions: Object.freeze({ args: Object.freeze(['--own-flag']) }) } };`,
  );
  const env = { ...process.env, CHROMIUM_PATH: process.execPath };
  const [command, args] = resolveCommand('playwright', ['test', '--reporter=list']);
  const { stdout, stderr } = spawnSync(command, args, { cwd, env, encoding: 'utf8' });
  expect(stdout + stderr).toContain('3 passed');
});
