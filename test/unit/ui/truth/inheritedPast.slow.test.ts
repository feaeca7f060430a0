/** A new tab inherits the room's past from an older one. */

import { expect, test } from 'vitest';
import { Op } from '../../../../src/client/zooKeeper.ts';
import { ZooKeeper } from '../../../../src/client/zooKeeper.ts';
import type { ProbeRecord } from '../../../../src/core/ports/probe.ts';
import { TimelinePast } from '../../../../src/events/model/timeline/timelinePast.ts';
import { buildReplay } from '../../../../src/events/narration/replay/buildReplay.ts';
import { isRare } from '../../../../src/events/recording/thinning.ts';
import type { Entry } from '../../../../src/events/model/timeline/causalOrder.ts';
import { findJoinMs } from '../../../../src/events/model/timeline/joinTime.ts';
import { findLandmarks } from '../../../../src/events/narration/sentences/landmarks.ts';
import { originOf } from '../../../../src/events/recording/past/witness.ts';
import { SimRandom } from '../../../../src/platform/sim/simRandom.ts';
import { unpackEvents } from '../../../../src/room/session/packedEvents.ts';
import { RowSelection } from '../../../../src/ui/state/rowSelection.ts';
import { withoutLoadingPast } from '../../../../src/ui/views/explain/loadingPast.ts';
import { findUnrecordedServers } from '../../../../src/ui/views/explain/unrecordedServers.ts';
import { sampleSize, TEST_SEED } from '../../seed.ts';
import { findUntruths } from './findUntruths.ts';
import { checkUserWithoutFaults } from './randomUser.ts';
import { readRows, readRowTexts } from './rowClaims.ts';
import { SimPage } from './simPage.ts';
import { WatchedRoom } from './watchedRoom.ts';

/** Server 2 leads, and `/hello` is committed. */
async function open() {
  const room = new WatchedRoom(1);
  room.frameMs = 1_000;
  room.topics = ['packet', 'txn'];
  for (const sid of [1, 2, 3]) await room.open(sid);
  await room.write(1, 'hello');
  await room.room.run(2_000);
  return room;
}

const nowOf = (room: WatchedRoom) => room.page(1).tab.seated.parts.events.nowMs;

const connect = (room: WatchedRoom) =>
  new ZooKeeper(room.page(1).tab.seated.clientWorld, { addresses: ['tab-1'] });

async function replace(room: WatchedRoom, sid: number) {
  room.close(sid);
  await room.room.run(4_000);
  await room.write((sid % 3) + 1, `missed-by-${sid}`);
  await room.open(sid);
  await room.room.run(3_000);
}

function readViews(room: WatchedRoom, sid: number, untilMs = nowOf(room)) {
  const { timeline } = room.page(sid);
  const isDue = ({ atMs }: { atMs: number }) => atMs <= untilMs;
  return {
    rows: readRowTexts(room, sid, untilMs),
    replays: readRows(room, sid, untilMs)
      .flatMap(({ replay }) => (replay ? buildReplay(timeline, replay) : []))
      .map(({ title, caveats, steps }) => [title, caveats, steps.map((step) => step.title)]),
    marks: findLandmarks(timeline.notable, sid)
      .filter(isDue)
      .map(({ label }) => label),
    messages: timeline.rows
      .filter(isDue)
      .flatMap((row) => (row.type === 'message' && row.kind !== 'ping' ? row.key : []))
      .sort(),
    caveats: [findJoinMs(timeline), findUnrecordedServers(timeline, timeline.pictureAt(Infinity))],
  };
}

