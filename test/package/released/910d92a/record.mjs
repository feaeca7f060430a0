/**
 * Records what release 910d92a (1.0.0) stores: `node test/package/released/910d92a/record.mjs <its built clone>` writes the
 * folder `data` beside this file. The room has a host's tab, a `join` process, a voting guest and a viewer, and its
 * viewers cannot edit.
 */

import { mkdirSync, readdirSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ensureChromium } from '../../../../scripts/setup/chromium.mjs';
import { openBlankPage, startCommand } from '../11b265f/helpers.mjs';
import { fillTree } from '../fillTree.mjs';
import { exportProfile } from '../profile.mjs';
import { readTree } from '../readTree.mjs';

const release = resolve(process.argv[2]);
const program = join(release, 'bin/tabkeeper.js');
const data = join(import.meta.dirname, 'data');
const folder = join(data, 'join');
const { chromium } = createRequire(program)('playwright-core');
const { closeTab, expect, openTab, seated, serving, write } = await import(
  pathToFileURL(join(release, 'dist/node/playwright.js'))
);

rmSync(data, { recursive: true, force: true });
mkdirSync(data);
const browser = await chromium.launch({ executablePath: await ensureChromium() });
const server = await startCommand(program, ['--port', '0', '--no-open'], /http:\S+/);
const [appUrl] = server.match;
const openProfile = async (url) => openTab(await browser.newContext(), url);

async function closeAndExport(tab) {
  const blank = await openBlankPage(tab.context(), appUrl);
  await closeTab(tab);
  return blank.evaluate(exportProfile);
}

let member;
try {
  const host = await openProfile(appUrl);
  await host.getByTestId('open-room').click();
  expect(await seated(host)).toBe(1);
  const fragment = new URL(host.url()).hash;
  const viewerFragment = fragment.replace(/&control=[^&]+/, '');
  member = await startCommand(program, ['join', host.url(), '--data', folder], /server 2/i);
  const guest = await openProfile(host.url());
  expect((await serving(guest)).sid).toBe(3);
  await guest.evaluate(`(${fillTree})(window.tabkeeper.client)`);
  await host.getByRole('button', { name: 'Invite', exact: true }).click();
  await host.getByLabel('Viewers cannot edit').check();
  const viewer = await openProfile(appUrl + viewerFragment);
  expect((await serving(viewer)).sid).toBe(4);
  await expect(write(viewer, '/viewer', '')).rejects.toThrow('viewers cannot edit');
  const profiles = { viewer: await closeAndExport(viewer), guest: await closeAndExport(guest) };
  await write(host, '/app/last', 'after the guest left');
  const tree = JSON.parse(await host.evaluate(`(${readTree})(window.tabkeeper.client)`));
  profiles.host = await closeAndExport(host);
  writeFileSync(
    join(data, 'room.json'),
    `${JSON.stringify({ fragment, viewerFragment, profiles, tree })}\n`,
  );
} finally {
  await member?.stop();
  await browser.close();
  await server.stop();
}
// Logs are preallocated with 64 MiB of zeros.
for (const file of readdirSync(folder, { recursive: true })) {
  if (/log\.[0-9a-f]+$/.test(file)) truncateSync(join(folder, file), 16 * 1024);
}
