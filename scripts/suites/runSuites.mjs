/**
 * Runs groups of npm scripts, or single scripts of the group `slow`: `node scripts/suites/runSuites.mjs quick test:rooms`. A failing
 * script does not stop the others. Ends by printing the durations, the failures and `N passed, N failed`.
 */
import { spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { ensureChromium } from '../setup/chromium.mjs';
import { ensureDependencies } from '../setup/dependencies.mjs';
import { resolveCommand } from '../setup/programs.mjs';
import { printSummary, reportFile, resultOf, saveResults, summaryFile } from './testResults.mjs';

const { scripts } = JSON.parse(readFileSync('package.json', 'utf8'));
const CHECKS = Object.keys(scripts).filter((name) => name.startsWith('check:'));

/** `npm test` leaves these checks to CI. */
const SLOW_CHECKS = ['check:svelte', 'check:imports', 'check:unused'];

/** A group is a list of stages. The scripts of a stage run in parallel, one per core, so the longest come first. */
const GROUPS = {
  check: [CHECKS],
  quick: [['test:memory', 'test:journey', ...CHECKS.filter((name) => !SLOW_CHECKS.includes(name))]],
  slow: [
    // Built once, so that parallel scripts do not write to the same folders.
    ['build:tests', ...SLOW_CHECKS],
    // These open rooms in tests that are not retried, so they have the machine to themselves.
    ['test:durability'],
    ['test:network'],
    ['test:released'],
    ['test:package'],
    // `test:rooms` spends much of its time waiting for timeouts, so everything that opens no room runs beside it.
    [
      'test:rooms',
      'test:pages',
      'test:clone -- --maxWorkers 2',
      'test:components',
      'test:git-install',
      'sim:rooms -- --seeds 100',
      'test:languages',
      'test:compat',
      'test:size',
    ],
    ['test:interop'],
  ],
  release: [
    ['test:unit'],
    ['sim:mutants', 'sim:rooms -- --seeds 2000 --mutants'],
    ['test:recipes'],
    ['test:interop'],
    ['test:interop-3.8'],
    ['test:third-party', 'test:kafka'],
  ],
};

// So that GitHub can spread the slow scripts over parallel jobs.
const SINGLE_SCRIPTS = Object.fromEntries(
  GROUPS.slow.flat().map((commandLine) => [commandLine.split(' ')[0], [[commandLine]]]),
);
const STAGES = { ...GROUPS, ...SINGLE_SCRIPTS };

/** Makes the suites search fresh seeds, and run in full what they otherwise sample. */
function releaseEnvironment() {
  const { TEST_SEED = String(randomInt(1_000_000, 1_000_000_000)) } = process.env;
  console.log(`To repeat this run, set TEST_SEED=${TEST_SEED}.`);
  return {
    TEST_SEED,
    TEST_FULL: '1',
    TABKEEPER_DIFFERENTIAL_SEED: TEST_SEED,
    KAZOO_TESTS: 'all',
    CURATOR_TESTS: 'all',
  };
}

/** Every other script must write a JSON report to `TEST_REPORT`. Without one, these count as one test each. */
const REPORT_IS_OPTIONAL = [
  'build:tests',
  'sim:mutants',
  'sim:rooms',
  ...CHECKS,
  'test:compat',
  'test:size',
  'test:package',
  'test:recipes',
  'test:languages',
  'test:git-install',
];

/** Resolves to the exit status and the output, which also goes to `logFile` as it arrives. Without one, it goes to the terminal. */
function npmRun(args, env, logFile) {
  const child = spawn(...resolveCommand('npm', ['run', ...args]), {
    env: { ...process.env, ...env },
    stdio: logFile === undefined ? 'inherit' : ['ignore', 'pipe', 'pipe'],
  });
  const chunks = [];
  for (const stream of [child.stdout, child.stderr]) {
    stream?.on('data', (chunk) => {
      chunks.push(chunk);
      appendFileSync(logFile, chunk);
    });
  }
  return new Promise((resolve) => {
    child.on('error', (error) => resolve({ status: 1, output: `${error.message}\n` }));
    child.on('close', (status) =>
      resolve({ status: status ?? 1, output: Buffer.concat(chunks).toString() }),
    );
  });
}

async function runScript(commandLine, env, isAlone) {
  const [script, ...args] = commandLine.split(' ');
  const report = reportFile(script);
  const logFile = report.replace(/json$/, 'log');
  for (const file of [report, logFile]) rmSync(file, { force: true });
  const startMs = performance.now();
  console.log(`== ${script}: started`);
  const { status, output } = await npmRun(
    [script, ...args],
    { ...env, TEST_REPORT: report },
    isAlone ? undefined : logFile,
  );
  const isByStatus = REPORT_IS_OPTIONAL.includes(script) && !existsSync(report);
  const durationMs = performance.now() - startMs;
  const result = resultOf({
    script,
    status,
    output,
    durationMs,
    report: isByStatus ? undefined : report,
  });
  const seconds = (durationMs / 1000).toFixed(1);
  console.log(
    result.failed > 0
      ? `${output}== ${script}: FAILED, ${seconds} s`
      : `== ${script}: ${seconds} s`,
  );
  return result;
}

async function runStage(stage, env) {
  const queue = [...stage];
  const results = [];
  const work = async () => {
    while (queue.length > 0) results.push(await runScript(queue.shift(), env, stage.length === 1));
  };
  await Promise.all(Array.from({ length: availableParallelism() }, work));
  return results;
}

const groups = process.argv.slice(2);
if (groups.length === 0 || !groups.every((group) => Object.hasOwn(STAGES, group))) {
  console.error(
    `Expected any of ${Object.keys(STAGES).join(', ')}, but got "${groups.join(' ')}".`,
  );
  process.exit(2);
}

mkdirSync('test-results', { recursive: true });
for (const group of groups) rmSync(summaryFile(group), { force: true });
ensureDependencies();
// Done once here, so that parallel scripts do not each install it.
if (groups.some((group) => group !== 'check')) process.env.CHROMIUM_PATH = await ensureChromium();

for (const group of groups) {
  const env = group === 'release' ? releaseEnvironment() : {};
  const results = [];
  for (const stage of STAGES[group]) results.push(...(await runStage(stage, env)));
  saveResults(group, results);
}
process.exitCode = printSummary(groups);
