/**
 * `npm run bench -- guests`: viewers join three tabs. The part `arrivals` measures what one more guest costs
 * the host, the other guests and itself. In `class`, a whole class arrives, and then follows a failover.
 *
 * The guests are real tabs in a second browser, each with its own storage and cache. Their pages update the DOM, but are
 * not laid out or painted, because without a GPU that would take most of the machine.
 */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { cpus, loadavg } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { compareCheckouts, parseCount } from './comparison.mjs';
import { inviteViewers, launchOptions, openTabs, splitByLeader, startServer } from './roomTabs.mjs';
import { countCpuOf, waitUntilReady } from './tabMeasurements.mjs';

const USAGE =
  'npm run bench -- guests [--only arrivals,class] [--arrivals 2,9,16] [--class 30] [--runs 1] [--against <built checkout>] [--profile <folder>]';
const BEFORE_IDLE_MS = 14_000;
const IDLE_MS = 6_000;
/** A guest that serves still fetches the room's past and the rest of its code. */
const AFTER_SERVING_MS = 9_000;
const CLASS_INTERVAL_MS = 4_000;
/** After the last guest has come. */
const CLASS_TIMEOUT_MS = 180_000;
const FAILOVER_TIMEOUT_MS = 60_000;

const PARTS = { arrivals: measureArrivals, class: measureClass };

const programOf = (checkout) => resolve(checkout, 'dist/node/tabkeeper.js');

function readCommandLine() {
  try {
    const { values } = parseArgs({
      options: {
        only: { type: 'string', default: 'arrivals,class' },
        arrivals: { type: 'string', default: '2,9,16' },
        class: { type: 'string', default: '30' },
        runs: { type: 'string', default: '1' },
        against: { type: 'string', multiple: true, default: [] },
        profile: { type: 'string' },
      },
    });
    const parts = values.only.split(',');
    const unknown = parts.find((part) => !Object.hasOwn(PARTS, part));
    if (unknown !== undefined) throw new Error(`unknown part: ${unknown}`);
    const missing = values.against.map(programOf).find((program) => !existsSync(program));
    if (missing !== undefined) throw new Error(`there is no ${missing}; run npm run build there`);
    const arrivals = [...new Set(values.arrivals.split(',').map(parseCount))].sort((a, b) => a - b);
    if (arrivals[0] === 1) throw new Error('the first arrival has no bystander; start at 2');
    return {
      parts,
      arrivals,
      classCount: parseCount(values.class),
      runCount: parseCount(values.runs),
      others: values.against,
      profileFolder: values.profile,
    };
  } catch (error) {
    console.error(`${error.message}\n\n${USAGE}`);
    process.exit(2);
  }
}

const { parts, arrivals, classCount, runCount, others, profileFolder } = readCommandLine();
const { chromium, errors } = await import('@playwright/test');

const sum = (values) => values.reduce((total, value) => total + value, 0);

async function inNewRoom(checkout, measure) {
  const server = await startServer(programOf(checkout));
  const options = await launchOptions();
  // Chromium would start two renderers for the address bar of each guest's window.
  const args = [...options.args, '--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup'];
  const browsers = [];
  try {
    while (browsers.length < 2) browsers.push(await chromium.launch({ ...options, args }));
    const [hostBrowser, guestBrowser] = browsers;
    const context = await hostBrowser.newContext({
      viewport: { width: 1366, height: 681 },
      reducedMotion: 'reduce',
      permissions: ['microphone'],
    });
    const first = await context.newPage();
    await first.goto(`${server.url}#new`);
    await first.waitForFunction(() => globalThis.tabkeeper?.status());
    const voters = [first, ...(await openTabs(context, first.url(), 2))];
    await waitUntilReady(voters);
    const link = await inviteViewers(first);
    await first.keyboard.press('Escape');
    return await measure({ checkout, hostBrowser, guestBrowser, voters, link });
  } finally {
    await Promise.all(browsers.map((browser) => browser.close()));
    server.stop();
  }
}

