/**
 * `npm run suite -- busy`: runs each browser test ten times, without retries, while keeping every core busy.
 * This finds tests and code that assume a fast machine. Arguments go to Playwright.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import { resolveCommand } from '../setup/programs.mjs';

const ROUND_COUNT = 10;
const args = ['test', `--repeat-each=${ROUND_COUNT}`, '--retries=0', ...process.argv.slice(2)];

// Threads rather than processes, so that they cannot outlive this script.
for (let core = 0; core < availableParallelism(); core++) {
  new Worker('for (;;);', { eval: true }).unref();
}
const playwright = spawn(...resolveCommand('playwright', args), { stdio: 'inherit' });
const [status] = await once(playwright, 'exit');
process.exit(status ?? 1);
