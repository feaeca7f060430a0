/** The `join` folders that 0.1.0-2 and 0.1.0-3 wrote open intact. Never change their data. */

import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'tabkeeper/client';
import { withJoinedRoom } from './helpers.mjs';
import { readTree } from './readTree.mjs';

const installed = createRequire(import.meta.url).resolve('tabkeeper/package.json');
const program = join(installed, '../bin/tabkeeper.js');

/** A bridge shows its own ports in this znode. */
const isStored = ({ path }) => path !== '/zookeeper/config';

for (const release of ['0.1.0-2', '0.1.0-3']) {
  const data = join(import.meta.dirname, release, 'data');
  const { fragment, tree } = JSON.parse(readFileSync(join(data, 'join.json'), 'utf8'));
  const folder = mkdtempSync(join(tmpdir(), 'tabkeeper-released-'));
  try {
    cpSync(join(data, 'join'), folder, { recursive: true });
    await withJoinedRoom({ program, connect, fragment, folder }, async (zk) => {
      assert.deepEqual(JSON.parse(await readTree(zk)).filter(isStored), tree.filter(isStored));
      await zk.setData('/app', 'written by a later version');
    });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
