/** Runs `scripts/suites/runSuites.mjs` in a temporary project whose suites are stand-ins. */

import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { scripts } from '../../../package.json';
import { SUITES } from '../../../scripts/suites/suites.mjs';

/** Replaces `prepare.mjs`. Logs the suite's command, writes a passing report, and fails for the suites in `FAIL`. */
const FAKE_PREPARE = `
  import { appendFileSync, writeFileSync } from 'node:fs';
  import { basename } from 'node:path';
  const { FAIL, INTERRUPT, TEST_REPORT, TEST_SEED } = process.env;
  const suite = basename(TEST_REPORT, '.report.json');
  const command = process.argv.slice(process.argv.indexOf('--') + 1).join(' ');
  appendFileSync('commands', JSON.stringify([suite, command]) + '\\n');
  console.log('\\x1b[32moutput\\x1b[39m of ' + suite);
  if (TEST_SEED) console.log('with a fresh seed');
  if (process.env.TEST_UNATTENDED) console.log('with a retry');
  if (INTERRUPT === suite) for (const pid of [process.ppid, process.pid]) process.kill(pid, 'SIGINT');
  if (FAIL.split(',').includes(suite)) process.exit(1);
  if (/^(vitest|playwright) |testInClone|runReleased/.test(command)) {
    const report = { stats: { expected: 10, flaky: 0, unexpected: 0, skipped: 0 }, errors: [], suites: [] };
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
  const run = (script: string, args: readonly string[], failing = '', env = {}) => {
    writeFileSync(join(cwd, 'commands'), '');
    const result = spawnSync(process.execPath, [resolve('scripts/suites', script), ...args], {
      cwd,
      encoding: 'utf8',
      env: { CHROMIUM_PATH: process.execPath, FAIL: failing, ...env },
    });
    const lines = readFileSync(join(cwd, 'commands'), 'utf8').match(/.+/g) ?? [];
    const commands: Record<string, string> = Object.fromEntries(
      lines.map((line) => JSON.parse(line)),
    );
    return { ...result, commands };
  };
  /** Runs what this script of `package.json` does. */
  const npmRun = (name: keyof typeof scripts, failing = '', env = {}) =>
    run('runSuites.mjs', scripts[name].split(' ').slice(-1), failing, env);
  return Object.assign(run, { cwd, npmRun });
}

const rerunList = (stdout: string): string =>
  /^To run these again: npm run suite -- (.+)$/m.exec(stdout)?.[1] ?? '';

const suitesIn = (stdout: string): string[] =>
  [...stdout.matchAll(/^== (.+): [\d.]+ s$/gm)].map(([, name = '']) => name);

test('test:all runs nothing twice, and the weekly job runs every other suite', () => {
  const run = createProject();
  const { status, stdout } = run.npmRun('test:all');
  const inAll = suitesIn(stdout);
  expect(inAll).toEqual([...new Set(inAll)]);
  expect(stdout).toMatch(/\n\d+ passed, 0 failed\n$/);
  expect(status).toBe(0);

  const weekly = /npm run suite -- (\S+)/.exec(
    readFileSync('.github/workflows/release.yml', 'utf8'),
  )?.[1];
  const ran = [...inAll, ...suitesIn(run('runSuites.mjs', [weekly ?? '']).stdout)];
  expect(SUITES.map(({ name }) => name).filter((name) => !ran.includes(name))).toEqual([
    'browser',
    'busy',
  ]);
  const outputs = ['all', 'release'].map((tier) => run('runSuites.mjs', [tier]).stdout);
  expect(outputs.map((output) => output.includes('with a fresh seed'))).toEqual([false, true]);
});

// Node would take it for a manifest, and a test that runs a program in `test-results` could not import `tabkeeper`.
test('the report of the suite package is not named package.json', () => {
  const run = createProject();
  run('runSuites.mjs', ['package']);
  const files = readdirSync(join(run.cwd, 'test-results'));
  expect(files).not.toContain('package.json');
  expect(files).toContain('package.report.json');
});

test('test:all retries as CI does, but a single spec is not retried', () => {
  const run = createProject();
  expect(run.npmRun('test:all').stdout).toContain('[rooms] with a retry');
  for (const args of [['rooms', '--headed'], ['browser'], ['busy']])
    expect(run('runSuites.mjs', args).stdout).not.toContain('with a retry');
});

test('the gate runs every check, and only parts of what test:all runs', () => {
  const run = createProject();
  const all = run.npmRun('test:all').commands;
  const gate = run('runSuites.mjs', ['quick,gate']).commands;
  expect(gate).toMatchObject(run.npmRun('check').commands);
  for (const [name, command] of Object.entries(gate)) expect(command).toContain(all[name]);
  expect(gate['rooms']).toBe(`${all['rooms']} --grep @gate`);
});

test('npm test first says what it runs, and shows the output of each suite', () => {
  const { stdout, commands } = createProject().npmRun('test');
  const ran = SUITES.map(({ name }) => name).filter((name) => name in commands);
  expect(stdout.split('\n')[0]).toBe(`Suites: ${ran.join(', ')}`);
  for (const name of ran) expect(stdout).toContain(`[${name}] output of ${name}\n`);
});

test('npm test ends with the count, time and purpose of each suite', () => {
  const { stdout } = createProject().npmRun('test', 'lint', { CHROMIUM_PATH: 'missing' });
  const row = (name: string, ...cells: unknown[]) => [
    name,
    ...cells,
    SUITES.find((suite) => suite.name === name)?.purpose,
  ];
  const time = expect.stringMatching(/^\d+\.\d s$/);
  const lines = stdout.trimEnd().split('\n').slice(-8);
  expect(lines.map((line) => line.split(/ {2,}/))).toEqual([
    row('unit-fast', '10 passed', time),
    row('journey', 'not run'),
    row('lint', '1 of 1 FAILED', time),
    row('types', '1 passed', time),
    row('core', '1 passed', time),
    row('tsc', '1 passed', time),
    [''],
    ['13 passed, 2 failed'],
  ]);
});

test.each(['quick', 'lint'])('%s writes no colour codes into a pipe', (name) => {
  const { stdout } = createProject()('runSuites.mjs', [name], 'lint');
  expect(stdout).toContain('output of lint');
  expect(stdout).not.toContain('\x1b');
});

test('a release searches 300 rooms, and runs no mutants', () => {
  const { commands } = createProject().npmRun('test:release');
  expect(commands['sim-rooms']).toMatch(/--seeds 300$/);
  expect(Object.values(commands).join()).not.toMatch(/mutants/i);
});

test.each([
  ['npm', []],
  ['pnpm', ['--']],
])('%s test with arguments runs only the matching unit tests', (_, separator) => {
  const args = ['quick', ...separator, 'election', '-t', 'a tie'];
  const { commands, stdout } = createProject()('runSuites.mjs', args, 'unit');
  expect(commands).toEqual({ unit: 'vitest run --project unit* election -t a tie' });
  expect(rerunList(stdout)).toBe('unit election -t "a tie"');
});

test('without Chromium, npm test runs everything else, and then fails with advice', () => {
  const run = createProject();
  const others = run.npmRun('test').commands;
  delete others['journey'];
  const { status, stdout, commands } = run.npmRun('test', '', { CHROMIUM_PATH: 'missing' });
  expect([status, commands]).toEqual([1, others]);
  expect(stdout).toMatch(/^Not run: journey\. .+\nTo get a browser, run npx playwright install/m);
  expect(stdout).toMatch(/\n\d+ passed, 1 failed\n$/);
});

test.each([
  ['quick,all', ['lint', 'rooms', 'sim-rooms']],
  ['gate', ['rooms', 'size']],
  ['release', ['sim-rooms', 'interop']],
  ['weekly', ['sim-rooms']],
])('%s ends with a command that repeats exactly the failed suites', (tiers, failing) => {
  const run = createProject();
  const first = run('runSuites.mjs', [tiers], failing.join());
  const again = run('runSuites.mjs', [rerunList(first.stdout)]);
  expect(Object.entries(again.commands)).toEqual(
    failing.map((name) => [name, first.commands[name]]),
  );
  expect(again.stdout.includes('with a fresh seed')).toBe(['release', 'weekly'].includes(tiers));
  expect([again.status, rerunList(again.stdout)]).toEqual([0, '']);
});

// Windows has no signal that a process can send in place of Ctrl+C.
test.skipIf(process.platform === 'win32')(
  'after Ctrl+C, no suite starts, and the command also names the unfinished ones',
  () => {
    const run = createProject();
    const all = Object.keys(run.npmRun('test:all').commands);
    const { status, stdout, commands } = run.npmRun('test:all', 'lint', { INTERRUPT: 'network' });
    expect([status, Object.keys(commands).at(-1)]).toEqual([130, 'network']);
    expect(rerunList(stdout).split(',').sort()).toEqual(
      ['lint', ...all.slice(all.indexOf('network'))].sort(),
    );
  },
);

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
  expect(suitesIn(stdout)).toContain('core');
  expect(stdout).not.toContain('core.log');
  expect(stdout).toContain('The end of test-results/lint.log:\noutput of lint');
  expect(stdout).toContain('Failed: lint: exit status 1\n');
  expect(stdout).toContain('Failed: unit-fast: exit status 1 and no readable report');
  expect(stdout).toMatch(/\n\d+ passed, 2 failed\n$/);
  expect(status).toBe(1);
});

test('the summary fails if a tier did not finish', () => {
  const run = createProject();
  expect(run('runSuites.mjs', ['check']).status).toBe(0);
  const { status, stdout } = run('testSummary.mjs', ['check', 'gate']);
  expect(stdout).toMatch(
    /the gate suites did not finish\n\n.+ -- gate\n\n(.+\n)+\n[1-9]\d* passed, 1 failed\n$/,
  );
  expect(status).toBe(1);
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
