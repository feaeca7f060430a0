/** Rooms in memory under virtual time. The test delays, loses or cuts the tabs' signalling. */

import type { Clock } from '../../../../src/core/ports/clock.ts';
import type { ReconfigRequest } from '../../../../src/core/wire/clientRequests.ts';
import type { Random } from '../../../../src/core/ports/random.ts';
import type { RoomRecord } from '../../../../src/room/membership/seats/bindings.ts';
import { emptyRoomRecord } from '../../../../src/room/membership/seats/bindings.ts';
import type { ClaimResult, SeatRequest } from '../../../../src/room/membership/seats/claimSeat.ts';
import type { DiskMeta, SeatDisks } from '../../../../src/room/membership/seats/seatDisks.ts';
import { Seating } from '../../../../src/room/membership/seats/seating.ts';
import type { RoomMemory } from '../../../../src/room/membership/seats/memory.ts';
import { RetryingMemory } from '../../../../src/room/membership/seats/retryingMemory.ts';
import type { Departure, RosterEntry } from '../../../../src/room/membership/seats/rosterEntry.ts';
import { SharedFaults } from '../../../../src/room/control/sharedFaults.ts';
import { RoomControl } from '../../../../src/room/control/roomControl.ts';
import { getRoomRight, type RoomLink } from '../../../../src/room/membership/invites/roomLink.ts';
import { Roster } from '../../../../src/room/membership/seats/roster.ts';
import { Sealer } from '../../../../src/room/membership/signalling/sealing.ts';
import { newId, Signalling } from '../../../../src/room/membership/signalling/signalling.ts';
import { VotingRight } from '../../../../src/room/membership/invites/votingRight.ts';

/** A seeded generator (mulberry32): tests must be the same every time. */
export function testRandom(seed: number): Random {
  let state = seed >>> 0;
  const uint32 = () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return (mixed ^ (mixed >>> 14)) >>> 0;
  };
  return { uint32, bytes: (length) => Uint8Array.from({ length }, () => uint32() & 255) };
}

interface Waiting {
  readonly atMs: number;
  readonly order: number;
  readonly task: () => void;
}

class TestClock implements Clock {
  #nowMs = 0;
  #order = 0;
  readonly #waiting = new Set<Waiting>();

