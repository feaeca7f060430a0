/**
 * A data directory that release 0.1.0-1 has written opens whole, by the `zoo.cfg` it was written with: every node with its
 * stat, the ephemeral one of a session that was open too. Runs in a project that has the package.
 */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'tabkeeper/client';
import { readTree } from './readTree.mjs';

const KEPT = join(import.meta.dirname, '0.1.0-1');
const installed = createRequire(import.meta.url).resolve('tabkeeper/package.json');

const freePort = () =>
  new Promise((resolve) => {
    const server = createServer().listen(0, '127.0.0.1', () => {
      const { port } = server.address();
      server.close(() => resolve(port));
    });
  });

const folder = mkdtempSync(join(tmpdir(), 'tabkeeper-released-'));
cpSync(KEPT, folder, { recursive: true });
const port = await freePort();
const settings = readFileSync(join(KEPT, 'zoo.cfg'), 'utf8');
writeFileSync(join(folder, 'zoo.cfg'), settings.replace(/clientPort=\d+/, `clientPort=${port}`));
const program = join(installed, '../bin/tabkeeper.js');
const server = spawn(process.execPath, [program, 'server', 'zoo.cfg'], {
  cwd: folder,
  stdio: ['ignore', process.stderr, 'inherit'],
});
try {
  const zk = await connect(`127.0.0.1:${port}`);
  const tree = JSON.parse(await readTree(zk));
  assert.deepEqual(tree, JSON.parse(readFileSync(join(KEPT, 'directory.json'), 'utf8')));
  await zk.setData('/app', 'written by a later version');
  await zk.close();
} finally {
  server.kill();
  rmSync(folder, { recursive: true, force: true });
}