async function openBlankGuest({ guestBrowser }) {
  const context = await guestBrowser.newContext({
    viewport: { width: 375, height: 630 },
    permissions: ['microphone'],
  });
  await context.addInitScript(() =>
    addEventListener('DOMContentLoaded', () => (document.documentElement.style.display = 'none')),
  );
  return context.newPage();
}

const waitUntilServing = (page, timeout, fromEpoch = 1) =>
  page.waitForFunction(
    (epoch) => {
      const status = globalThis.tabkeeper?.status();
      return (status?.serving || status?.readsFrom) && status.epoch >= epoch;
    },
    fromEpoch,
    { timeout, polling: 200 },
  );

async function arrive(page, link, timeout = CLASS_TIMEOUT_MS) {
  await page.goto(link, { waitUntil: 'commit', timeout });
  await waitUntilServing(page, timeout);
}

/** Starts counting, and returns a function for the CPU seconds of the tab's process and of its page's thread. */
async function countTabCpu(page) {
  const session = await page.context().newCDPSession(page);
  const read = async () => {
    const { metrics } = await session.send('Performance.getMetrics');
    return Object.fromEntries(metrics.map(({ name, value }) => [name, value]));
  };
  await session.send('Performance.enable');
  const before = await read();
  return async () => {
    const after = await read();
    await session.detach();
    return {
      process: after.ProcessTime - before.ProcessTime,
      page: after.ThreadTime - before.ThreadTime,
    };
  };
}

/** Returns how long `work` took, and the CPU seconds of each party in that time. */
async function measureCpu({ hostBrowser, guestBrowser }, bystanders, work) {
  const browsers = await Promise.all([hostBrowser, guestBrowser].map(countCpuOf));
  const tabs = await Promise.all(bystanders.map(countTabCpu));
  const fromMs = performance.now();
  await work();
  const seconds = (performance.now() - fromMs) / 1000;
  const [host, guests] = await Promise.all(browsers.map((read) => read()));
  const used = await Promise.all(tabs.map((read) => read()));
  const mean = (key) => sum(used.map((each) => each[key])) / used.length;
  return { seconds, host, guests, bystander: mean('process'), bystanderPage: mean('page') };
}

/** Starts V8's profiler in each page. Returns a function that writes the profiles. */
async function startProfiles(pages, prefix) {
  mkdirSync(profileFolder, { recursive: true });
  const sessions = new Map();
  for (const [name, page] of Object.entries(pages)) {
    const session = await page.context().newCDPSession(page);
    await session.send('Profiler.enable');
    await session.send('Profiler.start');
    sessions.set(name, session);
  }
  return async () => {
    for (const [name, session] of sessions) {
      const { profile } = await session.send('Profiler.stop');
      writeFileSync(join(profileFolder, `${prefix}-${name}.cpuprofile`), JSON.stringify(profile));
      await session.detach();
    }
  };
}

async function measureArrival(room, guests) {
  const name = `guest ${guests.length + 1}`;
  const isProfiled = profileFolder !== undefined && room.checkout === '.';
  await sleep(BEFORE_IDLE_MS);
  const idle = await measureCpu(room, guests, () => sleep(IDLE_MS));
  let newcomer, servesMs, writeProfiles;
  const busy = await measureCpu(room, guests, async () => {
    const fromMs = performance.now();
    newcomer = await openBlankGuest(room);
    if (isProfiled) {
      const { leader, followers } = await splitByLeader(room.voters);
      const pages = { leader, follower: followers[0], bystander: guests[0], newcomer };
      writeProfiles = await startProfiles(pages, guests.length + 1);
    }
    await arrive(newcomer, room.link);
    servesMs = performance.now() - fromMs;
    await sleep(AFTER_SERVING_MS);
  });
  await writeProfiles?.();
  const extraMs = (key) => 1000 * (busy[key] - (idle[key] * busy.seconds) / idle.seconds);
  const figures = {
    [`${name}: until it serves, ms`]: servesMs,
    [`${name}: the host's CPU, ms`]: extraMs('host'),
    [`${name}: all guests' CPU, ms`]: extraMs('guests'),
    [`${name}:   of that, each bystander's tab`]: extraMs('bystander'),
    [`${name}:     of that, its page's thread`]: extraMs('bystanderPage'),
    [`${name}: before it, the idle host, % of a core`]: (100 * idle.host) / idle.seconds,
    [`${name}: before it, each idle guest, % of a core`]:
      (100 * idle.guests) / idle.seconds / guests.length,
  };
  return { newcomer, figures };
}

