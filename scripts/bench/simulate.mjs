/** `npm run bench -- simulate`: measures how fast `simulate()` finds the classic bugs, and how fast it tries their fixes. */
import { mkdtempSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { CLASSIC_BUGS, counter, deposits, lock } from '../../test/unit/extras/simulate/programs.ts';
import { simulate, SimulationError } from '../../dist/node/testing.js';
import { printTable } from './table.mjs';

const RUN_COUNT = 1_000;

// Failures save their films in the working directory.
const scratch = mkdtempSync(join(tmpdir(), 'tabkeeper-bench-'));
process.chdir(scratch);

async function measure(name, program) {
  const begin = performance.now();
  const cpu = process.cpuUsage();
  const [outcome, runs] = await simulate(program, { runs: RUN_COUNT }).then(
    (summary) => ['no failure', summary.runs],
    (error) => {
      if (!(error instanceof SimulationError)) throw error;
      return [error.failure.kind, error.failure.run];
    },
  );
  const seconds = (performance.now() - begin) / 1000;
  const { user, system } = process.cpuUsage(cpu);
  return [name, outcome, runs, seconds.toFixed(2), ((user + system) / 1e6).toFixed(2)];
}

console.log(`load ${loadavg()[0].toFixed(1)}; three servers, three clients, ten rounds each`);
// The first row includes loading and compiling the simulator.
const rows = [
  await measure('lock, fixed', lock('syncAndLook')),
  await measure('counter, fixed', counter('checked')),
  await measure('deposits, fixed', deposits('fenced')),
];
for (const [name, program] of Object.entries(CLASSIC_BUGS)) rows.push(await measure(name, program));
process.chdir(tmpdir());
rmSync(scratch, { recursive: true });
printTable(['program', 'outcome', 'runs', 'seconds', 'CPU seconds'], rows);
