/** A user who does random things to a room, while every screen is checked. Each room size has a test file, so that they run side by side. */

import { expect } from 'vitest';
import { findHalt } from '../../../../src/events/state/recordedFaults.ts';
import { SimRandom } from '../../../../src/platform/sim/simRandom.ts';
import { METHODS } from '../../../../src/ui/panels/catchUp/catchUpPlan.ts';
import { sampleSize, TEST_SEED } from '../../seed.ts';
import { teachClass } from './classWithGuests.ts';
import { checkFateClaims, watchFates } from './fateClaims.ts';
import { findUntruths } from './findUntruths.ts';
import { MAX_HARMLESS_STALL_MS } from './frameChecker.ts';
import { checkLogClaims } from './logClaims.ts';
import { checkRowClaims, readRowTexts } from './rowClaims.ts';
import { recordAlarms } from './stories.ts';
import { WatchedRoom } from './watchedRoom.ts';

const SEED_COUNT = sampleSize(4, 100);
/**
 * 14: a report comes before its leader's older events. 30: signalling overtakes a keep-alive to a frozen tab. 8: five voters.
 * 30122075: a server lost power before the viewer joined. 30122090 and 30122093: two observers lose their leader.
 * 993890814: a server hears no majority. 993890830: a former voter has no link to an observer. 993890879: a server joins beside an old leader.
 * 5150007: a tab that gets its power back must not wait for a server that has closed.
 */
const KEPT_SEEDS = [
  8, 14, 30, 30122075, 30122090, 30122093, 993890814, 993890830, 993890879, 5150007,
];
/**
 * These were found with the presenter's actions. 915901718 and 915901730: the viewer has missed the sending of a message.
 * 915901728 and 915901754: a guest's links fail after its network is back. 915901751: a wiped server's tab is closed.
 * 50: a tab without power loses sight of a quorum. 57: it has seen a server return, but only by signalling.
 */
const PRESENTER_SEEDS = [915901718, 915901728, 915901730, 915901751, 915901754, 50, 57];
/**
 * These had untrue rows in Events. 4: a frozen tab has missed a change of voters. 6 and 79: an election is known only from a late follower.
 * 37 and 98: a tab has missed that the leader stepped down. 74: a crashed leader's tab closes. 409195033: a frozen tab has missed that the leader stopped.
 * 409195070: a reloaded learner's events arrive before its leader's. 78: a reopened tab's donor is frozen.
 * 81: the tab of a server that a full disk has stopped closes. 832850301: a tab that lacks the election sees a demotion.
 */
const ROW_SEEDS = [4, 6, 37, 74, 78, 79, 81, 98, 409195033, 409195070, 832850301];
/**
 * 332156712: a frozen tab misses a SNAP. 332156713: only a wiped server's tab has the past.
 * 332156717: a promotion needs a voter that is cut off. 332156748: a frozen tab loses the guests one by one.
 */
const SCREEN_SEEDS = [332156712, 332156713, 332156717, 332156748];
/**
 * 18: a tab without the past announces an election. 19: it decides by left-over votes. 27: a Heal is heard after its election.
 * 29: a loading past looks like a short fault. 42: a follower still has the vote with which it joined.
 * 44: a tab without power has an outdated report. 85: the old leader is lost after the election.
 */
const NEWS_SEEDS = [18, 19, 27, 29, 42, 44, 85];
const STEP_COUNT = 8;
const GUEST_SKEWS_MS = [0, 40, -3_000, 300_000, -3_600_000];

/** Its own random source keeps the steps of the kept seeds. */
const pickGuestSkew = (seed: number) => new SimRandom(seed, 'clocks').pick(GUEST_SKEWS_MS);

/** Does one thing that a tab's menus or the browser offer. */
async function act(room: WatchedRoom, random: SimRandom): Promise<unknown> {
  const open = [...room.pages.keys()];
  const sid = random.chance(0.3) ? (room.leader?.sid ?? random.pick(open)) : random.pick(open);
  const others = open.filter((each) => each !== sid);
  const options = { getsPast: random.chance(0.5) };
  if (room.closed.length > 0 && (others.length === 0 || random.chance(0.3)))
    return room.open(random.pick(room.closed), options);
  if (random.chance(0.3)) {
    room.close(sid);
    return random.chance(0.6) ? room.open(sid, options) : null;
  }
  if (random.chance(0.1)) return room.dropGuests(random.pick([1_000, 4_000, 15_000]));
  const other = random.pick(others);
  const [session] = room.peer(sid)?.db.sessionsWithTimeouts.keys() ?? [];
  const line = random.pick([
    ...['crash', 'freeze', 'freeze', 'stop', 'powerOff', 'wipe', 'start', 'thaw'].map(
      (verb) => `${verb} ${sid}`,
    ),
    `partition ${sid} | ${others.join(' ')}`,
    `partition ${sid} | ${others.join(' ')}`,
    `hold ${sid} > ${other}`,
    `hold ${sid} ${other}`,
    `slow ${sid} ${other} ${random.pick([20, 300])}`,
    ...Array.from({ length: 3 }, () => `${room.isVoter(sid) ? 'demote' : 'promote'} ${sid}`),
    `break ${sid} ${other}`,
    `disk ${sid} slow`,
    `disk ${sid} full`,
    `clock ${sid} +3600000`,
    ...(session === undefined
      ? []
      : ['expire', 'cut'].map((verb) => `${verb} 0x${session.toString(16)}`)),
    'heal',
  ]);
  return room.fault(random.pick(open), line);
}

