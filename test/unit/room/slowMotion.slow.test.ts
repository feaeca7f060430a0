/** Slow motion in simulated rooms: the same election, only slower. */

import { describe, expect, it } from 'vitest';
import { ZooKeeper } from '../../../src/client/zooKeeper.ts';
import type { ProbeRecord } from '../../../src/core/ports/probe.ts';
import { CreateMode } from '../../../src/core/wire/createModes.ts';
import { SLOW_MESSAGE_MS, SLOW_VOTE_MS } from '../../../src/events/recording/slowMotion.ts';
import { SimRoom } from '../../sim/rooms/room.ts';
import type { SimTab } from '../../sim/rooms/tab.ts';

const FAILOVER_MS = 2 * SLOW_VOTE_MS + 6 * SLOW_MESSAGE_MS;

async function openRoom(voterCount: 3 | 5 | 7, isSlow = true, settings = {}) {
  const room = new SimRoom(1, voterCount, 'control');
  room.settings = settings;
  const browser = room.addBrowser();
  browser.storeMs = 2;
  const records: ProbeRecord[] = [];
  const open = async (lastSid: number | null = null) => {
    const tab = room.open(browser, {}, { lastSid });
    await room.until(() => tab.member !== null, 20_000);
    tab.seated.parts.events.listen((each) => void records.push(...each));
    return tab;
  };
  const serves = (limitMs = 30_000) =>
    room.until(() => room.tabs.every((tab) => tab.isServing), limitMs);
  for (let count = 0; count < voterCount; count++) await open();
  expect(await serves()).toBe(true);
  const leader = () => room.tabs.find((tab) => tab.isLeader) ?? expect.fail('no leader');
  const followers = () => room.tabs.filter((tab) => !tab.isLeader);
  const control = () => (room.tabs[0] as SimTab).seated.control;
  const write = async (tab: SimTab, name: string) => {
    const startMs = room.time.nowMs;
    let tookMs = NaN;
    room.attemptedWrites.push(name);
    void tab.write(name).then((isDone) => (tookMs = isDone ? room.time.nowMs - startMs : Infinity));
    await room.until(() => !Number.isNaN(tookMs), 5_000);
    return tookMs;
  };
  await write(leader(), 'before');
  void control().setSlowMotion(isSlow);
  await room.run(2_000);
  records.length = 0;
  /** Resolves with the time until every open tab serves again. */
  const failOver = async () => {
    const startMs = room.time.nowMs;
    leader().close();
    await room.run(100);
    expect(await serves()).toBe(true);
    return room.time.nowMs - startMs;
  };
  const count = (type: string) => records.filter(({ event }) => event.type === type).length;
  return { room, open, serves, leader, followers, control, write, failOver, count };
}

describe.each([3, 5, 7] as const)('with %i voters', (voterCount) => {
  it('a failover has the same winner and rounds, and takes about 7 s', async () => {
    const [fast, slow] = [await openRoom(voterCount, false), await openRoom(voterCount)];
    expect(await fast.failOver()).toBeLessThan(500);
    const tookMs = await slow.failOver();
    expect(tookMs).toBeGreaterThan(FAILOVER_MS);
    expect(tookMs).toBeLessThan(8_000);
    expect(slow.leader().sid).toBe(fast.leader().sid);
    expect([slow.count('roundStarted'), slow.count('timedOut')]).toEqual([voterCount - 1, 0]);
    expect(slow.count('notificationSent')).toBeLessThanOrEqual(voterCount ** 3);
    expect(slow.room.violations).toEqual([]);
  });
});

it.each([50, 300])(
  'with a tick of %i ms, a failover and a rejoin each succeed at the first try',
  async (tickTimeMs) => {
    const { room, open, serves, leader, failOver, count, write } = await openRoom(3, true, {
      tickTimeMs,
    });
    const { sid } = leader();
    expect(await failOver()).toBeLessThan(8_000);
    const back = await open(sid);
    for (let index = 0; index < 60 && !back.isServing; index++) {
      await write(leader(), `during${index}`);
      await room.run(100);
    }
    expect(await serves()).toBe(true);
    await room.run(5_000);
    expect([count('decided'), count('learnerDropped')]).toEqual([3, 0]);
  },
);

it('the timeouts have their usual length again once a server is up to date', async () => {
  const { room, leader, followers, failOver, control } = await openRoom(3, true, {
    tickTimeMs: 300,
  });
  await failOver();
  await room.run(5_000);
  void control().fault(`partition ${leader().sid} | ${followers()[0]?.sid}`);
  expect(await room.until(() => room.tabs.every((tab) => !tab.isServing), 2_500)).toBe(true);
});