/** Records what the open tabs send on their event streams from now on. `change` may replace a message, or lose it with null. */
function tap(room: WatchedRoom, change = (text: string, _from: number): string | null => text) {
  const sent: { from: number; to: string; text: string; atMs: number }[] = [];
  for (const [from, { tab }] of room.pages) {
    const { links } = tab.session;
    const send = links.sendEvents.bind(links);
    links.sendEvents = (to, original) => {
      const text = change(original, from);
      if (text !== null) sent.push({ from, to, text, atMs: room.room.time.nowMs });
      return text === null || send(to, text);
    };
  }
  const parts = () => sent.filter(({ text }) => isPart(text));
  return { sent, parts, donors: () => [...new Set(parts().map(({ from }) => from))] };
}

function findSecrets({ timeline }: SimPage, isWanted = (_entry: Entry) => true) {
  const payloads = timeline.entries
    .filter(isWanted)
    .map(({ record: { event } }) =>
      event.topic === 'packet' ? Buffer.from(event.data ?? []).toString('latin1') : '',
    );
  return [...new Set(payloads.join().match(/secret\d/g))].sort();
}

const isPart = (text: string) => text.startsWith('{"past"');

test('a reopened tab has an older tab’s rows, replays, marks and messages, also once all tabs are replaced', async () => {
  const room = await open();
  await replace(room, 2);
  const [untilMs, first] = [nowOf(room), readViews(room, 1)];
  expect(first.rows).toHaveLength(7);
  expect(first.caveats).toEqual([null, []]);
  expect(readViews(room, 2)).toEqual(first);
  await room.room.run(1_000);
  for (const sid of [1, 3]) await replace(room, sid);
  for (const sid of [1, 3]) expect(readViews(room, sid, untilMs)).toEqual(first);
});

test('nothing is called missing of a guest that watched before it joined as a server', async () => {
  const room = await open();
  const viewer = room.openViewer();
  await room.room.run(3_000);
  viewer.close();
  await room.room.run(1_000);
  room.room.open(viewer.browser, { observer: true });
  await room.room.run(3_000);
  await replace(room, 3);
  expect(readViews(room, 3).caveats).toEqual([null, []]);
});

test.each(Array.from({ length: sampleSize(2, 20) }, (_, index) => TEST_SEED + index))(
  'without faults, all tabs have the same rows (seed %i)',
  checkUserWithoutFaults,
);

test('listeners of events get nothing of the past, and each server’s own events arrive once', async () => {
  const room = await open();
  const [openedMs, { sent }] = [nowOf(room), tap(room)];
  const { tab, timeline } = await room.open(4);
  const heard: ProbeRecord[] = [...tab.seated.parts.events.records];
  tab.seated.eventSharing.listen(({ records }) => heard.push(...records));
  expect(timeline.inheritance).not.toBeNull();
  expect(
    heard.filter(
      (record) => originOf(record) || (record.event.topic === 'txn' && record.timeMs < openedMs),
    ),
  ).toEqual([]);
  const keys = sent
    .filter(({ to }) => to === tab.id)
    .flatMap(({ text }): ProbeRecord[] => JSON.parse(unpackEvents(text)).records ?? [])
    .map(({ sid, sequence }) => `${sid} ${sequence}`);
  expect(keys.length).toBeGreaterThan(100);
  expect(new Set(keys).size).toBe(keys.length);
});

test('the donor is the voter with the most commits, and a follower rather than the older leader', async () => {
  const room = await open();
  await room.fault(2, 'freeze 1');
  await room.room.run(20_000);
  await room.write(2, 'unseen-by-1');
  await room.fault(2, 'heal');
  await room.room.run(10_000);
  const { donors } = tap(room);
  const opening = room.open(4, { isGuest: true });
  const { tab } = room.page(2);
  for (let count = 0; count < 6; count++)
    tab.clock.after(1_000 + count * 250, () => void tab.write(`meanwhile-${count}`));
  await opening;
  await room.room.run(5_000);
  expect(donors()).toEqual([3]);
  expect(readRowTexts(room, 4)).toEqual(readRowTexts(room, 3));
  expect(room.page(4).tab.seated.past.offer).toBeUndefined();
});

