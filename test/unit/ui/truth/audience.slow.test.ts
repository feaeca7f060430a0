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
import { drawnRoomLinks } from '../../../../src/ui/views/cluster/roomLinks.ts';
import { layOutRoom, listCardServers } from '../../../../src/ui/views/cluster/roomLayout.ts';
import { findSlowFlights } from '../../../../src/ui/views/cluster/slowFlights.ts';
import { chooseHeadline } from '../../../../src/ui/views/headline/chooseHeadline.ts';
import { listPhases } from '../../../../src/events/narration/headline/phaseResults.ts';
import { buildTrack } from '../../../../src/ui/views/timeline/track.ts';
import { ANY_SERVER } from '../../../../src/room/membership/seats/seats.ts';
import { countViewers } from '../../../../src/ui/snapshot/seatOwners.ts';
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
      [...picture.seats.values()].some(({ viewerCount }) => viewerCount),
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
async function giveTalk(viewerCount: number) {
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
    if (index < viewerCount) guests.push(room.openViewer());
    await lookAfter(700);
  }
  await lookAfter(6_000);
  expect(countViewers(host.tab.seated.members())).toBe(viewerCount);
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

test('eight viewers who come, stall and go change nothing in the host’s talk', async () => {
  const alone = await giveTalk(0);
  expect(alone.texts).toContain('Server 1 now votes for server 3.');
  expect(await giveTalk(8)).toEqual(alone);
});

test('a slowed failover and rejoin look the same when paused, and when rewound after slow motion has ended', async () => {
  const room = await openRoom();
  const guest = room.openViewer();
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
    const guest = room.openViewer();
    expect(await room.room.until(() => guest.isReading, 10_000)).toBe(true);
    void new ZooKeeper(guest.present.clientWorld, { addresses: [ANY_SERVER] });
    await room.room.run(200);
    guest.close();
  }
  await room.settle();
  expect(room.page(1).read().caption).toEqual(caption);
  await room.write(1, 'later');
  expect(room.page(1).read().headline).toContain('/later');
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

test('a link without a secret runs an observer in a room without rights', async () => {
  const room = new SimRoom(1, 1, 'handMade');
  const browser = room.addBrowser();
  for (const observer of [false, true]) {
    room.open(browser, { observer });
    await room.run(6_000);
  }
  expect(room.tabs.map(({ seated }) => seated.status().state)).toEqual(['LEADING', 'OBSERVING']);
});
