/**
 * `npm run browser:busy`: each browser test ten times, without a second try, while this process keeps every core busy. It finds
 * tests and code that count on a quick machine. Arguments go to Playwright. Needs the built pages.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import { ensureChromium } from './chromium.mjs';

const PLAYWRIGHT = 'node_modules/@playwright/test/cli.js';
const ROUND_COUNT = 10;

const env = { ...process.env, CHROMIUM_PATH: await ensureChromium(), PAGES_BUILT: '1' };
const args = ['test', `--repeat-each=${ROUND_COUNT}`, '--retries=0', ...process.argv.slice(2)];

// Threads end with this process, however it ends.
for (let core = 0; core < availableParallelism(); core++) {
  new Worker('for (;;);', { eval: true }).unref();
}
const playwright = spawn(process.execPath, [PLAYWRIGHT, ...args], { stdio: 'inherit', env });
const [status] = await once(playwright, 'exit');
process.exit(status ?? 1);
