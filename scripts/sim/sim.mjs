/** `npm run sim`: runs seeded chaos tests against simulated ensembles. See docs/internals/simulator.md. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Worker } from 'node:worker_threads';
import { ensureDependencies } from '../setup/dependencies.mjs';

/** The progress interval when the output is not a terminal. */
const LOGGED_PROGRESS_MS = 60_000;
/** Runs allocate mostly short-lived objects, so a larger young generation means less copying. */
const YOUNG_GENERATION_MB = 64;
/** Limits on shrinking: tries and time per seed, and seeds per series. */
const SHRINK_TRIES_COUNT = 300;
const SHRINK_LIMIT_S = 60;
const SHRUNK_SEEDS_COUNT = 3;
const HELP = `npm run sim -- [options]
  --seeds N        number of seeds to run (default 200)
  --first N        first seed (default: random, and printed)
  --servers A..B   servers in an ensemble, observers included (default 1..9)
  --steps N        events after which the fault phase ends (default 40000)
  --jobs N         cores to use (default: all)
  --replay N       run this seed and print every event
  --no-shrink      do not shrink failing seeds (by default the first ${SHRUNK_SEEDS_COUNT} are shrunk,
                   with at most ${SHRINK_TRIES_COUNT} tries and ${SHRINK_LIMIT_S} s each)
  --shrink         with --replay: shrink the seed first
  --faults N,N     with --replay: keep only these faults ("none" for no faults)
  --clients N      with --replay: keep only the first N clients
  --even-clocks    with --replay: run all clocks at the same speed
  --fault-phase MS with --replay: end the fault phase at this virtual time
  --no-extras      omit fault sequences, slow readers and most setting changes
  --no-wide        omit held links, short maintenance intervals and rare requests
  --reconfig       enable dynamic reconfiguration and add random reconfig requests
  --mutant NAME    inject this known bug (npm run suite -- mutants lists them)
  --out DIR        directory for traces and diagrams (default test-results/sim)`;

function readOptions() {
  const whole = (name, value) => {
    if (!/^\d+$/.test(value)) refuse(`--${name} needs a whole number, not "${value}".`);
    return Number(value);
  };
  const atLeastOne = (name, value) => {
    const number = whole(name, value);
    if (number === 0) refuse(`--${name} 0 would run nothing. Give it a number from 1 up.`);
    return number;
  };
  const milliseconds = (name, value) => {
    if (!/^\d+(\.\d+)?$/.test(value)) {
      refuse(`--${name} needs milliseconds of virtual time, as 1500 or 1500.5, not "${value}".`);
    }
    return Number(value);
  };
  const numbersOf = (value) =>
    value === 'none' ? [] : value.split(',').map((number) => whole('faults', number));
  let values;
  try {
    ({ values } = parseArgs({
      options: {
        seeds: { type: 'string', default: '200' },
        first: { type: 'string' },
        servers: { type: 'string', default: '1..9' },
        steps: { type: 'string', default: '40000' },
        jobs: { type: 'string', default: String(availableParallelism()) },
        replay: { type: 'string' },
        shrink: { type: 'boolean', default: false },
        'no-shrink': { type: 'boolean', default: false },
        faults: { type: 'string' },
        clients: { type: 'string' },
        'even-clocks': { type: 'boolean', default: false },
        'fault-phase': { type: 'string' },
        'no-extras': { type: 'boolean', default: false },
        reconfig: { type: 'boolean', default: false },
        'no-wide': { type: 'boolean', default: false },
        mutant: { type: 'string' },
        out: { type: 'string', default: 'test-results/sim' },
        help: { type: 'boolean', default: false },
      },
    }));
  } catch (error) {
    refuse(error.message);
  }
  if (values.help) {
    console.log(HELP);
    process.exit(0);
  }
  if (values.replay === undefined) refuseWithoutReplay(values);
  const [, low, high = low] = /^(\d+)(?:\.\.(\d+))?$/.exec(values.servers) ?? [];
  if (low === undefined || Number(low) < 1 || Number(high) > 9 || Number(low) > Number(high)) {
    refuse(`--servers needs a number or a range from 1 to 9, as 3..7, not "${values.servers}".`);
  }
  return {
    seedCount: atLeastOne('seeds', values.seeds),
    first:
      values.first === undefined
        ? 1_000_000 + Math.floor(Math.random() * 1_000_000_000)
        : whole('first', values.first),
    jobs: Math.max(1, whole('jobs', values.jobs)),
    replay: values.replay === undefined ? null : whole('replay', values.replay),
    shrink: values['no-shrink'] ? 'never' : values.shrink ? 'first' : 'failing',
    reduction: {
      ...(values.faults === undefined ? {} : { faults: numbersOf(values.faults) }),
      ...(values.clients === undefined ? {} : { clientCount: whole('clients', values.clients) }),
      ...(values['even-clocks'] ? { evenClocks: true } : {}),
      ...(values['fault-phase'] === undefined
        ? {}
        : { faultPhaseMs: milliseconds('fault-phase', values['fault-phase']) }),
    },
    mutant: values.mutant ?? null,
    out: values.out,
    plan: {
      servers: [Number(low), Number(high)],
      maxEventCount: whole('steps', values.steps),
      extras: !values['no-extras'],
      wide: !values['no-wide'],
      reconfig: values.reconfig,
    },
  };
}

