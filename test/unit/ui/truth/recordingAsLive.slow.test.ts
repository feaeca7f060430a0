/** At the same moments, a saved recording shows the countdowns and the lost writes that the live page showed. */

import { expect, test } from 'vitest';
import { ZooKeeper } from '../../../../src/client/zooKeeper.ts';
import {
  buildSnapshot,
  type ClusterSnapshot,
} from '../../../../src/events/model/snapshot/clusterSnapshot.ts';
import { findShownTimeout } from '../../../../src/events/model/snapshot/shownTimeout.ts';
import type { Timeline } from '../../../../src/events/model/timeline/timeline.ts';
import { findCell } from '../../../../src/events/model/writes/logGrid.ts';
import { groupEvents } from '../../../../src/events/narration/rows/groupEvents.ts';
import { REPLAYABLE_TXN_COUNT } from '../../../../src/events/recording/past/past.ts';
import { SimRandom } from '../../../../src/platform/sim/simRandom.ts';
import { sampleSize, TEST_SEED } from '../../seed.ts';
import { saveAndOpen } from './savedRoom.ts';
import { WatchedRoom } from './watchedRoom.ts';

const STEP_MS = 700;

/** The countdowns that are still running. A live page learns a moment late that one has run out. */
const readCountdowns = (snapshot: ClusterSnapshot, timeline: Timeline, nowMs: number) =>
  snapshot.servers.flatMap((server) => {
    const timeout = findShownTimeout(server, snapshot, timeline);
    return timeout === null || timeout.endsAtMs <= nowMs
      ? []
      : { sid: server.sid, seconds: (timeout.endsAtMs - nowMs) / 1_000 };
  });

/** For each row with a lost write: whether a log has that write at the moment to which the row leads. */
const readLostWrites = (timeline: Timeline) =>
  groupEvents(timeline, Infinity, { clientNames: new Map(), nameWrite: null }).flatMap((row) => {
    const lost =
      row.subject.kind === 'writes' &&
      row.subject.listed.findLast(({ fate }) => fate.kind === 'lost');
    if (!lost) return [];
    const logs = [...timeline.logsAt(row.momentMs ?? row.atMs).logs.values()];
    const column = { kind: 'txn', zxid: lost.zxid } as const;
    return {
      text: row.text,
      isLogged: logs.some((log) => findCell(log, column, logs)?.state === 'logged'),
    };
  });

async function play(seed: number) {
  const random = new SimRandom(seed, 'recording');
  const room = new WatchedRoom(seed);
  room.topics = ['txn', 'packet'];
  room.frameMs = 100;
  for (const sid of [1, 2, 3]) await room.open(sid, { isGuest: sid === 3 });
  const leader = room.leader?.sid ?? expect.fail('no leader');
  const others = [1, 2, 3].filter((sid) => sid !== leader);
  const page = room.page(random.pick(others));
  const client = new ZooKeeper(room.page(leader).tab.seated.clientWorld, {
    addresses: [`tab-${leader}`],
  });
  await room.room.run(random.integer(1_000, 6_000));
  await room.write(leader, 'kept');
  await room.room.run(random.pick([0, 500, 8_000]));
  const cut = `partition ${leader} | ${others.join(' ')}`;
  const fault =
    seed % 3 === 0 ? random.pick([`freeze ${leader}`, `hold ${leader} ${others[0]}`]) : cut;
  await room.fault(page.tab.seated.sid, fault);
  const writes = Promise.allSettled(
    ['/a', '/b'].slice(random.integer(0, 1)).map((path) => client.create(path)),
  );
  const moments = [];
  for (let ms = 0; ms < 14_000; ms += STEP_MS) {
    await room.room.run(STEP_MS);
    const atMs = page.tab.seated.parts.events.nowMs;
    moments.push({ atMs, live: readCountdowns(page.read().snapshot, page.timeline, atMs) });
  }
  await room.fault(page.tab.seated.sid, 'heal');
  await room.settle();
  await writes;
  // After this many writes, a recording has thinned its earlier events.
  for (let at = 0; at < (seed % 2 === 0 ? REPLAYABLE_TXN_COUNT + 5 : 0); at++)
    await room.write(page.tab.seated.sid, `later-${at}`);
  return { page, moments, isCut: fault === cut };
}

/** The leader freezes between a write and its next ping, and the recording has thinned that write. */
const FROZEN_AFTER_WRITE = 731902484;
const SEEDS = [
  FROZEN_AFTER_WRITE,
  ...Array.from({ length: sampleSize(6, 60) }, (_, at) => TEST_SEED + at),
];

test.each(SEEDS)('a leader that is cut off or silent (seed %i)', async (seed) => {
  const { page, moments, isCut } = await play(seed);
  const saved = saveAndOpen(page);
  for (const { atMs, live } of moments) {
    const snapshot = buildSnapshot(saved, { scene: 'room', atMs, self: saved.self });
    expect(readCountdowns(snapshot, saved, atMs), `at ${atMs}`).toEqual(
      live.map(({ sid, seconds }) => ({ sid, seconds: expect.closeTo(seconds, 0) })),
    );
  }
  expect(
    moments.some(({ live }) => live.length > 0),
    'the live page counts down',
  ).toBe(true);
  const lost = readLostWrites(saved);
  expect(lost).toEqual(readLostWrites(page.timeline));
  if (isCut) expect(lost.map(({ isLogged }) => isLogged)).toEqual([true]);
});
