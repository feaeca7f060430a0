/** Newcomers who compete for observers' seats, up to a whole class at the same moment. */

import { expect, test } from 'vitest';
import { observerSids } from '../../../../../src/room/membership/seats/seats.ts';
import type { SimTab } from '../../../../sim/rooms/tab.ts';
import { scene } from '../../scene.ts';

const SEATS = observerSids(3);

async function openRoom() {
  const made = scene();
  const { room, a: host, open, serve } = made;
  const voters = [await open(host), await open(host), await open(host)];
  await serve(...voters);
  const arrive = (count: number): SimTab[] =>
    Array.from({ length: count }, () => room.open(room.addBrowser()));
  /** Returns each guest's seat or refusal, in order. */
  const settle = async (guests: readonly SimTab[]) => {
    const isDone = ({ latest }: SimTab): boolean => latest.isServing || latest.refusal !== null;
    await room.until(() => guests.every(isDone), 120_000);
    return guests
      .map(({ latest }) => latest.refusal ?? (latest.isServing ? latest.sid : null))
      .sort((one, other) => String(one).localeCompare(String(other), 'en', { numeric: true }));
  };
  return { ...made, host, voters, arrive, settle };
}

test('a class gets all the seats, with few claims for each guest', async () => {
  const { room, voters, arrive, settle } = await openRoom();
  let claimCount = 0;
  room.network.onReceived = (tab, _traffic, message) => {
    if (tab === voters[0] && String(message).includes('"type":"claim"')) claimCount++;
  };
  expect(await settle(arrive(SEATS.length))).toEqual(SEATS);
  expect(claimCount).toBeLessThan(3 * SEATS.length);
});

test('a class gets all the seats of an earlier one, although grants are slow', async () => {
  const { room, host, voters, arrive, settle } = await openRoom();
  const used = SEATS.map((sid) => [sid, { diskId: `${sid}`.padStart(32, 'a'), generation: 1 }]);
  for (const { session } of voters) session.roster.ledger.learn(Object.fromEntries(used));
  await room.run(1_000);
  host.storeMs = 4_000;
  expect(await settle(arrive(SEATS.length))).toEqual(SEATS);
});

test('a class gets all the seats although its devices are too busy to object in time', async () => {
  const { room, arrive, settle } = await openRoom();
  const guests = arrive(SEATS.length);
  for (const { clock } of guests) {
    const atMs = room.random.between(0, 5_000);
    room.time.schedule(atMs, () => clock.freeze());
    room.time.schedule(atMs + room.random.between(0, 15_000), () => clock.thaw());
  }
  expect(await settle(guests)).toEqual(SEATS);
});

test('two who are too busy to answer each other do not take the same seat', async () => {
  const { room, b, c, settle } = await openRoom();
  const guests = [b, c].map((browser) =>
    room.open(Object.assign(browser, { latencyMs: 20, storeMs: 100 })),
  );
  for (const { session } of guests) {
    const { roster } = session;
    const received = roster.received.bind(roster);
    // Each reads what the other has said about a seat only 10 s later.
    roster.received = (envelope, via) => {
      const { from, message } = envelope;
      const isAboutSeat =
        message.type === 'claim' ||
        (message.type === 'state' && message.state.seat.kind !== 'none');
      const isLate = isAboutSeat && guests.some(({ id }) => id === from);
      if (isLate) room.time.schedule(10_000, () => received(envelope, via));
      else received(envelope, via);
    };
  }
  expect(await settle(guests)).toEqual([4, 5]);
  await room.run(15_000);
  expect(guests.filter((tab) => tab.latest !== tab).map(String)).toEqual([]);
});

test('a few who come together get the first seats', async () => {
  const { arrive, settle } = await openRoom();
  expect(await settle(arrive(4))).toEqual(SEATS.slice(0, 4));
});

test.for(
  [5, 6, 7, 8].flatMap((seed) => [
    { seed, where: 'one browser' },
    { seed, where: 'separate browsers' },
  ]),
)('twelve tabs that open a room together in $where get sids 1 to 12, seed $seed', async (run) => {
  const { room, a: host } = scene(3, 'plain', run.seed);
  const tabs: SimTab[] = [];
  for (let count = 0; count < 12; count++) {
    const browser = run.where === 'one browser' ? host : room.addBrowser();
    browser.storeMs = room.random.between(1, 200);
    tabs.push(room.open(browser));
    await room.run(room.random.between(0, 100));
  }
  await room.until(() => tabs.every(({ latest }) => latest.isServing), 120_000);
  expect(new Set(tabs.map(({ latest }) => latest.sid))).toEqual(
    new Set(tabs.map((_tab, index) => index + 1)),
  );
});

test.for([
  { ends: 'leaves', outcome: 4 },
  { ends: 'takes it', outcome: expect.stringContaining('Every seat of this room is taken') },
])('a newcomer waits for a slow rival for the last seat, who $ends', async ({ ends, outcome }) => {
  const { room, a: host, b, c, open, serve } = scene();
  room.observerSeatCount = 1;
  await serve(await open(host), await open(host), await open(host));
  const rival = room.open(b);
  while (rival.session.roster.seat.kind === 'none') await room.run(1);
  b.storeMs = 20_000;
  const newcomer = room.open(c);
  await room.run(15_000);
  expect([newcomer.sid, newcomer.refusal]).toEqual([null, null]);
  if (ends === 'leaves') rival.close();
  await room.until(() => newcomer.isServing || newcomer.refusal !== null, 90_000);
  expect(newcomer.refusal ?? newcomer.sid).toEqual(outcome);
});
