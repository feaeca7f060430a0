/**
 * Records what release bd0756a stores: `node test/package/released/bd0756a/record.mjs <its built clone>` writes the folder
 * `data` beside this file. The expected trees are what clients of that release read.
 */

import { mkdirSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ensureChromium } from '../../../../scripts/setup/chromium.mjs';
import {
  exportPrivateFiles,
  openBlankPage,
  startCommand,
  withJoinedRoom,
} from '../11b265f/helpers.mjs';
import { fillTree } from '../fillTree.mjs';
import { exportProfile } from '../profile.mjs';
import { readTree } from '../readTree.mjs';

const DRAFT = '// My draft: Zürich, 東京';
const SHARED_CODE = "export default ({ assert }) => assert(false, 'shared in bd0756a');";

const release = resolve(process.argv[2]);
const program = join(release, 'bin/tabkeeper.js');
const data = join(import.meta.dirname, 'data');
const load = (entry) => import(pathToFileURL(join(release, `dist/node/${entry}.js`)));
const save = (file, value) => writeFileSync(join(data, file), `${JSON.stringify(value)}\n`);
const fill = (tab) => tab.evaluate(`(${fillTree})(window.tabkeeper.client)`);
const treeOf = async (tab) =>
  JSON.parse(await tab.evaluate(`(${readTree})(window.tabkeeper.client)`));

const executablePath = await ensureChromium();
const { chromium } = createRequire(program)('playwright-core');
const { connect } = await load('client');
const { closeTab, expect, newLink, openTab, seated, serving, TabEnsemble, write } =
  await load('playwright');

/** Closes the profile's tabs and returns what it has stored. */
async function closeAndExport(context, appUrl) {
  const tabs = context.pages();
  const blank = await openBlankPage(context, appUrl);
  await Promise.all(tabs.map(closeTab));
  const profile = await blank.evaluate(exportProfile);
  const privateFiles = await blank.evaluate(exportPrivateFiles);
  await context.close();
  return { ...profile, privateFiles };
}

/** Logs are preallocated with 64 MiB of zeros, too much for a repository. */
function trimLogs(folder) {
  for (const file of readdirSync(folder, { recursive: true })) {
    if (/log\.[0-9a-f]+$/.test(file)) truncateSync(join(folder, file), 16 * 1024);
  }
}

async function recordJoinFolder() {
  const room = { program, connect, fragment: newLink(1), folder: join(data, 'join') };
  const tree = await withJoinedRoom(room, async (zk) => {
    await fillTree(zk);
    return readTree(zk);
  });
  trimLogs(room.folder);
  save('join.json', { fragment: room.fragment, tree: JSON.parse(tree) });
}

/** Server 4 replaces server 1, which misses the last write. */
async function recordReconfigured(browser, appUrl) {
  const context = await browser.newContext();
  const ensemble = await TabEnsemble.open(context, appUrl, 3);
  await fill(await ensemble.leader());
  await ensemble.addServer();
  await ensemble.removeServer(1);
  const leader = await ensemble.leader();
  await write(leader, '/app/last', 'after the change');
  const tree = await treeOf(leader);
  const profile = await closeAndExport(context, appUrl);
  save('reconfigured.json', { fragment: new URL(ensemble.url).hash, profile, tree });
}

/** The host has servers 1 and 2. The guest has server 3, and leaves before the last write. */
async function recordTwoProfiles(browser, appUrl) {
  const [hostContext, guestContext] = [await browser.newContext(), await browser.newContext()];
  const first = await openTab(hostContext, appUrl);
  await first.getByTestId('open-room').click();
  expect(await seated(first)).toBe(1);
  const url = first.url();
  expect((await serving(await openTab(hostContext, url))).sid).toBe(2);
  const third = await openTab(guestContext, url);
  expect((await serving(third)).sid).toBe(3);
  await fill(third);
  const guest = await closeAndExport(guestContext, appUrl);
  await write(first, '/app/last', 'after the guest left');
  const tree = await treeOf(first);
  const host = await closeAndExport(hostContext, appUrl);
  save('twoProfiles.json', { fragment: new URL(url).hash, host, guest, tree });
}

/** `tabkeeper join` starts a room of one, and a tab becomes its second voter. */
async function recordJoinAndTab(browser, appUrl) {
  const fragment = newLink(1);
  const folder = join(data, 'joinAndTab');
  const member = await startCommand(
    program,
    ['join', appUrl + fragment, '--data', folder],
    /server 1/i,
  );
  try {
    const context = await browser.newContext();
    const tab = await openTab(context, appUrl + fragment);
    expect((await serving(tab)).sid).toBe(2);
    await fill(tab);
    await tab.evaluate(() => window.tabkeeper.fault('promote 2'));
    await tab.waitForFunction(() => window.tabkeeper.status().state === 'FOLLOWING');
    await tab.evaluate(() => window.tabkeeper.client.connected());
    const tree = await treeOf(tab);
    save('joinAndTab.json', { fragment, profile: await closeAndExport(context, appUrl), tree });
  } finally {
    await member.stop();
  }
  trimLogs(folder);
}

async function recordCode(browser, appUrl) {
  const context = await browser.newContext();
  const page = await openTab(context, `${appUrl}code#exercise=blank`);
  const type = async (code) => {
    await page.getByTestId('code').click();
    await page.keyboard.press('ControlOrMeta+A');
    await page.keyboard.insertText(code);
  };
  await type(SHARED_CODE);
  await page.getByTestId('share-code').click();
  const link = (await page.getByTestId('code-link').inputValue()).slice(appUrl.length);
  await page.keyboard.press('Escape');
  await type(DRAFT);
  save('code.json', {
    link,
    sharedCode: SHARED_CODE,
    draft: DRAFT,
    profile: await closeAndExport(context, appUrl),
  });
}

/** The manual's example, in format 2. */
async function recordLesson(browser, appUrl) {
  const lesson = /```\n([^`]*)```/.exec(readFileSync(join(release, 'docs/lessons.md'), 'utf8'))[1];
  const page = await openTab(await browser.newContext(), `${appUrl}learn`);
  await page
    .locator('input[type=file]')
    .setInputFiles({ name: 'lesson.txt', mimeType: 'text/plain', buffer: Buffer.from(lesson) });
  await page.waitForURL(/#.{100}/);
  save('lesson.json', { link: page.url().slice(appUrl.length) });
}

rmSync(data, { recursive: true, force: true });
mkdirSync(data);
await recordJoinFolder();
const server = await startCommand(program, ['--port', '0'], /http:\S+/);
const browser = await chromium.launch({ executablePath });
try {
  for (const record of [
    recordTwoProfiles,
    recordReconfigured,
    recordCode,
    recordJoinAndTab,
    recordLesson,
  ]) {
    await record(browser, server.match[0]);
  }
} finally {
  await browser.close();
  await server.stop();
}
