/** A recent `superseded-1` folder of release baacdfc outlasts a start, and opens intact. Never change its data. */

import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'tabkeeper/client';
import { readStoredTree, withQuorum } from './servers.mjs';

const data = join(import.meta.dirname, 'data');
const installed = createRequire(import.meta.url).resolve('tabkeeper/package.json');
const program = join(installed, '../bin/tabkeeper.js');
const root = mkdtempSync(join(tmpdir(), 'tabkeeper-released-'));
const dataDir = join(root, 'server-1');
const { tree } = JSON.parse(readFileSync(join(data, 'superseded.json'), 'utf8'));
const readServedTree = () => withQuorum({ program, connect, root }, readStoredTree);

try {
  cpSync(join(data, 'server-1'), dataDir, { recursive: true });
  assert.notDeepEqual(await readServedTree(), tree);

  // The way back that the manual of 1.3.0 describes.
  for (const id of [1, 2]) rmSync(join(root, `server-${id}/version-2`), { recursive: true });
  cpSync(join(dataDir, 'superseded-1/version-2'), join(dataDir, 'version-2'), { recursive: true });
  assert.deepEqual(await readServedTree(), tree);
} finally {
  rmSync(root, { recursive: true, force: true });
}
