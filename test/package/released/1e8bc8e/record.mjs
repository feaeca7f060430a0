/**
 * Records what release 1e8bc8e (1.1.0) stores: `node test/package/released/1e8bc8e/record.mjs <its built clone>` writes the
 * folder `data` beside this file. The room has one voter and a running demo. All its observers' seats have been used, and
 * a viewer and a `join` process have each reused one.
 */

import { mkdirSync, mkdtempSync, readdirSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ensureChromium } from '../../../../scripts/setup/chromium.mjs';
import { openBlankPage, startCommand } from '../11b265f/helpers.mjs';
import { fillTree } from '../fillTree.mjs';
import { exportProfile } from '../profile.mjs';
import { readTree } from '../readTree.mjs';

const OBSERVER_SEAT_COUNT = 32;

const release = resolve(process.argv[2]);
const program = join(release, 'bin/tabkeeper.js');
const data = join(import.meta.dirname, 'data');
const folder = join(data, 'join');
const visitors = mkdtempSync(join(tmpdir(), 'tabkeeper-visitors-'));
const { chromium } = createRequire(program)('playwright-core');
const { closeTab, expect, openTab, read, serving } = await import(
  pathToFileURL(join(release, 'dist/node/playwright.js'))
);

rmSync(data, { recursive: true, force: true });
mkdirSync(data);
const browser = await chromium.launch({ executablePath: await ensureChromium() });
const server = await startCommand(program, ['--port', '0', '--no-open'], /http:\S+/);
const [appUrl] = server.match;
const openProfile = async (url) => openTab(await browser.newContext(), url);
const startMember = (url, into) =>
  startCommand(
    program,
    ['join', url, '--data', into],
    /Joined as server (\d+)[\s\S]*Serving clients/,
  );

async function closeAndExport(tab) {
  const blank = await openBlankPage(tab.context(), appUrl);
  await closeTab(tab);
  return blank.evaluate(exportProfile);
}

let member;
try {
  const host = await openProfile(appUrl);
  await host.getByLabel('Room size').selectOption({ index: 0 });
  await host.getByTestId('open-room').click();
  await serving(host);
  const fragment = new URL(host.url()).hash;
  const viewerFragment = fragment.replace(/&control=[^&]+/, '');
  await host.evaluate(`(${fillTree})(window.tabkeeper.client)`);
  for (let count = 0; count < OBSERVER_SEAT_COUNT; count++) {
    const visitor = await startMember(appUrl + viewerFragment, join(visitors, String(count)));
    await visitor.stop();
  }
  member = await startMember(appUrl + viewerFragment, folder);
  const memberSid = Number(member.match[1]);
  const viewer = await openProfile(appUrl + viewerFragment);
  const viewerSid = (await serving(viewer)).sid;

  await host.getByTestId('tab-audience').click();
  await host.getByTestId('start-demo').click();
  const countJobs = async () => JSON.parse(await read(host, '/demo/jobs')).done;
  await expect(host.getByTestId('demo-queue')).toBeVisible({ timeout: 60_000 });
  await expect.poll(countJobs, { timeout: 60_000 }).toBeGreaterThan(2);
  await host.evaluate(() =>
    globalThis.tabkeeper.client.setData('/demo/colour', 'teal').then(() => {}),
  );
  const viewerProfile = await closeAndExport(viewer);
  const tree = JSON.parse(await host.evaluate(`(${readTree})(window.tabkeeper.client)`)).filter(
    ({ path }) => !path.startsWith('/demo/'),
  );
  const jobCount = await countJobs();
  const profiles = { viewer: viewerProfile, host: await closeAndExport(host) };
  const room = { fragment, viewerFragment, memberSid, viewerSid, jobCount, profiles, tree };
  writeFileSync(join(data, 'room.json'), `${JSON.stringify(room)}\n`);
} finally {
  await member?.stop();
  await browser.close();
  await server.stop();
  rmSync(visitors, { recursive: true, force: true });
}
// Logs are preallocated with 64 MiB of zeros.
for (const file of readdirSync(folder, { recursive: true })) {
  if (/log\.[0-9a-f]+$/.test(file)) truncateSync(join(folder, file), 32 * 1024);
}