/**
 * These options modify one seed's plan. Ignoring them in a series would run something other than what was requested.
 */
function refuseWithoutReplay(values) {
  const lost = ['faults', 'clients', 'fault-phase', 'even-clocks', 'shrink'].filter(
    (name) => values[name],
  );
  if (lost.length === 0) return;
  const names = lost.map((name) => `--${name}`).join(', ');
  refuse(`${names}: only with --replay. Add --replay and a seed.`);
}

/** Refuses faults and clients that the seed's plan does not have. */
function refuseBeyond(plan, { faults = [], clientCount = 0 }) {
  const count = plan.faults.length;
  const missing = faults.filter((number) => number < 1 || number > count);
  if (missing.length > 0) {
    refuse(
      `--faults ${missing.join()}: seed ${plan.seed} has no such fault. Its ${count} faults are numbered from 1:\n${simulator.scheduleLines(plan).join('\n')}`,
    );
  }
  if (clientCount > plan.clientCount) {
    refuse(
      `--clients ${clientCount}: seed ${plan.seed} has ${plan.clientCount}. Ask for as many or fewer.`,
    );
  }
}

function refuse(message) {
  console.error(`${message}\nAll options: npm run sim -- --help`);
  process.exit(2);
}

const options = readOptions();
ensureDependencies();
const { buildSimulator } = await import('./simBuild.mjs');
const { mutation } = await import('./mutation.mjs');
const library = await buildLibrary();
const simulator = await import(library);
// Sets `exitCode` because `exit` would truncate piped output.
process.exitCode = options.replay === null ? await runAll() : replay(options.replay);

/** Builds the simulator, with the requested mutant if there is one. */
async function buildLibrary() {
  const unmodified = await buildSimulator();
  if (options.mutant === null) return unmodified;
  const { MUTANTS } = await import(unmodified);
  const mutant = MUTANTS.find(({ name }) => name === options.mutant);
  if (mutant === undefined) {
    const names = MUTANTS.map(({ name }) => `  ${name}`).join('\n');
    refuse(`No mutant is called "${options.mutant}". They are:\n${names}`);
  }
  return buildSimulator([mutation(mutant)]);
}

/** Writes the trace as text and diagrams, and returns the file names. */
function writeTrace(report, suffix = '') {
  const about = options.mutant === null ? '' : `, with the mutant "${options.mutant}"`;
  mkdirSync(options.out, { recursive: true });
  const names = simulator.traceFiles(report, suffix, about).map(({ name, text }) => {
    const file = join(options.out, name);
    writeFileSync(file, text);
    return file;
  });
  return names.join(', ');
}

function replay(seed) {
  const plan = simulator.drawPlan(seed, options.plan);
  refuseBeyond(plan, options.reduction);
  let reduction = { ...simulator.fullReduction(plan), ...options.reduction };
  if (options.shrink === 'first') {
    const failing = simulator.runPlan(simulator.reducedPlan(plan, reduction));
    if (failing.failure !== null) {
      const { failure } = failing;
      const shrunk = simulator.shrinkPlan({ plan, failure, reduction }, shrinkLimits());
      console.log(failedText({ plan, failure, shrunk, played: reduction }));
      ({ reduction } = shrunk);
    }
  }
  const report = simulator.runPlan(simulator.reducedPlan(plan, reduction), { trace: true });
  console.log(simulator.replayLines(report.trace.entries).join('\n'));
  console.log('\nFaults:');
  console.log(simulator.scheduleLines(report.plan).join('\n'));
  console.log(`Written: ${writeTrace(report)}`);
  console.log(report.failure === null ? `Seed ${seed} passes.` : `Seed ${seed}: ${report.failure}`);
  return report.failure === null ? 0 : 1;
}

function shrinkLimits() {
  const endMs = performance.now() + SHRINK_LIMIT_S * 1000;
  return { triesCount: SHRINK_TRIES_COUNT, shouldContinue: () => performance.now() < endMs };
}

