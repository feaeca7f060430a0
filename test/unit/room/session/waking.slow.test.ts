/** A phone that is unlocked after its connections have died unnoticed, as on iOS, and pages that are merely shown again. */

import { describe, expect, test, vi } from 'vitest';
import { ZooKeeper } from '../../../../src/client/zooKeeper.ts';
import { RenewingClient } from '../../../../src/platform/browser/renewingClient.ts';
import { SimClock } from '../../../../src/platform/sim/simClock.ts';
import { Sealer } from '../../../../src/room/membership/signalling/sealing.ts';
import { newId } from '../../../../src/room/membership/signalling/signalling.ts';
import { ANY_SERVER } from '../../../../src/room/membership/seats/seats.ts';
import { RoomClient } from '../../../../src/room/session/roomClient.ts';
import { describeAdvice } from '../../../../src/ui/views/headline/healthMessage.ts';
import type { SimBrowser } from '../../../sim/rooms/browser.ts';
import type { SimRoom } from '../../../sim/rooms/room.ts';
import { SimSignallingServer } from '../../../sim/rooms/signallingServer.ts';
import type { SimTab } from '../../../sim/rooms/tab.ts';
import { SimPage } from '../../ui/truth/simPage.ts';
import { scene } from '../scene.ts';

const TARGET_MS = 2_000;
/** Until the timeouts of new links have shrunk, and a client has moved to WebRTC. */
const SETTLE_MS = 15_000;

interface Page {
  readonly clock: SimClock;
  readonly client: RenewingClient;
  shown(): void;
}

/** The room server runs on the host's computer, and the phone is on its Wi-Fi. */
async function openRoom(hostSids: readonly number[]) {
  const { room, a: host, b: phone, c: other, open, serve } = scene(3, 'control');
  const server = new SimSignallingServer(room.time);
  Object.assign(room.network, { signallingServer: server, hasFallbacks: true });
  Object.assign(host, { latencyMs: 1, storeMs: 10 });
  for (const guest of [phone, other])
    Object.assign(guest, { latencyMs: 20, linkDelayMs: 18, storeMs: 10 });
  const tabs: SimTab[] = [];
  for (const sid of hostSids) tabs.push(await open(host, sid));

  /** `isNoticed`: the room server learns that the WebSockets are closed. */
  async function sleep({ clock }: Pick<Page, 'clock'>, durationMs: number, isNoticed = true) {
    clock.freeze();
    phone.connection = 'offline';
    server.kill(phone, isNoticed);
    room.network.silenceRelay(clock);
    await room.run(durationMs);
    phone.connection = 'online';
    clock.thaw();
  }
  return { room, server, host, phone, other, tabs, open, serve, sleep };
}

/** With the client settings of a room's page. */
function toPage(tab: SimTab): Page {
  const options = {
    sessionTimeoutMs: 10_000,
    maxReconnectPauseMs: 100,
    isBesideServer: !tab.isViewer,
  };
  const addresses = [tab.isViewer ? ANY_SERVER : `tab-${tab.sid}`];
  const open = () => new ZooKeeper(tab.present.clientWorld, { addresses, ...options });
  const client = new RenewingClient(open, () => {});
  return { clock: tab.clock, client, shown: () => tab.session.pageShown() };
}

/** With the client settings of the audience page. */
function openAudiencePage({ time, random, network, link }: SimRoom, browser: SimBrowser): Page {
  const clock = new SimClock(time, browser.clockSettings);
  const page = { id: newId(random), clock, browser };
  const member = new RoomClient(
    page.id,
    link,
    new Sealer(link.room, link.key, random),
    {
      clock,
      random,
      makeLink: (...details) => network.makeLink(page, ...details),
      nearby: (received) => network.nearby(page, received),
      roomServer: (handler) => network.roomServer(page, handler, true),
    },
    () => {},
  );
  const options = { addresses: [ANY_SERVER], sessionTimeoutMs: 40_000, maxReconnectPauseMs: 300 };
  const client = new RenewingClient(
    () => new ZooKeeper(member.clientWorld, options),
    () => {},
  );
  return { clock, client, shown: () => member.pageShown() };
}

/** A client can take a dead connection for a live one, so only an answer from the leader counts. */
async function measureTimeToSession(room: SimRoom, { client, clock }: Page): Promise<number> {
  const startMs = room.time.nowMs;
  let tookMs = Infinity;
  const ask = (): void =>
    void client.current.sync('/').then(
      () => (tookMs = room.time.nowMs - startMs),
      () => clock.after(10, ask),
    );
  ask();
  await room.until(() => tookMs < Infinity, 30_000);
  return tookMs;
}

