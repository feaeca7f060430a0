/**
 * Records what release 11b265f stores: `node test/package/released/11b265f/record.mjs <its built clone>` writes the folder
 * `data` beside this file. The expected trees are what clients of that release read.
 */

import { chromium } from '@playwright/test';
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ensureChromium } from '../../../../scripts/setup/chromium.mjs';
import { fillTree } from '../fillTree.mjs';
import { exportProfile, restoreProfile } from '../profile.mjs';
import { readTree } from '../readTree.mjs';
import {
  exportPrivateFiles,
  openBlankPage,
  restorePrivateFiles,
  startCommand,
  withJoinedRoom,
} from './helpers.mjs';

const FRAGMENT = '#room=kept&servers=1&key=AAECAwQFBgcICQoLDA0ODw';
const JOURNAL_ONLY = 'only in the journal';
const RUN = `tabkeeper run 1
ensemble 5 1 seed=7
@0 start 1 2 3 4 5 6
@600 client Alice 1
@700 create Alice /hello 42
@800 slow 1 2 50
@800 hold 2 > 3
@900 disk 2 slow
@900 clock 1 +5000
@1000 partition 1 | 2 3 4 5 6
@1100 freeze 3
@1200 thaw 3
@1300 heal
@1300 disk 2 normal
@1400 crash 5
@1500 powerOff 6
@3000 break 1 2
`;

const release = resolve(process.argv[2]);
const program = join(release, 'bin/tabkeeper.js');
const data = join(import.meta.dirname, 'data');
const load = (entry) => import(pathToFileURL(join(release, `dist/node/${entry}.js`)));
const write = (file, text) => writeFileSync(join(data, file), `${text.trimEnd()}\n`);
const waitUntilServing = (tab) =>
  tab.waitForFunction(() => window.tabkeeper?.status().serving, null, { timeout: 120_000 });
const treeOf = async (tab) =>
  JSON.parse(await tab.evaluate(`(${readTree})(window.tabkeeper.client)`));

async function recordJoinFolder() {
  const { connect } = await load('client');
  const room = { program, connect, fragment: FRAGMENT, folder: join(data, 'join') };
  const tree = await withJoinedRoom(room, async (zk) => {
    await fillTree(zk);
    return readTree(zk);
  });
  // The log is preallocated with 64 MiB of zeros, too much for a repository.
  truncateSync(join(room.folder, 'server-1/version-2/log.100000001'), 16 * 1024);
  write('join.json', JSON.stringify({ fragment: FRAGMENT, tree: JSON.parse(tree) }, null, 1));
}

async function recordFilm() {
  const { Ensemble } = await load('testing');
  const ensemble = await Ensemble.start({ servers: 3, filmData: true });
  const zk = await ensemble.connect();
  await zk.create('/hello', '42');
  ensemble.step('the leader crashes');
  await ensemble.fault('slow 1 > 2 5');
  const crashed = await ensemble.leader();
  await ensemble.crash(crashed);
  await ensemble.waitForServing();
  await ensemble.saveFilm(join(data, 'test.film.gz'), 'a film of 11b265f');
  write('film.json', JSON.stringify({ crashed, leader: await ensemble.leader() }));
  await ensemble.close();
}

/** The tab is closed right after its last write, before the journal is moved to IndexedDB. */
async function recordProfile(browser, appUrl) {
  const context = await browser.newContext();
  const blank = await openBlankPage(context, appUrl);
  // A server waits 40 s before it uses a journal file that is still empty.
  await blank.evaluate(restorePrivateFiles, [
    { name: 'tabkeeper.kept.1.journal', size: 1, bytes: '' },
  ]);
  const tab = await context.newPage();
  await tab.goto(appUrl + FRAGMENT);
  await waitUntilServing(tab);
  await tab.evaluate(`(${fillTree})(window.tabkeeper.client)`);
  await tab.evaluate((text) => window.tabkeeper.client.create('/app/last', text), JOURNAL_ONLY);
  await tab.close();
  const profile = await blank.evaluate(exportProfile);
  const privateFiles = await blank.evaluate(exportPrivateFiles);
  const mentionsLastWrite = (stored) =>
    [...JSON.stringify(stored).matchAll(/"bytes":"(.*?)"/g)].some(([, bytes]) =>
      atob(bytes).includes(JOURNAL_ONLY),
    );
  assert.ok(mentionsLastWrite(privateFiles) && !mentionsLastWrite(profile), 'too slow; try again');

  const copy = await browser.newContext();
  const page = await openBlankPage(copy, appUrl);
  await page.evaluate(restoreProfile, profile);
  await page.evaluate(restorePrivateFiles, privateFiles);
  await page.goto(appUrl + FRAGMENT);
  await waitUntilServing(page);
  const recorded = { fragment: FRAGMENT, ...profile, privateFiles, tree: await treeOf(page) };
  write('profile.json', JSON.stringify(recorded, null, 1));
}

/** A run whose servers start with the data of a room. */
async function recordZip(context, appUrl) {
  const tabs = [await context.newPage(), await context.newPage(), await context.newPage()];
  for (const tab of tabs) await tab.goto(appUrl + FRAGMENT.replace('servers=1', 'servers=3'));
  for (const tab of tabs) await waitUntilServing(tab);
  const tab = tabs[2];
  await tab.evaluate(`(${fillTree})(window.tabkeeper.client)`);
  await tab.getByRole('button', { name: 'Storage' }).click();
  await tab.getByTestId('try-in-lab').click();
  const opened = context.waitForEvent('page');
  await tab.getByTestId('open-in-lab').click();
  const lab = await opened;
  await lab.locator('[data-testid=member][data-state=LEADING]').waitFor();
  await saveRun(lab, 'run.zip');
  await context.close();
}

async function saveRun(lab, file) {
  await lab.getByTestId('share-run').click();
  const download = lab.waitForEvent('download');
  await lab.getByTestId('save-run').click();
  await (await download).saveAs(join(data, file));
}

async function recordRun(lab, appUrl) {
  await lab.goto(`${appUrl}lab`);
  await lab.getByTestId('share-run').click();
  await lab.getByTestId('paste-run').fill(RUN);
  await lab.getByTestId('open-pasted').click();
  await lab.locator('[data-testid=member][data-sid="6"]').waitFor();
  await saveRun(lab, 'run.txt');
  write('run.link', (await lab.getByTestId('run-link').inputValue()).slice(appUrl.length));
}

async function recordLesson(lab, appUrl) {
  const lesson = /```\n([^`]*)```/.exec(readFileSync(join(release, 'docs/lessons.md'), 'utf8'))[1];
  write('lesson.txt', lesson);
  await lab.goto(`${appUrl}lab`);
  await lab.getByTestId('member').first().waitFor();
  await lab.evaluate((text) => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File([text], 'lesson.txt'));
    dispatchEvent(new DragEvent('drop', { dataTransfer, cancelable: true }));
  }, lesson);
  const link = await lab.getByTestId('own-link').evaluate(({ href }) => href);
  write('lesson.link', link.slice(appUrl.length));
}

rmSync(data, { recursive: true, force: true });
mkdirSync(data);
await recordJoinFolder();
await recordFilm();
const server = await startCommand(program, ['--port', '0'], /http:\S+/);
const browser = await chromium.launch({ executablePath: await ensureChromium() });
try {
  const [appUrl] = server.match;
  await recordProfile(browser, appUrl);
  await recordZip(await browser.newContext(), appUrl);
  await recordRun(await browser.newPage(), appUrl);
  await recordLesson(await browser.newPage(), appUrl);
} finally {
  await browser.close();
  await server.stop();
}
