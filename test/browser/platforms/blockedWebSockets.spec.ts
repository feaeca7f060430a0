/** Guests whose browser loads the page, but opens no WebSocket or only one, as reported of Safari 26. */

import type { Page } from '@playwright/test';
import {
  invitationUrl,
  toAudienceLink,
  toObserverLink,
} from '../../../src/room/membership/invites/invitations.ts';
import { openRoom, ready } from '../harness/ensemble.ts';
import { openTab, readLink, seated } from '../harness/room.ts';
import { PHONE, saveScreenshot } from '../harness/screens.ts';
import { test as base, expect } from '../harness/servers.ts';

const LAN_NAME = 'speaker.local';
const ADVICE = /cannot reach the host.*stopped sharing.*proxy or filter.*internet link/;
const IPHONE = 'Mozilla/5.0 (iPhone; CPU iPhone OS 18_4 like Mac OS X) Mobile/15E148';
const ANDROID = 'Mozilla/5.0 (Linux; Android 10; K) Chrome/140.0.0.0 Mobile';

const test = base.extend<{ lanUrl: string }>({
  launchOptions: [
    async ({ launchOptions }, use) => {
      const lan = [`--host-resolver-rules=MAP ${LAN_NAME} 127.0.0.1`, '--no-proxy-server'];
      await use({ ...launchOptions, args: [...(launchOptions.args ?? []), ...lan] });
    },
    { scope: 'worker' },
  ],
  lanUrl: ({ appUrl }, use) => use(appUrl.replace('127.0.0.1', LAN_NAME)),
});

/** Sends every WebSocket to a path that the room server refuses. */
function refuseWebSockets(): void {
  globalThis.WebSocket = class extends WebSocket {
    constructor(url: string | URL) {
      super(new URL('/nothing-here', url));
    }
  };
}

/** A guest on another network, to whom WebRTC has no route. Any WebSocket beside its first one stays connecting. */
function allowOneWebSocket(): void {
  globalThis.RTCPeerConnection = class extends RTCPeerConnection {
    constructor() {
      super({ iceTransportPolicy: 'relay' });
    }
  };
  let first: WebSocket | undefined;
  globalThis.WebSocket = new Proxy(WebSocket, {
    construct: (Real, [url]: [string]) =>
      first === undefined
        ? (first = new Real(url))
        : Object.assign(new EventTarget(), { readyState: Real.CONNECTING, close: () => {} }),
  });
}

const connectionOf = (phone: Page) => phone.getByRole('region', { name: 'Connection' });

test('a guest whose WebSocket does not open is told the possible causes, the host first', async ({
  browser,
  context,
  lanUrl,
}) => {
  // Unlike a link from `newLink`, this one never starts a second copy of the room.
  const host = await openTab(context, `${lanUrl}#new`);
  await seated(host);
  const url = await readLink(host);
  const guests = await browser.newContext({ viewport: PHONE, userAgent: IPHONE });
  await guests.addInitScript(refuseWebSockets);

  const phone = await openTab(guests, invitationUrl(url, toAudienceLink));
  await expect(connectionOf(phone)).toContainText(ADVICE);
  await expect(connectionOf(phone)).toContainText(/internet link.*Private Relay/);
  await saveScreenshot(phone, 'no-websocket-audience');

  const viewer = await openTab(guests, invitationUrl(url, toObserverLink));
  await expect(viewer.getByTestId('waiting')).toContainText(ADVICE);
  await expect(viewer.getByTestId('waiting')).not.toContainText('are back');
  await saveScreenshot(viewer, 'no-websocket-waiting');
});

test('so is a guest who has been in the room before, without Private Relay on Android', async ({
  browser,
  context,
  lanUrl,
}) => {
  const { url } = await openRoom(context, lanUrl, 1);
  const guests = await browser.newContext({ viewport: PHONE, userAgent: ANDROID });
  const guest = await openTab(guests, invitationUrl(url, toObserverLink));
  await ready(guest);
  await guests.addInitScript(refuseWebSockets);
  await guest.reload();
  await expect(guest.getByTestId('waiting')).toContainText(ADVICE);
  await expect(guest.getByTestId('waiting')).not.toContainText('Private Relay');
});

test('a guest whose second WebSocket hangs learns why, and can join the audience', async ({
  browser,
  context,
  appUrl,
}) => {
  const { url } = await openRoom(context, appUrl, 1);
  const guests = await browser.newContext({ viewport: PHONE, userAgent: IPHONE });
  await guests.addInitScript(allowOneWebSocket);
  const guest = await openTab(guests, invitationUrl(url, toObserverLink));
  await expect(guest.getByTestId('one-websocket')).toContainText('Private Relay');
  await expect(guest.getByTestId('standing')).toContainText('It needs a second WebSocket');
  await saveScreenshot(guest, 'one-websocket');
  await guest.getByRole('link', { name: 'Join the audience' }).click();
  await expect(guest.getByTestId('audience-state')).toHaveText('Connected to server 1');
});
