/**
 * A room of three tabs, with one browser on each host, that write continuously while the test changes the
 * network.
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Browser, chromium, type Page } from '@playwright/test';
import { expect } from 'vitest';
import {
  newLink,
  openTab,
  PATIENCE_MS,
  servesWithout,
  status,
} from '../../../src/testing/playwright/tabs.ts';
import { ready } from '../../browser/harness/ensemble.ts';
import { chromium as installed, WITHOUT_ADDRESS_BAR } from '../../chromium.ts';
import type { Host } from './network.ts';

const FOLDER = '/written';
/** Without these, Chromium looks for Google's hosts whenever it starts. */
const QUIET = [
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  '--disable-quic',
];

declare global {
  var written: { readonly acknowledged: string[]; stop: () => Promise<void> } | undefined;
}

export class NetworkRoom {
  readonly pages: readonly Page[];
  readonly #browsers: readonly Browser[];

  private constructor(browsers: readonly Browser[], pages: readonly Page[]) {
    this.#browsers = browsers;
    this.pages = pages;
  }

  /** Opens the room on all hosts at once. Resolves when every tab is ready. */
  static async open(url: string, hosts: readonly Host[]): Promise<NetworkRoom> {
    const machines = [...new Set(hosts)];
    const browsers = await Promise.all(machines.map(launchOn));
    const profiles = await Promise.all(browsers.map((browser) => browser.newContext()));
    try {
      const link = url + newLink(3);
      const contexts = hosts.flatMap((host) => profiles[machines.indexOf(host)] ?? []);
      const pages = await Promise.all(contexts.map((context) => openTab(context, link)));
      await ready(...pages);
      return new NetworkRoom(browsers, pages);
    } catch (error) {
      await Promise.all(browsers.map((browser) => browser.close()));
      throw error;
    }
  }

  /** Stops the leader, waits until the others serve under a new one, and starts it again. */
  async replaceLeader(): Promise<void> {
    const states = await Promise.all(this.pages.map(async (page) => (await status(page)).state));
    const leader = this.pages[states.indexOf('LEADING')];
    if (leader === undefined)
      throw new Error(`there is no leader; the states are ${states.join(', ')}`);
    const others = this.pages.filter((page) => page !== leader);
    const former = (await status(leader)).sid;
    await leader.evaluate(() => globalThis.tabkeeper?.stop());
    await Promise.all(others.map((page) => servesWithout(page, former)));
    await leader.evaluate(() => globalThis.tabkeeper?.start());
    await servesWithout(leader, former);
  }

  /** Waits until each tab is linked to the two others in this way. `relay` is through the room server. */
  async expectLinks(way: 'webrtc' | 'broadcast' | 'relay'): Promise<void> {
    const ways = (): Promise<readonly (readonly string[])[]> =>
      Promise.all(this.pages.map((page) => page.evaluate(linkTransports)));
    const wanted = this.pages.map(() => [way, way]);
    await expect.poll(ways, { timeout: PATIENCE_MS }).toEqual(wanted);
  }

  /** Waits until no peer link has changed for that long. */
  async waitForLinkAge(ageMs: number): Promise<void> {
    const isOld = (leastMs: number): boolean =>
      (globalThis.tabkeeper?.events ?? []).every(
        ({ event, timeMs }) => event.type !== 'link' || Date.now() - timeMs >= leastMs,
      );
    for (const page of this.pages)
      await page.waitForFunction(isOld, ageMs, { timeout: PATIENCE_MS, polling: 250 });
  }

