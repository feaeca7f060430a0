import { expect, test } from 'vitest';
import { SimRandom } from '../../../../src/platform/sim/simRandom.ts';
import { sampleSize, TEST_SEED } from '../../seed.ts';
import { findUntruths } from './findUntruths.ts';
import { WatchedRoom } from './watchedRoom.ts';

const SEED_COUNT = sampleSize(6, 80);
/**
 * 14: a report comes before its leader's older events. 30: a tab reloads while the viewer is frozen. 8: five voters.
 * 30122075: a server lost power before the viewer joined. 30122090 and 30122093: two observers lose their leader.
 */
const KEPT_SEEDS = [8, 14, 30, 30122075, 30122090, 30122093];
const STEP_COUNT = 8;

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
    `slow ${sid} ${other} 20`,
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

/** Does what that tab advises. Returns whether the advice promised a quorum. */
async function followAdvice(room: WatchedRoom, viewer: number): Promise<boolean> {
  const { health: own, present, headline } = room.page(viewer).read();
  const health = own.kind === 'stopped' ? own.quorum : own;
  const order = async (line: string) => expect(await room.fault(viewer, line), headline).toBeNull();
  room.steps.push(`tab ${viewer} says "${headline}"`);
  if (health?.kind === 'electing' && health.isSplit) {
    await order('heal');
    return true;
  }
  if (health?.kind === 'lostData') {
    const isOpen = (sid: bigint) => room.pages.has(Number(sid));
    expect(health.sids.filter(isOpen), room.steps.join(', ')).toEqual([]);
  }
  if (health?.kind !== 'lostQuorum') return false;
  const { remedy, missingCount } = health;
  const free = present.voters
    .filter(({ sid, disk }) => disk === 'here' && room.closed.includes(Number(sid)))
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
        await order(`${present.haltOf(sid) === 'frozen' ? 'thaw' : 'start'} ${sid}`);
      return !('tabCount' in remedy);
    default:
      throw new Error(`The host of an open room cannot follow "${headline}"`);
  }
}

test.each([...KEPT_SEEDS, ...Array.from({ length: SEED_COUNT }, (_, index) => TEST_SEED + index)])(
  'every tab shows the true room, and its advice restores the quorum (seed %i)',
  async (seed) => {
    const random = new SimRandom(seed, 'user');
    const voterCount = seed % 8 === 0 ? 5 : 3;
    const room = new WatchedRoom(seed, voterCount);
    const tabCount = voterCount + random.pick([0, 0, 1, 2]);
    for (let sid = 1; sid <= tabCount; sid++)
      await room.open(sid, { isGuest: sid > 1 && random.chance(0.3) });
    const check = async () => {
      await room.settle();
      expect(
        [...room.pages.keys()].flatMap((sid) => findUntruths(room, sid)),
        room.steps.join(', '),
      ).toEqual([]);
    };
    await room.settle();
    await room.write(1, 'first');
    expect(room.writes).toHaveLength(1);
    for (let step = 0; step < STEP_COUNT; step++) {
      await act(room, random);
      await room.write(room.leader?.sid ?? random.pick([...room.pages.keys()]), `w${step}`);
      if (random.chance(0.25)) continue;
      await check();
      if (room.leader !== undefined || random.chance(0.4)) continue;
      if (await followAdvice(room, random.pick([...room.pages.keys()])))
        expect(
          await room.room.until(() => room.leader !== undefined, 60_000),
          room.steps.join(', '),
        ).toBe(true);
      await check();
    }
  },
);
