/** Starts the built room server, a browser and tabs for the benchmarks. */
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, statfsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { keepWriting, recordClosing } from './inPage.mjs';

export const TIMEOUT_MS = 30_000;
const TMPFS = 0x01021994;

export async function startServer(program = 'dist/node/tabkeeper.js') {
  const server = spawn(process.execPath, [program, '--port', '0']);
  let output = '';
  for await (const chunk of server.stdout) {
    output += chunk;
    const link = /http:\S+/.exec(output);
    if (link !== null) return { url: link[0], stop: () => server.kill() };
  }
  throw new Error(`the room server exited: ${output}`);
}

/** The fragment of a link to a new room with this number of voting servers. */
export const newRoomFragment = (serverCount = 3) =>
  `#room=${randomBytes(6).toString('hex')}&servers=${serverCount}&key=${randomBytes(16).toString('base64url')}`;

export async function launchOptions() {
  const { ensureChromium } = await import('../setup/chromium.mjs');
  return {
    executablePath: await ensureChromium(),
    // Connect over loopback, so that no network is measured. Chromium allows that only with microphone permission.
    args: ['--no-sandbox', '--allow-loopback-in-peer-connection'],
  };
}

/** Starts a browser with a new profile whose pages run `recordClosing`. */
export async function openBrowser() {
  const { chromium } = await import('@playwright/test');
  const profile = mkdtempSync(join(tmpdir(), 'tabkeeper-bench-'));
  if (process.platform === 'linux' && statfsSync(profile).type === TMPFS) {
    console.warn(
      `${tmpdir()} is in memory, so flushes cost nothing. Set TMPDIR to a folder on a disk.`,
    );
  }
  const context = await chromium.launchPersistentContext(profile, {
    ...(await launchOptions()),
    permissions: ['microphone'],
  });
  await context.addInitScript(recordClosing);
  return {
    context,
    close: async () => {
      await context.close();
      // Chromium's last processes can still write to the profile.
      await rm(profile, { recursive: true, force: true, maxRetries: 5 });
    },
  };
}

const serverCountOf = (url) => Number(/servers=(\d+)/.exec(url)[1]);

/** Opens tabs on a room at once, by default one for each voting server, and waits until all serve. */
export async function openTabs(context, url, count = serverCountOf(url)) {
  const pages = await Promise.all(
    Array.from({ length: count }, async () => {
      const page = await context.newPage();
      await page.goto(url, { waitUntil: 'commit' });
      return page;
    }),
  );
  for (const page of pages) {
    const isServed = () => {
      const status = globalThis.tabkeeper?.status();
      return status?.serving || status?.readsFrom;
    };
    await page.waitForFunction(isServed, null, {
      // Loading keeps every core busy, so more tabs take longer.
      timeout: TIMEOUT_MS * Math.ceil(count / 3),
      polling: 50,
    });
  }
  return pages;
}

/** Opens Invite, and returns the link for viewers. */
export async function inviteViewers(host) {
  await host.getByTestId('share').click();
  await host.getByTestId('change-role').click();
  await host.getByTestId('invite-watch').check();
  return host.getByTestId('room-link').inputValue();
}

/** The leader's tab, and those of followers. */
export async function splitByLeader(pages) {
  const states = await Promise.all(
    pages.map((page) => page.evaluate(() => globalThis.tabkeeper.status().state)),
  );
  const leader = pages[states.indexOf('LEADING')];
  return { leader, followers: pages.filter((_, index) => states[index] === 'FOLLOWING') };
}

/** Closes the leader's tab while `survivor` writes. Returns the ms until the first write under the next leader. */
export async function closeLeader(leader, survivor) {
  await survivor.evaluate(() => localStorage.removeItem('bench/closed'));
  await survivor.evaluate(keepWriting);
  await survivor.waitForFunction(() => globalThis.benchWrites.length > 20);
  const epoch = await survivor.evaluate(() => globalThis.benchWrites.at(-1).epoch);
  await leader.close({ runBeforeUnload: true });
  const found = await survivor.waitForFunction(
    (lastEpoch) => {
      // The closed tab's server may still answer for some milliseconds.
      const first = globalThis.benchWrites.find(({ epoch }) => epoch > lastEpoch);
      return first && { failOverMs: first.endMs - Number(localStorage.getItem('bench/closed')) };
    },
    epoch,
    { timeout: TIMEOUT_MS, polling: 50 },
  );
  return (await found.jsonValue()).failOverMs;
}
