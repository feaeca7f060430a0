/** A talk looks the same with and without guests who watch, and each of its slowed steps the same when paused. */

import { expect, test } from 'vitest';
import { ZooKeeper } from '../../../../src/client/zooKeeper.ts';
import { buildReplay } from '../../../../src/events/narration/replay/buildReplay.ts';
import {
  findLastElection,
  listElections,
} from '../../../../src/events/model/elections/elections.ts';
import { buildSnapshot } from '../../../../src/events/model/snapshot/clusterSnapshot.ts';
import type { PageSnapshot } from '../../../../src/ui/snapshot/roomSnapshot.ts';
import { findSlowMotionStep } from '../../../../src/events/model/snapshot/slowMotionStep.ts';
import { describeCard } from '../../../../src/events/narration/cards/cardText.ts';
import { addSpectators } from '../../../../src/ui/views/cluster/faults.ts';
import { drawnRoomLinks } from '../../../../src/ui/views/cluster/roomLinks.ts';
import { layOutRoom, listCardServers } from '../../../../src/ui/views/cluster/roomLayout.ts';
import { findSlowFlights } from '../../../../src/ui/views/cluster/slowFlights.ts';
import { groupEvents } from '../../../../src/events/narration/rows/groupEvents.ts';
import { chooseHeadline } from '../../../../src/ui/views/headline/chooseHeadline.ts';
import { listPhases } from '../../../../src/events/narration/headline/phaseResults.ts';
import { buildTrack } from '../../../../src/ui/views/timeline/track.ts';
import { SimRoom } from '../../../sim/rooms/room.ts';
import { SimPage } from './simPage.ts';
import { openRoom, recordHeadlines } from './headlines.ts';

/** A laptop's and a phone's. `smallScreens.slow.test.ts` has the other sizes. */
const AREAS = [
  { width: 53.8, height: 19.9 },
  { width: 23.4, height: 15.5 },
];

function draw(snapshot: PageSnapshot) {
  const { servers, picture, isSlowed } = snapshot;
  const context = { ...snapshot, faults: [], directionOf: picture.links.cable.bind(picture.links) };
  const { title, detail } = chooseHeadline(snapshot, { isPaused: snapshot.room === null });
  const input = {
    ...listCardServers(snapshot),
    wantsBallots: isSlowed,
    lineCount: 1,
    clients: [],
    corner: { width: 0, height: 0 },
  };
  const layouts = AREAS.map((area) =>
    layOutRoom(
      { ...input, area },
      servers.some(({ isSpectator }) => isSpectator),
    ),
  );
  return {
    headline: [title, detail],
    phases: listPhases(snapshot),
    ballots: servers.slice(0, 3).map((server) => describeCard(server, context).ballot?.ballots),
    cards: layouts.map((layout) => layout.servers),
    lines: layouts.map((layout) =>
      drawnRoomLinks(layout, context).map(({ from, to, connections }) => [
        from.sid,
        to.sid,
        connections,
      ]),
    ),
  };
}

function readMarks({ timeline, tab }: SimPage) {
  const { landmarks, elections, lastJoin } = buildTrack(timeline, tab.input.nowMs) ?? expect.fail();
  return [
    ...landmarks.map(({ label }) => label),
    ...elections.map(({ leader }) => leader),
    lastJoin?.sid,
  ];
}

