/**
 * `npm run suite -- sim-rooms`: simulates whole rooms (`test/sim/rooms`), and prints the steps of each seed that fails.
 *
 *   npm run suite -- sim-rooms --seeds 10000
 *   npm run suite -- sim-rooms --first 17 --seeds 1
 *   npm run suite -- sim-rooms --mutants     also checks that the removal of each rule is noticed
 */
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { ensureDependencies } from '../setup/dependencies.mjs';

const ENTRY = 'test/sim/rooms/run.ts';
/** Each seed runs all of them. */
const SCENARIOS = ['runRoom', 'runCommands', 'runLinks'];
const PROGRESS_SEED_COUNT = 100;
const MUTANT_SEED_COUNT = 3000;

const CHEAP_SIGNATURES = {
  name: 'cheap signatures',
  enforce: 'pre',
  resolveId: (id) =>
    id === '@noble/secp256k1' ? resolve('test/sim/rooms/cheapSignatures.ts') : null,
};

const { values } = parseArgs({
  options: {
    seeds: { type: 'string', default: '500' },
    first: { type: 'string', default: process.env.TEST_SEED ?? '1' },
    mutants: { type: 'boolean', default: false },
  },
});
if (!/^\d+ \d+$/.test(`${values.seeds} ${values.first}`)) {
  console.error('--seeds and --first each take a whole number.');
  process.exit(2);
}
const [seedCount, first] = [Number(values.seeds), Number(values.first)];

ensureDependencies();
const { buildSimulator } = await import('./simBuild.mjs');
const { mutation } = await import('./mutation.mjs');
const { ROOM_MUTANTS, ...scenarios } = await import(
  await buildSimulator([CHEAP_SIGNATURES], ENTRY)
);

const outcomes = [];
let [writeCount, recoveryCount] = [0, 0];
for (let seed = first; seed < first + seedCount; seed++) {
  let hasPassed = true;
  for (const scenario of SCENARIOS) {
    const { violations, steps, acknowledgedCount, recoveredCount } =
      await scenarios[scenario](seed);
    writeCount += acknowledgedCount;
    recoveryCount += recoveredCount;
    if (violations.length === 0) continue;
    hasPassed = false;
    console.log([`FAILED ${scenario}(${seed}): ${violations[0]}`, ...steps].join('\n  '));
  }
  outcomes.push(hasPassed);
  if (outcomes.length % PROGRESS_SEED_COUNT === 0) console.log(`${outcomes.length} seeds done`);
}
console.log(
  `${seedCount} seeds from ${first}: ${writeCount} acknowledged writes, ${recoveryCount} recoveries`,
);

async function findViolation(mutant) {
  const mutated = await import(await buildSimulator([CHEAP_SIGNATURES, mutation(mutant)], ENTRY));
  for (let seed = 1; seed <= MUTANT_SEED_COUNT; seed++) {
    const [violation] = (await mutated[mutant.scenario ?? 'runRoom'](seed)).violations;
    if (violation !== undefined) return `seed ${seed}, ${violation}`;
  }
  return null;
}

/** The test must fail by an assertion of its own, not because the mutant could not be applied. */
async function runDirectedTest(mutant) {
  const { startVitest } = await import('vitest/node');
  const options = {
    config: false,
    // The cache does not tell one mutant from another.
    fsModuleCache: false,
    include: [
      'test/unit/room/membership/seats/*.test.ts',
      'test/unit/room/control/wipeGuard.slow.test.ts',
      'test/unit/room/viewers/*.test.ts',
    ],
    testNamePattern: mutant.test,
    testTimeout: 240_000,
    isolate: false,
    maxWorkers: 1,
    watch: false,
    reporters: [{}],
  };
  const vitest = await startVitest('test', [], options, { plugins: [mutation(mutant)] });
  const [failed] = vitest.state
    .getTestModules()
    .flatMap((module) => [...module.children.allTests('failed')]);
  await vitest.close();
  return failed?.result().errors[0].message ?? null;
}

for (const mutant of values.mutants ? ROOM_MUTANTS : []) {
  const violation = await (mutant.test === undefined ? findViolation : runDirectedTest)(mutant);
  outcomes.push(violation !== null);
  console.log(`${mutant.name}: ${violation ?? 'SURVIVED'}`);
}

const failedCount = outcomes.filter((hasPassed) => !hasPassed).length;
console.log(`\n${outcomes.length - failedCount} passed, ${failedCount} failed`);
process.exitCode = failedCount === 0 ? 0 : 1;
