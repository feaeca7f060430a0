/** Runs Playwright on projects that have launch settings of their own. Node stands in for the browser, and exits at once. */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { firefox } from '@playwright/test';
import { expect, onTestFinished, test } from 'vitest';
import { resolveCommand } from '../../../../scripts/setup/programs.mjs';
import { completeConnection } from '../../../../src/testing/playwright/adapter.ts';
import { completeLaunches } from '../../../../src/testing/playwright/launch.ts';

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

test('a browser that a Playwright server launches is the chosen one, with the flag for WebRTC', async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'tabkeeper-launch-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const spec = `import { test } from '${FIXTURES.href}';\ntest('launches', ({ browser }) => {});`;
  writeFileSync(join(cwd, 'own.spec.mjs'), spec);
  // As the VS Code extension starts it.
  const options = ['run-server', '--mode=extension', '--host=127.0.0.1'];
  const server = spawn(...resolveCommand('playwright', options), { cwd });
  onTestFinished(async () => {
    const exited = once(server, 'exit');
    server.kill();
    await exited;
  });
  const [endpoint] = /ws:\S+/.exec(String(await once(server.stdout, 'data'))) ?? [];
  const env = {
    ...process.env,
    CHROMIUM_PATH: process.execPath,
    PW_TEST_CONNECT_WS_ENDPOINT: endpoint,
  };
  const { stdout } = spawnSync(...resolveCommand('playwright', ['test']), {
    cwd,
    env,
    encoding: 'utf8',
  });
  expect(stdout).toContain('browserType.connect');
  expect(stdout).toContain(`<launching> ${process.execPath}`);
  expect(stdout).toContain('--allow-loopback-in-peer-connection');
});

test('an earlier Playwright sends the server its launch options in a header, which stays ASCII', () => {
  const headers = { 'x-playwright-launch-options': '{"headless":true}' };
  expect(completeConnection({ headers }, { executablePath: '/é' })).toEqual({
    headers: { 'x-playwright-launch-options': '{"headless":true,"executablePath":"/\\u00e9"}' },
  });
});

test('Firefox gets the preferences for WebRTC over loopback, beside the project’s own', () => {
  const launchOptions = { firefoxUserPrefs: { own: 1, 'permissions.default.microphone': 2 } };
  completeLaunches(firefox, launchOptions, 'moz-firefox')();
  expect(launchOptions).toEqual({
    firefoxUserPrefs: {
      own: 1,
      'permissions.default.microphone': 2,
      'media.peerconnection.ice.loopback': true,
    },
  });
});