/** Returns what the host sees. */
async function giveTalk(spectatorCount: number) {
  const room = await openRoom({ frameMs: 16 });
  const host = room.page(1);
  const readHeadlines = recordHeadlines(host);
  const moments: unknown[] = [];
  const lookAfter = async (...durationsMs: number[]) => {
    for (const durationMs of durationsMs) {
      await room.room.run(durationMs);
      const { snapshot, rows } = host.read();
      moments.push({
        ...draw(snapshot),
        rows: rows.map(({ name }) => name),
        marks: readMarks(host),
      });
    }
  };
  const guests = [];
  for (let index = 0; index < 8; index++) {
    if (index < spectatorCount) guests.push(room.openSpectator());
    await lookAfter(700);
  }
  await lookAfter(6_000);
  expect(host.screen.snapshot.servers.filter(({ isSpectator }) => isSpectator)).toHaveLength(
    spectatorCount,
  );
  const [leaves, stalls, dropsOut, leavesDuringVote] = guests;
  leaves?.close();
  stalls?.clock.freeze();
  if (dropsOut) room.room.network.setConnection(dropsOut.browser, 'offline');
  await lookAfter(3_000, 11_000);
  stalls?.clock.thaw();
  await lookAfter(500);
  room.close(2);
  await lookAfter(900);
  leavesDuringVote?.close();
  if (dropsOut) room.room.network.setConnection(dropsOut.browser, 'online');
  await lookAfter(1_700, 1_700, 1_000, 8_000);
  await room.write(1, 'missed');
  await room.open(2);
  await lookAfter(8_000);
  const { fromMs } =
    findLastElection(listElections(host.timeline.notable), host.timeline.notable) ?? expect.fail();
  const replay = buildReplay(host.timeline, { kind: 'election', fromMs }).steps.map(
    ({ kind, servers }) => [kind, servers.map(({ sid }) => sid)],
  );
  const texts = [...readHeadlines().texts, readHeadlines().outcome].filter(
    (text) => text !== 'Server 2 is starting.',
  );
  return { moments, replay, texts };
}

test('eight spectators who come, stall and go change nothing in the host’s talk', async () => {
  const alone = await giveTalk(0);
  expect(alone.texts).toContain('Server 1 now votes for server 3.');
  expect(await giveTalk(8)).toEqual(alone);
});

test('a slowed failover and rejoin look the same when paused, and when rewound after slow motion has ended', async () => {
  const room = await openRoom();
  const guest = room.openSpectator();
  await room.room.run(8_000);
  const pages = [room.page(1), room.page(3), new SimPage(guest)];
  await room.room.run(1_000);
  const checks: (() => void)[] = [];
  const steps = new Set<string | undefined>();
  async function lookAfter(...durationsMs: number[]) {
    for (const durationMs of durationsMs) {
      await room.room.run(durationMs);
      for (const page of pages) {
        const [{ timeline }, { snapshot }, atMs] = [page, page.read(), page.tab.input.nowMs];
        const listPills = (untilMs: number) =>
          findSlowFlights(timeline.rows, atMs, untilMs)
            .filter(({ row }) => row.from <= 3 && row.to <= 3)
            .map(({ labels }) => labels[0]);
        const live = [draw(snapshot), listPills(Infinity)];
        const check = () => {
          const past = buildSnapshot(timeline, { scene: 'room', atMs, self: timeline.self });
          expect([draw(past), listPills(atMs)], `tab ${timeline.self}`).toEqual(live);
        };
        check();
        checks.push(check);
        steps.add(findSlowMotionStep(snapshot)?.kind);
      }
    }
  }
  room.close(2);
  await lookAfter(900, 1_700, 1_700, 1_000, 1_000, 8_000);
  await room.open(2);
  await lookAfter(200, 1_000, 1_000, 1_000, 5_000);
  void room.page(1).tab.seated.control.setSlowMotion(false);
  await room.room.run(2_000);
  for (const check of checks) check();
  expect([...steps]).toEqual(
    expect.arrayContaining([
      'ownVotes',
      'changedVote',
      'won',
      'synchronizing',
      'found',
      'catchingUp',
    ]),
  );
  expect(room.page(1).timeline.seats.isSlowed(Infinity)).toBe(false);
});

test('after forty visits, Why? still compares the candidates, and a write is still the news', async () => {
  const room = await openRoom({ isSlow: false, frameMs: 200 });
  room.close(2);
  await room.room.run(2_000);
  const { caption } = room.page(1).read();
  expect(caption.comparison?.candidates).toHaveLength(2);
  for (let count = 0; count < 40; count++) {
    const guest = room.openSpectator();
    expect(await room.room.until(() => guest.isServing, 10_000)).toBe(true);
    void new ZooKeeper(guest.seated.clientWorld, { addresses: [`tab-${guest.sid}`] });
    await room.room.run(200);
    guest.close();
  }
  await room.settle();
  expect(room.page(1).read().caption).toEqual(caption);
  await room.write(1, 'later');
  expect(room.page(1).read().headline).toContain('/later');
});

