/** Guests come, are promoted, fall asleep and leave for good. */

import { expect, test } from 'vitest';
import { describeStep } from '../../../../src/ui/panels/guide/hintSteps.ts';
import { describeTolerance } from '../../../../src/ui/pages/room/toleranceText.ts';
import { listReclaims, listVoterChanges } from '../../../../src/ui/pages/room/voterChanges.ts';
import type { SimBrowser } from '../../../sim/rooms/browser.ts';
import type { Screen } from './simPage.ts';
import { WatchedRoom } from './watchedRoom.ts';
import { listElections } from '../../../../src/events/model/elections/elections.ts';

/** Server 2 leads. */
async function openRoom(tabCount: number, guests: readonly number[] = [], servers: 3 | 5 = 3) {
  const room = new WatchedRoom(1, servers);
  room.frameMs = 1_000;
  for (let sid = 1; sid <= tabCount; sid++) await room.open(sid, { isGuest: guests.includes(sid) });
  await room.write(1, 'hello');
  await room.room.run(1_000);
  return room;
}

async function order(room: WatchedRoom, ...lines: string[]) {
  for (const line of lines) expect(await room.fault(1, line)).toBeNull();
  await room.settle();
}

/** Returns the seat that a new tab of that browser takes with an `&observer` link. */
async function openAsObserver(room: WatchedRoom, browser: number) {
  const tab = room.room.open(room.room.browsers[browser] as SimBrowser, { observer: true });
  await room.room.until(() => tab.sid !== null, 30_000);
  return tab.sid;
}

test('a promoted observer’s browser returns to its seat in a new tab', async () => {
  const room = await openRoom(4, [4]);
  await order(room, 'promote 4');
  room.close(4);
  await room.settle();
  expect(await openAsObserver(room, 1)).toBe(4);
});

test('an observer’s link takes no initial voter’s seat, even if the room has no quorum', async () => {
  const room = await openRoom(3);
  room.close(3);
  await room.settle();
  expect(await openAsObserver(room, 0)).toBe(4);
  room.close(2);
  await room.settle();
  expect(await openAsObserver(room, 0)).toBe(5);
  await room.settle();
  expect(room.leader).toBeUndefined();
});

test('an observer’s link gives an observer while one of the two running voters is busy', async () => {
  const room = await openRoom(3);
  room.close(3);
  await room.settle();
  const { clock } = room.page(1).tab;
  clock.freeze();
  room.room.time.schedule(1_500, () => clock.thaw());
  expect(await openAsObserver(room, 0)).toBe(4);
});

test('a frozen tab does not draw a sleeping leader beside its successor', async () => {
  const room = await openRoom(5, [3], 5);
  expect(room.leader?.sid).toBe(3);
  await order(room, 'freeze 1');
  room.page(3).tab.clock.freeze();
  await room.room.run(40_000);
  const { cards, snapshot, headline } = room.page(1).read();
  expect(cards.filter(({ role }) => role === 'LEADING').map(({ sid }) => sid)).toEqual([5]);
  expect(cards[2]).toMatchObject({ label: 'Unknown', line: 'was the leader of epoch 1' });
  expect([snapshot.leader?.sid, headline]).toEqual([
    5,
    expect.stringMatching(/[Ss]erver 5 is the leader/),
  ]);

  // Without a quorum there is no current leader, and the old report is still past.
  room.close(4);
  await room.room.run(40_000);
  expect(room.page(1).read().cards[2]?.role).toBeNull();
});

test('a frozen tab does not draw a sleeping follower as following the next leader', async () => {
  const room = await openRoom(6, [4, 6], 5);
  await order(room, 'freeze 1');
  for (const sid of [4, 6]) room.page(sid).tab.clock.freeze();
  await order(room, 'stop 3', 'start 3');
  const { cards } = room.page(1).read();
  expect([room.leader?.sid, cards[3]?.role, cards[5]?.role]).toEqual([5, null, null]);
});

