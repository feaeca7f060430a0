/** The parts of `bench tabs`. Each opens a new room in a new browser, and returns its figures by name. */
import { setTimeout as sleep } from 'node:timers/promises';
import { measureThroughput, watchForNewLeader, writeSequentially } from './inPage.mjs';
import {
  closeLeader,
  launchOptions,
  newRoomFragment,
  openBrowser,
  openTabs,
  splitByLeader,
  TIMEOUT_MS,
} from './roomTabs.mjs';
import { sampleMemory } from './tabMemory.mjs';
import { quantile } from './table.mjs';

/** Further tabs join as observers. */
const MAX_VOTERS = 7;
const IDLE_TAB_COUNT = 3;
const BEFORE_IDLE_MS = 8_000;
const IDLE_MS = 10_000;
const WRITE_COUNT = 300;
const TEST_WRITE_COUNT = 10;
const THROUGHPUT = { outstanding: 100, forMs: 3_000 };
/** Under load, a full timeline drops old events about once a minute. Rarer samples would miss the lows. */
const SAMPLES_PER_MINUTE = 4;
const SAMPLE_MS = 60_000 / SAMPLES_PER_MINUTE;
const MEMORY_LOAD = { outstanding: 10, forMs: SAMPLE_MS };
/** Long enough for the timeline to fill three times over on a slow machine, where a page asks for fewer events. */
const MEMORY_MINUTES = 12;
const DEMO_MINUTES = 60;

const newRoomUrl = (appUrl, tabCount) => appUrl + newRoomFragment(Math.min(tabCount, MAX_VOTERS));

/** Waits until every tab serves, uses WebRTC for all its links, and shows the cluster and the tree. */
export function waitUntilReady(pages) {
  const isReady = (linkCount) =>
    globalThis.tabkeeper?.status().serving &&
    ['ring', 'znode'].every((id) => document.querySelector(`[data-testid=${id}]`) !== null) &&
    globalThis.tabkeeper.members().filter(({ link }) => link?.via === 'webrtc').length >= linkCount;
  const linkCount = Math.min(pages.length - 1, MAX_VOTERS);
  const options = { timeout: 3 * TIMEOUT_MS, polling: 50 };
  return Promise.all(pages.map((page) => page.waitForFunction(isReady, linkCount, options)));
}

/** Opens tabs one after another in a new context, which has an empty cache. */
async function openInTurn(browser, url, tabCount) {
  const context = await browser.newContext({
    viewport: { width: 1366, height: 768 },
    permissions: ['microphone'],
  });
  while (context.pages().length < tabCount) await (await context.newPage()).goto(url);
  return context;
}

/** Starts counting, and returns a function for the browser's CPU seconds since then. */
export async function countCpuOf(browser) {
  const session = await browser.newBrowserCDPSession();
  const cpuSeconds = async () => {
    const { processInfo } = await session.send('SystemInfo.getProcessInfo');
    return new Map(processInfo.map(({ id, cpuTime }) => [id, cpuTime]));
  };
  const before = await cpuSeconds();
  // By process, because the time of one that has exited is no longer reported.
  return async () =>
    [...(await cpuSeconds())].reduce((sum, [id, now]) => sum + now - (before.get(id) ?? 0), 0);
}

/** Waits until the start-up is over, and returns the browser's CPU use from then on in percent of one core. */
async function measureSteadyCpu(browser) {
  await sleep(BEFORE_IDLE_MS);
  const cpu = await countCpuOf(browser);
  await sleep(IDLE_MS);
  return (100 * (await cpu())) / (IDLE_MS / 1000);
}

/** Runs `measure` in a new browser. */
async function inNewBrowser(measure) {
  const { chromium } = await import('@playwright/test');
  const browser = await chromium.launch(await launchOptions());
  try {
    // The browser's first page also pays for the browser's own start.
    await (await openInTurn(browser, 'about:blank', 1)).close();
    return await measure(browser);
  } finally {
    await browser.close();
  }
}

export const measureStart = (appUrl, tabCount) =>
  inNewBrowser(async (browser) => {
    const [startCpu, startMs] = [await countCpuOf(browser), performance.now()];
    const context = await openInTurn(browser, newRoomUrl(appUrl, tabCount), tabCount);
    await waitUntilReady(context.pages());
    const figures = {
      'all serve, use WebRTC, and show cluster and tree, s': (performance.now() - startMs) / 1000,
      "the browser's CPU time until then, s": await startCpu(),
    };
    if (tabCount !== IDLE_TAB_COUNT) return figures;
    return { ...figures, 'idle CPU, % of one core': await measureSteadyCpu(browser) };
  });

