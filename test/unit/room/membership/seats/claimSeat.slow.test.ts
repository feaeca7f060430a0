import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { setHeldDisk } from '../../../../../src/room/membership/seats/bindings.ts';
import { occupantOf } from '../../../../../src/room/membership/seats/rosterView.ts';
import type { TestTab } from '../testWorld.ts';
import { TestBrowser, TestRoom } from '../testWorld.ts';

const HELLO_MS = 100;
/** Virtual time still costs real work: each message is sealed and opened. */
vi.setConfig({ testTimeout: 60_000 });

async function seat(room: TestRoom, tab: TestTab, wanted = {}): Promise<number | null> {
  await room.clock.run(HELLO_MS);
  tab.claim(wanted);
  await room.clock.until(() => tab.result !== null);
  return tab.sid;
}

function reason(tab: TestTab): string {
  return tab.result?.kind === 'refused' ? tab.result.reason : 'not refused';
}

describe('claiming a seat', () => {
  it('assigns voters first, then observers', async () => {
    const room = new TestRoom(3, 1);
    const browser = new TestBrowser(3);
    const sids = [];
    for (let count = 0; count < 5; count++) sids.push(await seat(room, room.open(browser)));
    expect(sids).toEqual([1, 2, 3, 4, 5]);
  });

  it('never assigns one server to two tabs, however close together they start and wherever they run', async () => {
    await fc.assert(
      fc.property(
        fc.integer(),
        fc.array(fc.record({ browser: fc.integer({ min: 0, max: 2 }), atMs: fc.nat(120) }), {
          minLength: 2,
          maxLength: 7,
        }),
        fc.boolean(),
        async (seed, plan, hasLocks) => {
          const room = new TestRoom(3, seed);
          const browsers = [0, 1, 2].map(() => new TestBrowser(3, hasLocks));
          const tabs: TestTab[] = [];
          for (const { browser, atMs } of plan) {
            room.clock.after(atMs, () => {
              const tab = room.open(browsers[browser] ?? new TestBrowser(3));
              tabs.push(tab);
              room.clock.after(HELLO_MS, () => tab.claim());
            });
          }
          await room.clock.until(
            () => tabs.length === plan.length && tabs.every((tab) => tab.result !== null),
          );
          const sids = tabs.map((tab) => tab.sid).sort();
          expect(new Set(sids).size).toBe(plan.length);
          const voters = sids.filter((sid) => sid !== null && sid <= 3);
          expect(voters.length).toBe(Math.min(3, plan.length));
        },
      ),
      { numRuns: 30 },
    );
  });

  it('gives a browser the server whose data it has', async () => {
    const room = new TestRoom(3, 2);
    const mine = new TestBrowser(3);
    const others = new TestBrowser(3);
    await seat(room, room.open(others));
    const tab = room.open(mine);
    expect(await seat(room, tab)).toBe(2);
    await seat(room, room.open(others));
    tab.close();
    expect(await seat(room, room.open(mine))).toBe(2);
  });

  it('does not assign a server with data elsewhere to an empty disk, unless told to', async () => {
    const room = new TestRoom(3, 3);
    const owner = room.open(new TestBrowser(3));
    expect(await seat(room, owner)).toBe(1);
    await seat(room, room.open(new TestBrowser(3)));
    await seat(room, room.open(new TestBrowser(3)));
    owner.close();
    const newcomer = room.open(new TestBrowser(3));
    expect(await seat(room, newcomer)).toBe(4);
    const informed = room.open(new TestBrowser(3));
    expect(await seat(room, informed, { sid: 1 })).toBe(1);
    expect(informed.browser.disks.get(1)).toMatchObject({ trustEmpty: false });
  });

  it('returns the seat to a tab reloaded before it created its disk', async () => {
    const room = new TestRoom(3, 6);
    const browser = new TestBrowser(3);
    const early = room.open(browser);
    expect(await seat(room, early)).toBe(1);
    const promised = browser.disks.get(1)?.diskId ?? '';
    browser.record = setHeldDisk(browser.record, 1, { diskId: promised, accepted: false });
    browser.disks.clear();
    early.close();
    const again = room.open(browser);
    expect(await seat(room, again, { lastSid: 1 })).toBe(1);
    expect(browser.disks.get(1)).toMatchObject({ diskId: promised, trustEmpty: true });
  });

  it('treats a missing disk as lost once it was created', async () => {
    const room = new TestRoom(3, 6);
    const browser = new TestBrowser(3);
    const early = room.open(browser);
    await seat(room, early);
    browser.disks.clear();
    early.close();
    expect(await seat(room, room.open(browser), { lastSid: 1 })).toBe(2);
  });

  it('says so when the requested server is running', async () => {
    const room = new TestRoom(3, 5);
    const browser = new TestBrowser(3);
    await seat(room, room.open(browser));
    const second = room.open(browser);
    let waitCount = 0;
    browser.onLockWait = () => void waitCount++;
    expect(await seat(room, second, { sid: 1 })).toBeNull();
    expect(reason(second)).toContain('Server 1 is running in another tab');
    expect(waitCount).toBe(1);
  });

  it.each([
    [{ sid: 1 }, 10, 1],
    [{ lastSid: 1 }, 10, 1],
    [{ sid: 1 }, 11, null],
    [{ lastSid: 1 }, 11, 2],
  ])(
    'with %o, and a lock that an unloading page holds for %i s, takes seat %s',
    async (request, seconds, sid) => {
      const room = new TestRoom(3, 5);
      const browser = new TestBrowser(3);
      const old = room.open(browser);
      await seat(room, old);
      old.close();
      browser.locks.set(1, 'unloading');
      let waitCount = 0;
      browser.onLockWait = () => void (++waitCount === seconds && browser.locks.delete(1));
      expect(await seat(room, room.open(browser), request)).toBe(sid);
    },
  );

  it('says so when two links disagree on the number of servers', async () => {
    const room = new TestRoom(3, 6);
    const five = room.open(new TestBrowser(5), { servers: 5 });
    await seat(room, room.open(new TestBrowser(3)));
    await room.clock.run(HELLO_MS);
    expect(five.problems[0]).toContain('says the room has 3 servers, ours says 5');
  });

  it('takes over the seat of a crashed tab of the same browser', async () => {
    const room = new TestRoom(3, 7);
    const browser = new TestBrowser(3);
    const crashed = room.open(browser);
    await seat(room, crashed);
    const witness = room.open(new TestBrowser(3));
    await seat(room, witness);
    crashed.crash();
    expect(occupantOf(witness.roster.view, 1)).not.toBeNull();
    expect(await seat(room, room.open(browser))).toBe(1);
  });

  it('gives up when every seat is taken, and says what would help', async () => {
    const room = new TestRoom(1, 8);
    const browser = new TestBrowser(1);
    for (let sid = 1; sid <= 33; sid++) browser.locks.set(sid, 'another tab');
    const late = room.open(browser);
    expect(await seat(room, late)).toBeNull();
    expect(reason(late)).toBe(
      'Every seat of this room is taken. Close a tab, or open another room.',
    );
  });
});

describe('two parts of a room that meet late', () => {
  it('keep the one that may have data', async () => {
    const room = new TestRoom(3, 9);
    const home = new TestBrowser(3);
    const one = room.open(home);
    await seat(room, one);
    const two = room.open(home);
    await seat(room, two);
    const far = room.open(new TestBrowser(3));
    for (const tab of [one, two]) far.cutFrom.add(tab);
    expect(await seat(room, far)).toBe(1);
    far.cutFrom.clear();
    far.roster.sayHello();
    await room.clock.run(HELLO_MS);
    expect([one, two, far].map(({ isUnseated }) => isUnseated)).toEqual([false, false, true]);
    expect(two.roster.holderOf(1)?.tab).toBe(one.signalling.tab);
  });
});
