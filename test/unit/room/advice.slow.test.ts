/** Rooms that cannot serve, or whose replicas differ, and a user who does what the page says. */

import { describe, expect, it } from 'vitest';
import { describeAdvice } from '../../../src/ui/views/headline/healthMessage.ts';
import { followAdvice } from '../../sim/rooms/advice.ts';
import { runRoom } from '../../sim/rooms/run.ts';
import type { SimTab } from '../../sim/rooms/tab.ts';
import { scene } from './scene.ts';

/** The advice once it is due. */
const adviceOf = ({ snapshot }: SimTab) =>
  describeAdvice({ ...snapshot, room: { ...snapshot.room, advice: snapshot.room.health } });

async function threeBrowsers() {
  const made = scene();
  const { a, b, c, open, write } = made;
  const tabs = [await open(a), await open(b), await open(c)] as const;
  for (const tab of tabs) await write(tab);
  return { ...made, tabs };
}

describe('a voter that goes during a change of the voters', () => {
  async function stuckChange() {
    const made = await threeBrowsers();
    const [first, leader, third] = made.tabs;
    third.clock.freeze();
    void leader.reconfigure([2, 3]);
    await made.room.run(1_000);
    third.crash();
    await made.room.run(30_000);
    const tab = first.reload();
    await made.room.run(5_000);
    expect(tab.health).toMatchObject({ kind: 'lostData', sids: [3n], nextVoters: [2n, 3n] });
    return { ...made, tab };
  }

  it('is waited for by name', async () => {
    const { room, tab } = await stuckChange();
    expect(await followAdvice(room, tab)).toEqual(['reopen 3', 'serving']);
  });

  it('leaves only a new room if its data is gone, since no change is ever forced', async () => {
    const { room, c, tab } = await stuckChange();
    c.clearData();
    expect(await followAdvice(room, tab)).toEqual(['newRoom']);
    expect(tab.session.roster.voters.sids).toEqual([1, 2, 3]);
  });
});

it('a tab without a network is told that, not that data is missing', async () => {
  const { room, a, tabs } = await threeBrowsers();
  room.network.setConnection(a, 'offline');
  await room.run(20_000);
  expect(await followAdvice(room, tabs[0])).toEqual(['noRoomServer', 'serving']);
});

it('an observer that reaches two voters does not assume that they reach each other', async () => {
  const { room, a, c, tabs, open, close } = await threeBrowsers();
  const observer = await open(a);
  room.network.setConnection(c, 'noSignalling');
  await close(tabs[1]);
  tabs[0].reload();
  await room.run(20_000);
  expect(adviceOf(observer)?.title).toBe('The other voters may have no link to server 3.');
  expect(await followAdvice(room, observer)).toEqual(['wait (signalling)', 'serving']);
});

it('unused seats are not said to have data elsewhere when the founder leaves before the first quorum', async () => {
  const { room, a, b, open, close } = scene(5);
  const [founder, guest] = [await open(a), await open(b)];
  await close(founder);
  expect(adviceOf(guest)?.trouble?.text).toMatch(
    /the data of server 1\. .* Nobody is known to have run servers 3, 4 and 5, /,
  );
  expect([1, 3].map((sid) => guest.session.diskOf(sid))).toEqual(['elsewhere', 'unknown']);
  expect((await followAdvice(room, guest)).at(-1)).toBe('serving');
});

it('a closed room opens to newcomers before another tab can help', async () => {
  const { room, a, open } = scene();
  const tab = await open(a);
  const door = { isClosed: true, number: 1, signed: '' };
  void tab.session.memory.update((record) => ({ ...record, door }));
  expect(await followAdvice(room, tab)).toEqual(['admitNewcomers', 'openTab', 'serving']);
});

it('a host who has stopped sharing shares again', async () => {
  const { room, a, tabs } = await threeBrowsers();
  room.setSharing(a, false);
  const tab = tabs[0].reload();
  expect(await followAdvice(room, tab)).toEqual(['sharingStopped', 'serving']);
});

it.each(['leader', 'follower'])(
  'a copied browser and its original agree once the %s joins the other copy',
  async (who) => {
    const { room, a, b, open, write, close, serve } = scene();
    await open(a);
    await write(await open(a));
    await close(...a.tabs);
    b.record = a.record;
    for (const [sid, { meta, files }] of a.disks) {
      const copy = b.createDisk(sid, meta);
      for (const [name, bytes] of files.durableFiles()) copy.files.put(name, bytes);
    }
    for (const browser of [a, b]) {
      await open(browser);
      await write(await open(browser));
      await close(...browser.tabs);
    }
    const tabs = [await open(a), await open(b)];
    const leaver = tabs.find(({ isLeader }) => isLeader === (who === 'leader')) as SimTab;
    const stayer = tabs.find((tab) => tab !== leaver) as SimTab;
    const sibling = await open(leaver.browser, 4);
    await write(stayer);
    await room.run(1_000);
    expect(room.violations.splice(0)).toEqual([
      expect.stringMatching(/^forked/),
      expect.stringMatching(/^forked/),
    ]);
    for (const { session } of tabs) expect(session.seating.histories.other).not.toBeNull();

    const { names } = stayer;
    room.joinOther(leaver);
    await room.run(20_000);
    expect(sibling.clock.alive).toBe(false);
    await serve(...room.tabs);
    expect(room.tabs.map((tab) => tab.names)).toEqual([names, names, names]);
    for (const { session } of room.tabs) expect(session.seating.histories.other).toBeNull();
  },
);

it('the advice leads past a takeover that is not granted yet', async () => {
  const { room, tabs, open, close } = await threeBrowsers();
  await close(...tabs.slice(0, 2));
  const heir = await open(room.addBrowser(), 1);
  expect(heir.seated.members().find(({ isSelf }) => isSelf)?.awaitsGrant).toBe(true);
  expect((await followAdvice(room, heir)).at(-1)).toBe('serving');
});

it('a takeover ends when the silent tab that it was to replace answers again', async () => {
  const { violations, steps } = await runRoom(511479804);
  expect(violations, steps.join('\n')).toEqual([]);
});

it.each([
  ['a linked voter without signalling', 20103936],
  ['a leader without signalling', 20104611],
  ['a leader that reopened without signalling', 804973539],
  ['a crashed tab that looks frozen', 504],
  ['a voter that fell asleep before its link came up', 20104164],
  ['an observer’s seat that the voters know with another disk', 20103708],
])('the advice leads past %s', async (_what, seed) => {
  const { violations, steps } = await runRoom(seed, { hasFallbacks: false });
  expect(violations).toEqual([]);
  expect(steps.at(-2)).toMatch(/^follow the advice.*serving$/);
});

it('a seat that another tab of this browser has taken over can be reopened here', async () => {
  const { room, a, b, c, open, close, serve } = scene();
  const [first, own, third] = [await open(a), await open(b), await open(c)];
  await close(third);
  const taker = await open(b, 3);
  await serve(taker);
  await close(first, taker);
  await room.run(12_000);
  expect(own.health).toMatchObject({ remedy: { kind: 'openTab' } });
});