const ROLES = {
  'the audience page': { hostSids: [1, 2, 3], link: null },
  'a viewer': { hostSids: [1, 2, 3], link: { secret: null, observer: true } },
  'an observer': { hostSids: [1, 2, 3], link: { observer: true } },
  'a guest who votes and opens its links': { hostSids: [1, 2], link: { sid: 3 } },
  'a guest who votes and is asked for its links': { hostSids: [2, 3], link: { sid: 1 } },
};

describe.for(Object.entries(ROLES))('%s', ([, { hostSids, link }]) => {
  test.for([
    { sleepMs: 3_000, via: 'WebRTC', isNoticed: true },
    { sleepMs: 3_000, via: 'the relay', isNoticed: false },
    { sleepMs: 20_000, via: 'WebRTC', isNoticed: false },
    { sleepMs: 20_000, via: 'the relay', isNoticed: false },
    { sleepMs: 60_000, via: 'WebRTC', isNoticed: true },
    { sleepMs: 60_000, via: 'the relay', isNoticed: true },
  ])(
    'has a session within 2 s after each sleep of $sleepMs ms, on $via',
    async ({ sleepMs, via, isNoticed }) => {
      const { room, phone, serve, sleep } = await openRoom(hostSids);
      phone.blocksWebRtc = via !== 'WebRTC';
      const tab = link && room.open(phone, link);
      if (tab?.isViewer === true) await room.until(() => tab.isReading, 30_000);
      else if (tab !== null) await serve(tab);
      const page = tab === null ? openAudiencePage(room, phone) : toPage(tab);
      for (const offsetMs of [0, 1_370]) {
        await room.run(SETTLE_MS + offsetMs);
        await sleep(page, sleepMs + offsetMs, isNoticed);
        page.shown();
        expect(await measureTimeToSession(room, page)).toBeLessThan(TARGET_MS);
      }
    },
  );
});

describe('a relayed audience page', () => {
  async function openRelayed(hostSids: readonly number[], settleMs: number) {
    const { room, phone, sleep } = await openRoom(hostSids);
    phone.blocksWebRtc = true;
    const page = openAudiencePage(room, phone);
    await room.run(settleMs);
    return async (sleepMs: number, isNoticed: boolean) => {
      await sleep(page, sleepMs, isNoticed);
      page.shown();
      return measureTimeToSession(room, page);
    };
  }

  test.for([2_500, 20_000])(
    'does not wait for the WebRTC attempt that a sleep of %i ms has interrupted',
    async (sleepMs) => {
      // Its server tries WebRTC from the 10th to the 13th second.
      const wake = await openRelayed([1, 2, 3], 11_000);
      expect(await wake(sleepMs, true)).toBeLessThan(TARGET_MS);
    },
  );

  test('gets a new link at once from a server that still trusts the old one', async () => {
    // With only two servers, it must soon return to one that it has just left.
    const wake = await openRelayed([1, 2], 2_000);
    for (let count = 0; count < 6; count++)
      expect(await wake(2_500, false)).toBeLessThan(TARGET_MS);
  });
});

test('a phone is as quick if its monotonic clock has stopped while it slept', async () => {
  const { room, phone, sleep } = await openRoom([1, 2, 3]);
  const page = openAudiencePage(room, phone);
  await room.run(SETTLE_MS);
  await sleep(page, 600);
  phone.clockSettings.wallOffsetMs += 120_000;
  page.shown();
  expect(await measureTimeToSession(room, page)).toBeLessThan(TARGET_MS);
});

test('the audience page does not wait for another phone that is still asleep', async () => {
  const { room, phone, other, serve, sleep } = await openRoom([1, 2, 3]);
  const sleeper = room.open(other, { observer: true });
  await serve(sleeper);
  const page = openAudiencePage(room, phone);
  await room.run(SETTLE_MS);
  sleeper.clock.freeze();
  await sleep(page, 60_000);
  page.shown();
  expect(await measureTimeToSession(room, page)).toBeLessThan(TARGET_MS);
});

