/**
 * `npm run suite`: runs tiers or suites of `suites.mjs`. A failing suite does not stop the others. Ends by printing the failures,
 * the command that runs them again, a line for each suite, and `N passed, N failed`.
 */
import { spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { appendFileSync, existsSync, mkdirSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { createInterface } from 'node:readline';
import { stripVTControlCharacters } from 'node:util';
import { ensureChromium } from '../setup/chromium.mjs';
import { ensureDependencies } from '../setup/dependencies.mjs';
import { printLine, showProgress } from './suiteOutput.mjs';
import { SUITES, TIERS } from './suites.mjs';
import {
  printSummary,
  reportFile,
  resultOf,
  saveResults,
  summaryFile,
  unfinishedResult,
} from './testResults.mjs';

/** How much of a failed suite's output the summary repeats. Both test runners print their failures last. */
const TAIL_LINES = 60;
/** How long to wait for the output of a suite that has exited. A process that it leaked would keep the pipe open for ever. */
const DRAIN_MS = 10_000;
const SEARCHING_TIERS = ['release', 'weekly'];
const INTERRUPTED = 'The run was interrupted.';

function describeSuite({ name, purpose, tiers }) {
  const names = Object.entries(tiers)
    .filter(([tier]) => tier !== 'check')
    .map(([tier, args]) => (tier === 'gate' && args.length > 0 ? 'gate*' : tier));
  return `  ${name.padEnd(13)}${names.join(' ').padEnd(20)}${purpose}`;
}

const HELP = `npm run suite -- <suite> [arguments of its command]
npm run suite -- <suite or tier>,<suite or tier>...
npm run suite -- <tier>:<suite>     runs the suite as that tier does

Suites, with their tiers (* runs a part of it):
${SUITES.map(describeSuite).join('\n')}

Tiers:
${Object.entries(TIERS)
  .map(([tier, command]) => `  ${tier.padEnd(13)}${command}`)
  .join('\n')}`;

/** Makes the suites search fresh seeds, and run in full what they otherwise sample. */
function searchEnvironment(tier) {
  const TEST_SEED = (process.env.TEST_SEED ??= String(randomInt(1_000_000, 1_000_000_000)));
  return {
    TEST_SEED,
    TEST_FULL: '1',
    TABKEEPER_DIFFERENTIAL_SEED: TEST_SEED,
    KAZOO_TESTS: 'all',
    CURATOR_TESTS: 'all',
    ...(tier === 'release' && { TEST_ONLY_SEEDED: '1' }),
  };
}

/** Resolves to the exit status. Without `onLine`, the suite writes to the terminal itself. */
async function prepareAndRun({ needs, command }, env, onLine) {
  const child = spawn(process.execPath, ['scripts/prepare.mjs', ...needs, '--', ...command], {
    env: { ...process.env, ...env },
    stdio: onLine === null ? 'inherit' : ['ignore', 'pipe', 'pipe'],
  });
  for (const input of onLine === null ? [] : [child.stdout, child.stderr]) {
    createInterface({ input }).on('line', onLine);
    child.on('exit', () => setTimeout(() => input.destroy(), DRAIN_MS).unref());
  }
  const [status, signal] = await once(child, 'close');
  // Ctrl+C reaches the suite and this process in no fixed order.
  isInterrupted ||= signal === 'SIGINT';
  return status ?? 1;
}

async function runSuite(suite) {
  const { name, needs } = suite;
  if (isInterrupted) return unfinishedResult(INTERRUPTED);
  if (browserProblem && needs.includes('chromium')) return unfinishedResult(browserProblem);
  const [report, logFile] = [reportFile(name), `test-results/${name}.log`];
  for (const file of [report, logFile]) rmSync(file, { force: true });
  const env = { ...suite.env, TEST_REPORT: report };
  // Each would delete the report of the one before.
  if (browserSuiteCount > 1) env.PLAYWRIGHT_HTML_OUTPUT_DIR = `playwright-report/${name}`;
  const isOnlySuite = suites.length === 1;
  const lines = [];
  const onLine = (line) => {
    const plain = stripVTControlCharacters(line);
    lines.push(plain);
    appendFileSync(logFile, `${plain}\n`);
    printLine(isOnlySuite ? line : `[${name}] ${line}`);
  };
  const startMs = performance.now();
  console.log(`== ${name}: started`);
  const status =
    isOnlySuite && process.stdout.isTTY
      ? await prepareAndRun(suite, env, null)
      : await showProgress(name, prepareAndRun(suite, env, onLine));
  if (isInterrupted) return unfinishedResult(INTERRUPTED);
  // A suite that is skipped writes a report too.
  const isByStatus = suite.isOneTest && !existsSync(report);
  const result = resultOf({ script: name, status, report: isByStatus ? undefined : report });
  const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
  console.log(`== ${name}: ${result.failed > 0 ? 'FAILED, ' : ''}${seconds} s`);
  if (result.failed === 0 || lines.length === 0 || isOnlySuite) return { ...result, seconds };
  return {
    ...result,
    seconds,
    tail: ['', `The end of ${logFile}:`, ...lines.slice(-TAIL_LINES), ''],
  };
}

/** Runs the suites side by side, one per core. */
async function runStage(stage) {
  const queue = stage.entries();
  const results = [];
  const work = async () => {
    for (const [index, suite] of queue) {
      const { name, purpose, rerunName } = suite;
      results[index] = { ...(await runSuite(suite)), name, purpose, rerunName };
    }
  };
  await Promise.all(Array.from({ length: availableParallelism() }, work));
  return results;
}

const quote = (word) => (/^[\w./:=@-]+$/.test(word) ? word : JSON.stringify(word));

/** The suite as `tier` runs it, with the user's arguments. */
function inTier(suite, tier) {
  const tierArgs = suite.tiers[tier] ?? [];
  const isSearch = SEARCHING_TIERS.includes(tier);
  const differsFromAll = isSearch || (tier === 'gate' && tierArgs.length > 0);
  const name = differsFromAll ? `${tier}:${suite.name}` : suite.name;
  return {
    ...suite,
    command: [...suite.command, ...tierArgs, ...args],
    env: {
      ...(isSearch && searchEnvironment(tier)),
      ...(tier in suite.tiers && args.length === 0 && { TEST_UNATTENDED: '1' }),
    },
    rerunName: [name, ...args.map(quote)].join(' '),
  };
}

/** Empty for an unknown name. A suite that is named without a tier runs as in `npm run test:all`. */
function stagesOf(name) {
  const stages = [];
  for (const suite of SUITES) {
    if (name === suite.name) return [[inTier(suite, 'all')]];
    const tier = Object.keys(suite.tiers).find((one) =>
      [one, `${one}:${suite.name}`].includes(name),
    );
    if (tier === undefined) continue;
    if (suite.isAlone || stages.at(-1)?.[0].isAlone !== false) stages.push([]);
    stages.at(-1).push(inTier(suite, tier));
  }
  return stages;
}

function refuse(message) {
  console.error(`${message}\n\n${HELP}`);
  process.exit(2);
}

// Unlike npm, pnpm passes on the `--`, after which Vitest would ignore a filter.
const [list = '--help', ...args] = process.argv.slice(2).filter((word) => word !== '--');
if (list === '--help') {
  console.log(HELP);
  process.exit(0);
}
// `npm test -- election` runs the matching unit tests.
const names = list === 'quick' && args.length > 0 ? ['unit'] : list.split(',');
const suites = names.flatMap(stagesOf).flat();
const unknown = names.find((name) => stagesOf(name).length === 0);
if (unknown !== undefined) refuse(`There is no suite or tier named "${unknown}".`);
if (args.length > 0 && suites.length > 1) {
  refuse(`Only a single suite takes arguments, so "${args.join(' ')}" cannot follow ${list}.`);
}

if (suites.length > 1) console.log(`Suites: ${suites.map(({ name }) => name).join(', ')}`);
const seed = suites.find(({ env }) => env.TEST_SEED)?.env.TEST_SEED;
if (seed !== undefined) console.log(`To repeat this run, set TEST_SEED=${seed}.`);
mkdirSync('test-results', { recursive: true });
for (const name of names) rmSync(summaryFile(name), { force: true });
ensureDependencies();
const browserSuiteCount = suites.filter(({ needs }) => needs.includes('chromium')).length;
let browserProblem = null;
try {
  // Done once here, so that parallel suites do not each install it.
  if (browserSuiteCount > 0) process.env.CHROMIUM_PATH = await ensureChromium();
} catch (error) {
  browserProblem = error.message;
}

// The terminal sends Ctrl+C to the running suites too.
let isInterrupted = false;
process.on('SIGINT', () => (isInterrupted = true));
for (const name of names) {
  const results = [];
  for (const stage of stagesOf(name)) results.push(...(await runStage(stage)));
  saveResults(name, results);
}
const status = printSummary(names);
process.exitCode = isInterrupted ? 130 : status;
