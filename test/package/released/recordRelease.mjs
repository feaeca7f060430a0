/**
 * Records what a release stores: `node test/package/released/recordRelease.mjs <its built clone> <its folder here>` writes
 * `data` in that folder. It has the browser profile of a room whose third server lacks a write, and a film.
 * `build.json.br` has the room's page and the commands. Keep that file only for the latest release.
 * Name the folder by its version, and list it in `releases.mjs` first.
 * Set `CHROMIUM_PATH`, because looking for Chromium would load a second Playwright.
 */

import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { brotliCompressSync } from 'node:zlib';
import { ensureChromium } from '../../../scripts/setup/chromium.mjs';
import { openBlankPage } from './helpers.mjs';
import { exportProfile } from './profile.mjs';
import { COMMITS } from './releases.mjs';
import { startSharedServer } from './1.4.0/sharedServer.mjs';

const release = resolve(process.argv[2]);
const folder = resolve(process.argv[3]);
const commit = COMMITS[basename(folder)];
if (commit === undefined)
  throw new Error(`Add ${basename(folder)} and its commit to releases.mjs first.`);
const { version } = JSON.parse(readFileSync(join(release, 'package.json'), 'utf8'));
const program = join(release, 'bin/tabkeeper.js');
const data = join(folder, 'data');
const load = (entry) => import(pathToFileURL(join(release, `dist/node/${entry}.js`)));
const { chromium } = createRequire(program)('playwright-core');
const { closeTab, newLink, openTab, serving, write } = await load('playwright');
const { Ensemble } = await load('testing');
const save = (name, value) => writeFileSync(join(data, name), `${JSON.stringify(value)}\n`);

async function recordRoom(browser, { appUrl }) {
  const fragment = newLink(3);
  const context = await browser.newContext();
  const tabs = [];
  while (tabs.length < 3) {
    tabs.push(await openTab(context, appUrl + fragment));
    if (tabs.length > 1) for (const tab of tabs) await serving(tab);
  }
  await write(tabs[2], '/before', 'on all');
  await closeTab(tabs.pop());
  for (const tab of tabs) await serving(tab);
  await write(tabs[0], '/release', version);
  const blank = await openBlankPage(context, appUrl);
  for (const tab of tabs) await closeTab(tab);
  save('room.json', { fragment, profile: await blank.evaluate(exportProfile) });
}

async function recordFilm() {
  const ensemble = await Ensemble.start({ servers: 3, tickTimeMs: 500, filmData: true });
  try {
    // A named client gives the film its second format.
    const zk = await ensemble.connect({ name: 'writer' });
    await zk.create('/release', version);
    const former = await ensemble.leader();
    await ensemble.kill(former);
    await ensemble.waitForQuorum();
    await ensemble.restart(former);
    await ensemble.waitForQuorum();
    await ensemble.saveFilm(join(data, 'test.film.gz'), `a film of ${commit}`);
    save('film.json', { leader: await ensemble.leader() });
  } finally {
    await ensemble.close();
  }
}

/** The text of each file that a room or a command loads, for the tests of an upgrade from this release. */
function recordBuild() {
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
  const paths = [
    ...[...files].map((file) => `dist/app/${file}`),
    ...readdirSync(join(release, 'dist/node'), { recursive: true })
      .filter((file) => file.endsWith('.js'))
      .map((file) => `dist/node/${file}`),
    'package.json',
  ];
  const texts = paths.map((path) => [path, readFileSync(join(release, path), 'utf8')]);
  writeFileSync(join(folder, 'build.json.br'), brotliCompressSync(JSON.stringify(texts)));
}

rmSync(data, { recursive: true, force: true });
mkdirSync(data);
recordBuild();
await recordFilm();
const browser = await chromium.launch({ executablePath: await ensureChromium() });
const server = await startSharedServer(program);
try {
  await recordRoom(browser, server);
} finally {
  await browser.close();
  await server.stop();
}
