/** A run is a room's set-up and a list of steps. The same code performs and checks the steps, whether they are drawn or stored. */

import { inspect } from 'node:util';
import { expect } from 'vitest';
import { findHalt } from '../../../../src/events/recording/recordedFaults.ts';
import type { SyncMethod } from '../../../../src/events/model/servers/serverFacts.ts';
import { checkFateClaims, watchFates } from './fateClaims.ts';
import { findUntruths } from './findUntruths.ts';
import { MAX_HARMLESS_STALL_MS } from './frameChecker.ts';
import { checkLogClaims } from './logClaims.ts';
import { recordAlarms } from './headlines.ts';
import { WatchedRoom } from './watchedRoom.ts';

interface SetUp {
  /** The simulator's seed. */
  seed: number;
  voterCount: 3 | 5;
  /** The tabs after the voters' are observers. */
  tabCount: number;
  /** The tabs in the guests' browser, to which the delay and the skew apply. */
  guests: number[];
  linkDelayMs: number;
  skewMs: number;
  isSlow: boolean;
  /** The default is `SimPage`. */
  Page?: WatchedRoom['Page'];
}

export type Step =
  | ['open', sid: number, { getsPast?: boolean; isGuest?: boolean }]
  | ['close', sid: number]
  | ['reload', sid: number, { getsPast: boolean }]
  | ['write', sid: number, name: string]
  | ['fault', viewer: number, line: string]
  | ['dropGuests', durationMs: number]
  | ['stall', sid: number, { afterMs: number; durationMs: number }]
  | ['startCatchUp', viewer: number, SyncMethod]
  | ['finishCatchUp']
  | ['followAdvice', viewer: number]
  | ['wait', durationMs: number]
  /** Lets the room settle, and compares every screen with the servers. */
  | ['check']
  /** A step that the room refuses or does not offer. Trying it still takes time and sends messages. */
  | ['unavailable', Step];

const format = (value: SetUp | Step) =>
  inspect(value, { breakLength: Infinity, compact: true }).replace(/\[class (\w+)\]/, '$1');

export class UserRun {
  readonly room: WatchedRoom;
  readonly #setUp: SetUp;
  readonly #steps: Step[] = [];
  readonly #untrueFates = new Set<string>();
  #finishCatchUp: ReturnType<WatchedRoom['stage']> = null;

  constructor(setUp: SetUp) {
    this.#setUp = setUp;
    this.room = new WatchedRoom(setUp.seed, setUp.voterCount);
    if (setUp.Page !== undefined) this.room.Page = setUp.Page;
  }

