/**
 * Records what release b16acf6 (1.2.0) stores: `node test/package/released/b16acf6/record.mjs <its built clone>` writes the
 * folder `data` beside this file. It has a restored room, in which a tab and a `join` process keep disks with later writes,
 * a data directory with a `replaced-1` folder, and a link to a lesson in format 3.
 */

import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { rmSync, truncateSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ensureChromium } from '../../../../scripts/setup/chromium.mjs';
import { openBlankPage, startCommand } from '../11b265f/helpers.mjs';
import { fillTree } from '../fillTree.mjs';
import { exportProfile, restoreProfile } from '../profile.mjs';
import { readTree } from '../readTree.mjs';
import { joinEmptyMajority, withStandalone } from './servers.mjs';

const release = resolve(process.argv[2]);
const program = join(release, 'bin/tabkeeper.js');
const data = join(import.meta.dirname, 'data');
const load = (entry) => import(pathToFileURL(join(release, `dist/node/${entry}.js`)));
const { chromium } = createRequire(program)('playwright-core');
const { closeTab, expect, newLink, openTab, read, serving, write } = await load('playwright');
const { connect } = await load('client');
const save = (name, value) => writeFileSync(join(data, name), `${JSON.stringify(value)}\n`);

async function recordKeptDisks(browser, appUrl) {
  const fragment = newLink(1);
  const url = appUrl + fragment;
  const closeAndExport = async (tab) => {
    const blank = await openBlankPage(tab.context(), appUrl);
    await closeTab(tab);
    return blank.evaluate(exportProfile);
  };
  const context = await browser.newContext();
  let voter = await openTab(context, url);
  await serving(voter);
  const ahead = await openTab(await browser.newContext(), url);
  await serving(ahead);
  const folder = join(data, 'join');
  const member = await startCommand(program, ['join', url, '--data', folder], /Serving clients/);
  try {
    const backup = await closeAndExport(voter);
    // The restored voter must stay behind for several starts, each of which adds an epoch.
    for (let epoch = 2; epoch <= 6; epoch++) {
      voter = await openTab(context, url);
      await serving(voter);
      await write(voter, `/epoch-${epoch}`, String(epoch));
      await serving(ahead);
      expect(await read(ahead, `/epoch-${epoch}`)).toBe(String(epoch));
      await expect
        .poll(() => voter.evaluate(() => globalThis.tabkeeper.members().map(({ state }) => state)))
        .toEqual(['LEADING', 'OBSERVING', 'OBSERVING']);
      await closeTab(voter);
    }
    const exited = once(member.child, 'exit');
    const restored = await browser.newContext();
    await (await openBlankPage(restored, appUrl)).evaluate(restoreProfile, backup);
    voter = await openTab(restored, url);
    await ahead.getByTestId('other-copy').waitFor();
    await exited;
    const profiles = { ahead: await closeAndExport(ahead), voter: await closeAndExport(voter) };
    save('room.json', { fragment, profiles });
  } finally {
    await member.stop();
  }
}

async function recordLesson(browser, appUrl) {
  const example = /```\n([^`]*)```/.exec(readFileSync(join(release, 'docs/lessons.md'), 'utf8'))[1];
  const buffer = Buffer.from(example.replace('! server 3 leads\n', '$&+ chain 3\n'));
  const page = await openTab(await browser.newContext(), `${appUrl}learn`);
  await page
    .locator('input[type=file]')
    .setInputFiles({ name: 'lesson.txt', mimeType: 'text/plain', buffer });
  await page.waitForURL(/#.{100}/);
  save('lesson.json', { link: page.url().slice(appUrl.length) });
}

async function recordReplacedFolder() {
  const root = mkdtempSync(join(tmpdir(), 'tabkeeper-growth-'));
  const tree = await withStandalone({ program, connect, root }, async (zk) => {
    await fillTree(zk);
    return JSON.parse(await readTree(zk));
  });
  await joinEmptyMajority(program, root);
  cpSync(join(root, 'server-1'), join(data, 'server-1'), { recursive: true });
  save('replaced.json', { tree });
  rmSync(root, { recursive: true });
}

rmSync(data, { recursive: true, force: true });
mkdirSync(data);
await recordReplacedFolder();
const browser = await chromium.launch({ executablePath: await ensureChromium() });
const server = await startCommand(program, ['--port', '0', '--no-open'], /http:\S+/);
try {
  for (const record of [recordLesson, recordKeptDisks]) await record(browser, server.match[0]);
} finally {
  await browser.close();
  await server.stop();
}
// Logs are preallocated with 64 MiB of zeros.
for (const file of readdirSync(join(data, 'join'), { recursive: true })) {
  if (/log\.[0-9a-f]+$/.test(file)) truncateSync(join(data, 'join', file), 8 * 1024);
}
