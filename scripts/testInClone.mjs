/**
 * `npm run test:clone`: runs the unit tests in an unbuilt copy of the sources, under a path with a space, with
 * fresh seeds. `npm test` uses fixed seeds, because a fresh one may find an old bug that is unrelated to the
 * change under test. The lessons are played with all of their seeds. Arguments go to Vitest.
 */
import { randomInt } from 'node:crypto';
import { mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { copySources } from './copySources.mjs';
import { runVisibly } from './programs.mjs';

const TEST_SEED = process.env.TEST_SEED ?? String(randomInt(2 ** 31));
console.log(`The property tests run with TEST_SEED=${TEST_SEED}.`);

const scratch = realpathSync(mkdtempSync(join(tmpdir(), 'tabkeeper-clone-')));
const cwd = join(scratch, 'My Projects', 'tabkeeper');
try {
  copySources('.', cwd);
  symlinkSync(resolve('node_modules'), join(cwd, 'node_modules'), 'junction');
  process.exitCode = runVisibly('vitest', ['run', '--project', 'unit', ...process.argv.slice(2)], {
    cwd,
    env: {
      ...process.env,
      TEST_SEED,
      SIM_DAYS_AHEAD: '1',
      SIM_FRESH_COUNT: '80',
      LESSON_SEED_DAYS: '1',
    },
  });
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