  /** Opens the tabs, and commits `/first`. */
  async start(): Promise<void> {
    const { room } = this;
    const { tabCount, guests, linkDelayMs, skewMs, isSlow } = this.#setUp;
    room.onPage = (page) => watchFates(room, page, this.#untrueFates);
    Object.assign(room.room.browsers[1] ?? {}, { linkDelayMs });
    room.setGuestSkew(skewMs);
    for (let sid = 1; sid <= tabCount; sid++)
      await room.open(sid, { isGuest: guests.includes(sid) });
    await room.settle();
    await room.write(1, 'first');
    expect(await room.room.until(() => room.writes.length === 1, 3_000)).toBe(true);
    if (isSlow) void room.page(1).tab.seated.control.setSlowMotion(true);
  }

  /** Performs and records the step. Returns whether it was available. */
  async attempt(step: Step): Promise<boolean> {
    const index = this.#steps.push(step) - 1;
    const isAvailable = await this.#perform(step);
    if (!isAvailable) this.#steps[index] = ['unavailable', step];
    return isAvailable;
  }

  /** The run so far, as the source code of a stored case. */
  formatCase(): string {
    const steps = this.#steps.map((step) => `    ${format(step)},\n`).join('');
    return `test('…', () =>\n  replay(${format(this.#setUp)}, [\n${steps}  ]));`;
  }

  async #perform(step: Step): Promise<boolean> {
    const { room } = this;
    switch (step[0]) {
      case 'open': {
        const [, sid, options] = step;
        return (await room.open(sid, options)).tab.seated.sid === sid;
      }
      case 'close':
        room.close(step[1]);
        return true;
      case 'reload':
        await reload(room, step[1], step[2].getsPast);
        return true;
      case 'write':
        await room.write(step[1], step[2]);
        return true;
      case 'fault':
        return (await room.fault(step[1], step[2])) === null;
      case 'dropGuests':
        await room.dropGuests(step[1]);
        return true;
      case 'stall':
        await stall(room, step[1], step[2].afterMs, step[2].durationMs);
        return true;
      case 'startCatchUp':
        this.#finishCatchUp = room.stage(step[1], step[2]);
        return this.#finishCatchUp !== null;
      case 'finishCatchUp':
        if (this.#finishCatchUp === null) return false;
        expect(await this.#finishCatchUp(), room.steps.join(', ')).not.toHaveProperty('failure');
        return true;
      case 'followAdvice': {
        const promisesQuorum = await followAdvice(room, step[1]);
        if (promisesQuorum === true)
          expect(
            await room.room.until(() => room.leader !== undefined, 60_000),
            room.steps.join(', '),
          ).toBe(true);
        return promisesQuorum !== null;
      }
      case 'wait':
        await room.room.run(step[1]);
        return true;
      case 'check':
        await this.#check();
        return true;
      case 'unavailable':
        return !(await this.#perform(step[1]));
    }
  }

  async #check(): Promise<void> {
    const { room } = this;
    await checkScreens(room);
    const settled = [...room.pages.keys()].flatMap((sid) =>
      [...checkFateClaims(room, sid)].map((untruth) => `tab ${sid}: ${untruth}`),
    );
    expect([...this.#untrueFates, ...settled], room.steps.join(', ')).toEqual([]);
  }
}

/** Plays a stored case. It fails at a step that the room no longer allows, since the rest would test something else. */
export async function replay(setUp: SetUp, steps: Step[]): Promise<void> {
  const run = new UserRun(setUp);
  await run.start();
  for (const [index, step] of steps.entries())
    expect(await run.attempt(step), `step ${index + 1} is possible: ${format(step)}`).toBe(true);
  if (steps.at(-1)?.[0] !== 'check') await run.attempt(['check']);
}

export async function checkScreens(room: WatchedRoom): Promise<void> {
  await room.settle();
  expect(
    [
      ...room.frames.untruths.values(),
      ...[...room.pages.keys()].flatMap((sid) => findUntruths(room, sid)),
    ],
    room.steps.join(', '),
  ).toEqual([]);
}

/** In a healthy room, a short stall must go unnoticed. */
async function stall(
  room: WatchedRoom,
  sid: number,
  afterMs: number,
  durationMs: number,
): Promise<void> {
  const isHealthy = [...room.pages.values()].every(
    ({ tab, screen: { snapshot } }) =>
      tab.isServing &&
      snapshot.room.faults.length === 0 &&
      snapshot.servers.every(({ condition }) => condition !== 'unreachable'),
  );
  const readEpoch = () => room.peer(room.leader?.sid ?? 0)?.status().epoch;
  const [epoch, readAlarms] = [readEpoch(), recordAlarms(room)];
  await room.room.run(afterMs);
  await room.stall(sid, durationMs);
  await room.room.run(3_000);
  const alarms = readAlarms();
  if (isHealthy && durationMs <= MAX_HARMLESS_STALL_MS)
    expect([alarms, readEpoch()], room.steps.join(', ')).toEqual([[], epoch]);
}

/** Does what that tab advises. Returns whether the advice promised a quorum, or null if there was nothing to do. */
async function followAdvice(room: WatchedRoom, viewer: number): Promise<boolean | null> {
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
  if (health?.kind !== 'lostQuorum') return null;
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
async function reload(room: WatchedRoom, viewer: number, getsPast: boolean): Promise<void> {
  const stopped = [...room.closed, ...room.pages.keys()].filter(
    (sid) => sid !== viewer && room.peer(sid) === null,
  );
  const untruths = new Set<string>();
  room.close(viewer);
  await room.open(viewer, {
    getsPast,
    onscreen: (screen) => {
      for (const untruth of checkLogClaims(screen, room, stopped)) untruths.add(untruth);
    },
  });
  expect([...untruths], room.steps.join(', ')).toEqual([]);
}
