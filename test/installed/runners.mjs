/** Runs the manual's `simulate()` example in each test runner. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, rmSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { run } from '../../scripts/setup/programs.mjs';

const LIMIT_MS = 120_000;
/** Installed only for this test, because it would double the size of a clone's dependencies. */
const JEST = 'jest@30';

/** The example has a bug, so its test must fail. So must the second test. The third must pass. */
function testFile(project, imports, useFakeTimers) {
  const page = readFileSync(join(project, 'docs/simulate.md'), 'utf8');
  const example = /```js\nimport \{ simulate \}.*\n([^]*?)```/.exec(page)?.[1];
  if (example === undefined) throw new Error('docs/simulate.md has no example of simulate()');
  return `${imports}
test('the example', async () => {
${example}});
test('a forgotten await', () =>
  simulate(({ admin }) => admin((zk) => void zk.delete('/missing'))));
test('fake timers', async (${useFakeTimers.includes('mock') ? 'context' : ''}) => {
  ${useFakeTimers};
  const before = setTimeout;
  const { text } = await simulate(() => new Promise((resolve) => setTimeout(resolve, 60000)), { runs: 2 });
  console.log(text, setTimeout === before ? 'Timers restored.' : 'Timers lost.');
});
`;
}

function expectOutput(scratch, file, code, args, counts) {
  const cwd = join(scratch, 'runners', file.split('.')[0]);
  mkdirSync(cwd, { recursive: true });
  writeFileSync(join(cwd, file), code);
  const { stdout, stderr } = spawnSync(process.execPath, args, {
    cwd,
    encoding: 'utf8',
    timeout: LIMIT_MS,
  });
  const output = stripVTControlCharacters(stdout + stderr);
  const line = code.split('\n').findIndex((text) => text.includes('const submit')) + 1;
  for (const expected of [
    'connection breaks before the reply arrives',
    `(${file}:${line})`,
    "{ replay: 'v1 seed 1; lostReply",
    'Unhandled promise rejection: NoNode for /missing',
    'No failure in 2 runs. No fault was injected. Timers restored.',
    counts,
  ]) {
    if (!output.includes(expected))
      throw new Error(`${file} did not print "${expected}":\n${output}`);
  }
  const films = join(cwd, 'tabkeeper-films');
  if (!existsSync(films) || readdirSync(films).length !== 2)
    throw new Error(`${file} did not save two films`);
  // Other runners in this project would take the file for one of their tests.
  rmSync(cwd, { recursive: true });
}

const IMPORT = "import { simulate } from 'tabkeeper/testing';";

export function simulateInNodeTest(project, scratch) {
  const imports = `import { test } from 'node:test';\n${IMPORT}`;
  const code = testFile(project, imports, 'context.mock.timers.enable()');
  expectOutput(
    scratch,
    'node.test.mjs',
    code,
    ['--test', '--test-reporter=tap'],
    '# pass 1\n# fail 2',
  );
}

export function simulateInVitest(project, scratch) {
  const code = testFile(project, IMPORT, 'vi.useFakeTimers()');
  const args = [
    join(project, 'node_modules/vitest/vitest.mjs'),
    'run',
    '--globals',
    `--testTimeout=${LIMIT_MS}`,
  ];
  expectOutput(scratch, 'vitest.test.mjs', code, args, '2 failed | 1 passed');
}

export function simulateInJest(project, scratch) {
  const prefix = join(scratch, 'jest');
  mkdirSync(prefix);
  run('npm', ['install', '--prefix', prefix, '--ignore-scripts', '--no-audit', '--no-fund', JEST], {
    cwd: prefix,
  });
  const code = testFile(
    project,
    "const { simulate } = require('tabkeeper/testing');",
    'jest.useFakeTimers()',
  );
  const args = [
    join(prefix, 'node_modules/jest/bin/jest.js'),
    '--rootDir',
    '.',
    `--testTimeout=${LIMIT_MS}`,
  ];
  expectOutput(scratch, 'jest.test.js', code, args, '2 failed, 1 passed');
}
