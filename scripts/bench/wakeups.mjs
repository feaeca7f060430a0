/**
 * `npm run bench -- wakeups [writes]`: counts the browser thread wakeups that a write causes. Unlike a time,
 * this count does not depend on other load. Linux only.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { connectRawChannel, writeSequentially } from './inPage.mjs';
import { descendantPids } from './processors.mjs';
import {
  countFromCommandLine,
  newRoomFragment,
  openBrowser,
  openTabs,
  prepareJournals,
  splitByLeader,
  startServer,
  waitForSteadyState,
} from './roomTabs.mjs';
import { printTable, quantile } from './table.mjs';

const WRITE_COUNT = 300;
/** How long idle wakeups are counted. Their rate is subtracted from the result. */
const IDLE_MS = 4_000;
const SHOWN_THREADS_COUNT = 12;

/** Voluntary context switches, keyed by process type and thread name. */
function sleeps() {
  const counts = new Map();
  for (const pid of descendantPids()) {
    if (pid === String(process.pid)) continue;
    try {
      const command = readFileSync(`/proc/${pid}/cmdline`, 'utf8');
      const kind = /--type=([a-z-]+)/.exec(command)?.[1] ?? 'browser';
      for (const thread of readdirSync(`/proc/${pid}/task`)) {
        const status = readFileSync(`/proc/${pid}/task/${thread}/status`, 'utf8');
        const name = /^Name:\t(.*)$/m.exec(status)[1];
        const key = command.includes('tabkeeper.js') ? 'room server' : `${kind}: ${name}`;
        const count = Number(/^voluntary_ctxt_switches:\t(\d+)$/m.exec(status)[1]);
        counts.set(key, (counts.get(key) ?? 0) + count);
      }
    } catch (error) {
      // The thread has just exited.
      if (error.code !== 'ENOENT' && error.code !== 'ESRCH') throw error;
    }
  }
  return counts;
}

async function sleepsDuring(action) {
  const before = sleeps();
  const startedMs = performance.now();
  const result = await action();
  const tookMs = performance.now() - startedMs;
  const during = new Map(
    [...sleeps()].map(([key, count]) => [key, count - (before.get(key) ?? 0)]),
  );
  return { during, tookMs, result };
}

/** `act` performs `count` operations and returns the duration of each. */
async function measure(count, act) {
  const idle = await sleepsDuring(() => pause(IDLE_MS));
  const acting = await sleepsDuring(act);
  const idleScale = acting.tookMs / idle.tookMs;
  const perAct = [...acting.during].map(([key, woken]) => [
    key,
    (woken - (idle.during.get(key) ?? 0) * idleScale) / count,
  ]);
  return { perAct, p50Ms: quantile(acting.result, 0.5) };
}

function print(title, { perAct, p50Ms }) {
  const total = perAct.reduce((sum, [, woken]) => sum + woken, 0);
  console.log(`\n${title}: ${total.toFixed(0)} threads woken, p50 ${p50Ms.toFixed(1)} ms\n`);
  const rows = perAct.sort((a, b) => b[1] - a[1]).slice(0, SHOWN_THREADS_COUNT);
  printTable(
    ['thread', 'woken'],
    rows.map(([key, woken]) => [key, woken.toFixed(1)]),
  );
}

const count = countFromCommandLine(WRITE_COUNT, 'npm run bench -- wakeups <writes>');
const server = await startServer();
const browser = await openBrowser();
const url = server.url + newRoomFragment();
await prepareJournals(browser.context, url);
const pages = await openTabs(browser.context, url);
await waitForSteadyState(pages);
const { leader, followers } = await splitByLeader(pages);
await leader.evaluate(() => globalThis.tabkeeper.client.create('/bench', 'warm'));
await leader.evaluate(writeSequentially, count / 5);
const write = (page) => measure(count, () => page.evaluate(writeSequentially, count));
print("A write from a follower's tab", await write(followers[0]));
print("A write from the leader's tab", await write(leader));
await Promise.all([
  leader.evaluate(connectRawChannel, false),
  followers[0].evaluate(connectRawChannel, true),
]);
print(
  'For comparison: 100 bytes over a bare data channel and back',
  await measure(count, () => followers[0].evaluate((times) => globalThis.benchEcho(times), count)),
);
await browser.close();
server.stop();