  now(): number {
    return this.#nowMs;
  }
  wallTime(): number {
    return Math.floor(this.#nowMs);
  }
  after(delayMs: number, task: () => void) {
    const waiting = { atMs: this.#nowMs + delayMs, order: ++this.#order, task };
    this.#waiting.add(waiting);
    return { cancel: () => void this.#waiting.delete(waiting) };
  }
  soon(task: () => void) {
    return this.after(0, task);
  }

  /** Runs timers and their effects until `done` returns true; throws when no event is left. */
  async until(done: () => boolean): Promise<void> {
    for (;;) {
      await new Promise(setImmediate);
      if (done()) return;
      const next = [...this.#waiting].sort((a, b) => a.atMs - b.atMs || a.order - b.order)[0];
      if (next === undefined) throw new Error('nothing is left to happen');
      this.#waiting.delete(next);
      this.#nowMs = next.atMs;
      next.task();
    }
  }

  async run(durationMs: number): Promise<void> {
    let over = false;
    this.after(durationMs, () => (over = true));
    await this.until(() => over);
  }
}

/** One browser's storage and locks; its tabs share them. */
export class TestBrowser {
  readonly locks = new Map<number, string>();
  /** Stands for the second that a tab waits for a lock. */
  onLockWait = (): void => {};
  readonly disks = new Map<number, DiskMeta>();
  readonly seatDisks: SeatDisks = {
    read: async (sid) => {
      const meta = this.disks.get(sid);
      return meta === undefined ? null : { ...meta, hasData: false };
    },
    create: async (sid, meta) => void this.disks.set(sid, meta),
  };
  readonly hasLocks: boolean;
  record: RoomRecord;

  constructor(servers: number, hasLocks = true) {
    this.record = emptyRoomRecord(servers);
    this.hasLocks = hasLocks;
  }

  store(record: RoomRecord): void {
    this.record = record;
  }

  memory(): RoomMemory {
    const read = () => this.record;
    return {
      get record() {
        return read();
      },
      update: async (change) => {
        await Promise.resolve();
        this.store(change(this.record));
        return this.record;
      },
    };
  }
}

export class TestRoom {
  readonly clock = new TestClock();
  readonly tabs: TestTab[] = [];
  readonly link: RoomLink;
  readonly #random: Random;

  /** Without a link, the room is one in which all tabs have the same rights. */
  constructor(servers: 1 | 3 | 5 | 7, seed: number, link?: RoomLink) {
    this.#random = testRandom(seed);
    const key = this.#random.bytes(16);
    this.link = link ?? {
      room: 'test',
      servers,
      key,
      secret: null,
      sid: null,
      observer: false,
      audience: false,
    };
  }

  /** `changes`: how this tab's link differs from the room's. `bridgeHost`: the tab is a bridge on that host. */
  open(browser: TestBrowser, changes: Partial<RoomLink> = {}, bridgeHost?: string): TestTab {
    const link = { ...this.link, ...changes };
    const tab = new TestTab(this, browser, link, this.#random, bridgeHost);
    this.tabs.push(tab);
    tab.roster.own.startRank = this.tabs.length;
    tab.roster.ledger.load();
    tab.seating.follow();
    tab.roster.sayHello();
    return tab;
  }

  deliver(from: TestTab, sealed: Uint8Array): void {
    for (const tab of this.tabs) {
      if (tab === from || !tab.open || from.cutFrom.has(tab) || tab.cutFrom.has(from)) continue;
      const delayMs = from.browser === tab.browser ? 1 : 5 + (this.#random.uint32() % 20);
      this.clock.after(delayMs, () => {
        if (tab.open) tab.signalling.received(sealed, 'server');
      });
    }
  }
}

export class TestTab {
  readonly browser: TestBrowser;
  readonly signalling: Signalling;
  readonly roster: Roster;
  readonly control: RoomControl;
  readonly carriedOut: string[] = [];
  readonly reconfigs: ReconfigRequest[] = [];
  /** Messages from other tabs about the control of the room. */
  readonly controlHeard: string[] = [];
  readonly link: RoomLink;
  readonly cutFrom = new Set<TestTab>();
  readonly departures: Departure[] = [];
  readonly refusals: number[] = [];
  readonly problems: string[] = [];
  readonly sealedSent: Uint8Array[] = [];
  open = true;
  result: ClaimResult | null = null;
  isUnseated = false;
  readonly seating: Seating;

  constructor(
    room: TestRoom,
    browser: TestBrowser,
    link: RoomLink,
    random: Random,
    bridgeHost?: string,
  ) {
    this.browser = browser;
    this.link = link;
    this.signalling = new Signalling(newId(random), new Sealer(link.room, link.key, random), {
      received: (envelope, via) => this.roster.received(envelope, via),
      receivedAgain: (tab, via) => this.roster.addReach(tab, via),
    });
    this.signalling.addChannel({
      kind: 'server',
      send: (sealed) => {
        this.sealedSent.push(sealed);
        room.deliver(this, sealed);
      },
      close: () => {},
    });
    this.roster = new Roster(
      this.signalling.tab,
      link.servers,
      new VotingRight(link),
      (to, message) => this.signalling.send(to, message),
      new RetryingMemory(browser.memory(), room.clock, () => {}),
      room.clock,
      {
        changed: () => this.control.membersChanged(),
        gone: (_member: RosterEntry, how) => {
          this.departures.push(how);
          this.control.membersChanged();
        },
        link: () => {},
        clientLink: () => {},
        control: (member, text) => {
          this.controlHeard.push(text);
          this.control.received(member, text);
        },
        reviewed: () => this.seating.review(),
        refused: (_member, sid) => this.refusals.push(sid),
        problem: (message) => this.problems.push(message),
      },
    );
    this.seating = new Seating(
      this.roster,
      {
        lock: async (sid, shouldWait) => {
          await Promise.resolve();
          if (!browser.hasLocks) return { real: false, release: () => {} };
          if (shouldWait && browser.locks.has(sid)) browser.onLockWait();
          if (browser.locks.has(sid)) return null;
          browser.locks.set(sid, this.signalling.tab);
          return { real: true, release: () => void browser.locks.delete(sid) };
        },
        disks: browser.seatDisks,
        newId: () => newId(random),
      },
      {
        linkAs: () => {},
        otherVersions: { count: 0, hasMetAny: false, isNearby: false },
        ownsDisk: async () => true,
        unseated: () => (this.isUnseated = true),
        waiting: () => {},
        problem: (message) => this.problems.push(message),
      },
    );
    const sid = (): number => this.sid ?? 0;
    this.control = new RoomControl(link, {
      clock: room.clock,
      random,
      memory: browser.memory(),
      tab: this.signalling.tab,
      get sid() {
        return sid();
      },
      roster: this.roster,
      sharedFaults: new SharedFaults(link.room, this.roster, room.clock),
      leader: () => 1,
      carryOut: ({ line }) => {
        this.carriedOut.push(line);
        return Promise.resolve(null);
      },
      reconfigure: (request) => {
        this.reconfigs.push(request);
        return Promise.resolve(null);
      },
      sessionsAt: () => Promise.resolve([]),
      ownFaults: () => [],
      endOwnFaults: () => {},
      ...(bridgeHost === undefined ? {} : { bridgeHost }),
      changed: () => {},
    });
  }

  get sid(): number | null {
    return this.result?.kind === 'seated' ? this.result.seat.sid : null;
  }

  /** Starts to claim a seat; `result` has the outcome later. */
  claim(wanted: Partial<SeatRequest> = {}): void {
    const observer = getRoomRight(this.link) === 'watch';
    void this.seating
      .take({ sid: null, observer, lastSid: null, ...wanted }, true)
      .then((result) => (this.result = result));
  }

  close(): void {
    this.roster.sayGoodbye();
    this.crash();
  }

  /** The browser closes the page before it can say goodbye. */
  cutShort(): void {
    this.roster.sayLeaving();
    this.crash();
  }

  crash(): void {
    this.open = false;
    for (const [sid, holder] of this.browser.locks) {
      if (holder === this.signalling.tab) this.browser.locks.delete(sid);
    }
  }
}