test('without an offer, no part of the past is sent', async () => {
  const room = await open();
  const texts: string[] = [];
  room.passNoPastOn();
  for (const { tab } of room.pages.values()) {
    const sharing = tab.seated.eventSharing;
    const received = sharing.received.bind(sharing);
    sharing.received = (from, sid, text) => (texts.push(text), received(from, sid, text));
  }
  await replace(room, 3);
  expect(texts.filter(isPart)).toEqual([]);
  expect(readViews(room, 3).caveats).toEqual([expect.any(Number), [3]]);
});

test.each([
  ['is silent', () => null],
  ['sends no Base64', (text: string) => text.replace('"text":"', '"text":"*')],
  ['sends damaged data', (text: string) => text.replace('"text":"', '"text":"____')],
  ['announces too much', (text: string) => text.replace('"count":', '"count":100')],
])('if a donor %s, the next one is asked', async (_, spoil) => {
  const room = await open();
  const { donors } = tap(room, (text, from) => (from === 1 && isPart(text) ? spoil(text) : text));
  await room.open(4);
  await room.room.run(12_000);
  expect(donors().at(-1)).toBe(3);
  expect(readRowTexts(room, 4)).toEqual(readRowTexts(room, 1));
});

test('a donor on a slow machine is waited for, so that no other voter does the same work', async () => {
  const room = await open();
  const { clock } = room.page(1).tab;
  const soon = clock.soon.bind(clock);
  clock.soon = (task) => (task.name === 'step' ? clock.after(3_000, task) : soon(task));
  const { donors } = tap(room);
  const { timeline } = await room.open(4);
  await room.room.run(12_000);
  expect(timeline.inheritance).toBeNull();
  expect(await room.room.until(() => timeline.inheritance !== null, 60_000)).toBe(true);
  expect(donors()).toEqual([1]);
});

test('a donor that a fault keeps from catching up still passes on the past', async () => {
  const room = await open();
  const { status } = room.page(1).tab.seated;
  const catchingUp = { ...status.call(room.page(1).tab.seated), serving: false };
  room.page(1).tab.seated.status = () => catchingUp;
  const { donors } = tap(room);
  const { timeline } = await room.open(4);
  expect(timeline.inheritance).toBeNull();
  await room.room.run(6_000);
  expect([timeline.inheritance !== null, donors()]).toEqual([true, [1]]);
});

test('a transfer survives the loss of its last part', async () => {
  const room = await open();
  let lostCount = 0;
  const { donors } = tap(room, (text) => {
    const { index, count } = isPart(text) ? JSON.parse(text).past : { index: 0, count: 0 };
    return index === count - 1 && lostCount++ === 0 ? null : text;
  });
  await room.open(4);
  await room.room.run(6_000);
  expect([lostCount > 0, donors()]).toEqual([true, [1]]);
  expect(readRowTexts(room, 4)).toEqual(readRowTexts(room, 1));
});

test('a server whose events arrive only after the past adds nothing twice', async () => {
  const room = await open();
  await room.fault(1, 'disk 1 slow');
  await room.fault(1, 'heal');
  const older = new Set(room.room.tabs.map(({ id }) => id));
  const { links } = room.page(2).tab.session;
  const send = links.sendEvents.bind(links);
  links.sendEvents = (to, text) => older.has(to) && send(to, text);
  const { timeline } = await room.open(4);
  expect(timeline.inheritance).not.toBeNull();
  links.sendEvents = send;
  await room.room.run(3_000);
  expect(readViews(room, 4)).toEqual(readViews(room, 1));
});

test('a tab without a leader waits 8 s before it fetches the past', async () => {
  const room = await open();
  for (const sid of [2, 3]) room.close(sid);
  await room.room.run(10_000);
  const { timeline } = await room.open(4, { isGuest: true });
  await room.room.run(5_500);
  expect(timeline.inheritance).toBeNull();
  await room.room.run(2_000);
  expect(readRowTexts(room, 4).join()).toContain('create /hello');
});

