/**
 * Runs groups of npm scripts: `node scripts/runSuites.mjs quick slow`. A failing script does not stop
 * the others. Ends by repeating the failures and printing `N passed, N failed`.
 */
import { spawn } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { ensureChromium } from './chromium.mjs';
import { ensureDependencies } from './dependencies.mjs';
import { resolveCommand } from './programs.mjs';
import { printSummary, reportFile, resultOf, saveResults, summaryFile } from './testResults.mjs';

const { scripts } = JSON.parse(readFileSync('package.json', 'utf8'));
const CHECKS = Object.keys(scripts).filter((name) => name.startsWith('check:'));

/** A group is a list of stages. The scripts of a stage run in parallel, one per core. */
const GROUPS = {
  check: [CHECKS],
  quick: [
    ['build', ...CHECKS],
    ['test:unit', 'test:package', 'test:journey', 'test:size'],
  ],
  slow: [
    ['test:clone'],
    ['test:released'],
    ['test:recipes', 'test:languages', 'test:git-install'],
    ['test:components'],
    ['test:interop'],
    ['test:network'],
    // `quick` has already run this test.
    ['test:browser -- --grep-invert @journey'],
  ],
};

/** Every other script must write a JSON report to `TEST_REPORT`. Without one, these count as one test each. */
const REPORT_IS_OPTIONAL = [
  'build',
  ...CHECKS,
  'test:size',
  'test:package',
  'test:recipes',
  'test:languages',
  'test:git-install',
];

/** Resolves to the exit status and the output, which is captured unless `isLive`. */
function npmRun(args, env, isLive) {
  const child = spawn(...resolveCommand('npm', ['run', ...args]), {
    env: { ...process.env, ...env },
    stdio: isLive ? 'inherit' : ['ignore', 'pipe', 'pipe'],
  });
  const chunks = [];
  for (const stream of [child.stdout, child.stderr]) {
    stream?.on('data', (chunk) => chunks.push(chunk));
  }
  return new Promise((resolve) => {
    child.on('error', (error) => resolve({ status: 1, output: `${error.message}\n` }));
    child.on('close', (status) =>
      resolve({ status: status ?? 1, output: Buffer.concat(chunks).toString() }),
    );
  });
}

async function runScript(commandLine, isAlone) {
  const [script, ...args] = commandLine.split(' ');
  const report = reportFile(script);
  rmSync(report, { force: true });
  const startMs = performance.now();
  console.log(`== ${script}: started`);
  const { status, output } = await npmRun([script, ...args], { TEST_REPORT: report }, isAlone);
  const isByStatus = REPORT_IS_OPTIONAL.includes(script) && !existsSync(report);
  const result = resultOf({ script, status, output, report: isByStatus ? undefined : report });
  const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
  console.log(`${output}== ${script}: ${result.failed > 0 ? 'FAILED, ' : ''}${seconds} s`);
  return result;
}

async function runStage(stage) {
  const queue = [...stage];
  const results = [];
  const work = async () => {
    while (queue.length > 0) results.push(await runScript(queue.shift(), stage.length === 1));
  };
  await Promise.all(Array.from({ length: availableParallelism() }, work));
  return results;
}

const groups = process.argv.slice(2);
if (groups.length === 0 || !groups.every((group) => Object.hasOwn(GROUPS, group))) {
  console.error(
    `Expected any of ${Object.keys(GROUPS).join(', ')}, but got "${groups.join(' ')}". To run one suite, use its script: npm run lists them.`,
  );
  process.exit(2);
}

for (const group of groups) rmSync(summaryFile(group), { force: true });
ensureDependencies();
// Done once here, so that parallel scripts do not each install it.
if (groups.some((group) => group !== 'check')) process.env.CHROMIUM_PATH = await ensureChromium();

for (const group of groups) {
  const results = [];
  for (const stage of GROUPS[group]) results.push(...(await runStage(stage)));
  saveResults(group, results);
}
process.exitCode = printSummary(groups);