/** Stages a catch-up, which somebody may heal at any step. */
async function catchUp(room: WatchedRoom, random: SimRandom): Promise<void> {
  const open = [...room.pages.keys()];
  const finish = room.startCatchUp(random.pick(open), random.pick(METHODS));
  if (finish === null) return;
  if (random.chance(0.6)) {
    await room.room.run(random.integer(0, 16_000));
    await room.fault(random.pick(open), 'heal');
  }
  expect(await finish(), room.steps.join(', ')).not.toHaveProperty('failure');
}

/** In a healthy room, a short stall must go unnoticed. */
async function stall(room: WatchedRoom, random: SimRandom): Promise<void> {
  const durationMs = random.pick([600, 1_300, MAX_HARMLESS_STALL_MS, 2_500, 6_000]);
  const isHealthy = [...room.pages.values()].every(
    ({ tab, screen: { snapshot } }) =>
      tab.isServing &&
      snapshot.room.faults.length === 0 &&
      snapshot.servers.every(({ condition }) => condition !== 'unreachable'),
  );
  const readEpoch = () => room.peer(room.leader?.sid ?? 0)?.status().epoch;
  const [epoch, readAlarms] = [readEpoch(), recordAlarms(room)];
  await room.room.run(random.integer(0, 500));
  await room.stall(random.pick([...room.pages.keys()]), durationMs);
  await room.room.run(3_000);
  const alarms = readAlarms();
  if (isHealthy && durationMs <= MAX_HARMLESS_STALL_MS)
    expect([alarms, readEpoch()], room.steps.join(', ')).toEqual([[], epoch]);
}

/** Does what that tab advises. Returns whether the advice promised a quorum. */
async function followAdvice(room: WatchedRoom, viewer: number): Promise<boolean> {
  const { snapshot, headline } = room.page(viewer).read();
  const own = snapshot.room.health;
  const health = own.kind === 'stopped' ? own.quorum : own;
  const order = async (line: string) => expect(await room.fault(viewer, line), headline).toBeNull();
  room.steps.push(`tab ${viewer} says "${headline}"`);
  if (health?.kind === 'electing' && (health.isSplit || health.isObstructed)) {
    await order('heal');
    return true;
  }
  if (health?.kind === 'lostData') {
    const isOpen = (sid: bigint) => room.pages.has(Number(sid));
    expect(health.sids.filter(isOpen), room.steps.join(', ')).toEqual([]);
  }
  if (health?.kind !== 'lostQuorum') return false;
  const { remedy, missingCount } = health;
  const free = snapshot.servers
    .filter(
      ({ sid, kind, disk }) =>
        kind === 'participant' && disk === 'here' && room.closed.includes(Number(sid)),
    )
    .map(({ sid }) => sid);
  switch (remedy.kind) {
    case 'heal':
      await order('heal');
      return remedy.isEnough;
    case 'openTab':
      for (const sid of remedy.sids ?? free.slice(0, missingCount)) await room.open(Number(sid));
      return true;
    case 'endHalt':
    case 'resume':
      for (const sid of remedy.sids)
        await order(
          `${findHalt(snapshot.picture.faults, Number(sid)) === 'frozen' ? 'thaw' : 'start'} ${sid}`,
        );
      return !('tabCount' in remedy);
    default:
      throw new Error(`The host of an open room cannot follow "${headline}"`);
  }
}

/** A tab that has just opened knows least. Its claims about the logs of stopped servers must hold from its first screen on. */
async function checkReloadedTab(room: WatchedRoom, random: SimRandom): Promise<void> {
  const viewer = random.pick([...room.pages.keys()]);
  const stopped = [...room.closed, ...room.pages.keys()].filter(
    (sid) => sid !== viewer && room.peer(sid) === null,
  );
  const untruths = new Set<string>();
  room.close(viewer);
  await room.open(viewer, {
    getsPast: random.chance(0.7),
    onscreen: (screen) => {
      for (const untruth of checkLogClaims(screen, room, stopped)) untruths.add(untruth);
    },
  });
  expect([...untruths], room.steps.join(', ')).toEqual([]);
}

const countVoters = (seed: number) => (seed % 8 === 0 ? 5 : 3);

export const listSeeds = (voterCount: 3 | 5): number[] =>
  [
    ...new Set([
      ...KEPT_SEEDS,
      ...PRESENTER_SEEDS,
      ...ROW_SEEDS,
      ...SCREEN_SEEDS,
      ...NEWS_SEEDS,
      ...Array.from({ length: SEED_COUNT }, (_, index) => TEST_SEED + index),
    ]),
  ].filter((seed) => countVoters(seed) === voterCount);

