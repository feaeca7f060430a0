/** A saved recording of a simulated room tells what the room's own page told. */

import { describe, expect, test } from 'vitest';
import { ZooKeeper } from '../../../../src/client/zooKeeper.ts';
import { MAX_EVENT_COUNT } from '../../../../src/events/recording/past/past.ts';
import { buildReplay } from '../../../../src/events/narration/replay/buildReplay.ts';
import type { Timeline } from '../../../../src/events/model/timeline/timeline.ts';
import { wordExplanation } from '../../../../src/events/narration/sentences/explanationText.ts';
import { listOmissions } from '../../../../src/ui/pages/film/omissions.ts';
import { buildSnapshot } from '../../../../src/events/model/snapshot/clusterSnapshot.ts';
import { describeCard } from '../../../../src/events/narration/cards/cardText.ts';
import { groupEvents } from '../../../../src/events/narration/rows/groupEvents.ts';
import { chooseHeadline } from '../../../../src/ui/views/headline/chooseHeadline.ts';
import { findLeaderTimeout } from '../../../../src/events/model/servers/serverViews.ts';
import { findCell } from '../../../../src/events/model/writes/logGrid.ts';
import { summarizeRoom } from '../../../../src/ui/pages/film/roomSummary.ts';
import { saveAndOpen } from './savedRoom.ts';
import { WatchedRoom } from './watchedRoom.ts';

const readRows = (timeline: Timeline) =>
  groupEvents(timeline, Infinity, { clientNames: new Map(), nameWrite: null });

const readRowTexts = (timeline: Timeline) =>
  readRows(timeline).map(({ text, detail }) => `${text} | ${detail}`);

/** Server 3 is a guest's, whose clock is five minutes ahead. */
async function openRoom() {
  const room = new WatchedRoom(1);
  room.topics = ['txn', 'packet'];
  room.frameMs = 250;
  room.setGuestSkew(300_000);
  for (const sid of [1, 2, 3]) await room.open(sid, { isGuest: sid === 3 });
  const client = new ZooKeeper(room.page(1).tab.seated.clientWorld, { addresses: ['tab-1'] });
  return { room, client };
}

/** A failover, a lost write and a staged election. */
async function giveTalk() {
  const { room } = await openRoom();
  await room.write(1, 'hello');
  room.close(2);
  await room.settle();
  await room.open(2);
  await room.stage(1, 'SNAP')?.();
  await room.stage(1, 'election')?.();
  await room.fault(1, 'heal');
  await room.settle();
  return room;
}

const talk = await giveTalk();

test.each([1, 2, 3])(
  'a recording from tab %i has the rows of its Events, with their times of day',
  (sid) => {
    const { timeline } = talk.page(sid);
    const saved = saveAndOpen(talk.page(sid));
    const texts = readRowTexts(saved);
    expect(texts).toEqual(
      readRowTexts(timeline).map((text) => text.replace(/^You/, `The user of server ${sid}`)),
    );
    expect(texts.join('\n')).toMatch(/It rolled back create \/catch-up\/lost/);
    // A row shows whole seconds.
    const readSeconds = (of: Timeline) =>
      readRows(of).map(({ record }) => of.wallTimeOf(record) / 1_000);
    expect(readSeconds(saved)).toEqual(readSeconds(timeline).map((at) => expect.closeTo(at, 0)));
    expect(listOmissions(saved, false)).toEqual([
      'It has no pings, znode values or ACLs, except for the pings around faults.',
    ]);
  },
);

test('no row, headline, card or replay speaks to somebody who was there', () => {
  const timeline = saveAndOpen(talk.page(1));
  const rows = readRows(timeline);
  const texts = new Set(readRowTexts(timeline));
  for (const { atMs, why } of timeline.explained) {
    const snapshot = buildSnapshot(timeline, { scene: 'room', atMs, self: 0 });
    const caption = chooseHeadline(snapshot, { isPaused: true });
    const { picture } = snapshot;
    const context = {
      ...snapshot,
      faults: [],
      directionOf: picture.links.cable.bind(picture.links),
    };
    const cards = snapshot.servers.map((server) => describeCard(server, context).summary);
    for (const text of [
      why && wordExplanation(why).sentence,
      caption.title,
      caption.detail,
      caption.why,
      ...cards,
    ])
      texts.add(text ?? '');
  }
  const replays = rows.flatMap(({ replay }) => replay ?? []);
  expect(replays.length).toBeGreaterThan(5);
  for (const subject of replays)
    for (const { title, detail } of buildReplay(timeline, subject).steps)
      texts.add(`${title} ${detail}`);
  expect([...texts].filter((text) => /\b(you|your|this (tab|browser))\b/i.test(text))).toEqual([]);
});