test('the past is loading until it has come, or no tab offers one, and never in a new room', async () => {
  const room = new WatchedRoom(1);
  room.frameMs = 100;
  const openAndList = async (sid: number) => {
    const states = new Set<unknown>();
    const onscreen = () => states.add(room.page(sid).tab.seated.past.loadingUntilMs !== null);
    await room.open(sid, { onscreen });
    return [...states];
  };
  expect([await openAndList(1), await openAndList(2)]).toEqual([[false], [false]]);
  expect(await openAndList(3)).toEqual([true, false]);
  room.passNoPastOn();
  expect(await openAndList(4)).toEqual([true, false]);
  for (const sid of [1, 2, 3, 4]) room.close(sid);
  await room.room.run(1_000);
  expect(await openAndList(1)).toEqual([false]);
});

test('the past is loading also if only the tab of a wiped server has it', async () => {
  const room = await open();
  room.close(2);
  await room.fault(1, 'wipe 3');
  await room.fault(1, 'heal');
  room.close(1);
  await room.room.run(1_000);
  const page = await room.open(1);
  expect(page.read().snapshot.room.loadingUntilMs).not.toBeNull();
  await room.room.run(10_000);
  expect(readRowTexts(room, 1).join()).toContain('create /hello');
});

test('a loading tab shows no election that only its own catch-up dates', async () => {
  const room = await open();
  room.frameMs = 0;
  room.close(3);
  await room.write(1, 'missed');
  room.close(2);
  await room.room.run(2_000);
  tap(room, () => null);
  const [shown, hidden] = [new Set<string>(), new Set<string>()];
  await room.open(3, {
    onscreen: ({ snapshot: { room: facts } }) => {
      if (facts.loadingUntilMs === null) return;
      const all = readRows(room, 3);
      const rows = withoutLoadingPast(all, room.page(3).timeline, facts.loadingUntilMs);
      for (const row of all) (rows.includes(row) ? shown : hidden).add(row.text);
    },
  });
  expect([...hidden]).toEqual(['Server 1 became the leader']);
  expect([...shown]).toEqual(['Server 3 began looking for a leader']);
});

test('the handover keeps the ids of the rows, and the selected message', async () => {
  const room = await open();
  await room.fault(1, 'break 1 3');
  let isHeld = true;
  tap(room, (text) => (isHeld && isPart(text) ? null : text));
  await replace(room, 2);
  await room.write(1, 'after');
  const { timeline } = room.page(2);
  const ids = readRows(room, 2).map(({ id }) => id);
  const vote = timeline.rows.find((row) => row.type === 'message' && row.sent !== null) ?? null;
  isHeld = false;
  await room.room.run(3_000);
  expect(timeline.rows).not.toContain(vote);
  expect(readRows(room, 2).map(({ id }) => id)).toEqual(expect.arrayContaining(ids));
  const page = { selectedRow: vote, playhead: null as never, timeControls: null };
  new RowSelection(page).findAgain(timeline.rows);
  expect(timeline.rows).toContain(page.selectedRow);
  expect(page.selectedRow).toHaveProperty('key', vote?.type === 'message' && vote.key);
});

test.each([3_600_000, -3_600_000])(
  'a guest whose clock is off by %i ms has the same rows',
  async (skewMs) => {
    const room = await open();
    await replace(room, 2);
    room.setGuestSkew(skewMs);
    const { timeline, tab } = await room.open(4, { isGuest: true });
    await room.write(1, 'after');
    await room.room.run(3_000);
    expect(readRowTexts(room, 4)).toEqual(readRowTexts(room, 1));
    const ages = readRows(room, 4).map(
      ({ record }) => tab.clock.wallTime() - timeline.wallTimeOf(record),
    );
    expect(ages.filter((ageMs) => ageMs < 0 || ageMs > 60_000)).toEqual([]);
  },
);