async function checkScreens(room: WatchedRoom): Promise<void> {
  await room.settle();
  expect(
    [
      ...room.frames.untruths.values(),
      ...[...room.pages.keys()].flatMap((sid) => findUntruths(room, sid)),
    ],
    room.steps.join(', '),
  ).toEqual([]);
}

export async function checkRandomUser(seed: number): Promise<void> {
  const random = new SimRandom(seed, 'user');
  const voterCount = countVoters(seed);
  const room = new WatchedRoom(seed, voterCount);
  const untrueFates = new Set<string>();
  room.onPage = (page) => watchFates(room, page, untrueFates);
  Object.assign(room.room.browsers[1] ?? {}, { linkDelayMs: random.pick([0, 0, 120]) });
  room.setGuestSkew(pickGuestSkew(seed));
  const tabCount = voterCount + random.pick([0, 0, 1, 2]);
  for (let sid = 1; sid <= tabCount; sid++)
    await room.open(sid, { isGuest: sid > 1 && random.chance(0.3) });
  const check = async () => {
    await checkScreens(room);
    const settled = [...room.pages.keys()].flatMap((sid) =>
      [...checkFateClaims(room, sid)].map((untruth) => `tab ${sid}: ${untruth}`),
    );
    expect([...untrueFates, ...settled], room.steps.join(', ')).toEqual([]);
  };
  await room.settle();
  await room.write(1, 'first');
  expect(await room.room.until(() => room.writes.length === 1, 3_000)).toBe(true);
  // The kept seeds were found at full speed.
  if (seed % 4 === 2 && !KEPT_SEEDS.includes(seed))
    void room.page(1).tab.seated.control.setSlowMotion(true);
  // Its own random source keeps the steps of the kept seeds.
  const presenter = new SimRandom(seed, 'presenter');
  const present = async (chance: number) => {
    for (const action of KEPT_SEEDS.includes(seed) ? [] : [stall, catchUp]) {
      if (room.pages.size === 0 || !presenter.chance(chance)) continue;
      await action(room, presenter);
      await check();
    }
  };
  await present(0.8);
  for (let step = 0; step < STEP_COUNT; step++) {
    await act(room, random);
    await room.write(room.leader?.sid ?? random.pick([...room.pages.keys()]), `w${step}`);
    // The servers refuse this one. The kept seeds were found without it.
    if (step === 3 && ![...KEPT_SEEDS, ...PRESENTER_SEEDS].includes(seed) && room.leader?.sid)
      await room.write(room.leader.sid, 'first');
    if (random.chance(0.25)) continue;
    await check();
    await present(0.15);
    if (room.leader !== undefined || random.chance(0.4)) continue;
    if (await followAdvice(room, random.pick([...room.pages.keys()])))
      expect(
        await room.room.until(() => room.leader !== undefined, 60_000),
        room.steps.join(', '),
      ).toBe(true);
    await check();
  }
  await check();
  await checkReloadedTab(room, random);
  await check();
  expect(room.frames.frameCount).toBeGreaterThan(1_000);
}

/** This user only writes, and closes and reopens tabs. One voter always stays, to pass the past on. */
export async function checkUserWithoutFaults(seed: number): Promise<void> {
  const random = new SimRandom(seed, 'user');
  const room = new WatchedRoom(seed);
  room.frameMs = 1_000;
  Object.assign(room.room.browsers[1] ?? {}, { linkDelayMs: random.pick([0, 0, 120]) });
  room.setGuestSkew(pickGuestSkew(seed));
  for (const sid of [1, 2, 3]) await room.open(sid, { isGuest: sid > 1 && random.chance(0.3) });
  for (let step = 0; step < STEP_COUNT; step++) {
    await room.room.run(15_000);
    await room.write(random.pick([...room.pages.keys()]), `w${random.integer(0, step)}`);
    await room.room.run(5_000);
    const open = [...room.pages.keys()];
    // Each tab measures a failover by its own estimate of the clocks.
    const [rows, ...others] = open.map((sid) =>
      readRowTexts(room, sid).map((row) => row.replace(/ in (under )?[\d.]+ s /, ' ')),
    );
    for (const other of others) expect(other, room.steps.join(', ')).toEqual(rows);
    expect(
      open.flatMap((sid) => checkRowClaims(room, sid)),
      room.steps.join(', '),
    ).toEqual([]);
    expect(rows?.filter((row) => /the leader, was closed.*remained/.test(row)).length).toBe(
      room.history.departures.filter(({ wasLeader }) => wasLeader).length,
    );
    if (open.length === 3 || (open.length === 2 && random.chance(0.3)))
      room.close(random.pick(open));
    else await room.open(random.pick(room.closed));
  }
}

/** This user has guests who leave for good. */
export async function checkUserWithGuests(seed: number): Promise<void> {
  const random = new SimRandom(seed, 'user');
  const room = new WatchedRoom(seed);
  room.frameMs = 250;
  room.setGuestSkew(pickGuestSkew(seed));
  for (const sid of [1, 2, 3]) await room.open(sid, { isGuest: sid > 1 && random.chance(0.25) });
  await teachClass(room, random, () => checkScreens(room));
}
