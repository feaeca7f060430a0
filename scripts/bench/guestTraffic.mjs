/** Measures what a viewer receives during the demo. It has no WebRTC, so everything passes the room server, as through a tunnel. */
import { setTimeout as delay } from 'node:timers/promises';
import { inviteViewers, openBrowser, openTabs } from './roomTabs.mjs';

/** Lets the demo's workers connect and the guest catch up. */
const WARM_UP_MS = 5_000;
const MEASURED_MS = 15_000;

function countRelayedBytes() {
  globalThis.RTCPeerConnection = undefined;
  globalThis.receivedBytes = 0;
  globalThis.WebSocket = class extends WebSocket {
    constructor(...args) {
      super(...args);
      this.addEventListener('message', ({ data }) => {
        globalThis.receivedBytes += data.byteLength ?? data.length;
      });
    }
  };
}

async function startDemo(context, appUrl) {
  const host = await context.newPage();
  await host.goto(`${appUrl}#new`);
  await host.waitForFunction(() => globalThis.tabkeeper?.status());
  await openTabs(context, host.url(), 2);
  await host.getByRole('tab', { name: 'Demo' }).click();
  await host.getByTestId('start-demo').click();
  return inviteViewers(host);
}

export async function measureGuestTraffic(appUrl) {
  const [hosts, guests] = await Promise.all([openBrowser(), openBrowser()]);
  try {
    await guests.context.addInitScript(countRelayedBytes);
    const [guest] = await openTabs(guests.context, await startDemo(hosts.context, appUrl), 1);
    const read = () => guest.evaluate(() => [globalThis.receivedBytes, performance.now()]);
    await delay(WARM_UP_MS);
    const [fromBytes, fromMs] = await read();
    await delay(MEASURED_MS);
    const [bytes, ms] = await read();
    return {
      'a viewer receives during the demo, kB/s': (bytes - fromBytes) / (ms - fromMs),
    };
  } finally {
    await Promise.all([hosts.close(), guests.close()]);
  }
}
