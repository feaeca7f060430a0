/**
 * `npm run sim:recipes`: runs each recipe's program (`test/sim/recipes`) under many fault schedules. With `--mutants`,
 * it also removes one safeguard at a time, and checks that the program then fails.
 *
 *   npm run sim:recipes -- --runs 10000
 *   npm run sim:recipes -- --only lock --mutants
 */
import { parseArgs } from 'node:util';
import { ensureDependencies } from '../setup/dependencies.mjs';

const MUTANT_RUNS = 1000;
const RECIPES = 'src/client/recipes/recipes.ts';

const HELP = `npm run sim:recipes -- [options]
  --runs N      runs of each program (default 1000)
  --seed N      the seed of the search (default 1)
  --only NAME   only this program
  --mutants     also check that each mutant is detected within ${MUTANT_RUNS} runs`;

function refuse(message) {
  console.error(`${message}\n\n${HELP}`);
  process.exit(2);
}

function readOptions() {
  try {
    return parseArgs({
      options: {
        runs: { type: 'string', default: '1000' },
        seed: { type: 'string', default: '1' },
        only: { type: 'string' },
        mutants: { type: 'boolean', default: false },
      },
    }).values;
  } catch (error) {
    return refuse(error.message);
  }
}

const options = readOptions();
for (const name of ['runs', 'seed']) {
  if (!/^\d+$/.test(options[name])) refuse(`--${name} takes a whole number.`);
}
ensureDependencies();
const { buildSimulator } = await import('./simBuild.mjs');
const { mutation } = await import('./mutation.mjs');
const { search, nodeHost, RECIPE_MUTANTS, RECIPE_PROGRAMS } = await import(
  await buildSimulator([], 'test/sim/recipes/index.ts')
);
const allNames = Object.keys(RECIPE_PROGRAMS);
const names = allNames.filter((name) => name === (options.only ?? name));
if (names.length === 0) refuse(`--only takes one of ${allNames.join(', ')}.`);

/** Only the recipes are rebuilt for a mutant, so the simulator stays warm. */
async function run(name, runs, plugins = []) {
  const recipes = await import(await buildSimulator(plugins, RECIPES));
  const program = (context) => RECIPE_PROGRAMS[name](context, recipes);
  return search(program, { runs, seed: Number(options.seed) }, nodeHost);
}

const outcomes = [];
for (const name of names) {
  const { summary, failure } = await run(name, Number(options.runs));
  outcomes.push(failure === null);
  if (failure === null) {
    console.log(`${name}: ${summary.text}`);
    continue;
  }
  console.log(`FAILED  ${name}, in run ${failure.run}: ${failure.message}`);
  for (const { number, text } of failure.account) console.log(`  ${number}. ${text}`);
  console.log(`  replay: ${failure.replay}`);
}

const mutants = RECIPE_MUTANTS.filter(({ program }) => options.mutants && names.includes(program));
for (const mutant of mutants) {
  const { failure } = await run(mutant.program, MUTANT_RUNS, [mutation(mutant)]);
  outcomes.push(failure !== null);
  console.log(`${failure === null ? 'SURVIVED' : 'found   '}  ${mutant.program}: ${mutant.name}`);
  if (failure !== null) console.log(`          run ${failure.run}: ${failure.message}`);
}

const failedCount = outcomes.filter((hasPassed) => !hasPassed).length;
console.log(`\n${outcomes.length - failedCount} passed, ${failedCount} failed`);
process.exitCode = failedCount === 0 ? 0 : 1;