describe('a healthy link', () => {
  /** The phone leads, so the loss of its links would cost an election. */
  async function openWithRemoteLeader() {
    const opened = await openRoom([1]);
    const { room, host, phone, tabs, open } = opened;
    const leader = await open(phone, 2);
    tabs.push(leader, await open(host, 3));
    const pages = [...tabs.map(toPage), openAudiencePage(room, opened.other)];
    await room.run(SETTLE_MS);
    expect(leader.isLeader).toBe(true);
    const disturbances: unknown[] = [];
    for (const { client } of pages) client.current.on('state', (state) => disturbances.push(state));
    return { ...opened, leader, pages, disturbances };
  }

  test('survives switching between tabs, which opens no connection', async () => {
    const { room, server, pages, disturbances } = await openWithRemoteLeader();
    const [makeLink, socketCount] = [vi.spyOn(room.network, 'makeLink'), server.openedCount];
    for (let count = 0; count < 20; count++) {
      for (const page of pages) page.shown();
      await room.run(37 * count);
    }
    expect([disturbances, makeLink.mock.calls, server.openedCount]).toEqual([[], [], socketCount]);
  });

  test('survives in a page that is busy before and after it is shown', async () => {
    const { room, leader, disturbances } = await openWithRemoteLeader();
    for (const stallMs of [2_500, 1_000]) {
      leader.clock.freeze();
      await room.run(stallMs);
      leader.clock.thaw();
      leader.session.pageShown();
    }
    await room.run(SETTLE_MS);
    expect(disturbances).toEqual([]);
  });

  test.for([
    { when: 'the room server’s connection is lost too', stallMs: 0, isKilled: true },
    { when: 'the page was busy', stallMs: 2_100, isKilled: false },
  ])('survives a gap in its packets if $when', async ({ stallMs, isKilled }) => {
    const { room, server, phone, leader, tabs, disturbances } = await openWithRemoteLeader();
    leader.clock.freeze();
    await room.run(stallMs);
    leader.clock.thaw();
    for (const tab of tabs) if (tab !== leader) tab.clock.freeze();
    if (isKilled) server.kill(phone, true);
    leader.session.pageShown();
    await room.run(1_500);
    for (const tab of tabs) tab.clock.thaw();
    await room.run(SETTLE_MS);
    expect(disturbances).toEqual([]);
  });

  test('survives a short sleep that has closed only the WebSocket', async () => {
    const { room, server, phone, leader, disturbances } = await openWithRemoteLeader();
    leader.clock.freeze();
    server.kill(phone, true);
    await room.run(3_000);
    leader.clock.thaw();
    leader.session.pageShown();
    expect(await room.until(() => server.countOf(phone) === 1, 1_000)).toBe(true);
    await room.run(SETTLE_MS);
    expect(disturbances).toEqual([]);
  });

  test.for([0, 130, 260, 390])(
    'survives a long sleep of both its ends, as of two browsers on one laptop (offset %i ms)',
    async (offsetMs) => {
      const { room, server, host, phone, leader, disturbances } = await openWithRemoteLeader();
      await room.run(offsetMs);
      // The monotonic clocks stop during the sleep, and only the WebSockets close.
      for (const browser of [host, phone]) {
        browser.clockSettings.wallOffsetMs += 600_000;
        server.kill(browser, true);
      }
      const makeLink = vi.spyOn(room.network, 'makeLink');
      leader.session.pageShown();
      await room.run(SETTLE_MS);
      expect([disturbances, makeLink.mock.calls]).toEqual([[], []]);
    },
  );

  test('survives between the tabs of a laptop that wakes, even if some of them are slow to', async () => {
    const { room, server, host, tabs } = await openRoom([1, 2, 3]);
    await room.run(SETTLE_MS);
    const makeLink = vi.spyOn(room.network, 'makeLink');
    for (const { clock } of tabs) clock.freeze();
    server.kill(host, true);
    await room.run(60_000);
    for (const { clock, session } of tabs) {
      clock.thaw();
      session.pageShown();
      await room.run(800);
    }
    await room.run(SETTLE_MS);
    expect(makeLink.mock.calls).toEqual([]);
  });
});

describe('a guest’s page that wakes', () => {
  async function wakeGuest(whileAsleep: (opened: Awaited<ReturnType<typeof openRoom>>) => void) {
    const opened = await openRoom([1, 2]);
    const { room, phone, open, sleep } = opened;
    const tab = await open(phone, 3);
    const page = new SimPage(tab);
    await room.run(SETTLE_MS);
    const offers: boolean[] = [];
    page.listeners.add(({ snapshot }) =>
      offers.push(describeAdvice(snapshot)?.trouble?.action === 'continue'),
    );
    await sleep(tab, 60_000);
    whileAsleep(opened);
    tab.session.pageShown();
    return { room, tab, offers };
  }

  test('does not offer a new room while its Wi-Fi comes back', async () => {
    const { room, tab, offers } = await wakeGuest(({ room, phone }) =>
      room.network.interrupt(phone, 3_000),
    );
    await room.run(30_000);
    expect([tab.isServing, new Set(offers)]).toEqual([true, new Set([false])]);
  });

  test('offers a new room once it is clear that the others have gone', async () => {
    const { room, offers } = await wakeGuest(({ tabs }) => tabs.forEach((tab) => tab.close()));
    await room.run(9_000);
    expect(offers).not.toContain(true);
    await room.run(1_500);
    expect(offers.at(-1)).toBe(true);
  });
});
