/** Browsers that WebRTC cannot connect: their links go through the room server. */

import type { Browser, Page, WebSocket } from '@playwright/test';
import {
  read,
  servesWithout,
  serving,
  status,
  write,
} from '../../../src/testing/playwright/tabs.ts';
import { linked, newLink, openWithoutViews, seated } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';

/** A network that isolates its devices: WebRTC never connects, and reports no error. */
function withoutWebRtc(): void {
  const { addIceCandidate, setRemoteDescription } = RTCPeerConnection.prototype;
  RTCPeerConnection.prototype.addIceCandidate = () => Promise.resolve();
  RTCPeerConnection.prototype.setRemoteDescription = () => new Promise(() => {});
  globalThis.addEventListener('apart no more', () => {
    Object.assign(RTCPeerConnection.prototype, { addIceCandidate, setRemoteDescription });
    globalThis.dispatchEvent(new Event('online'));
  });
}

/**
 * Opens three contexts, which act as separate browsers because they share no BroadcastChannel.
 * Returns the pages by server id.
 */
async function openRoom(browser: Browser, appUrl: string): Promise<ReadonlyMap<number, Page>> {
  const url = appUrl + newLink(3);
  const pages = new Map<number, Page>();
  for (let count = 0; count < 3; count++) {
    const context = await browser.newContext({ permissions: ['microphone'] });
    await context.addInitScript(withoutWebRtc);
    const page = await openWithoutViews(context, url);
    pages.set(await seated(page), page);
  }
  await Promise.all([...pages.values()].map(serving));
  return pages;
}

/** Retries, because a busy machine may trigger another election. */
async function keep(page: Page, path: string, text: string): Promise<void> {
  await expect(async () => {
    if ((await read(page, path)) === null) await write(page, path, text);
  }).toPass();
}

async function allLinked(pages: ReadonlyMap<number, Page>, kind: string): Promise<void> {
  for (const [sid, page] of pages) {
    for (const other of pages.keys()) if (other !== sid) await linked(page, other, kind);
  }
}

test.afterEach(async ({ browser }) => {
  for (const context of browser.contexts()) await context.close();
});

test('three browsers without WebRTC elect a leader, write, and keep serving without it @gate', async ({
  browser,
  appUrl,
}) => {
  const pages = await openRoom(browser, appUrl);
  await allLinked(pages, 'relay');
  const [[, first] = []] = pages;
  if (first === undefined) throw new Error('expected three pages');
  await keep(first, '/before', 'one');
  const leader = (await status(first)).leader ?? 0;
  await pages.get(leader)?.close({ runBeforeUnload: true });
  for (const [sid, page] of pages) {
    if (sid === leader) continue;
    await servesWithout(page, leader);
    expect(await read(page, '/before')).toBe('one');
    await keep(page, `/after-${sid}`, 'two');
  }
});

test(
  'links move from sockets to WebRTC once it connects, and lose no acknowledged write',
  { tag: ['@durability', '@gate'] },
  async ({ browser, appUrl }) => {
    const relayed: WebSocket[] = [];
    browser.on('context', (context) =>
      context.on('page', (page) =>
        page.on('websocket', (socket) => {
          if (socket.url().includes('/relay/')) relayed.push(socket);
        }),
      ),
    );
    const pages = await openRoom(browser, appUrl);
    await allLinked(pages, 'relay');
    for (const page of pages.values()) await keep(page, '/load', 'many');
    const writing = [...pages].map(([sid, page]) => page.evaluate(writeUntilStopped, sid));
    const epochs = await Promise.all([...pages.values()].map(epochOf));
    for (const page of pages.values()) {
      await page.evaluate(() => globalThis.dispatchEvent(new Event('apart no more')));
    }
    await allLinked(pages, 'webrtc');
    // A link is closed when no socket is left on it.
    await expect.poll(() => relayed.filter((socket) => !socket.isClosed()).length).toBe(0);
    expect(relayed.length).toBeGreaterThan(5);
    // No socket broke: the leader and its followers would have noticed.
    expect(await Promise.all([...pages.values()].map(epochOf))).toEqual(epochs);
    for (const page of pages.values()) {
      await page.evaluate(() => globalThis.dispatchEvent(new Event('enough')));
    }
    const acknowledged = (await Promise.all(writing)).flat();
    expect(acknowledged.length).toBeGreaterThan(pages.size);
    for (const page of pages.values()) {
      const found = await page.evaluate(async () => {
        await globalThis.tabkeeper?.client.sync('/');
        return (await globalThis.tabkeeper?.client.getChildren('/load'))?.children;
      });
      expect(found).toEqual(expect.arrayContaining(acknowledged));
    }
  },
);

const epochOf = async (page: Page): Promise<number> => (await status(page)).epoch;

/** Creates nodes one at a time, and returns the names of those that were acknowledged. */
async function writeUntilStopped(sid: number): Promise<readonly string[]> {
  let isEnough = false;
  globalThis.addEventListener('enough', () => (isEnough = true));
  const acknowledged: string[] = [];
  for (let count = 0; !isEnough; count++) {
    const name = `${sid}-${count}`;
    try {
      await globalThis.tabkeeper?.client.create(`/load/${name}`, 'x'.repeat(1_000));
      acknowledged.push(name);
    } catch {
      // The outcome of a write without an answer is unknown.
    }
  }
  return acknowledged;
}
