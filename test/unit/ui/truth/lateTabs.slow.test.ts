/** A tab that has opened late or is cut off may know less than the others, but never contradicts them. Server 2 leads at first. */

import { expect, test } from 'vitest';
import { ZooKeeper } from '../../../../src/client/zooKeeper.ts';
import { CreateMode } from '../../../../src/core/wire/createModes.ts';
import type { ServerBox } from '../../../../src/ui/views/cluster/layout.ts';
import { drawnLinks } from '../../../../src/ui/views/cluster/peerLinks.ts';
import type { SimBrowser } from '../../../sim/rooms/browser.ts';
import { findUntruths } from './findUntruths.ts';
import { checkLogClaims, readLogClaims } from './logClaims.ts';
import { openRoom } from './headlines.ts';
import { WatchedRoom } from './watchedRoom.ts';
import { wordExplanation } from '../../../../src/events/narration/sentences/explanationText.ts';

function readScreen(room: WatchedRoom, viewer: number) {
  const screen = room.page(viewer).read();
  const cards = screen.cards.map(({ role, label, line }) => `${role ?? label}: ${line}`);
  return { cards, writes: readLogClaims(screen, room) };
}

const readMarks = (room: WatchedRoom, viewer: number) =>
  readScreen(room, viewer).writes.map(({ mark }) => mark);

async function reload(room: WatchedRoom, sid: number, getsPast = true) {
  room.close(sid);
  await room.open(sid, { getsPast });
  await room.settle();
}

test.each([
  [2, 3, 'was the leader of epoch 1'],
  [2, 1, 'was the leader of epoch 1'],
  [3, 2, 'was a follower'],
  [1, 3, 'was a follower'],
])(
  'with tab %i closed, a reopened tab %i has the same cards, logs and marks',
  async (closed, reopened, role) => {
    const room = await openRoom({ isSlow: false });
    const stayed = 6 - closed - reopened;
    // No keep-alive reports this write.
    await room.write(closed, 'last');
    room.close(closed);
    await room.settle();
    await room.write(stayed, 'missed');
    await room.room.run(1_000);
    expect(room.page(stayed).read().headline).toContain(`Server ${closed} missed it.`);
    await reload(room, reopened);
    const screen = readScreen(room, reopened);
    expect(screen).toEqual(readScreen(room, stayed));
    expect(screen.cards[closed - 1]).toBe(`Closed: ${role}`);
    expect(screen.writes.map(({ cells }) => cells.get(closed))).toEqual([
      'committed',
      'committed',
      'absent',
    ]);
    expect(readMarks(room, reopened)).toEqual([
      undefined,
      undefined,
      `missing on server ${closed}`,
    ]);
  },
);

test.each(['crash', 'stop', 'freeze', 'powerOff', 'wipe'])(
  'after "%s 2", tabs that all opened later mark exactly what that server lacks',
  async (verb) => {
    const room = await openRoom({ isSlow: false });
    await room.fault(1, `${verb} 2`);
    await room.settle();
    await room.write(1, 'missed');
    room.close(3);
    await reload(room, 1, false);
    await room.open(3);
    await room.settle();
    const mark = 'missing on server 2';
    for (const viewer of [1, 3]) {
      expect(readMarks(room, viewer)).toEqual([verb === 'wipe' ? mark : undefined, mark]);
      expect(findUntruths(room, viewer)).toEqual([]);
    }
  },
);

test('without a witness, only the writes of the current epoch are known to be missing', async () => {
  const room = await openRoom({ isSlow: false });
  for (const sid of [1, 2, 3]) room.close(sid);
  for (const sid of [1, 3]) await room.open(sid);
  await room.write(1, 'missed');
  expect(readMarks(room, 1)).toEqual([undefined, 'missing on server 2']);
  expect(readScreen(room, 1).writes.map(({ cells }) => cells.get(2))).toEqual([
    'unknown',
    'absent',
  ]);
});

test('a tab that was offline does not assume that a server stayed away', async () => {
  const room = await openRoom({ isSlow: false });
  const guests = room.room.browsers[1] as SimBrowser;
  room.close(1);
  await room.room.run(1_000);
  await room.write(2, 'missed');
  expect(readMarks(room, 3)).toEqual([undefined, 'missing on server 1']);
  room.room.network.setConnection(guests, 'offline');
  await room.settle();
  await room.open(1);
  room.close(1);
  await reload(room, 2);
  room.room.network.setConnection(guests, 'online');
  await room.settle();
  expect(room.page(3).tab.isServing).toBe(true);
  expect([...checkLogClaims(room.page(3).read(), room)]).toEqual([]);
});

test('an offline guest draws no link between servers of which it knows nothing', async () => {
  const room = await openRoom({ isSlow: false });
  const browser = room.room.addBrowser();
  const page = await room.open(4, { browser });
  const boxes = [2, 3].map((sid) => ({ sid, isOnPolygon: true }) as ServerBox);
  const readLink = () =>
    drawnLinks(boxes, { ...page.read().snapshot, faults: [], directionOf: () => 'open' })[0]?.state;
  expect(readLink()).toBe('up');

  room.room.network.setConnection(browser, 'offline');
  await room.room.until(() => page.screen.caption.topic === 'offline', 20_000);
  expect(readLink()).toBeNull();
});

