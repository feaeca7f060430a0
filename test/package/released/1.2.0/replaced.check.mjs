/** A `replaced-1` folder of release b16acf6 is never purged or overwritten, and opens intact. Never change its data. */

import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readdirSync, readFileSync, renameSync } from 'node:fs';
import { rmSync, utimesSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'tabkeeper/client';
import { readTree } from '../readTree.mjs';
import { joinEmptyMajority, withStandalone } from './servers.mjs';

const data = join(import.meta.dirname, 'data');
const installed = createRequire(import.meta.url).resolve('tabkeeper/package.json');
const program = join(installed, '../bin/tabkeeper.js');
const root = mkdtempSync(join(tmpdir(), 'tabkeeper-released-'));
const dataDir = join(root, 'server-1');
const replaced = join(dataDir, 'replaced-1');
const { tree } = JSON.parse(readFileSync(join(data, 'replaced.json'), 'utf8'));

try {
  cpSync(join(data, 'server-1'), dataDir, { recursive: true });
  const longAgo = new Date('2001-01-01');
  for (const name of ['.', ...readdirSync(replaced, { recursive: true })]) {
    utimesSync(join(replaced, name), longAgo, longAgo);
  }
  await joinEmptyMajority(program, root);

  // The way back that the manual of 1.2.0 describes.
  renameSync(join(dataDir, 'version-2'), join(root, 'version-2'));
  renameSync(join(replaced, 'version-2'), join(dataDir, 'version-2'));
  assert.deepEqual(JSON.parse(await withStandalone({ program, connect, root }, readTree)), tree);
} finally {
  rmSync(root, { recursive: true, force: true });
}
