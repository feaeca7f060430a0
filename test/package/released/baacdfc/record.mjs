/**
 * Records what release baacdfc (1.3.0) stores: `node test/package/released/baacdfc/record.mjs <its built clone>` writes the
 * folder `data` beside this file. It has a data directory with a `superseded-1` folder, a browser profile with a room,
 * and the room's page.
 */

import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { brotliCompressSync } from 'node:zlib';
import { ensureChromium } from '../../../../scripts/setup/chromium.mjs';
import { openBlankPage, startCommand } from '../11b265f/helpers.mjs';
import { joinEmptyMajority } from '../b16acf6/servers.mjs';
import { fillTree } from '../fillTree.mjs';
import { exportProfile } from '../profile.mjs';
import { readStoredTree, withQuorum } from './servers.mjs';

const release = resolve(process.argv[2]);
const program = join(release, 'bin/tabkeeper.js');
const data = join(import.meta.dirname, 'data');
const load = (entry) => import(pathToFileURL(join(release, `dist/node/${entry}.js`)));
const { chromium } = createRequire(program)('playwright-core');
const { closeTab, newLink, openTab, serving, write } = await load('playwright');
const { connect } = await load('client');
const save = (name, value) => writeFileSync(join(data, name), `${JSON.stringify(value)}\n`);

async function recordSupersededFolder() {
  const root = mkdtempSync(join(tmpdir(), 'tabkeeper-superseded-'));
  const tree = await withQuorum({ program, connect, root }, async (zk) => {
    await fillTree(zk);
    return readStoredTree(zk);
  });
  rmSync(join(root, 'server-2'), { recursive: true });
  await joinEmptyMajority(program, root);
  cpSync(join(root, 'server-1'), join(data, 'server-1'), { recursive: true });
  save('superseded.json', { tree });
  rmSync(root, { recursive: true });
}

async function recordRoom(context, appUrl) {
  const fragment = newLink(3);
  const tabs = [];
  while (tabs.length < 3) tabs.push(await openTab(context, appUrl + fragment));
  for (const tab of tabs) await serving(tab);
  await write(tabs[0], '/release', '1.3.0');
  const blank = await openBlankPage(context, appUrl);
  for (const tab of tabs) await closeTab(tab);
  save('room.json', { fragment, profile: await blank.evaluate(exportProfile) });
}

/** The text of each file that a room loads, for tests that mix this release with a later one. */
function recordRoomPage() {
  const read = (file) => readFileSync(join(release, 'dist/app', file), 'utf8');
  const index = read('index.html').replaceAll(/<link data-for="front"[^>]*>/g, '');
  const entry = /<script type="module"[^>]*(assets\/[\w.-]+)/.exec(index)[1];
  const names = readdirSync(join(release, 'dist/app/assets')).filter(
    (name) => /\.(js|css)$/.test(name) && !/^(lab|challenge)Worker-/.test(name),
  );
  const files = new Set(['index.html', 'icon.svg', 'room-code.json', 'script-hashes.json']);
  // Only the entry names the server's Worker.
  files.add(`assets/${names.find((name) => name.startsWith('worker-'))}`);
  for (const file of files) {
    // The entry leads to the other pages.
    if (file === entry) continue;
    const text = file === 'index.html' ? index : read(file);
    for (const name of names) if (text.includes(name)) files.add(`assets/${name}`);
  }
  const texts = Object.fromEntries([...files].map((file) => [file, read(file)]));
  writeFileSync(join(data, 'app.json.br'), brotliCompressSync(JSON.stringify(texts)));
}

rmSync(data, { recursive: true, force: true });
mkdirSync(data);
recordRoomPage();
await recordSupersededFolder();
const browser = await chromium.launch({ executablePath: await ensureChromium() });
const server = await startCommand(program, ['--port', '0', '--no-open'], /http:\S+/);
try {
  await recordRoom(await browser.newContext(), server.match[0]);
} finally {
  await browser.close();
  await server.stop();
}
