/** Measures one tab with many znodes. */
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { writeSequentially } from './inPage.mjs';
import { descendantPids } from './processors.mjs';
import { newRoomFragment, openTabs } from './roomTabs.mjs';
import { quantile } from './table.mjs';

const WRITE_COUNT = 200;

/** The resident memory of the browser's renderer processes. Linux only. */
function pagesMb() {
  const sizes = descendantPids().map((pid) => {
    try {
      if (!readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes('--type=renderer')) return 0;
      return Number(/^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))[1]) / 1024;
    } catch {
      return 0;
    }
  });
  return sizes.reduce((sum, mb) => sum + mb, 0);
}

/**
 * Runs in the page. Creates `count` znodes of 100 bytes with 1,000 requests in flight, and returns the time in
 * ms.
 */
async function createMany(count) {
  const { client } = globalThis.tabkeeper;
  const data = new Uint8Array(100);
  const startMs = performance.now();
  let made = 0;
  const creator = async () => {
    while (made < count) await client.create(`/bench/${made++}`, data);
  };
  await Promise.all(Array.from({ length: 1_000 }, creator));
  return performance.now() - startMs;
}

/**
 * Runs in the page. Writes until a snapshot starts, then sequentially until it ends. Returns the duration of the
 * snapshot and of each write during it.
 */
async function writeThroughSnapshot() {
  const { client } = globalThis.tabkeeper;
  const data = new Uint8Array(100);
  const sinceMs = performance.timeOrigin + performance.now();
  const next = (type) =>
    globalThis.tabkeeper.events.findLast(
      ({ event, timeMs }) => event.type === type && timeMs > sinceMs,
    )?.event;
  const writer = async () => {
    while (next('snapshotStarted') === undefined) {
      for (let index = 0; index < 50; index++) await client.setData('/bench', data);
    }
  };
  await Promise.all(Array.from({ length: 100 }, writer));
  const tookMs = [];
  while (next('snapshotTaken') === undefined) {
    const startMs = performance.now();
    await client.setData('/bench', data);
    tookMs.push(performance.now() - startMs);
  }
  return { snapshotMs: next('snapshotTaken').tookMs, tookMs };
}

const latencyOf = (tookMs) => ({ p50: quantile(tookMs, 0.5), longest: Math.max(...tookMs) });

export async function fillTab(context, appUrl, znodeCount) {
  const url = appUrl + newRoomFragment(1);
  const [page] = await openTabs(context, url);
  await page.evaluate(() => globalThis.tabkeeper.client.create('/bench', 'warm'));
  await page.evaluate(writeSequentially, WRITE_COUNT);
  const idleMb = pagesMb();
  const loadMs = await page.evaluate(createMany, znodeCount);
  await sleep(1_000);
  const addedMb = pagesMb() - idleMb;
  const baseline = latencyOf(await page.evaluate(writeSequentially, WRITE_COUNT));
  const { snapshotMs, tookMs } = await page.evaluate(writeThroughSnapshot);
  return { loadMs, addedMb, baseline, snapshotMs, duringSnapshot: latencyOf(tookMs) };
}