test('the checker does not excuse Unknown for a server that serves in the current epoch', async () => {
  const room = await openRoom(3);
  await order(room, 'stop 2', 'start 2');
  const page = room.page(1);
  const { snapshot, ...rest } = page.read();
  const servers = snapshot.servers.map((server) =>
    server.sid === 2 ? { ...server, condition: 'unknown', isLastKnown: true, epoch: 1n } : server,
  );
  const forged = { ...rest, snapshot: { ...snapshot, servers } } as Screen;
  for (const listener of page.listeners) listener(forged);
  await room.room.run(1_000);
  expect([...room.frames.untruths.keys()]).toEqual([
    expect.stringContaining('server 2 is not unknown'),
  ]);
});

test('a new tab takes a guest that only the leader hears for present, until the leader loses it too', async () => {
  const room = await openRoom(3, [3]);
  room.frameMs = 0;
  room.room.network.setConnection(room.room.browsers[1] as SimBrowser, 'noSignalling');
  await room.room.run(2_000);
  const claims = new Set<unknown>();
  const onscreen = ({ snapshot }: Screen) => {
    for (const { label } of listReclaims(snapshot)) claims.add(label);
    claims.add(describeTolerance(snapshot));
  };
  const page = await room.open(4, { onscreen });
  page.listeners.add(onscreen);
  await room.settle();
  expect(claims).toEqual(new Set([null]));
  const { snapshot, cards } = page.screen;
  expect(cards[2]?.line).toBe('but the leader hears it');
  const view = { right: 'control', mayEdit: true, hasDemo: false, isInFrame: () => false } as const;
  for (const step of ['succession', 'return'] as const)
    expect(describeStep(step, { ...view, snapshot })?.title).toBe('This tab cannot reach server 3');
  expect(listVoterChanges(3, snapshot)).toEqual([{ verb: 'demote', members: [3] }]);
  expect(page.tab.seated.control.preview({ verb: 'demote', members: [1] })).toMatchObject({
    before: { missing: [], spareCount: 1 },
    obstacle: null,
  });

  room.close(3);
  await room.settle();
  expect(listReclaims(page.screen.snapshot).map(({ sid }) => sid)).toEqual([3]);
  expect(describeTolerance(page.screen.snapshot)).toContain('One more failure');
});

test('a guest that only the leader hears is not called absent while the leader’s keep-alive is late', async () => {
  const room = await openRoom(3, [3]);
  room.frameMs = 0;
  room.room.network.setConnection(room.room.browsers[1] as SimBrowser, 'noSignalling');
  await room.room.run(2_000);
  const page = await room.open(4);
  await room.settle();
  const claims = new Set<unknown>();
  page.listeners.add(({ snapshot }) => {
    if (!snapshot.room.reports.late.has(2)) return;
    for (const { label } of listReclaims(snapshot)) claims.add(label);
    claims.add(describeTolerance(snapshot));
  });
  await room.stall(2, 6_000);
  expect(claims).toEqual(new Set([null]));
});

test('a voter that only the leader hears is present, but tolerates no failure unless it follows', async () => {
  const room = await openRoom(3, [3]);
  await order(room, 'stop 3');
  room.room.network.setConnection(room.room.browsers[1] as SimBrowser, 'noSignalling');
  const page = await room.open(4);
  await room.settle();
  expect(listReclaims(page.read().snapshot)).toEqual([]);
  const { before } = page.tab.seated.control.preview({ verb: 'promote', members: [4] });
  expect(before.missing).toEqual([3]);
});

