/** A user who does random things to a room, while every screen is checked. Each room size has a test file, so that they run side by side. */

import { expect } from 'vitest';
import { SimRandom } from '../../../../src/platform/sim/simRandom.ts';
import { METHODS } from '../../../../src/ui/panels/staging/stagingPlan.ts';
import { sampleSize, TEST_SEED } from '../../seed.ts';
import { teachClass } from './classWithGuests.ts';
import { MAX_HARMLESS_STALL_MS } from './frameChecker.ts';
import { checkRowClaims, readRowTexts } from './rowClaims.ts';
import { checkScreens, UserRun } from './userRun.ts';
import { WatchedRoom } from './watchedRoom.ts';

export const SEEDS = Array.from({ length: sampleSize(4, 100) }, (_, index) => TEST_SEED + index);
const STEP_COUNT = 8;
/** One seed in this many has five voters. */
const FIVE_VOTER_INTERVAL = 8;
const GUEST_SKEWS_MS = [0, 40, -3_000, 300_000, -3_600_000];

const pickGuestSkew = (seed: number) => new SimRandom(seed, 'clocks').pick(GUEST_SKEWS_MS);
const pickTab = ({ room }: UserRun, random: SimRandom) => random.pick([...room.pages.keys()]);

/** Does one thing that a tab's menus or the browser offer. */
async function act(run: UserRun, random: SimRandom): Promise<unknown> {
  const { room } = run;
  const open = [...room.pages.keys()];
  const sid = random.chance(0.3) ? (room.leader?.sid ?? random.pick(open)) : random.pick(open);
  const others = open.filter((each) => each !== sid);
  const options = { getsPast: random.chance(0.5) };
  if (room.closed.length > 0 && (others.length === 0 || random.chance(0.3)))
    return run.attempt(['open', random.pick(room.closed), options]);
  if (random.chance(0.3)) {
    await run.attempt(['close', sid]);
    return random.chance(0.6) ? run.attempt(['open', sid, options]) : null;
  }
  if (random.chance(0.1)) return run.attempt(['dropGuests', random.pick([1_000, 4_000, 15_000])]);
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
  return run.attempt(['fault', random.pick(open), line]);
}

/** Stages a catch-up, which somebody may heal at any step. */
async function catchUp(run: UserRun, random: SimRandom): Promise<void> {
  const open = [...run.room.pages.keys()];
  if (!(await run.attempt(['startCatchUp', random.pick(open), random.pick(METHODS)]))) return;
  if (random.chance(0.6)) {
    await run.attempt(['wait', random.integer(0, 16_000)]);
    await run.attempt(['fault', random.pick(open), 'heal']);
  }
  await run.attempt(['finishCatchUp']);
}

async function stall(run: UserRun, random: SimRandom): Promise<void> {
  const durationMs = random.pick([600, 1_300, MAX_HARMLESS_STALL_MS, 2_500, 6_000]);
  const afterMs = random.integer(0, 500);
  await run.attempt(['stall', pickTab(run, random), { afterMs, durationMs }]);
}

/** Each step is drawn from what the room offers after the previous one. */
async function drawSteps(run: UserRun, random: SimRandom, presenter: SimRandom): Promise<void> {
  const { room } = run;
  const check = () => run.attempt(['check']);
  const present = async (chance: number) => {
    for (const action of [stall, catchUp]) {
      if (room.pages.size === 0 || !presenter.chance(chance)) continue;
      await action(run, presenter);
      await check();
    }
  };
  await present(0.8);
  for (let step = 0; step < STEP_COUNT; step++) {
    await act(run, random);
    await run.attempt(['write', room.leader?.sid ?? pickTab(run, random), `w${step}`]);
    // The servers refuse this one.
    if (step === 3 && room.leader?.sid) await run.attempt(['write', room.leader.sid, 'first']);
    if (random.chance(0.25)) continue;
    await check();
    await present(0.15);
    if (room.leader !== undefined || random.chance(0.4)) continue;
    await run.attempt(['followAdvice', pickTab(run, random)]);
    await check();
  }
  await check();
  await run.attempt(['reload', pickTab(run, random), { getsPast: random.chance(0.7) }]);
  await check();
}

const countVoters = (seed: number) => (seed % FIVE_VOTER_INTERVAL === 0 ? 5 : 3);

/** Includes the next seed with five voters, which a small sample could miss. */
export function listSeeds(voterCount: 3 | 5): number[] {
  const next = Math.ceil(TEST_SEED / FIVE_VOTER_INTERVAL) * FIVE_VOTER_INTERVAL;
  return [...new Set([...SEEDS, next])].filter((seed) => countVoters(seed) === voterCount);
}

export async function checkRandomUser(seed: number, Page: WatchedRoom['Page']): Promise<void> {
  const random = new SimRandom(seed, 'user');
  const voterCount = countVoters(seed);
  const linkDelayMs = random.pick([0, 0, 120]);
  const tabCount = voterCount + random.pick([0, 0, 1, 2]);
  const sids = Array.from({ length: tabCount }, (_, index) => index + 1);
  const run = new UserRun({
    seed,
    voterCount,
    tabCount,
    guests: sids.filter((sid) => sid > 1 && random.chance(0.3)),
    linkDelayMs,
    skewMs: pickGuestSkew(seed),
    isSlow: seed % 4 === 2,
    Page,
  });
  // The guide's progress is stored there.
  localStorage.clear();
  try {
    await run.start();
    await drawSteps(run, random, new SimRandom(seed, 'presenter'));
  } catch (cause) {
    throw new Error(
      `${String(cause)}\n\nTo replay it: TEST_SEED=${seed}\n\nAs a stored case:\n\n${run.formatCase()}\n`,
      { cause },
    );
  }
  expect(run.room.frames.frameCount).toBeGreaterThan(1_000);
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
