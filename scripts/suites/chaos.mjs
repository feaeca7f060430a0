/**
 * `npm run chaos`: injects random faults into a room of real tabs. docs/internals/tests.md lists the faults and
 * checks.
 *
 *   npm run chaos -- --minutes 5 --seed 7 --servers 5
 *   npm run chaos -- --minutes 1 --seed 7 --mutant "a transaction is acknowledged before it is flushed"
 */
import { randomInt } from 'node:crypto';
import { rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { ensureDependencies } from '../setup/dependencies.mjs';
import { runVisibly } from '../setup/programs.mjs';

const SEED_LIMIT = 1_000_000;
const HELP = `npm run chaos -- [options]
  --minutes N    duration (default 5; 0.5 is half a minute)
  --seed N       selects the fault schedule (default: random, and printed)
  --servers N    3 or 5 voters (default 3)
  --mutant NAME  inject this known bug (npm run suite -- mutants lists them); the run fails if it detects it`;

function refuse(message) {
  console.error(`${message}\n${HELP}`);
  process.exit(2);
}

function readOptions() {
  try {
    return parseArgs({
      options: {
        minutes: { type: 'string', default: '5' },
        seed: { type: 'string', default: String(randomInt(1, SEED_LIMIT)) },
        servers: { type: 'string', default: '3' },
        mutant: { type: 'string' },
        help: { type: 'boolean', default: false },
      },
    }).values;
  } catch (error) {
    return refuse(error.message);
  }
}

const { minutes, seed, servers, mutant, help } = readOptions();
if (help) {
  console.log(HELP);
  process.exit(0);
}
if (!(Number(minutes) > 0)) refuse(`--minutes must be a positive number, not "${minutes}".`);
if (!/^\d+$/.test(seed)) refuse(`--seed must be a whole number, not "${seed}".`);
if (servers !== '3' && servers !== '5') refuse(`--servers must be 3 or 5, not "${servers}".`);

ensureDependencies();
const { ensureChromium } = await import('../setup/chromium.mjs');
const app = mutant === undefined ? null : await buildMutant(mutant);
console.log(`Chaos run: ${minutes} minutes, ${servers} tabs, seed ${seed}.`);
const status = runVisibly('playwright', ['test', 'test/chaos'], {
  env: {
    ...process.env,
    CHROMIUM_PATH: await ensureChromium(),
    CHAOS_MINUTES: minutes,
    CHAOS_SEED: seed,
    CHAOS_SERVERS: servers,
    ...(app === null ? {} : { CHAOS_APP: app }),
  },
});
if (app !== null) rmSync(app, { recursive: true, force: true });
process.exit(status);

/** Builds the app with the named mutant and returns the output folder. */
async function buildMutant(name) {
  const { build } = await import('vite');
  const { buildSimulator } = await import('../sim/simBuild.mjs');
  const { mutation } = await import('../sim/mutation.mjs');
  const { MUTANTS } = await import(await buildSimulator());
  const patch = MUTANTS.find((one) => one.name === name);
  if (patch === undefined) refuse(`No mutant is called "${name}".`);
  // Vite would resolve a relative path against `src`.
  const outDir = resolve(`dist/chaos-${process.pid}`);
  const plugins = [mutation(patch)];
  await build({ logLevel: 'warn', build: { outDir }, plugins, worker: { plugins: () => plugins } });
  return outDir;
}
