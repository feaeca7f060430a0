/** Runs `scripts/suites/runSuites.mjs` in a temporary project whose suites are stand-ins. */

import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { scripts } from '../../../package.json';
import { SUITES } from '../../../scripts/suites/suites.mjs';

/** Replaces `prepare.mjs`. Logs the suite's command, writes a passing report, and fails for the suites in `FAIL`. */
const FAKE_PREPARE = `
  import { appendFileSync, writeFileSync } from 'node:fs';
  import { basename } from 'node:path';
  const { FAIL, TEST_REPORT, TEST_SEED } = process.env;
  const suite = basename(TEST_REPORT, '.json');
  const command = process.argv.slice(process.argv.indexOf('--') + 1).join(' ');
  appendFileSync('commands', JSON.stringify([suite, command]) + '\\n');
  console.log('output of ' + suite);
  if (TEST_SEED) console.log('with a fresh seed');
  if (FAIL.split(',').includes(suite)) process.exit(1);
  if (/^(vitest|playwright) |testInClone|released/.test(command)) {
    const file = (name, duration) => ({ file: name, specs: [{ ok: true, tests: [{ results: [{ duration }] }] }] });
    const suites = [file('short.spec.ts', 1500), file('long.spec.ts', 61000)];
    const report = { stats: { expected: 10, flaky: 0, unexpected: 0, skipped: 0 }, errors: [], suites };
    writeFileSync(TEST_REPORT, JSON.stringify(report));
  }`;

function createProject() {
  const cwd = mkdtempSync(join(tmpdir(), 'tabkeeper suites '));
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
  for (const folder of ['node_modules', 'scripts']) mkdirSync(join(cwd, folder));
  for (const [file, text] of Object.entries({
    'package-lock.json': '{ "packages": {} }',
    'node_modules/.package-lock.json': '{ "packages": {} }',
    'scripts/prepare.mjs': FAKE_PREPARE,
  })) {
    writeFileSync(join(cwd, file), text);
  }
  const run = (script: string, args: readonly string[], failing = '') => {
    writeFileSync(join(cwd, 'commands'), '');
    const result = spawnSync(process.execPath, [resolve('scripts/suites', script), ...args], {
      cwd,
      encoding: 'utf8',
      env: { CHROMIUM_PATH: process.execPath, FAIL: failing },
    });
    const lines = readFileSync(join(cwd, 'commands'), 'utf8').match(/.+/g) ?? [];
    const commands: Record<string, string> = Object.fromEntries(
      lines.map((line) => JSON.parse(line)),
    );
    return { ...result, commands };
  };
  /** Runs what this script of `package.json` does. */
  const npmRun = (name: keyof typeof scripts, failing = '') =>
    run('runSuites.mjs', scripts[name].split(' ').slice(-1), failing);
  return Object.assign(run, { cwd, npmRun });
}

const suitesIn = (stdout: string): string[] =>
  [...stdout.matchAll(/^== (.+): [\d.]+ s$/gm)].map(([, name = '']) => name);

test('test:all runs nothing twice, and the release tests run every other suite', () => {
  const run = createProject();
  const { status, stdout } = run.npmRun('test:all');
  const inAll = suitesIn(stdout);
  expect(inAll).toEqual([...new Set(inAll)]);
  expect(stdout).toMatch(/\n\d+ passed, 0 failed\n$/);
  expect(status).toBe(0);

  const ran = [...inAll, ...suitesIn(run.npmRun('test:release').stdout)];
  expect(SUITES.map(({ name }) => name).filter((name) => !ran.includes(name))).toEqual([
    'browser',
    'busy',
  ]);
  // Only a failing suite's output is sure to be printed.
  const outputs = ['all', 'release'].map((tier) => run('runSuites.mjs', [tier], 'interop').stdout);
  expect(outputs.map((output) => output.includes('with a fresh seed'))).toEqual([false, true]);
});

test('the gate runs every check, and only parts of what test:all runs', () => {
  const run = createProject();
  const all = run.npmRun('test:all').commands;
  const gate = run('runSuites.mjs', ['quick,gate']).commands;
  expect(gate).toMatchObject(run.npmRun('check').commands);
  for (const [name, command] of Object.entries(gate)) expect(command).toContain(all[name]);
  expect(gate['rooms']).toBe(`${all['rooms']} --grep @gate`);
});

