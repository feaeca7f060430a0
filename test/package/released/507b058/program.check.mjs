/** Runs `program.ts`, as compiled against the installed package, and checks the flag that release 507b058 added. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { run } from '../../compiled/released/507b058/program.js';

await run();

const installed = createRequire(import.meta.url).resolve('tabkeeper/package.json');
const help = spawnSync(
  process.execPath,
  [join(installed, '../bin/tabkeeper.js'), '--tunnel', '--help'],
  {
    encoding: 'utf8',
  },
);
assert.equal(help.status, 0, help.stderr);
assert.match(help.stdout, /--tunnel\b/);
