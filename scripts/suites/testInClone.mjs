/**
 * `npm run suite -- unit-slow`: runs the slow unit tests in an unbuilt copy of the sources, under a path with a space. They include
 * those that start processes and builds. Arguments go to Vitest.
 */
import { mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { copySources } from './copySources.mjs';
import { runVisibly } from '../setup/programs.mjs';

const scratch = realpathSync.native(mkdtempSync(join(tmpdir(), 'tabkeeper-clone-')));
const cwd = join(scratch, 'My Projects', 'tabkeeper');
try {
  copySources('.', cwd);
  symlinkSync(resolve('node_modules'), join(cwd, 'node_modules'), 'junction');
  const args = ['run', '--project', 'unit-slow*', ...process.argv.slice(2)];
  process.exitCode = runVisibly('vitest', args, { cwd });
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