test('a reopened tab lists each arrival and departure once', async () => {
  const room = await openRoom({ isSlow: false });
  for (const sid of [2, 3, 2]) await reload(room, sid);
  const listClosings = (viewer: number) =>
    room
      .page(viewer)
      .timeline.reasonsUntil(Infinity)
      .map(wordExplanation)
      .flatMap(({ sentence }) => /^Server (\d) was closed/.exec(sentence)?.[1] ?? []);
  expect(listClosings(1)).toEqual(['2', '3', '2']);
  expect(listClosings(2)).toEqual(['2', '3', '2']);
});

test('a reopened tab knows the transaction that deleted an ephemeral znode', async () => {
  const room = await openRoom({ isSlow: false });
  const client = new ZooKeeper(room.page(1).tab.seated.clientWorld, { addresses: ['tab-1'] });
  void client.create('/lease', null, { mode: CreateMode.EPHEMERAL }).then(() => client.close());
  await room.settle();
  const { zxid } = room.page(1).tab.seated.status();
  await reload(room, 3, false);
  expect(room.page(3).timeline.labels.find(zxid, Infinity)).toMatchObject({
    session: 'close',
    path: '/lease',
  });
});

/** Tab 4 observes, and has lost the room server and every link but that to server 1. */
async function openWithOneLink(fault?: string) {
  const room = await openRoom({ isSlow: false });
  const { tab } = await room.open(4, { browser: room.room.addBrowser() });
  await room.settle();
  if (fault !== undefined) await room.fault(1, fault);
  await room.room.run(500);
  room.room.network.setConnection(tab.browser, 'noSignalling');
  for (const sid of [2, 3]) tab.session.roster.remove(room.page(sid).tab.id, 'cutOff');
  return room;
}

test('a guest that hears only a follower says that it cannot reach the leader', async () => {
  const room = await openWithOneLink();
  const topics = new Set<string>();
  room.page(4).listeners.add(({ caption }) => topics.add(caption.topic));
  await room.settle();
  expect(room.page(4).read().caption.title).toBe('This tab cannot reach server 2.');
  expect(room.page(4).read().snapshot.room.health.kind).toBe('electing');
  expect(topics).not.toContain('noQuorum');

  await room.fault(1, 'partition 1 | 2 3');
  await room.settle();
  expect(room.page(4).read().headline).toBe(
    'This tab cannot reach servers 2 and 3. It cannot tell whether they have a quorum.',
  );
});

test('a follower that still serves is no sign of a quorum if a known partition rules one out', async () => {
  const room = await openWithOneLink('partition 1 4 | 2 | 3');
  await room.room.run(4_000);
  expect(room.page(1).tab.isServing).toBe(true);
  expect(room.page(4).read().caption.title).toBe('No quorum.');
});

test('a tab that reopens with a wiped disk does not take its predecessor’s messages for its own', async () => {
  const room = await openRoom({ isSlow: false });
  await room.fault(1, 'wipe 3');
  await room.settle();
  await reload(room, 3);
  expect(findUntruths(room, 3)).toEqual([]);
});

test.for([
  { halt: 'freeze 1', guest: 2, servers: 3 },
  { halt: 'powerOff 1', guest: 2, servers: 3 },
  { halt: 'freeze 1', guest: 3, servers: 5 },
] as const)(
  'after $halt with $servers voters, that tab does not count server $guest out for losing the room server',
  async ({ halt, guest, servers }) => {
    const room = new WatchedRoom(1, servers);
    room.frameMs = 100;
    for (let sid = 1; sid <= servers; sid++) await room.open(sid, { isGuest: sid === guest });
    await room.fault(1, halt);
    await room.settle();
    const { browser } = room.page(guest).tab;
    room.room.network.setConnection(browser, 'noSignalling');
    await room.settle();
    expect(room.leader).toBeDefined();
    expect(room.page(1).read().headline).toBe(
      `This tab cannot reach server ${guest}. It cannot tell whether the others have a quorum.`,
    );

    // The servers that it hears soon show whether that one is really gone.
    room.room.network.setConnection(browser, 'offline');
    await room.settle();
    expect(room.page(1).read().caption.leader).toBe(room.leader?.sid);
    expect(room.page(1).read().caption.topic).toMatch(servers === 3 ? /noQuorum/ : /missing|news/);
  },
);

test('a frozen tab does not deny the quorum if a follower that came later loses the room server', async () => {
  const room = new WatchedRoom(1);
  for (const sid of [1, 2]) await room.open(sid);
  await room.fault(1, 'freeze 1');
  await room.settle();
  const { tab } = await room.open(3, { isGuest: true });
  await room.settle();
  room.room.network.setConnection(tab.browser, 'noSignalling');
  await room.settle();
  expect(room.leader?.sid).toBe(2);
  expect(room.page(1).read().caption.title).toBe('This tab cannot reach server 3.');
});