test('npm test first says what it runs, and how long that takes', () => {
  const { stdout, commands } = createProject().npmRun('test');
  const [heading, ...lines] = stdout.slice(0, stdout.indexOf('\n\n== ')).split('\n');
  expect(heading).toMatch(/^npm test: these \d+ suites take about \d+ minutes/);
  const ran = SUITES.filter(({ name }) => name in commands);
  expect(lines.map((line) => line.trim().split(/ {2,}/))).toEqual(
    ran.map(({ name, purpose }) => [name, purpose]),
  );
});

test('a type error fails npm test', () => {
  const { status, commands } = createProject().npmRun('test', 'types');
  expect([status, commands['types']]).toEqual([1, expect.stringMatching(/^svelte-check /)]);
});

test.each(['gate', 'all'])(
  'in the tier %s, a suite that opens rooms without retries has the machine to itself',
  (tier) => {
    const { stdout } = createProject()('runSuites.mjs', [tier]);
    const running = new Set<string>();
    const overlapping = new Set<string>();
    for (const [, name = '', state] of stdout.matchAll(/^== (.+): (started|[\d.]+ s)$/gm)) {
      if (state === 'started') running.add(name);
      else running.delete(name);
      if (running.size > 1) running.forEach((each) => overlapping.add(each));
    }
    const alone = ['durability', 'released', 'package'];
    expect(suitesIn(stdout).filter((name) => !overlapping.has(name))).toEqual(
      expect.arrayContaining(tier === 'all' ? [...alone, 'network', 'examples'] : alone),
    );
  },
);

test('it continues after a failure and repeats every failure at the end', () => {
  const { status, stdout } = createProject()('runSuites.mjs', ['quick'], 'lint,unit-fast');
  expect(suitesIn(stdout)).toContain('format');
  expect(stdout).not.toContain('output of format');
  expect(stdout).toContain('Failed: lint: exit status 1\noutput of lint');
  expect(stdout).toContain('Failed: unit-fast: exit status 1 and no readable report');
  expect(stdout).toMatch(/\n\d+ passed, 2 failed\n$/);
  expect(status).toBe(1);
});

test('the summary fails if a tier did not finish', () => {
  const run = createProject();
  expect(run('runSuites.mjs', ['check']).status).toBe(0);
  const { status, stdout } = run('testSummary.mjs', ['check', 'gate']);
  expect(stdout).toMatch(/the gate suites did not finish\n\n[1-9]\d* passed, 1 failed\n$/);
  expect(status).toBe(1);
});

test('the summary names the slow files, and a file keeps the durations of all', () => {
  const run = createProject();
  const { stdout } = run('runSuites.mjs', ['rooms']);
  expect(stdout).toMatch(/ s  rooms\n +61\.0 s    long\.spec\.ts\ntest-results/);
  expect(readFileSync(join(run.cwd, 'test-results/durations.txt'), 'utf8')).toMatch(
    /^ +[\d.]+ s  rooms\n +61\.0 s    long\.spec\.ts\n +1\.5 s    short\.spec\.ts\n$/,
  );
});

test('--help lists every suite, and a mistyped command runs nothing', () => {
  const run = createProject();
  const { stdout } = run('runSuites.mjs', ['--help']);
  for (const { name, purpose } of SUITES) {
    expect(stdout.split('\n').find((line) => line.startsWith(`  ${name} `))).toContain(purpose);
  }
  for (const args of [['test:rooms'], ['rooms,pagse'], ['gate', 'rooms'], ['rooms,pages', '-x']]) {
    expect(run('runSuites.mjs', args)).toMatchObject({ status: 2, stdout: '' });
  }
});

test('the parallel jobs on GitHub run each suite of test:all once, in full', () => {
  const run = createProject();
  const workflow = readFileSync('.github/workflows/test.yml', 'utf8');
  const inJobs = (workflow.match(/(?<=suites: ')[^']+/g) ?? []).flatMap((line) =>
    Object.values(run('runSuites.mjs', line.split(' ')).commands),
  );
  const { rooms, ...others } = run('runSuites.mjs', ['all']).commands;
  // Each suite builds what it needs.
  delete others['build'];
  const shards = [1, 2, 3].map((shard) => `${rooms} --shard=${shard}/3`);
  expect(inJobs.sort()).toEqual([...Object.values(others), ...shards].sort());
});
