/** Problems that keep a tab from joining. The tab reports each one and joins as soon as it can. */

import type { BrowserContext, Page, Route } from '@playwright/test';
import { DEFAULT_RELAY_LIMITS } from '../../../src/roomServer/relayLimits.ts';
import { startRoomServer } from '../../../src/roomServer/roomServer.ts';
import { chooseRole } from '../harness/invite.ts';
import { prefixProxy } from '../harness/prefixProxy.ts';
import { canMount } from '../harness/profile.ts';
import { linked, newLink, openTab, removeSecret, seated, serving } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';
import { built } from '../harness/built.ts';

const tryAgain = (page: Page): Promise<void> => page.getByTestId('try-again').click();

test('a page reports that the browser blocks its databases, and can retry', async ({
  page,
  appUrl,
}) => {
  await page.addInitScript(() => {
    if (sessionStorage.getItem('allowed') !== null) return;
    IDBFactory.prototype.open = () => {
      throw new DOMException('The operation is insecure.', 'SecurityError');
    };
  });
  await page.goto(appUrl + newLink(1));
  await expect(page.getByTestId('refused')).toContainText('does not let this page keep data');
  await tryAgain(page);
  await expect(page.getByTestId('refused')).toContainText('Allow site data');
  await page.evaluate(() => sessionStorage.setItem('allowed', 'yes'));
  await tryAgain(page);
  expect(await seated(page)).toBe(1);
});

test('a tab reports a full disk, and joins once there is space', async ({ newProfile, appUrl }) => {
  test.skip(!canMount, 'making a disk that is really full takes Linux and root');
  const profile = await newProfile(48);
  const page = await openTab(await profile.launch(), appUrl);
  await profile.fillDisk();
  await page.goto(appUrl + newLink(1));
  // The browser may have a little space in reserve, which lasts until the server writes.
  await expect(page.getByText('free some disk space').first()).toBeVisible();
  await profile.freeDisk();
  await page.getByRole('button', { name: /^(Try|Start it) again$/ }).click();
  await serving(page);
});

test('a tab reports that its server cannot be loaded', async ({ context, appUrl }) => {
  await context.route(/worker-.*\.js/, (route) => route.abort());
  const page = await openTab(context, appUrl + newLink(1));
  await expect(page.getByTestId('load-notice')).toContainText(
    'failed to load the ZooKeeper server',
  );
  await context.unroute(/worker-.*\.js/);
  await serving(page);
  expect(await seated(page)).toBe(1);
});

test('two browsers agree on their seats behind a proxy with a path prefix, and every URL keeps the prefix', async ({
  browser,
  appUrl,
}) => {
  const proxy = await prefixProxy(appUrl, true);
  const url = proxy.url + newLink(3);
  const contexts = await Promise.all([browser.newContext(), browser.newContext()]);
  const [first, second] = await Promise.all(contexts.map((context) => openTab(context, url)));
  if (first === undefined || second === undefined)
    throw new Error('expected a page in each of the two browsers');
  // On a busy machine both may take the first seat before they discover each other. One of them
  // then starts over.
  await expect(async () => {
    expect((await Promise.all([first, second].map(seated))).sort()).toEqual([1, 2]);
  }).toPass();
  await expect(first.getByTestId('room-server-away')).toHaveCount(0);
  await first.getByTestId('share').click();
  await chooseRole(first, 'control');
  await expect(first.getByTestId('room-link')).toHaveValue(url);
  await second.goto(proxy.url);
  await second.getByTestId('to-inspect').click();
  await expect(second).toHaveURL(`${proxy.url}inspect.html`);
  await expect(second.getByRole('heading', { level: 1 })).toBeAttached();
  expect(proxy.strays).toEqual([]);
  for (const context of contexts) await context.close();
  await proxy.close();
});

test('a page that cannot reach its room server says where it looked, and that only this browser can join', async ({
  context,
  appUrl,
}) => {
  const proxy = await prefixProxy(appUrl, false);
  const page = await openTab(context, proxy.url + newLink(3));
  await seated(page);
  const note = page.getByTestId('room-server-away');
  await expect(note).toContainText('Only tabs of this browser can join');
  await expect(note).toContainText(`${proxy.url.replace('http', 'ws')}signal`);
  await expect(note).toContainText('A proxy in between');
  // There is one notice at a time.
  await expect(page.getByTestId('unknown-room')).toHaveCount(0);
  await page.getByTestId('ring').waitFor();
  await note.getByRole('button', { name: 'Dismiss' }).click();
  await expect(page.getByTestId('unknown-room')).toContainText('at the address and port');
  await proxy.close();
});