test('the events of a guest’s stopped server are dated by the tabs’ own comparison of clocks', async () => {
  const room = new WatchedRoom(1);
  room.frameMs = 1_000;
  room.setGuestSkew(300_000);
  for (const sid of [1, 2, 3]) await room.open(sid, { isGuest: sid === 3 });
  await room.fault(1, 'stop 3');
  room.passNoPastOn();
  await room.open(4);
  await room.settle();
  expect(room.page(4).timeline.explained.some(({ record }) => record.sid === 3n)).toBe(true);
  expect(findUntruths(room, 4)).toEqual([]);
});

test('the events of a partitioned guest whose clock is behind are not dated too early', async () => {
  const room = new WatchedRoom(1);
  room.frameMs = 1_000;
  room.setGuestSkew(-300_000);
  for (const sid of [1, 2, 3]) await room.open(sid, { isGuest: sid === 3 });
  expect(await room.fault(1, 'partition 3 | 1 2')).toBeNull();
  // The new tab's server exchanges no message with any other, which would correct its clock.
  room.close(3);
  await room.open(3);
  room.passNoPastOn();
  await room.open(4);
  await room.settle();
  expect(room.page(4).timeline.explained.some(({ record }) => record.sid === 3n)).toBe(true);
  expect(findUntruths(room, 4)).toEqual([]);
});

test('after a takeover from a guest whose clock was ahead, every heir records the new server’s events', async () => {
  const room = new WatchedRoom(1);
  room.frameMs = 1_000;
  room.setGuestSkew(300_000);
  for (const sid of [1, 2, 3]) await room.open(sid, { isGuest: sid === 3 });
  await room.room.run(5_000);
  await room.open(4);
  room.close(3);
  await room.room.run(10_000);
  await room.open(5);
  const fromMs = nowOf(room);
  await room.open(3, { takesOver: true });
  await room.room.run(5_000);
  expect([3, 4, 5].map((sid) => room.page(sid).timeline.inheritance)).not.toContain(null);
  room.close(2);
  const untilMs = nowOf(room) + 3_000;
  await room.room.run(5_000);
  const listEvents = (viewer: number) =>
    room
      .page(viewer)
      .timeline.entries.filter(({ record }) => record.sid === 3n && isRare(record.event))
      .filter(({ record }) => record.timeMs > fromMs && record.timeMs < untilMs)
      .map(({ record }) => record.sequence)
      .sort((one, other) => one - other);
  expect(listEvents(1).length).toBeGreaterThan(10);
  for (const sid of [3, 4, 5]) expect(listEvents(sid), `tab ${sid}`).toEqual(listEvents(1));
});

test('a missing label is excused only in a tab that had no donor or did not ask', async () => {
  const room = await open();
  for (let count = 0; count < 20; count++) await room.write(1, `w${count}`);
  for (const sid of [1, 2, 3]) await replace(room, sid);
  tap(room, (text) => (isPart(text) ? null : text));
  await room.open(4);
  await room.open(5, { getsPast: false });
  await room.settle();
  expect(findUntruths(room, 4)).toContain('tab 4: /hello has no label');
  expect(findUntruths(room, 5)).toEqual([]);
});

test('a host’s reopened tab inherits from its own browser, and so keeps the values', async () => {
  const room = new WatchedRoom(1);
  room.frameMs = 1_000;
  room.topics = ['packet', 'txn'];
  for (const sid of [1, 2, 3]) await room.open(sid, { isGuest: sid === 1 });
  void connect(room).create('/vault', 'secret1');
  await room.room.run(2_000);
  room.close(3);
  await room.room.run(2_000);
  const { donors } = tap(room);
  const page = await room.open(3);
  // The guest's tab is older, and a follower.
  expect([room.leader?.sid, donors(), findSecrets(page)]).toEqual([2, [2], ['secret1']]);
});