/** A short cluster test: opens a room, writes, and stops the leader. Its tab stays open, so that its CPU time counts. */
const measureTest = (appUrl, servers, ui) =>
  inNewBrowser(async (browser) => {
    const { TabEnsemble } = await import('../../dist/node/playwright.js');
    const context = await browser.newContext({ permissions: ['microphone'] });
    const testCpu = await countCpuOf(browser);
    const ensemble = await TabEnsemble.open(context, appUrl, { servers, ui });
    const zk = await ensemble.connect();
    for (let count = 0; count < TEST_WRITE_COUNT; count++) await zk.create(`/${count}`);
    await ensemble.kill(await ensemble.leader());
    await (await ensemble.connect({ server: await ensemble.leader() })).create('/after');
    const seconds = await testCpu();
    await ensemble.close();
    return seconds;
  });

export async function measureTests(appUrl, tabCount) {
  const withViews = await measureTest(appUrl, tabCount, true);
  const without = await measureTest(appUrl, tabCount, false);
  return {
    "the browser's CPU time in a short test, s": withViews,
    'the same with ui: false, s': without,
    'the same with ui: false, %': (100 * without) / withViews,
  };
}

/** Runs `measure` with the leader's and a follower's tab, in a profile whose IndexedDB is on disk. */
async function inRoom(appUrl, tabCount, measure) {
  const browser = await openBrowser();
  try {
    const pages = await openTabs(browser.context, newRoomUrl(appUrl, tabCount), tabCount);
    await waitUntilReady(pages);
    const { leader, followers } = await splitByLeader(pages);
    await leader.evaluate(() => globalThis.tabkeeper.client.create('/bench', 'warm'));
    return await measure(leader, followers[0]);
  } finally {
    await browser.close();
  }
}

export const measureWrites = (appUrl, tabCount) =>
  inRoom(appUrl, tabCount, async (leader, follower) => {
    // Gives V8 time to compile.
    await follower.evaluate(measureThroughput, THROUGHPUT);
    const tookMs = await follower.evaluate(writeSequentially, WRITE_COUNT);
    return {
      "a write from a follower's tab, p50, ms": quantile(tookMs, 0.5),
      'the same, p99, ms': quantile(tookMs, 0.99),
      'writes/s, 100 in flight': await follower.evaluate(measureThroughput, THROUGHPUT),
      "closing the leader's tab until the next write, ms": await closeLeader(leader, follower),
    };
  });

async function startDemo(page) {
  await page.getByRole('tab', { name: 'Demo' }).click();
  await page.getByTestId('start-demo').click();
}

/** What somebody sees who closes the leader's tab of an idle room, and then reopens it and runs the demo. */
export const measureViews = (appUrl, tabCount) =>
  inRoom(appUrl, tabCount, async (leader, follower) => {
    const context = follower.context();
    // Chromium gives a covered tab about one frame a second, even when it reports the tab as visible.
    await follower.bringToFront();
    await sleep(BEFORE_IDLE_MS);
    await follower.evaluate(watchForNewLeader);
    await leader.close({ runBeforeUnload: true });
    const drawn = await follower.waitForFunction(
      () => globalThis.benchDrawnMs - Number(localStorage.getItem('bench/closed')),
      null,
      { timeout: TIMEOUT_MS, polling: 500 },
    );
    await openTabs(context, follower.url(), 1);
    await startDemo(follower);
    return {
      "closing the leader's tab until the new leader is drawn, ms": await drawn.jsonValue(),
      "the demo's CPU, % of one core": await measureSteadyCpu(context.browser()),
    };
  });

/** Samples the leader's tab after each `spendInterval`, and prints the samples as they come. */
async function watchMemory(leader, minutes, spendInterval) {
  const samples = [];
  const count = minutes * SAMPLES_PER_MINUTE;
  while (samples.length < count) {
    await spendInterval();
    samples.push(await sampleMemory(leader));
    const parts = Object.entries(samples.at(-1)).map(([name, mb]) => `${name} ${mb.toFixed(1)} MB`);
    console.log(`minute ${samples.length / SAMPLES_PER_MINUTE}: ${parts.join(', ')}`);
  }
  // The timeline drops old events in batches, so growth shows in the lows.
  const thirds = {
    middle: samples.slice(count / 3, -count / 3),
    last: samples.slice(-count / 3),
  };
  return Object.fromEntries(
    Object.keys(samples[0]).flatMap((name) =>
      Object.entries(thirds).map(([third, part]) => [
        `${name}, low of the ${third} third, MB`,
        Math.min(...part.map((sample) => sample[name])),
      ]),
    ),
  );
}

export const measureMemory = (appUrl, tabCount) =>
  inRoom(appUrl, tabCount, async (leader, follower) => {
    const rates = [];
    const figures = await watchMemory(leader, MEMORY_MINUTES, async () =>
      rates.push(await follower.evaluate(measureThroughput, MEMORY_LOAD)),
    );
    return { ...figures, 'writes/s': quantile(rates, 0.5) };
  });

export const measureDemo = (appUrl, tabCount) =>
  inRoom(appUrl, tabCount, async (leader) => {
    await startDemo(leader);
    const figures = await watchMemory(leader, DEMO_MINUTES, () => sleep(SAMPLE_MS));
    const jobs = leader.getByTestId('demo-jobs');
    console.log(await jobs.innerText());
    return { ...figures, jobs: Number(await jobs.getAttribute('data-count')) };
  });