  /** How many room events each tab has recorded. */
  async noted(): Promise<readonly number[]> {
    return (await this.#roomEvents()).map((events) => events.length);
  }

  /** Waits until each tab has recorded exactly these events since `before`. */
  async expectNoted(before: readonly number[], wanted: readonly string[]): Promise<void> {
    const since = async (): Promise<readonly (readonly string[])[]> =>
      (await this.#roomEvents()).map((events, at) => events.slice(before[at]));
    await expect.poll(since, { timeout: PATIENCE_MS }).toEqual(before.map(() => wanted));
  }

  #roomEvents(): Promise<readonly (readonly string[])[]> {
    return Promise.all(
      this.pages.map((page) =>
        page.evaluate(() =>
          (globalThis.tabkeeper?.events ?? []).flatMap(({ event }) => {
            if (event.topic !== 'room') return [];
            return [event.type === 'signalling' ? `signalling ${event.server}` : event.type];
          }),
        ),
      ),
    );
  }

  /** Starts writing through every server. */
  async startWriting(): Promise<void> {
    const [first] = this.pages;
    await first?.evaluate((folder) => globalThis.tabkeeper?.client.create(folder), FOLDER);
    await Promise.all(this.pages.map((page) => page.evaluate(keepWriting, FOLDER)));
  }

  /** Resolves when each browser has had `count` more writes acknowledged. */
  async moreWritten(count: number): Promise<void> {
    await Promise.all(
      this.pages.map(async (page) => {
        const before = await page.evaluate(() => globalThis.written?.acknowledged.length ?? 0);
        await page.waitForFunction(
          (wanted) => (globalThis.written?.acknowledged.length ?? 0) >= wanted,
          before + count,
          { timeout: PATIENCE_MS },
        );
      }),
    );
  }

  /** Stops writing, and checks that every server has every acknowledged write. */
  async expectAllKept(): Promise<void> {
    const written = await Promise.all(
      this.pages.map((page) =>
        page.evaluate(async () => {
          await globalThis.written?.stop();
          return globalThis.written?.acknowledged ?? [];
        }),
      ),
    );
    const acknowledged = written.flat();
    expect(acknowledged.length).toBeGreaterThan(0);
    for (const page of this.pages) {
      const kept = new Set(await page.evaluate(childrenOf, FOLDER));
      expect(acknowledged.filter((name) => !kept.has(name))).toEqual([]);
    }
  }

  async close(): Promise<void> {
    await Promise.all(this.#browsers.map((browser) => browser.close()));
  }
}

/** Launches a separate Chromium that sees only that host's network. */
export async function launchOn(host: Host): Promise<Browser> {
  const folder = mkdtempSync(join(tmpdir(), 'tabkeeper-host-'));
  const program = join(folder, 'chromium.sh');
  const real = installed().executablePath ?? chromium.executablePath();
  writeFileSync(program, `#!/bin/sh\nexec ${host.command(real).join(' ')} "$@"\n`, { mode: 0o755 });
  const browser = await chromium.launch({
    executablePath: program,
    args: [...QUIET, WITHOUT_ADDRESS_BAR],
  });
  browser.on('disconnected', () => rmSync(folder, { recursive: true }));
  return browser;
}

/** Runs in the page. Returns the transport of the link to each other tab. */
function linkTransports(): readonly string[] {
  return (globalThis.tabkeeper?.members() ?? []).flatMap(({ link }) => {
    if (link === null) return [];
    if (link.state !== 'up') return [link.state];
    return 'relayed' in link && link.relayed === true ? ['relay'] : [String(link.via)];
  });
}

/** Runs in the page. Creates nodes one at a time, and records those that were acknowledged. */
function keepWriting(folder: string): void {
  const acknowledged: string[] = [];
  const sid = globalThis.tabkeeper?.status().sid;
  let stopped = false;
  const write = async (): Promise<void> => {
    for (let number = 1; !stopped; number++) {
      const name = `${sid}-${number}`;
      try {
        await globalThis.tabkeeper?.client.create(`${folder}/${name}`);
        acknowledged.push(name);
      } catch {
        // This write was not acknowledged, so nothing is guaranteed about it. The next one uses a
        // new name.
        await new Promise((resolve) => setTimeout(resolve, 50));
      }
    }
  };
  const writing = write();
  globalThis.written = {
    acknowledged,
    stop: () => {
      stopped = true;
      return writing;
    },
  };
}

/** Runs in the page. Lists the children once this server has caught up with the leader. */
async function childrenOf(folder: string): Promise<readonly string[]> {
  const client = globalThis.tabkeeper?.client;
  if (client === undefined) throw new Error('this tab has no seat');
  await client.sync('/');
  return (await client.getChildren(folder)).children;
}