/** The CPU times are in addition to those of the idle room. */
async function measureArrivals(room) {
  const guests = [];
  const all = {};
  for (const count of arrivals) {
    while (guests.length < count - 1) {
      guests.push(await openBlankGuest(room));
      await arrive(guests.at(-1), room.link);
    }
    const { newcomer, figures } = await measureArrival(room, guests);
    guests.push(newcomer);
    Object.assign(all, figures);
  }
  return all;
}

/** Returns how many of the waits ended in time. */
async function countInTime(waits) {
  const results = await Promise.allSettled(waits);
  const failures = results.filter(({ status }) => status === 'rejected');
  const unexpected = failures.find(({ reason }) => !(reason instanceof errors.TimeoutError));
  if (unexpected !== undefined) throw unexpected.reason;
  return results.length - failures.length;
}

async function measureClass(room) {
  const readEpoch = (page) => page.evaluate(() => globalThis.tabkeeper.status().epoch);
  const firstEpoch = await readEpoch(room.voters[0]);
  const browsers = await Promise.all([room.hostBrowser, room.guestBrowser].map(countCpuOf));
  const lastComesMs = performance.now() + (classCount - 1) * CLASS_INTERVAL_MS;
  const guests = [];
  const servingCount = await countInTime(
    Array.from({ length: classCount }, async (_, index) => {
      await sleep(index * CLASS_INTERVAL_MS);
      const guest = await openBlankGuest(room);
      const leftMs = lastComesMs + CLASS_TIMEOUT_MS - performance.now();
      await arrive(guest, room.link, Math.max(1, leftMs));
      guests.push(guest);
    }),
  );
  const waitedMs = performance.now() - lastComesMs;
  const [hostSeconds, guestSeconds] = await Promise.all(browsers.map((read) => read()));
  await sleep(AFTER_SERVING_MS);

  const epoch = Math.max(...(await Promise.all(room.voters.map(readEpoch))));
  await Promise.all(room.voters.map((page) => waitUntilServing(page, FAILOVER_TIMEOUT_MS, epoch)));
  const { leader } = await splitByLeader(room.voters);
  const closedMs = performance.now();
  await leader.close({ runBeforeUnload: true });
  const followingCount = await countInTime(
    guests.map((guest) => waitUntilServing(guest, FAILOVER_TIMEOUT_MS, epoch + 1)),
  );
  return {
    [`guests that serve, of ${classCount}`]: servingCount,
    [`from the last one's arrival until then, s (at most ${CLASS_TIMEOUT_MS / 1000})`]:
      waitedMs / 1000,
    'elections in that time': epoch - firstEpoch,
    "the host's CPU in that time, s": hostSeconds,
    "all guests' CPU in that time, s": guestSeconds,
    'guests that follow a failover': followingCount,
    [`from closing the leader's tab until then, s (at most ${FAILOVER_TIMEOUT_MS / 1000})`]:
      (performance.now() - closedMs) / 1000,
  };
}

console.log(
  `Median (min-max) of ${runCount}. ${cpus().length} cores, load average ${loadavg()[0].toFixed(1)}.`,
);
for (const part of parts) {
  await compareCheckouts({ title: part, others, runCount }, (checkout) =>
    inNewRoom(checkout, PARTS[part]),
  );
}