test('a room says that it is at its limit when the dialog counts no tolerated failure, in tabs that hear the leader', async () => {
  const room = await openRoom(5, [4, 5], 5);
  const read = (sid: number) => describeTolerance(room.page(sid).read().snapshot);
  const countSpare = () =>
    room.page(1).tab.seated.control.preview({ verb: 'demote', members: [1] }).before.spareCount;
  room.close(5);
  await room.settle();
  expect([countSpare(), read(1)]).toEqual([1, null]);
  await order(room, 'freeze 2');
  const text = 'One more failure would stop this room.';
  expect([countSpare(), ...[1, 2, 3, 4].map(read)]).toEqual([0, text, null, text, text]);
  room.close(4);
  await room.settle();
  expect([countSpare(), read(1), read(3)]).toEqual([
    expect.toSatisfy((count) => count < 0),
    null,
    null,
  ]);
});

const listReturns = (room: WatchedRoom, sid: number) =>
  listElections(room.page(1).timeline.explained)
    .joins.filter((join) => join.sid === sid)
    .map(({ isReturn }) => isReturn);

test('a new server whose first synchronization fails has not returned, but it has after a later break', async () => {
  const room = await openRoom(3);
  void room.page(1).tab.seated.control.setSlowMotion(true);
  await room.room.run(1_000);
  await room.open(4);
  await room.room.until(() => room.peer(4)?.status().state === 'OBSERVING', 30_000);
  await room.room.run(500);
  expect(room.peer(4)?.status().serving).toBe(false);
  await order(room, 'break 2 4');
  expect(listReturns(room, 4)).toEqual([false]);
  await order(room, 'break 2 4');
  expect(listReturns(room, 4)).toEqual([false, true]);
});

test('another browser’s server has its device, also when it is absent and in a tab that opens later', async () => {
  const room = new WatchedRoom(1);
  const [host, guests] = room.room.browsers as [SimBrowser, SimBrowser];
  [host.device, guests.device] = ['Mac', 'iPhone'];
  for (const sid of [1, 2, 3, 4]) await room.open(sid, { isGuest: sid > 2 });
  const devicesAt = (viewer: number) =>
    room
      .page(viewer)
      .read()
      .snapshot.room.seats.map(({ device }) => device);
  expect(devicesAt(1)).toEqual([undefined, undefined, 'iPhone', 'iPhone']);
  expect(devicesAt(4)).toEqual(['Mac', 'Mac', undefined, undefined]);
  for (const sid of [3, 4]) room.close(sid);
  await room.settle();
  expect(devicesAt(1)).toEqual([undefined, undefined, 'iPhone']);
  const older = room.room.addBrowser();
  await room.open(5, { browser: older });
  await room.settle();
  expect(devicesAt(5)).toEqual(['Mac', 'Mac', 'iPhone', undefined]);

  // The label belongs to the disk, and not to the seat.
  await room.open(3, { browser: older, takesOver: true });
  await room.settle();
  room.close(3);
  await room.settle();
  expect(devicesAt(1)).toEqual([undefined, undefined, undefined, undefined]);
});

test('a closed room tells its host which setting to change, and others to ask the host', async () => {
  const room = await openRoom(3);
  void room.page(1).tab.seated.control.setRoomClosed(true);
  await room.room.run(2_000);
  const tabs = [
    room.room.open(room.room.browsers[0] as SimBrowser),
    room.room.open(room.room.addBrowser(), { secret: null, observer: true }),
  ];
  await room.room.until(() => tabs.every(({ refusal }) => refusal !== null), 30_000);
  expect(tabs.map(({ refusal }) => refusal)).toEqual([
    expect.stringContaining('switch off “Close the room to newcomers”'),
    expect.stringContaining('Ask the person who opened it'),
  ]);
});

test.each(['crash 3', 'freeze 3', 'partition 3 | 1 2'])(
  'a room says that it is at its limit during "%s", until Heal',
  async (line) => {
    const room = await openRoom(3, []);
    const read = () => describeTolerance(room.page(1).read().snapshot);
    await room.fault(1, line);
    await room.room.run(1_000);
    expect(read()).toBe('One more failure would stop this room.');
    await room.fault(1, 'heal');
    await room.settle();
    expect(read()).toBeNull();
  },
);
