/**
 * Keeps what a release stores, for the tests of all later ones: `node test/package/released/record.mjs <its built clone>
 * <name>` writes the folder <name> beside this file. It has a data directory of the Node server, what a browser keeps of a
 * room, the tree that a client of that release saw in each, its built pages, and the code that opens a tab's directory. What
 * its page exports of /app is added by hand as `subtree.json`.
 */
import { chromium } from '@playwright/test';
import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { brotliCompressSync } from 'node:zlib';
import { build } from 'vite';
import { ensureChromium } from '../../../scripts/setup/chromium.mjs';
import { fillTree } from './fillTree.mjs';
import { exportProfile } from './profile.mjs';
import { readTree } from './readTree.mjs';

const ROOM = '#room=kept&servers=1&key=AAECAwQFBgcICQoLDA0ODw';
const [release, name] = process.argv.slice(2);
const kept = join(import.meta.dirname, name);
const program = join(resolve(release), 'dist/node/tabkeeper.js');
const write = (file, text) => writeFileSync(join(kept, file), `${text}\n`);

/** The release's program, once it has printed `ready`; answers what that found. */
async function started(args, ready) {
  const server = spawn(process.execPath, [program, ...args], { cwd: kept });
  let output = '';
  for await (const chunk of server.stdout.iterator({ destroyOnReturn: false })) {
    output += chunk;
    const found = ready.exec(output);
    if (found) return { server, found };
  }
  throw new Error(output);
}

async function recordDirectory() {
  const settings = ['tickTime=2000', 'dataDir=directory', 'clientPort=22181', 'snapCount=20'];
  write('zoo.cfg', [...settings, 'preAllocSize=4', 'extendedTypesEnabled=true'].join('\n'));
  const { connect } = await import(pathToFileURL(join(resolve(release), 'dist/node/client.js')));
  const { server } = await started(['server', 'zoo.cfg'], /serves clients/i);
  const zk = await connect('127.0.0.1:22181', { sessionTimeoutMs: 40_000 });
  await fillTree(zk);
  await zk.create('/app/hour', 'goes after an hour without children', {
    mode: 5,
    ttlMs: 3_600_000,
  });
  await zk.create('/app/mine', null, { mode: 1 });
  write('directory.json', await readTree(zk));
  // The server goes first: its last session stays open in the data, with the ephemeral node.
  server.kill('SIGKILL');
}

async function recordProfile() {
  const { server, found } = await started(['--port', '0'], /http:\S+/);
  const executablePath = await ensureChromium();
  const browser = await chromium.launch({ args: ['--no-sandbox'], executablePath });
  const context = await browser.newContext();
  const tab = await context.newPage();
  await tab.goto(`${found[0]}${ROOM}`);
  await tab.waitForFunction(() => window.tabkeeper?.status().serving, null, { timeout: 120_000 });
  await tab.evaluate(`(${fillTree})(window.tabkeeper.client)`);
  const tree = await tab.evaluate(`(${readTree})(window.tabkeeper.client)`);
  await tab
    .getByRole('button', { name: 'Light / dark', includeHidden: true })
    .dispatchEvent('click');
  await tab.close({ runBeforeUnload: true });
  const blank = await context.newPage();
  await blank.route('**/blank', (route) => route.fulfill({ contentType: 'text/html', body: '' }));
  await blank.goto(`${found[0]}blank`);
  const profile = await blank.evaluate(exportProfile);
  write(
    'profile.json',
    JSON.stringify({ link: ROOM, ...profile, tree: JSON.parse(tree) }, null, 1),
  );
  await browser.close();
  server.kill();
}

/** `disk.js`: a tab's disk as this release opens it, so that tests see what it makes of later data. */
async function recordDisk() {
  const entry = [
    'src/platform/browser/disk/indexedDbDisk.ts',
    'src/platform/browser/indexedDbDisk.ts',
  ]
    .map((file) => join(resolve(release), file))
    .find(existsSync);
  await build({
    configFile: false,
    root: resolve(release),
    publicDir: false,
    logLevel: 'warn',
    build: {
      outDir: kept,
      emptyOutDir: false,
      minify: false,
      lib: { entry, formats: ['es'], fileName: 'disk' },
      rolldownOptions: { external: ['idb-keyval'] },
    },
  });
}

/** `app.json.br`: the text of each file of its pages, for a test that opens later data with them. */
function recordPages() {
  const pages = join(resolve(release), 'dist/app');
  const files = readdirSync(pages, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(pages, join(entry.parentPath, entry.name)).replaceAll('\\', '/'));
  const texts = files.sort().map((file) => [file, readFileSync(join(pages, file), 'utf8')]);
  const json = JSON.stringify(Object.fromEntries(texts));
  writeFileSync(join(kept, 'app.json.br'), brotliCompressSync(json));
}

rmSync(kept, { recursive: true, force: true });
mkdirSync(kept, { recursive: true });
await recordDirectory();
await recordProfile();
await recordDisk();
recordPages();
// The client would look for its server for ever.
process.exit();