test('a tab that the room server rejects shows why', async ({ browser }) => {
  const server = await startRoomServer({
    appFolder: built('app'),
    host: '127.0.0.1',
    port: 0,
    nextIfTaken: false,
    certificate: null,
    relayLimits: { ...DEFAULT_RELAY_LIMITS, maxConnectionsPerRoom: 1 },
  });
  const url = `http://127.0.0.1:${server.port}/${newLink(3)}`;
  const contexts = await Promise.all([browser.newContext(), browser.newContext()]);
  const [first, second] = contexts;
  await seated(await openTab(first, url));
  const page = await openTab(second, url);
  const note = page.getByTestId('room-server-away');
  await expect(note).toContainText('it says: this room is full');
  await expect(note).not.toContainText('proxy');
  expect(await reasonsIn(page)).toContain(
    'it says: this room is full (limit: 1 tabs); see --max-tabs-per-room',
  );
  for (const context of contexts) await context.close();
  await server.close();
});

test('a link opens the room even if its # was percent-encoded, and the key is removed from the path', async ({
  context,
  appUrl,
}) => {
  const link = newLink(1);
  const page = await openTab(context, appUrl + link.replace('#', '%23'));
  await seated(page);
  expect(page.url()).toBe(removeSecret(appUrl + link));
  // A tab alone in an unknown room: data written elsewhere is not here.
  await page.getByTestId('tab-storage').click();
  await expect(page.getByTestId('first-visit')).toContainText(new URL(appUrl).origin);
  await page.reload();
  await seated(page);
  await page.getByTestId('tab-storage').click();
  await expect(page.getByTestId('storage')).toBeVisible();
  await expect(page.getByTestId('first-visit')).toHaveCount(0);
});

for (const [whose, end, shown] of [
  ['a server', '', 'share'],
  ['an audience', '&audience', 'audience-state'],
  ['nobody, as it has a flaw', '&servers=4', 'link-problem'],
] as const) {
  test(`on a host that serves the app at any path, the key is removed from the path of a link for ${whose}`, async ({
    page,
    appUrl,
  }) => {
    const link = newLink(1) + end;
    await page.route(/%23room/, async (route) =>
      route.fulfill({ response: await route.fetch({ url: appUrl }) }),
    );
    await page.goto(appUrl + link.replace('#', '%23'));
    await expect(page.getByTestId(shown)).toBeVisible();
    // Only a server's page stores the secret, and so can take it out of the address.
    expect(page.url()).toBe(end === '' ? removeSecret(appUrl + link) : appUrl + link);
  });
}

test('a server runs after a stop followed immediately by a start', async ({ context, appUrl }) => {
  const page = await openTab(context, appUrl + newLink(1));
  await serving(page);
  await page.evaluate(() => {
    globalThis.tabkeeper?.stop();
    globalThis.tabkeeper?.start();
  });
  await page.waitForFunction(() => Number(globalThis.tabkeeper?.status().epoch) >= 2);
  await serving(page);
});

test('a user can start a server again after an uncaught error in its Worker', async ({
  context,
  appUrl,
}) => {
  const page = await openTab(context, appUrl + newLink(1));
  await serving(page);
  for (const worker of page.workers()) {
    await worker.evaluate(() => {
      queueMicrotask(() => {
        throw new Error('a fault for the test');
      });
    });
  }
  await expect(page.getByTestId('standing')).toContainText('a fault for the test');
  await expect
    .poll(() => page.evaluate(() => globalThis.tabkeeper?.client.state))
    .not.toBe('connected');
  await page.getByRole('button', { name: 'Start it again' }).click();
  await page.waitForFunction(() => Number(globalThis.tabkeeper?.status().epoch) >= 2);
  await serving(page);
});