test('only a tab of the donor’s browser inherits values and ACLs', async () => {
  const room = await open();
  const client = connect(room);
  const acl = [
    { perms: 31, id: { scheme: 'world', id: 'anyone' } },
    { perms: 31, id: { scheme: 'digest', id: 'secret4:hash' } },
  ];
  void client.create('/vault', 'secret1');
  void client.setData('/vault', 'secret2');
  void client.multi([Op.setData('/vault', 'secret3')]);
  void client.setACL('/vault', acl);
  void client.delete('/vault');
  await room.room.run(1_000);
  expect(findSecrets(await room.open(4))).toEqual(['secret1', 'secret2', 'secret3', 'secret4']);
  const guest = await room.open(5, { isGuest: true });
  expect(findSecrets(guest)).toEqual([]);
  const { lines = [] } = readRows(room, 5).find(({ kind }) => kind === 'write') ?? {};
  expect(lines.map(({ text }) => text).slice(1)).toEqual([
    'create /vault',
    'set /vault',
    'set /vault in a multi',
    'setACL /vault',
    'delete /vault',
  ]);
  const replay = lines[1]?.replay && buildReplay(guest.timeline, lines[1].replay);
  expect(replay?.steps.map(({ kind }) => kind)).toContain('forward');
});

/** Server 3 gets a deleted znode by DIFF, after a guest has joined as server 4. */
async function catchUpBesideGuest(prepare = (_page: SimPage) => {}) {
  const room = await open();
  room.close(3);
  const client = connect(room);
  const id = { scheme: 'digest', id: 'secret2:hash' };
  void client.create('/vault', 'secret1');
  void client.setACL('/vault', [{ perms: 31, id }]);
  void client.delete('/vault');
  await room.room.run(2_000);
  await room.open(4, { isGuest: true });
  prepare(room.page(2));
  await room.open(3);
  expect(room.history.list('syncChosen').at(-1)).toMatchObject({ learner: 3n, sync: 'DIFF' });
  return { room, client };
}

test('another browser sees a catch-up without its values and ACLs, and later writes with them', async () => {
  const { room, client } = await catchUpBesideGuest();
  const toServer3 = room
    .page(4)
    .timeline.rows.filter(
      (row) => row.type === 'message' && row.to === 3 && row.kind === 'proposal',
    );
  expect(toServer3.length).toBeGreaterThan(3);
  expect(findSecrets(room.page(4))).toEqual([]);
  void client.create('/open', 'secret3');
  await room.room.run(1_000);
  expect(findSecrets(room.page(4))).toEqual(['secret3']);
  for (const sid of [1, 2, 3]) {
    const ofCatchUp = ({ record, row }: Entry) =>
      row?.type === 'message' && row.to === 3 && record.sid === 3n && !originOf(record);
    expect(findSecrets(room.page(sid), ofCatchUp)).toEqual(['secret1', 'secret2', 'secret3']);
  }
});

test('a follower that stops and starts repeatedly shows a guest no deleted values', async () => {
  const room = await open();
  const guest = await room.open(4, { isGuest: true });
  const client = connect(room);
  for (const count of [1, 2, 3]) {
    await room.fault(1, 'stop 3');
    guest.tab.seated.eventSharing.watch([], 0);
    await room.room.run(1_000);
    void client.create('/vault', `secret${count}`);
    void client.delete('/vault');
    await room.room.run(1_000);
    guest.tab.seated.eventSharing.watch(room.topics, 200);
    await room.fault(1, 'start 3');
    await room.room.run(3_000);
  }
  expect(findSecrets(room.page(3))).toEqual(['secret1', 'secret2', 'secret3']);
  expect(findSecrets(guest)).toEqual([]);
});

test('a tab whose test films the data sends a catch-up’s values to all pages', async () => {
  const { room } = await catchUpBesideGuest(({ tab }) =>
    tab.seated.eventSharing.watchAlways(['packet', 'txn']),
  );
  expect(findSecrets(room.page(4))).toEqual(['secret1', 'secret2']);
});

