/**
 * `npm run bench -- tabs [runs]`: measures startup, writes and failover in three real tabs. The figures are
 * unreliable at a high load average.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { cpus, loadavg } from 'node:os';
import { gzipSync } from 'node:zlib';
import { measureHiddenTabs } from './hiddenTabs.mjs';
import { flushSequentially, measureThroughput, writeSequentially } from './inPage.mjs';
import {
  closeLeader,
  countFromCommandLine,
  newRoomFragment,
  openBrowser,
  openTabs,
  prepareJournals,
  splitByLeader,
  startServer,
  waitForSteadyState,
} from './roomTabs.mjs';
import { printTable, quantile, spread } from './table.mjs';
import { writeStages } from './writeStages.mjs';

const RUN_COUNT = 5;
const WRITE_COUNT = 500;
const FLUSH_COUNT = 100;
const OUTSTANDING = 100;
const THROUGHPUT_MS = 3_000;

const runCount = countFromCommandLine(RUN_COUNT, 'npm run bench -- tabs <runs>');

async function openRoom(context, url) {
  const openedMs = Date.now();
  const pages = await openTabs(context, url);
  const times = await Promise.all(pages.map((page) => page.evaluate(() => globalThis.benchTimes)));
  const loaded = Math.max(...times.map((each) => each.loaded));
  const serving = times.map((each) => each.serving).sort((a, b) => a - b);
  return {
    pages,
    loadMs: loaded - openedMs,
    seatedMs: Math.max(...times.map((each) => each.seated)) - loaded,
    quorumMs: serving[1] - loaded,
    allMs: serving[2] - loaded,
    allFromOpenMs: serving[2] - openedMs,
  };
}

async function run(context, appUrl) {
  const loadBefore = loadavg()[0];
  const url = appUrl + newRoomFragment();
  await prepareJournals(context, url);
  const { pages, ...opening } = await openRoom(context, url);
  await waitForSteadyState(pages);
  const { leader, followers } = await splitByLeader(pages);
  await leader.evaluate(() => localStorage.removeItem('bench/closed'));
  await leader.evaluate(() => globalThis.tabkeeper.client.create('/bench', 'warm'));
  const [follower] = followers;
  await follower.evaluate(writeSequentially, WRITE_COUNT / 5);
  const figures = {
    load: loadBefore,
    ...opening,
    flushMs: await follower.evaluate(flushSequentially, FLUSH_COUNT),
    followerMs: await follower.evaluate(writeSequentially, WRITE_COUNT),
    leaderMs: await leader.evaluate(writeSequentially, WRITE_COUNT),
    stages: await writeStages(follower, leader),
    coldRate: await leader.evaluate(measureThroughput, {
      outstanding: OUTSTANDING,
      forMs: THROUGHPUT_MS,
    }),
    followerRate: await follower.evaluate(measureThroughput, {
      outstanding: OUTSTANDING,
      forMs: THROUGHPUT_MS,
    }),
    leaderRate: await leader.evaluate(measureThroughput, {
      outstanding: OUTSTANDING,
      forMs: THROUGHPUT_MS,
    }),
    failOverMs: await closeLeader(leader, followers[0]),
  };
  for (const page of followers) await page.close();
  return figures;
}

/** The gzip size of a room's page, the files it references, and the server's Worker. */
function firstViewBytes() {
  const page = readFileSync('dist/app/index.html', 'utf8').replaceAll(
    /<link data-for="(?!room)[^>]*>/g,
    '',
  );
  const named = [...page.matchAll(/(?:src|href)="\.\/(assets\/[^"]+)"/g)].map(([, file]) => file);
  const worker = readdirSync('dist/app/assets').find((name) => /^worker-.*\.js$/.test(name));
  const files = ['index.html', ...named, `assets/${worker}`].map((file) => `dist/app/${file}`);
  return files.reduce((sum, file) => sum + gzipSync(readFileSync(file), { level: 9 }).length, 0);
}

const server = await startServer();
const browser = await openBrowser();
const runs = [];
for (let index = 0; index < runCount; index++) {
  runs.push(await run(browser.context, server.url));
  console.log(`run ${index + 1} of ${runCount} done, load average ${loadavg()[0].toFixed(1)}`);
}
const version = await browser.version();
await browser.close();
const hiddenMs = await measureHiddenTabs(server.url, runCount);
server.stop();

const of = (name) => runs.map((each) => each[name]);
const latency = (name) => {
  const p50 = runs.map((each) => quantile(each[name], 0.5));
  const p99 = runs.map((each) => quantile(each[name], 0.99));
  return `p50 ${spread(p50, 1)}, p99 ${spread(p99, 1)}`;
};
console.log(`
Three tabs, ${runCount} runs, median (min-max). ${cpus().length} cores, ${version}, Node ${process.version}.
IndexedDB on ${browser.disk}. Load average before each run: ${of('load')
  .map((load) => load.toFixed(1))
  .join(', ')}.
`);
printTable(
  ['metric', 'measured', 'target'],
  [
    ['three tabs opened to the last one loaded', `${spread(of('loadMs'))} ms`, ''],
    ['last tab loaded to all seated', `${spread(of('seatedMs'))} ms`, ''],
    ['last tab loaded to a quorum serving', `${spread(of('quorumMs'))} ms`, '800 ms'],
    ['the same with two tabs hidden, to the third serving', `${spread(hiddenMs)} ms`, '800 ms'],
    ['last tab loaded to all serving', `${spread(of('allMs'))} ms`, ''],
    ['three tabs opened to all serving', `${spread(of('allFromOpenMs'))} ms`, '1200 ms'],
    ["leader's tab closed to the next write", `${spread(of('failOverMs'))} ms`, '250 ms'],
    ['for comparison: one flush of IndexedDB', `${latency('flushMs')} ms`, ''],
    ["a write, from a follower's tab", `${latency('followerMs')} ms`, 'p50 3 ms, p99 15 ms'],
    ["a write, from the leader's tab", `${latency('leaderMs')} ms`, ''],
    [
      `${OUTSTANDING} outstanding, from a follower's tab`,
      `${spread(of('followerRate'))} /s`,
      '8000 /s',
    ],
    [`${OUTSTANDING} outstanding, from the leader's tab`, `${spread(of('leaderRate'))} /s`, ''],
    [
      "the same in a room's first seconds, while V8 still compiles",
      `${spread(of('coldRate'))} /s`,
      '',
    ],
    ['first view, gzip', `${(firstViewBytes() / 1000).toFixed(1)} kB`, '250 kB'],
  ],
);

const stage = (name) => {
  const p50 = runs.map(({ stages }) => quantile(stages[name], 0.5));
  return `${spread(p50, 1)} ms`;
};
console.log("\nStages of a sequential write from a follower's tab, p50:\n");
printTable(
  ['stage', 'measured'],
  [
    ['sent by the page to proposed by the leader', stage('toLeader')],
    ['proposed to committed: on the disks of two of three', stage('toCommit')],
    ["of which the follower's flush", stage('flush')],
    ['committed to applied by the follower', stage('toApplied')],
    ['applied to answered in the page', stage('toClient')],
  ],
);
