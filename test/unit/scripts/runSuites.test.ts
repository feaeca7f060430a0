/** Runs `scripts/suites/runSuites.mjs` in a temporary project whose npm scripts are stand-ins. */

import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { scripts } from '../../../package.json';

/** Replaces npm. Logs the script's name, writes a passing report, and fails for the names in `FAIL`. */
const FAKE_NPM = `
  const script = process.argv[3];
  const { FAIL, TEST_REPORT } = process.env;
  console.log('output of ' + script);
  if (process.env.TEST_SEED) console.log('with a fresh seed');
  if (FAIL.split(',').includes(script)) process.exit(1);
  if (script.startsWith('test:')) {
    const fs = require('node:fs');
    const file = (name, duration) => ({ file: name, specs: [{ ok: true, tests: [{ results: [{ duration }] }] }] });
    const suites = [file('short.spec.ts', 1500), file('long.spec.ts', 61000)];
    const report = { stats: { expected: 10, flaky: 0, unexpected: 0, skipped: 0 }, errors: [], suites };
    fs.mkdirSync('test-results', { recursive: true });
    fs.writeFileSync(TEST_REPORT, JSON.stringify(report));
  }`;

function createProject() {
  const cwd = mkdtempSync(join(tmpdir(), 'tabkeeper suites '));
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
  mkdirSync(join(cwd, 'node_modules'));
  for (const [file, text] of Object.entries({
    'package.json': JSON.stringify({ scripts }),
    'package-lock.json': '{ "packages": {} }',
    'node_modules/.package-lock.json': '{ "packages": {} }',
    'npm-cli.js': FAKE_NPM,
  })) {
    writeFileSync(join(cwd, file), text);
  }
  const run = (script: string, groups: readonly string[], failing = '') =>
    spawnSync(process.execPath, [resolve('scripts/suites', script), ...groups], {
      cwd,
      encoding: 'utf8',
      env: {
        npm_execpath: join(cwd, 'npm-cli.js'),
        CHROMIUM_PATH: process.execPath,
        FAIL: failing,
      },
    });
  return Object.assign(run, { cwd });
}

const scriptsIn = (stdout: string): string[] =>
  [...stdout.matchAll(/^== (.+): [\d.]+ s$/gm)].map(([, name = '']) => name);

test('CI runs nothing twice, and the release tests run every other suite', () => {
  const run = createProject();
  const { status, stdout } = run('runSuites.mjs', ['quick', 'slow']);
  const inCI = scriptsIn(stdout);
  expect(inCI).toEqual([...new Set(inCI)]);
  expect(stdout).toMatch(/\n\d+ passed, 0 failed\n$/);
  expect(status).toBe(0);

  const release = run('runSuites.mjs', ['release']).stdout;
  const ran = [...inCI, ...scriptsIn(release)];
  const suites = Object.keys(scripts).filter((name) => /^(?:check|test):/.test(name));
  expect(ran.filter((name) => !(name in scripts))).toEqual([]);
  expect(suites.filter((name) => !ran.includes(name))).toEqual([
    'test:all',
    'test:release',
    'test:browser',
    'test:browser:busy',
  ]);
  // Only a failing script's output is sure to be printed.
  const outputs = ['slow', 'release'].map(
    (group) => run('runSuites.mjs', [group], 'test:interop').stdout,
  );
  expect(outputs.map((output) => output.includes('with a fresh seed'))).toEqual([false, true]);
});

test('a suite that opens rooms without retries has the machine to itself', () => {
  const { stdout } = createProject()('runSuites.mjs', ['slow']);
  const running = new Set<string>();
  const overlapping = new Set<string>();
  for (const [, name = '', state] of stdout.matchAll(/^== (.+): (started|[\d.]+ s)$/gm)) {
    if (state === 'started') running.add(name);
    else running.delete(name);
    if (running.size > 1) running.forEach((each) => overlapping.add(each));
  }
  expect(scriptsIn(stdout).filter((name) => !overlapping.has(name))).toEqual(
    expect.arrayContaining(['test:durability', 'test:network', 'test:released', 'test:package']),
  );
});

test('it continues after a failure and repeats every failure at the end', () => {
  const { status, stdout } = createProject()('runSuites.mjs', ['quick'], 'check:lint,test:memory');
  expect(scriptsIn(stdout)).toContain('check:format');
  expect(stdout).not.toContain('output of check:format');
  expect(stdout).toContain('Failed: check:lint: exit status 1\noutput of check:lint');
  expect(stdout).toContain('Failed: test:memory: exit status 1 and no readable report');
  expect(stdout).toMatch(/\n\d+ passed, 2 failed\n$/);
  expect(status).toBe(1);
});

test('the summary fails if a group did not finish', () => {
  const run = createProject();
  expect(run('runSuites.mjs', ['check']).status).toBe(0);
  const { status, stdout } = run('testSummary.mjs', ['check', 'slow']);
  expect(stdout).toMatch(/the slow suites did not finish\n\n[1-9]\d* passed, 1 failed\n$/);
  expect(status).toBe(1);
});

test('the summary names the slow files, and a file keeps the durations of all', () => {
  const run = createProject();
  const { stdout } = run('runSuites.mjs', ['test:rooms']);
  expect(stdout).toMatch(/ s  test:rooms\n +61\.0 s    long\.spec\.ts\ntest-results/);
  expect(readFileSync(join(run.cwd, 'test-results/durations.txt'), 'utf8')).toMatch(
    /^ +[\d.]+ s  test:rooms\n +61\.0 s    long\.spec\.ts\n +1\.5 s    short\.spec\.ts\n$/,
  );
});

test('the parallel jobs on GitHub run each slow script once', () => {
  const run = createProject();
  const workflow = readFileSync('.github/workflows/test.yml', 'utf8');
  const named = (workflow.match(/(?<=^ +scripts: ).+/gm) ?? []).flatMap((line) => line.split(' '));
  // Each script builds what it needs.
  const inJobs = ['build:tests', ...scriptsIn(run('runSuites.mjs', named).stdout)];
  expect(inJobs.sort()).toEqual(scriptsIn(run('runSuites.mjs', ['slow']).stdout).sort());
});
