/**
 * Peer links in a browser with no flags or permissions, where mDNS names hide the local addresses.
 */

import { createSocket } from 'node:dgram';
import type { BrowserContext } from '@playwright/test';
import { expect, test as base } from '../harness/servers.ts';
import { linked, newLink, openWithoutViews, serving } from '../harness/room.ts';

// The fixtures' own browser always has the flag and the permission.
const test = base.extend<{ plainContext: BrowserContext }>({
  plainContext: async ({ playwright, launchOptions }, use) => {
    const args = (launchOptions.args ?? []).filter((arg) => !arg.includes('loopback'));
    const browser = await playwright.chromium.launch({ ...launchOptions, args });
    await use(await browser.newContext({ permissions: [] }));
    await browser.close();
  },
});

test('tabs link over WebRTC without any flag or permission', async ({ plainContext, appUrl }) => {
  test.skip(!(await hasRoute()), 'this machine has no route, so WebRTC has no address to offer');
  const url = appUrl + newLink(3);
  const pages = await Promise.all([1, 2, 3].map(() => openWithoutViews(plainContext, url)));
  for (const page of pages) {
    const { sid } = await serving(page);
    for (const other of [1, 2, 3].filter((one) => one !== sid)) await linked(page, other, 'webrtc');
  }
  const names = await pages[0]?.evaluate(hostCandidates);
  expect(names).not.toEqual([]);
  for (const name of names ?? []) expect(name).toMatch(/\.local$/);
});

/** Asks the operating system for an outbound route. Sends nothing. */
function hasRoute(): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createSocket('udp4');
    const end = (has: boolean): void => {
      socket.close();
      resolve(has);
    };
    socket.on('error', () => end(false));
    socket.connect(9, '198.51.100.1', () => end(true));
  });
}

/** Runs in the page. Returns the addresses that it would offer to peers. */
function hostCandidates(): Promise<string[]> {
  return new Promise((resolve) => {
    const connection = new RTCPeerConnection();
    const found: string[] = [];
    connection.createDataChannel('any');
    connection.onicecandidate = ({ candidate }) => {
      if (candidate === null) {
        connection.close();
        resolve(found);
      } else if (candidate.address !== null && candidate.type === 'host') {
        found.push(candidate.address);
      }
    };
    void connection.setLocalDescription();
  });
}
