/**
 * `npm run suite`: runs tiers or suites of `suites.mjs`. A failing suite does not stop the others. Ends by printing the durations,
 * the failures and `N passed, N failed`.
 */
import { spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { appendFileSync, existsSync, mkdirSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { ensureChromium } from '../setup/chromium.mjs';
import { ensureDependencies } from '../setup/dependencies.mjs';
import { describePlan, progressFile, showProgress } from './progress.mjs';
import { SUITES, TIERS } from './suites.mjs';
import { printSummary, reportFile, resultOf, saveResults, summaryFile } from './testResults.mjs';

function describeSuite({ name, purpose, tiers }) {
  const names = Object.entries(tiers)
    .filter(([tier]) => tier !== 'check')
    .map(([tier, args]) => (tier === 'gate' && args.length > 0 ? 'gate*' : tier));
  return `  ${name.padEnd(13)}${names.join(' ').padEnd(19)}${purpose}`;
}

const HELP = `npm run suite -- <suite> [arguments of its command]
npm run suite -- <suite or tier>,<suite or tier>...

Suites, with their tiers (* runs a part of it):
${SUITES.map(describeSuite).join('\n')}

Tiers:
${Object.entries(TIERS)
  .map(([tier, { command }]) => `  ${tier.padEnd(13)}${command}`)
  .join('\n')}`;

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

/** Resolves to the exit status and the output, which also goes to `logFile` as it arrives. Without one, it goes to the terminal. */
function prepareAndRun({ needs, command }, env, logFile) {
  const child = spawn(process.execPath, ['scripts/prepare.mjs', ...needs, '--', ...command], {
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

async function runSuite(suite, env, isAlone) {
  const { name } = suite;
  const report = reportFile(name);
  const logFile = report.replace(/json$/, 'log');
  for (const file of [report, logFile, progressFile(report)]) rmSync(file, { force: true });
  const startMs = performance.now();
  console.log(`== ${name}: started`);
  const { status, output } = await prepareAndRun(
    suite,
    { ...env, TEST_REPORT: report },
    isAlone ? undefined : logFile,
  );
  // A suite that is skipped writes a report too.
  const isByStatus = suite.isOneTest && !existsSync(report);
  const durationMs = performance.now() - startMs;
  const result = resultOf({
    script: name,
    status,
    output,
    durationMs,
    report: isByStatus ? undefined : report,
  });
  const seconds = (durationMs / 1000).toFixed(1);
  console.log(
    result.failed > 0 ? `${output}== ${name}: FAILED, ${seconds} s` : `== ${name}: ${seconds} s`,
  );
  return result;
}

/** Runs the suites side by side, one per core. */
async function runStage(stage, env) {
  const queue = [...stage];
  const results = [];
  const isAlone = stage.length === 1;
  const running = new Map();
  const work = async () => {
    while (queue.length > 0) {
      const suite = queue.shift();
      running.set(suite.name, reportFile(suite.name));
      results.push(await runSuite(suite, env, isAlone));
      running.delete(suite.name);
    }
  };
  // A suite that runs alone writes to the terminal itself.
  const stopProgress = isAlone ? null : showProgress(running);
  await Promise.all(Array.from({ length: availableParallelism() }, work));
  stopProgress?.();
  return results;
}

const withArguments = (suite, args) => ({ ...suite, command: [...suite.command, ...args] });

function stagesOfTier(tier) {
  const stages = [];
  for (const suite of SUITES.filter(({ tiers }) => Object.hasOwn(tiers, tier))) {
    if (suite.isAlone || stages.at(-1)?.[0].isAlone !== false) stages.push([]);
    stages.at(-1).push(withArguments(suite, suite.tiers[tier]));
  }
  return stages;
}

/** A suite that is named runs as in `npm run test:all`. */
function stagesOf(name, args) {
  if (Object.hasOwn(TIERS, name)) return stagesOfTier(name);
  const suite = SUITES.find((one) => one.name === name);
  return [[withArguments(suite, [...(suite.tiers.all ?? []), ...args])]];
}

function refuse(message) {
  console.error(`${message}\n\n${HELP}`);
  process.exit(2);
}

const [list = '--help', ...args] = process.argv.slice(2);
if (list === '--help') {
  console.log(HELP);
  process.exit(0);
}
const names = list.split(',');
const isSuite = (name) => SUITES.some((suite) => suite.name === name);
const unknown = names.find((name) => !isSuite(name) && !Object.hasOwn(TIERS, name));
if (unknown !== undefined) refuse(`There is no suite or tier named "${unknown}".`);
if (args.length > 0 && !isSuite(list)) {
  refuse(`Only a single suite takes arguments, so "${args.join(' ')}" cannot follow ${list}.`);
}

for (const tier of names.filter((name) => Object.hasOwn(TIERS, name))) {
  console.log(describePlan(TIERS[tier], stagesOfTier(tier).flat()));
}
mkdirSync('test-results', { recursive: true });
for (const name of names) rmSync(summaryFile(name), { force: true });
ensureDependencies();
// Done once here, so that parallel suites do not each install it.
const suites = names.flatMap((name) => stagesOf(name, args)).flat();
if (suites.some(({ needs }) => needs.includes('chromium'))) {
  process.env.CHROMIUM_PATH = await ensureChromium();
}

for (const name of names) {
  const env = name === 'release' ? releaseEnvironment() : {};
  const results = [];
  for (const stage of stagesOf(name, args)) results.push(...(await runStage(stage, env)));
  saveResults(name, results);
}
process.exitCode = printSummary(names);