it('the writes of a serving quorum keep their speed, also while a server rejoins', async () => {
  const { room, open, serves, leader, followers, write } = await openRoom(3);
  const [follower, other] = followers() as [SimTab, SimTab];
  const { sid } = other;
  other.close();
  await room.run(500);
  const back = await open(sid);
  for (let count = 0; !back.isServing; count++) {
    expect(await write(follower, `during${count}`)).toBeLessThan(200);
    await room.run(500);
    expect(count).toBeLessThan(20);
  }
  expect(await serves()).toBe(true);
  expect(await write(back, 'after')).toBeLessThan(200);
  expect(back.names).toEqual(leader().names);
  expect(back.names.length).toBeGreaterThan(8);
});

it('a large snapshot takes as few delays as an empty DIFF', async () => {
  const { room, serves, leader, followers, control } = await openRoom(3);
  const client = new ZooKeeper(leader().seated.clientWorld, { addresses: [`tab-${leader().sid}`] });
  for (let count = 0; count < 12; count++)
    void client.create(`/large${count}`, new Uint8Array(900_000));
  await room.run(2_000);
  const { sid } = followers()[0] as SimTab;
  void control().fault(`wipe ${sid}`);
  await room.run(3_000);
  void control().fault(`start ${sid}`);
  const startMs = room.time.nowMs;
  expect(await serves()).toBe(true);
  expect(room.time.nowMs - startMs).toBeLessThan(8_000);
  expect(
    room.tabs.find((tab) => tab.sid === sid)?.server.run?.peer?.db.tree.getNode('/large11'),
  ).toBeTruthy();
});

it('a session and its ephemeral znode survive a failover, and a waiting write succeeds', async () => {
  const { room, followers, failOver, leader } = await openRoom(3);
  const { seated, sid } = followers()[0] as SimTab;
  const client = new ZooKeeper(seated.clientWorld, {
    addresses: [`tab-${sid}`],
    sessionTimeoutMs: 10_000,
  });
  void client.create('/lock', null, { mode: CreateMode.EPHEMERAL });
  await room.run(3_000);
  const failedOver = failOver();
  let created: Promise<unknown> | undefined;
  seated.parts.clock.after(200, () => void (created = client.create('/waiting')));
  await failedOver;
  await room.run(15_000);
  await created;
  const { tree } = leader().server.run?.peer?.db ?? expect.fail();
  expect(['/lock', '/waiting'].map((path) => Boolean(tree.getNode(path)))).toEqual([true, true]);
});

it('switching it off ends a slowed election at once', async () => {
  const { room, leader, control, serves, count } = await openRoom(3);
  leader().close();
  await room.run(2_000);
  void control().setSlowMotion(false);
  expect(await serves(300)).toBe(true);
  expect(count('roundStarted')).toBe(2);
});

it('Heal does not end it, and a reopened tab obeys it', async () => {
  const { room, open, followers, control, serves } = await openRoom(3);
  void control().fault('heal');
  const { sid } = followers().at(-1) as SimTab;
  followers().at(-1)?.close();
  await room.run(1_000);
  const back = await open(sid);
  expect(back.seated.control.isSlowMotion).toBe(true);
  expect(await serves(4_500)).toBe(false);
  expect(await serves(3_500)).toBe(true);
});

const STEPS = Array.from({ length: 8 }, (_, index) => index);
const TROUBLES = ['close', 'crash', 'freeze', 'partition', 'break'] as const;

it.each(STEPS.flatMap((step) => TROUBLES.map((trouble) => [trouble, step] as const)))(
  'five voters recover from a %s during message %i of a slowed election',
  async (trouble, step) => {
    const { room, leader, followers, write } = await openRoom(5);
    const others = followers();
    // The coming winner at even steps, and one of its followers at odd ones.
    const [viewer, victim] = [others[0], others.at(step % 2 === 0 ? -1 : 1)] as [SimTab, SimTab];
    const rest = others.filter((tab) => tab !== victim);
    leader().close();
    await room.run(
      step < 2 ? (step + 0.5) * SLOW_VOTE_MS : 2 * SLOW_VOTE_MS + (step - 1.5) * SLOW_MESSAGE_MS,
    );
    if (trouble === 'close') victim.close();
    else {
      const line = {
        crash: `crash ${victim.sid}`,
        freeze: `freeze ${victim.sid}`,
        partition: `partition ${victim.sid} | ${rest.map(({ sid }) => sid).join(' ')}`,
        break: `break ${victim.sid} ${viewer.sid}`,
      }[trouble];
      void viewer.seated.control.fault(line, Infinity);
    }
    const isRecovered = () =>
      rest.every((tab) => tab.isServing) && rest.some((tab) => tab.isLeader);
    const expected = trouble === 'break' ? () => others.every((tab) => tab.isServing) : isRecovered;
    // A silent winner holds its followers for initLimit.
    const limitMs = trouble === 'partition' ? 35_000 : trouble === 'freeze' ? 25_000 : 18_000;
    expect(await room.until(expected, limitMs)).toBe(true);
    expect(await write(viewer, 'after')).toBeLessThan(200);
    expect(viewer.names).toEqual(['before', 'after']);
    expect(room.violations).toEqual([]);
  },
);