function failedText(failed) {
  const [low, high] = options.plan.servers;
  const asRun = [
    ...(low === 1 && high === 9 ? [] : [`--servers ${low}..${high}`]),
    ...(options.plan.maxEventCount === 40_000 ? [] : [`--steps ${options.plan.maxEventCount}`]),
    ...(options.plan.extras ? [] : ['--no-extras']),
    ...(options.plan.wide ? [] : ['--no-wide']),
    ...(options.plan.reconfig ? ['--reconfig'] : []),
    ...(options.mutant === null ? [] : [`--mutant "${options.mutant}"`]),
  ].join(' ');
  return simulator.failureLines({ ...failed, options: asRun }).join('\n');
}

/** Prints the report for a failing seed and writes its traces. */
function reportFailure({ seed, failure }, shrunk) {
  const plan = simulator.drawPlan(seed, options.plan);
  const written = [writeTrace(simulator.runPlan(plan, { trace: true }))];
  if (shrunk !== null) {
    const smaller = simulator.reducedPlan(plan, shrunk.reduction);
    written.push(writeTrace(simulator.runPlan(smaller, { trace: true }), '-shrunk'));
  }
  console.log(`\n${failedText({ plan, failure, shrunk })}\n  written: ${written.join(', ')}`);
}

async function runAll() {
  const started = performance.now();
  const total = { runs: 0, events: 0, virtualMs: 0, checks: 0, acknowledged: 0 };
  const coverage = new simulator.Coverage();
  const failures = [];
  let end = options.first + options.seedCount;
  let next = options.first;
  console.log(`Seeds ${options.first} to ${end - 1}, on ${options.jobs} core(s).`);
  const seconds = () => (performance.now() - started) / 1000;
  const progress = () =>
    `${total.runs}/${options.seedCount} runs, ${failures.length} failed, ${(total.virtualMs / 3_600_000).toFixed(2)} virtual hours, ${Math.round(total.events / seconds())} events/s`;
  const onTerminal = process.stdout.isTTY === true;
  const show = onTerminal
    ? () => process.stdout.write(`\r\x1b[K${progress()}`)
    : () => console.log(progress());
  const timer = setInterval(show, onTerminal ? 500 : LOGGED_PROGRESS_MS);
  // The first signal finishes the running seeds and prints the summary. A second one exits at once.
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => (end = next));
  const note = (result) => {
    total.runs++;
    total.events += result.eventCount;
    total.virtualMs += result.virtualMs;
    total.checks += result.checkCount;
    total.acknowledged += result.acknowledgedCount;
    coverage.add(result.counts);
    if (result.failure === null) return;
    failures.push(result);
  };
  let shrinkingCount = 0;
  const work = () =>
    new Promise((resolve, reject) => {
      const worker = new Worker(new URL('./simWorker.mjs', import.meta.url), {
        workerData: {
          library,
          options: options.plan,
          shrink: { triesCount: SHRINK_TRIES_COUNT, limitMs: SHRINK_LIMIT_S * 1000 },
        },
        resourceLimits: { maxYoungGenerationSizeMb: YOUNG_GENERATION_MB },
      });
      worker.on('error', reject);
      let failed = null;
      worker.on('message', (result) => {
        if (result.kind === 'ran') note(result);
        if (result.kind === 'shrunk') reportFailure(failed, result.shrunk);
        if (result.kind === 'ran' && result.failure !== null) {
          if (options.shrink !== 'never' && shrinkingCount < SHRUNK_SEEDS_COUNT) {
            shrinkingCount++;
            failed = result;
            console.log(`\nSeed ${result.seed} fails; shrinking it.`);
            return worker.postMessage({ kind: 'shrink', seed: result.seed });
          }
          reportFailure(result, null);
        }
        if (next < end) return worker.postMessage({ kind: 'run', seed: next++ });
        worker.terminate().then(resolve, reject);
      });
    });
  await Promise.all(Array.from({ length: options.jobs }, work));
  clearInterval(timer);
  if (onTerminal) process.stdout.write('\r\x1b[K');
  report(total, coverage, seconds());
  console.log(`\n${total.runs - failures.length} passed, ${failures.length} failed`);
  return failures.length === 0 ? 0 : 1;
}

function report(total, coverage, seconds) {
  console.log('\nCoverage:');
  for (const [what, count] of [...coverage.counts].sort()) {
    console.log(`${String(count).padStart(10)}  ${what}`);
  }
  const gaps = coverage.gaps(options.plan);
  console.log(
    gaps.length === 0
      ? '\nNo coverage gaps.'
      : `\nNever happened (a coverage gap, or too few seeds): ${gaps.join('; ')}`,
  );
  const hours = total.virtualMs / 3_600_000;
  console.log(
    `\n${total.runs} runs, ${total.events} events, ${total.checks} checks, ${total.acknowledged} writes acknowledged in ${seconds.toFixed(1)} s: ` +
      `${Math.round(total.events / seconds)} events/s, ${(hours / (seconds / 60)).toFixed(2)} virtual hours per real minute`,
  );
}
