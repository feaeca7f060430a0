/** How members pass on the faults that outlive a tab, and what they refuse to believe. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { readFault } from '../../../../src/faults/fault.ts';
import { applyFault, type FaultState } from '../../../../src/faults/faultState.ts';
import { SimClock, SimTime } from '../../../../src/platform/sim/simClock.ts';
import { ControlKey } from '../../../../src/room/membership/invites/control.ts';
import type { RosterEntry } from '../../../../src/room/membership/seats/roster.ts';
import { SharedFaults } from '../../../../src/room/control/sharedFaults.ts';
import { fakeRoster } from './fakeRoster.ts';

const KEY = new ControlKey(new Uint8Array(16));
const VIEWER = 4;

class Room {
  readonly time = new SimTime();
  readonly clock = new SimClock(this.time);
  readonly members = new Map<string, Member>();
  readonly sent: string[] = [];

  open(sid: number, diskId?: string): Member {
    const member = new Member(this, sid, diskId);
    for (const other of this.members.values()) {
      other.others.set(member.entry.tab, member.entry);
      member.others.set(other.entry.tab, other.entry);
    }
    this.members.set(member.entry.tab, member);
    this.changed();
    return member;
  }

  close({ entry, faults }: Member): void {
    faults.close();
    this.members.delete(entry.tab);
    for (const { others } of this.members.values()) others.delete(entry.tab);
    this.changed();
  }

  changed(): void {
    for (const { faults } of this.members.values()) faults.membersChanged();
  }
}

class Member {
  readonly others = new Map<string, RosterEntry>();
  readonly reach = new Set(['server']);
  readonly entry: RosterEntry;
  readonly faults: SharedFaults;

  constructor(room: Room, sid: number, diskId?: string) {
    const roster = fakeRoster(sid, diskId, {
      members: this.others,

      sendControl: (tab: string, text: string) => {
        room.sent.push(text);
        const to = room.members.get(tab);
        if (to?.reach.size && this.reach.size) to.faults.received(this.entry, text);
      },
    });
    const { tab, seat } = roster;
    this.entry = {
      tab,
      state: { seat },
      admitted: true,
      mayVote: sid !== VIEWER,
      reach: this.reach,
    } as never;
    this.faults = new SharedFaults(KEY.room, roster, room.clock);
  }

  get active() {
    return this.faults.inForce.map(({ fault }) => fault);
  }

  give(line: string, durationMs = 60_000, key = KEY): void {
    const command = this.faults.prepare({ line, by: 1, durationMs, servers: this.faults.servers });
    this.faults.add(command, key.sign(JSON.stringify(command)));
    this.faults.announce(command);
  }
}

it('a member that arrives gets a fault with the time left, also after its author has gone', () => {
  const room = new Room();
  const [first] = [room.open(1), room.open(VIEWER)];
  first.give('disk 2 slow', 5_000);
  room.close(first);
  room.time.runFor(3_000);
  const late = room.open(2);
  room.time.runFor(1_999);
  expect(late.active).toEqual([{ kind: 'disk', server: 2, state: 'slow' }]);
  room.time.runFor(1);
  expect(late.active).toEqual([]);
});

it('members reach the state of the other platforms, in whatever order and however often they hear the commands', async () => {
  const line = fc.constantFrom(
    ...['hold 1 2', 'hold 2 > 1', 'slow 1 2 5', 'release 1 > 2', 'release 1 2', 'release 2 3'],
    ...['partition 1 | 2', 'partition 3 | 1 2', 'disk 1 slow', 'disk 1 normal'],
    ...['clock 2 +5', 'clock 2 -5', 'heal'],
  );
  await fc.assert(
    fc.property(fc.array(line, { minLength: 5 }), fc.gen(), (lines, generate) => {
      const room = new Room();
      const [author] = [room.open(1), room.open(2).reach.clear()];
      let state: FaultState = { servers: [1, 2, 3], active: [] };
      for (const each of lines) {
        author.give(each);
        state =
          each === 'heal' ? { ...state, active: [] } : applyFault(state, readFault(each, null));
      }
      const twice = [...room.sent, ...room.sent];
      const listener = new Member(room, 3);
      for (const text of generate(fc.shuffledSubarray<string>, twice, { minLength: twice.length }))
        listener.faults.received(author.entry, text);
      expect(new Set(listener.active)).toEqual(new Set(state.active));
    }),
    { numRuns: 12 },
  );
});

it.each(['heal', 'release 1 2'])(
  'a member that missed "%s" learns it, and does not bring the fault back',
  (line) => {
    const room = new Room();
    const [author, offline] = [room.open(1), room.open(3)];
    author.give('hold 1 2', 600_000);
    offline.reach.clear();
    room.changed();
    author.give(line);
    room.time.runFor(300_000);
    expect(offline.active).toHaveLength(2);
    offline.reach.add('server');
    const late = room.open(2);
    expect([author.active, offline.active, late.active]).toEqual([[], [], []]);
  },
);

it('a guest that heals its own server is still healed when it returns', () => {
  const room = new Room();
  const [author, guest] = [room.open(1), room.open(2)];
  author.give('hold 1 2');
  guest.faults.healOwn(2);
  room.close(guest);
  expect(room.open(2).active).toMatchObject([{ server: 1, from: 2 }]);
});

it('a viewer can neither heal a server, nor give a fault, nor repeat an old one', () => {
  const room = new Room();
  const [author, viewer] = [room.open(1), room.open(VIEWER)];
  author.give('disk 1 slow');
  const [recorded = ''] = room.sent;
  viewer.faults.healOwn(1);
  viewer.give('disk 2 full', 60_000, new ControlKey(new Uint8Array(16).fill(1)));
  expect(author.active).toMatchObject([{ server: 1, state: 'slow' }]);
  room.time.runFor(120_000);
  const late = new Member(room, 1);
  late.faults.received(viewer.entry, recorded);
  expect(late.active).toEqual([]);
});

it.each([
  ['says that it is healed', { healedBy: [2] }],
  ['overstates its age', { ageMs: 61_000 }],
])('a newcomer keeps its fault if a viewer is the first to pass it on and %s', (_how, lie) => {
  const room = new Room();
  const [author, viewer] = [room.open(1), room.open(VIEWER)];
  author.give('disk 2 slow');
  const late = new Member(room, 2);
  late.faults.received(viewer.entry, JSON.stringify({ ...JSON.parse(room.sent[0] ?? ''), ...lie }));
  late.faults.received(viewer.entry, JSON.stringify({ ...JSON.parse(room.sent[0] ?? ''), ...lie }));
  expect(late.active).toMatchObject([{ server: 2, state: 'slow' }]);
});

it('a member whose signalling reconnects unnoticed is sent what it missed', () => {
  const room = new Room();
  const [author, sleeper] = [room.open(1), room.open(3)];
  author.give('hold 1 3');
  room.changed();
  sleeper.reach.clear();
  author.give('heal');
  sleeper.reach.add('server');
  Object.assign(sleeper.entry, { helloCount: 1 });
  room.changed();
  expect(sleeper.active).toEqual([]);
});

it.each(['wipe 2', 'crash 2', 'break 1 2', 'expire 0x1'])('"%s" is never passed on', (line) => {
  const room = new Room();
  room.open(1).give(line);
  room.open(2);
  expect(room.sent).toEqual([]);
});

it('a reused seat inherits no fault, but refuses a client that is cut off', () => {
  const room = new Room();
  const [author, viewer] = [room.open(1), room.open(VIEWER)];
  for (const line of ['disk 4 full', 'partition 4 | 1 2 3', 'cut 0x1']) author.give(line);
  room.close(viewer);
  for (const { active } of [room.open(VIEWER, 'another disk'), author])
    expect(active.map(({ kind, server }) => `${kind} ${server}`).sort()).toEqual([
      'cutOff 1',
      'cutOff 4',
    ]);
});

it('repeated faults do not pile up', () => {
  const room = new Room();
  const author = room.open(1);
  for (let count = 1; count <= 20; count++) author.give(`slow 1 2 ${count}`);
  room.open(2);
  expect(new Set(room.sent).size).toBe(1);
});
