/** What tabs of two browsers learn of each other when messages are late, or missing. */

import { expect, it, vi } from 'vitest';
import { sid } from '../../../../src/core/wire/ids.ts';
import { TestAudience, TestServer } from './testAudience.ts';

const FULL = new DOMException('there is no room', 'QuotaExceededError');

const SEAT_REQUEST = { sid: null, observer: false, lastSid: null };

it.each([2_500, 3_000, 5_000])(
  'lets one of two tabs go that have taken the same seat, with messages %i ms late',
  async (lateMs) => {
    const audience = new TestAudience();
    audience.relay.signalMs = lateMs;
    const tabs = [new TestServer(audience, 1), new TestServer(audience, 1)];
    const joined = tabs.map(({ session }) => session.join(SEAT_REQUEST));
    await audience.run(6 * lateMs);
    for (const result of await Promise.all(joined)) {
      expect(result).toMatchObject({ kind: 'seated', seat: { sid: 1 } });
    }
    expect(tabs.map(({ isUnseated }) => isUnseated).sort()).toEqual([false, true]);
  },
);

it('gives two tabs a seat each at the first try, with messages 1600 ms late', async () => {
  const audience = new TestAudience();
  audience.relay.signalMs = 1_600;
  const tabs = [new TestServer(audience, 1), new TestServer(audience, 2)];
  for (const { session } of tabs) void session.join(SEAT_REQUEST);
  await audience.run(15_000, 10);
  expect(tabs.map(({ session }) => session.seat?.sid)).toEqual([1, 2]);
});

it('takes another seat if it hears of a holder while it waits for objections', async () => {
  const audience = new TestAudience();
  const holder = await audience.open(1);
  const late = new TestServer(audience, 2);
  const hangs = new TestServer(audience, 3);
  audience.relay.busyUntilMs.set(holder.session.tab, audience.time.nowMs + 300);
  await audience.run(100);
  audience.relay.busyUntilMs.set(hangs.session.tab, 60_000);
  const seated = late.session.join(SEAT_REQUEST);
  await audience.run(15_000, 10);
  expect(await seated).toMatchObject({ kind: 'seated', seat: { sid: 2 } });
  expect(late.session.links.linkTo(holder.session.tab)).toMatchObject({ state: 'up' });
});

it.each([
  ['closed', 'was leaving', true],
  ['here', 'was not, since their link still works', false],
])('takes a tab that the room server has lost for %s if it %s', async (state, _why, isLeaving) => {
  const audience = new TestAudience();
  const [stays, goes] = [await audience.open(1), await audience.open(2)];
  await audience.run(500);
  if (isLeaving) goes.session.aboutToLeave();
  await audience.run(50);
  goes.freeze();
  audience.relay.lose(goes.session.tab);
  await audience.run(50);
  const reported = stays.events.filter(({ type }) => type === 'presence');
  expect(reported.at(-1)).toMatchObject({ peer: sid(2), state });
});

it('talks to a newcomer as soon as it can store who that is, and says why it does not before', async () => {
  const audience = new TestAudience();
  const stays = await audience.open(1);
  const storing = vi.spyOn(stays.session.memory, 'update').mockRejectedValue(FULL);
  const comes = new TestServer(audience, 2);
  void comes.session.join(SEAT_REQUEST);
  await audience.run(10_000);
  expect(stays.session.links.linkTo(comes.session.tab)).toBeNull();
  const problems = stays.events.filter(({ type }) => type === 'problem');
  expect(problems).toEqual([
    expect.objectContaining({ message: expect.stringContaining('free some disk space') }),
  ]);
  storing.mockRestore();
  await audience.run(10_000);
  expect(stays.session.links.linkTo(comes.session.tab)).toMatchObject({ state: 'up' });
});

it('forgets a newcomer that it could not store when that tab goes', async () => {
  const audience = new TestAudience();
  const stays = await audience.open(1);
  const storing = vi.spyOn(stays.session.memory, 'update').mockRejectedValue(FULL);
  const goes = new TestServer(audience, 2);
  void goes.session.join(SEAT_REQUEST);
  await audience.run(1_500);
  expect(storing).toHaveBeenCalled();
  goes.close();
  await audience.run(10_000);
  storing.mockClear();
  await audience.run(60_000);
  expect(storing).not.toHaveBeenCalled();
});

it('tells a newcomer that the seat of a voter it never met is kept for another browser', async () => {
  const audience = new TestAudience();
  const [, leaves] = [await audience.open(1), await audience.open(2)];
  await audience.run(500);
  leaves.session.leave();
  await audience.run(500);
  const newcomer = new TestServer(audience, 4);
  void newcomer.session.join({ ...SEAT_REQUEST, observer: true });
  await audience.run(5_000, 10);
  expect([1, 2, 3].map((seat) => newcomer.session.diskOf(seat))).toEqual([
    'elsewhere',
    'elsewhere',
    'none',
  ]);
});

it('knows that a server has stopped, although its last keep-alive arrives after that news', async () => {
  const audience = new TestAudience();
  const [stays, stops] = [await audience.open(1), await audience.open(2)];
  stops.serve(true);
  await audience.run(1_000);
  const seen = () => stays.session.roster.members.get(stops.session.tab)?.state.report;
  const last = stops.session.roster.report;
  stops.isRunning = false;
  stops.session.setReport(null);
  await audience.run(100);
  expect(seen()).toBeNull();
  stops.session.links.tick(last);
  await audience.run(1_000);
  expect(seen()).toBeNull();
});
