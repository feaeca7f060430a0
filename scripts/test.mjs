/**
 * `npm test`: what a change may break, in five minutes: types, lint, format, import rules, dead code, unit tests, the packed
 * package, and one journey of three real tabs. `npm run test:all` adds the rest: components, servers of the real ZooKeeper,
 * every browser test, and the unit tests in a clone with nothing beside it.
 *
 * `npm test -- unit browser` runs the named steps only; `quick`, `rest` and `all` name groups of them. Ends with one plain line.
 * With CI=true a test that is skipped counts as a failure.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { ensureDependencies } from './dependencies.mjs';
import { add, outcome, RESULTS } from './suite/outcome.mjs';
import { sideBySide } from './suite/sideBySide.mjs';
import { steps } from './suite/steps.mjs';
import { conclude } from './suite/sum.mjs';
import { turns } from './suite/turns.mjs';

const isCI = process.env.CI === 'true';
const GROUPS = ['quick', 'rest', 'all'];
/** The rest uses what `npm test` has built. */
const BUILT = ['dist/app/index.html', 'dist/node/tabkeeper.js'];

const refuse = (message) => {
  console.error(message);
  process.exit(2);
};

/** The names of the steps to run, and the group they were asked for by. */
function readWanted(given) {
  const names = Object.keys(steps);
  const [group = 'quick'] = given;
  if (given.length <= 1 && GROUPS.includes(group)) {
    const wanted = names.filter((name) => group === 'all' || steps[name].group === group);
    return { group, wanted };
  }
  const unknown = given.filter((name) => !names.includes(name));
  if (unknown.length > 0) {
    refuse(
      `No such step: ${unknown.join(', ')}. The steps are: ${names.join(', ')}; or one of ${GROUPS.join(', ')}.`,
    );
  }
  return { group: null, wanted: names.filter((name) => given.includes(name)) };
}

/** How many commits there are up to this one. */
const commitNumber = () =>
  Number(execFileSync('git', ['rev-list', '--count', 'HEAD'], { encoding: 'utf8' }));

/** CI runs as many scenarios as it has time for; asked for by hand, all of them run. */
function scenariosOf(wanted) {
  const suites = wanted.map((name) => ({ name, ...steps[name] }));
  const take = suites.some(({ scenarios }) => scenarios !== undefined);
  return isCI && take ? turns(suites, commitNumber()) : new Map();
}

const { group, wanted } = readWanted(process.argv.slice(2));
if (group === 'rest' && !BUILT.every((file) => existsSync(file))) {
  refuse('The rest uses what `npm test` builds: run that first, or `npm run test:all`.');
}
ensureDependencies();
if (wanted.some((name) => steps[name].needsChromium)) {
  const { ensureChromium } = await import('./chromium.mjs');
  process.env.CHROMIUM_PATH = await ensureChromium();
}

const isDone = (name) =>
  wanted.includes(name) || (group === 'rest' && steps[name].group === 'quick');
const scenarios = scenariosOf(wanted);
const failedSteps = [];
let total = outcome({});

async function runStep({ name, after }, isAlone) {
  const started = performance.now();
  console.log(isAlone ? `\n== ${name}` : `== ${name}: started`);
  const result = await steps[name].run({
    name,
    live: isAlone,
    isWhole: group !== null,
    isBuilt: after.every(isDone),
    scenarios: scenarios.get(name) ?? steps[name].scenarios,
  });
  total = add(total, result);
  if (result.failed > 0) failedSteps.push(name);
  const verdict = result.failed > 0 ? 'FAILED, ' : '';
  console.log(`== ${name}: ${verdict}${((performance.now() - started) / 1000).toFixed(1)} s`);
}

const sumFile = join(RESULTS, `${group ?? 'steps'}.sum.json`);
rmSync(sumFile, { force: true });
await sideBySide(
  wanted.map((name) => ({ name, after: steps[name].after ?? [], cores: steps[name].cores ?? 1 })),
  availableParallelism(),
  runStep,
);

if (isCI && total.skipped > 0) {
  const why = `${total.skipped} tests were skipped, which is not allowed where CI=true`;
  total = { ...add(total, outcome({ failed: total.skipped, named: [why] })), skipped: 0 };
}
if (failedSteps.length > 0) total.named.push(`steps: ${failedSteps.join(', ')}`);
mkdirSync(RESULTS, { recursive: true });
writeFileSync(sumFile, JSON.stringify(total));
process.exitCode = conclude(total);