/** The leader's tab closes and reopens. After a quiet while, the next leader is cut off with a write in its log. */
async function loseWrite() {
  const { room } = await openRoom();
  room.close(2);
  await room.settle();
  await room.open(2);
  await room.settle();
  const leader = room.leader?.sid ?? 0;
  const client = new ZooKeeper(room.page(leader).tab.seated.clientWorld, {
    addresses: [`tab-${leader}`],
  });
  void client.create('/kept');
  await room.room.run(12_000);
  const others = [1, 2, 3].filter((sid) => sid !== leader);
  await room.fault(1, `partition ${leader} | ${others.join(' ')}`);
  const lost = expect(client.create('/lost')).rejects.toThrow();
  await room.room.run(1_000);
  const silence = {
    atMs: room.page(1).tab.seated.parts.events.nowMs,
    rings: readRings(room.page(1).timeline, Infinity),
  };
  await room.settle();
  await room.fault(1, 'heal');
  await room.settle();
  await lost;
  return { room, silence };
}

/** When each follower gives up on its leader. */
function readRings(timeline: Timeline, atMs: number): number[] {
  const { servers, picture } = buildSnapshot(timeline, { scene: 'room', atMs, self: 0 });
  return servers.flatMap(
    (server) =>
      timeline.localizeWait(findLeaderTimeout(server, servers, picture, timeline))?.endsAtMs ?? [],
  );
}

describe('after a closed tab and a partition', async () => {
  const { room, silence } = await loseWrite();
  const saved = saveAndOpen(room.page(1));
  const heir = (await room.open(4)).timeline;
  await room.settle();
  const pasts = Object.entries({ 'a recording': saved, 'an inherited past': heir });

  test.each(pasts)('%s counts down as the live page did, or not at all', (_, timeline) => {
    expect(silence.rings.map((endsAtMs) => endsAtMs - silence.atMs > 5_000)).toEqual([true, true]);
    const isAsLive = (endsAtMs: number) =>
      silence.rings.some((live) => Math.abs(live - endsAtMs) < 200);
    expect(readRings(timeline, silence.atMs).filter((endsAtMs) => !isAsLive(endsAtMs))).toEqual([]);
  });

  test.each(pasts)('in %s, the row of a lost write leads to a log that has it', (_, timeline) => {
    const row = readRows(timeline).find(({ text }) => text.includes('/lost'));
    if (row?.subject.kind !== 'writes') expect.fail('there is no such row');
    const zxid = row.subject.first;
    const logs = [...timeline.logsAt(row.momentMs ?? row.atMs).logs.values()];
    expect(
      logs.flatMap((log) => findCell(log, { kind: 'txn', zxid }, logs)?.state ?? []),
    ).toContain('logged');
  });

  test('a recording counts the two faults, and not their effects', () => {
    expect(summarizeRoom(readRows(saved), 60_000).title).toMatch(
      /: 3 elections, 2 faults, 1 lost write\.$/,
    );
  });
});

test('a page that has stopped asking for pings shows no countdown from the last one', async () => {
  const { room } = await openRoom();
  await room.room.run(3_000);
  room.page(1).tab.seated.eventSharing.watch(['txn'], 200);
  await room.room.run(12_000);
  await room.fault(1, 'partition 2 | 1 3');
  await room.room.run(1_000);
  expect(readRings(room.page(1).timeline, Infinity)).toEqual([]);
});

test('it has a znode’s value only if the user asks', async () => {
  const { room, client } = await openRoom();
  void client.create('/private', 'a private value');
  await room.room.run(1_000);
  const hasValue = (hasValues: boolean) =>
    saveAndOpen(room.page(1), hasValues).entries.some(
      ({ record: { event } }) =>
        event.topic === 'packet' && Buffer.from(event.data ?? []).includes('a private value'),
    );
  expect([hasValue(false), hasValue(true)]).toEqual([false, true]);
});

test('a long talk keeps its first election, and says that it lacks older writes', async () => {
  const { room, client } = await openRoom();
  void client.create('/job');
  for (let count = 0; count < 520; count++) {
    await room.room.run(100);
    void client.setData('/job', String(count));
  }
  await room.room.run(500);
  for (let count = 0; count < 16; count++) {
    await room.fault(1, `crash ${room.leader?.sid}`);
    await room.room.run(2_000);
    await room.fault(1, 'heal');
    await room.room.run(2_000);
  }
  const saved = saveAndOpen(room.page(1));
  expect(saved.entries.length, 'more than a new tab inherits').toBeGreaterThan(MAX_EVENT_COUNT);
  expect(readRows(saved).filter(({ kind }) => kind === 'election')).toHaveLength(17);
  expect(listOmissions(saved, true).join(' ')).toMatch(/^It lacks older writes.*50 writes have a/);
});