test('a spectator’s own tab tells what happens to it, and the host sees only the fault that it gives it', async () => {
  const room = await openRoom({ isSlow: false });
  const [guest] = [room.openSpectator(), await room.room.run(3_000), room.openSpectator()];
  await room.room.run(3_000);
  const [own, host] = [new SimPage(guest), room.page(1)];
  const marks = readMarks(host);
  for (const page of [own, host])
    expect(page.read().snapshot.servers.map(({ isSpectator }) => isSpectator)).toEqual([
      false,
      false,
      false,
      true,
      true,
    ]);
  expect(own.screen.rows.map(({ sid }) => sid)).toEqual([1, 2, 3, guest.sid]);
  expect(
    addSpectators([[2], [1, 3]], host.screen.snapshot.servers).map(({ length }) => length),
  ).toEqual([1, 4]);
  room.room.network.setConnection(guest.browser, 'offline');
  await room.room.run(15_000);
  expect(own.read().caption.topic).toBe('offline');
  expect(readMarks(own).join()).toContain('No contact with server');
  room.room.network.setConnection(guest.browser, 'online');
  await room.settle();
  void host.tab.seated.control.fault(`crash ${guest.sid}`, Infinity);
  await room.room.run(1_000);
  expect(readMarks(host)).toEqual([`Server ${guest.sid} crashes`, ...marks]);
  expect(host.timeline.reasonsUntil(Infinity).some(({ sid }) => sid === guest.sid)).toBe(true);
});

test('three observers that may vote keep their cards, and remove no line between the voters', async () => {
  const room = await openRoom({ frameMs: 100 });
  for (const sid of [4, 5, 6]) await room.open(sid);
  room.close(2);
  await room.room.run(900);
  const { cards, lines } = draw(room.page(1).read().snapshot);
  expect(cards[0]).toHaveLength(6);
  expect(lines[0]).toEqual([
    [1, 2, null],
    [1, 3, [expect.objectContaining({ port: 'election' })]],
    [2, 3, null],
    // Each looks for the leader.
    ...[1, 2, 3].flatMap((voter) => [4, 5, 6].map((observer) => [voter, observer, null])),
  ]);
});

test('a room without rights has no spectators', async () => {
  const room = new SimRoom(1, 1, 'handMade');
  const browser = room.addBrowser();
  for (const observer of [false, true]) {
    room.open(browser, { observer });
    await room.run(6_000);
  }
  for (const { seated } of room.tabs)
    expect(seated.members().map(({ isSpectator }) => isSpectator)).toEqual([undefined, undefined]);
});

/** Returns what a spectator sees while another one comes, writes, follows a failover and leaves. */
async function watchClassmate(showsSpectators: boolean) {
  const room = await openRoom({ isSlow: false, frameMs: 100 });
  void room.page(1).tab.seated.control.setViewersCannotEdit(false);
  const own = room.openSpectator();
  await room.room.run(3_000);
  const page = new SimPage(own, true, 100, ['packet', 'txn']);
  own.seated.eventSharing.showSpectators(showsSpectators);
  const moments: unknown[] = [];
  const lookAfter = async (durationMs: number) => {
    await room.room.run(durationMs);
    const { snapshot, cards, rows } = page.read();
    moments.push({ ...draw(snapshot), cards, rows: rows.map(({ name }) => name) });
  };
  const other = room.openSpectator();
  await lookAfter(3_000);
  void other.write('classmate');
  await lookAfter(2_000);
  const zxid = room.peer(1)?.db.tree.getNode('/classmate')?.czxid ?? expect.fail();
  room.close(2);
  await lookAfter(8_000);
  other.close();
  await lookAfter(3_000);
  const { timeline } = page;
  const { fromMs } =
    findLastElection(listElections(timeline.notable), timeline.notable) ?? expect.fail();
  const replays = [
    buildReplay(timeline, { kind: 'write', zxid, atMs: Infinity }),
    buildReplay(timeline, { kind: 'election', fromMs }),
  ].map(({ steps, caveats }) => [
    steps.map(({ title, detail, sids }) => [title, detail, sids]),
    caveats,
  ]);
  const events = groupEvents(timeline, Infinity, { nameWrite: null, clientNames: new Map() });
  return { moments, replays, events: events.map(({ text }) => text) };
}

test('a spectator’s page tells the same story without the messages of the other spectators', async () => {
  const complete = await watchClassmate(true);
  expect(complete.events.join()).toMatch(/came to watch.*\/classmate.*left/);
  expect(await watchClassmate(false)).toEqual(complete);
});