async function writeSlowly(room: WatchedRoom, count: number, nameLength = 1) {
  const [client, random] = [connect(room), new SimRandom(1, 'names')];
  for (let index = 0; index < count; index++) {
    const name = Array.from({ length: nameLength }, () => random.integer(0, 35).toString(36));
    void client.create(`/${name.join('')}-${index}`);
    await room.room.run(200);
  }
}

test('a long past lists 500 transactions and replays 50, and is built in many slices', async () => {
  const room = await open();
  await writeSlowly(room, 520);
  const { timeline } = await room.open(4);
  const replayable = timeline.commits.filter(({ atMs }) => atMs >= timeline.thinnedUntilMs);
  expect([timeline.commits.length, replayable.length]).toEqual([500, 50]);
  expect([3, 4].map((sid) => room.page(sid).timeline.inheritance?.lacksOlderTxns)).toEqual([
    false,
    true,
  ]);
  for (const { zxid } of replayable.slice(0, 2))
    expect(buildReplay(timeline, { kind: 'write', zxid, atMs: Infinity }).caveats).toEqual([]);
  const { atMs = 0, zxid = 0n } = timeline.commits[200] ?? {};
  const lags = [...timeline.logsAt(atMs).logs.values()].map(({ hasUpTo }) => zxid - hasUpTo);
  expect(lags.map((count) => count <= 10n)).toEqual([true, true, true]);
  expect(readRowTexts(room, 4)[0]).toBe(readRowTexts(room, 1)[0]);
  expect(
    [...new TimelinePast(timeline, () => {}).write((record) => record)].length,
  ).toBeGreaterThan(20);
});

test('a past above 320 kB loses its oldest events, but not the faults that are still active', async () => {
  const room = await open();
  await room.fault(1, 'crash 3');
  await writeSlowly(room, 300, 1_500);
  const { parts } = tap(room);
  const { timeline } = await room.open(4);
  await room.room.run(3_000);
  const sizeBytes = parts().reduce((sum, { text }) => sum + text.length, 0);
  expect(sizeBytes).toBeGreaterThan(250_000);
  expect(sizeBytes).toBeLessThanOrEqual(320_000);
  expect(timeline.commits.length).toBeLessThan(300);
  expect(timeline.commits.at(-1)?.zxid).toBe(room.page(1).timeline.commits.at(-1)?.zxid);
  expect(timeline.pictureAt(findJoinMs(timeline) ?? 0).faults).toMatchObject([{ server: 3 }]);
});

test('32 viewers who arrive at once after a long history all read and inherit it, without an election', async () => {
  const room = await open();
  for (let count = 0; count < 12; count++) await replace(room, room.leader?.sid ?? 0);
  await writeSlowly(room, 500);
  const electionCount = room.history.list('established').length;
  const { parts } = tap(room);
  const guests = Array.from({ length: 32 }, () => room.openViewer());
  expect(await room.room.until(() => guests.every(({ isReading }) => isReading), 10_000)).toBe(
    true,
  );
  const pages = guests.map((tab) => new SimPage(tab, true, 60_000));
  const haveInherited = () => pages.every(({ timeline }) => timeline.inheritance !== null);
  expect(await room.room.until(haveInherited, 60_000)).toBe(true);
  expect(room.history.list('established')).toHaveLength(electionCount);
  expect(room.room.tabs.filter(({ isServing, isReading }) => !isServing && !isReading)).toEqual([]);
  expect(pages.map(({ timeline }) => timeline.commits.length)).toEqual(pages.map(() => 500));
  // The guests share a few copies, and get them at a pace that leaves room on the donor's uplink.
  expect(new Set(parts().map(({ text }) => JSON.parse(text).past.writtenMs)).size).toBeLessThan(4);
  const firstSecond = parts().filter(({ atMs }, _, [first]) => atMs < (first?.atMs ?? 0) + 1_000);
  expect(firstSecond.length).toBeLessThanOrEqual(51);
});