test('tabs link over WebRTC even if their timers run only once a minute', async ({
  context,
  appUrl,
}) => {
  // As browsers do to pages that have been hidden for long.
  await context.addInitScript(() => {
    const real = globalThis.setTimeout;
    const throttled = (task: TimerHandler, delayMs = 0, ...values: unknown[]): number =>
      real(task, Math.max(delayMs, 60_000), ...values);
    Object.assign(globalThis, { setTimeout: throttled });
  });
  const { first, second } = await twoTabs(context, appUrl);
  await linked(first, 2, 'webrtc');
  await linked(second, 1, 'webrtc');
});

test('a tab reports that the browser allows no more WebRTC connections, and still links to tabs in the same browser', async ({
  context,
  appUrl,
}) => {
  await context.addInitScript(() => {
    globalThis.RTCPeerConnection = class extends RTCPeerConnection {
      constructor(configuration?: RTCConfiguration) {
        super(configuration);
        if (localStorage.getItem('allowed') !== null) return;
        this.close();
        throw new DOMException('Cannot create so many PeerConnections', 'UnknownError');
      }
    };
  });
  const { first, second } = await twoTabs(context, appUrl);
  await linked(first, 2, 'broadcast');
  await expect
    .poll(async () => (await reasonsIn(second)).join())
    .toContain('close it and open the room’s link again');
  const note = second.getByTestId('webrtc-refused');
  await expect(note).toContainText('allows this tab no more WebRTC connections');
  await expect(note).toContainText('Cannot create so many PeerConnections');
  await expect(note).toContainText('close the tab and open the room’s link again');
  await expect(note).toBeInViewport({ ratio: 1 });

  await second.evaluate(() => {
    localStorage.setItem('allowed', 'yes');
    dispatchEvent(new Event('online'));
  });
  await linked(second, 1, 'webrtc');
  await expect(note).toHaveCount(0);
});

test('a tab knows that it has no network when WebRTC offers only an empty candidate', async ({
  context,
  appUrl,
}) => {
  await context.addInitScript(() => {
    globalThis.RTCPeerConnection = class extends RTCPeerConnection {
      constructor() {
        super({ iceServers: [], iceTransportPolicy: 'relay' });
        this.addEventListener('icegatheringstatechange', () => {
          if (this.iceGatheringState !== 'complete') return;
          const candidate = new RTCIceCandidate({ candidate: '', sdpMid: '0' });
          this.dispatchEvent(new RTCPeerConnectionIceEvent('icecandidate', { candidate }));
        });
      }
    };
  });
  const { first, second } = await twoTabs(context, appUrl);
  await linked(second, 1, 'broadcast');
  // The tab that notices first tells the other only that it is giving up.
  await expect
    .poll(async () => [...(await reasonsIn(first)), ...(await reasonsIn(second))])
    .toContain('this browser has no network that WebRTC could use');
});

async function twoTabs(
  context: BrowserContext,
  appUrl: string,
): Promise<{ readonly first: Page; readonly second: Page }> {
  const url = appUrl + newLink(3);
  const first = await openTab(context, url);
  await seated(first);
  const second = await openTab(context, url);
  await seated(second);
  return { first, second };
}

/** The reasons given in the tab's events. */
const reasonsIn = (page: Page): Promise<readonly string[]> =>
  page.evaluate(() =>
    (globalThis.tabkeeper?.events ?? []).flatMap(({ event }) =>
      'reason' in event && typeof event.reason === 'string' ? [event.reason] : [],
    ),
  );

test('the room’s seats are drawn before the server code has loaded', async ({ page, appUrl }) => {
  const held: Route[] = [];
  await page.route('**/assets/worker-*.js', (route) => void held.push(route));
  // Joining does not need the Worker, so it is held too. Otherwise the seats may be gone before the test looks.
  let connect = (): void => {};
  const mayConnect = new Promise<void>((resolve) => (connect = resolve));
  await page.routeWebSocket(/\/signal\//, async (socket) => {
    await mayConnect;
    socket.connectToServer();
  });
  await page.goto(appUrl + newLink(5), { waitUntil: 'commit' });
  const seats = page.getByTestId('empty-seat');
  await expect(seats).toHaveCount(5);
  await expect.poll(() => held.length).toBeGreaterThan(0);
  for (const route of held) await route.continue();
  connect();
  await seated(page);
  await expect(seats).toHaveCount(0);
});
