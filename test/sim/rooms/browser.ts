/** A simulated browser: the storage and locks that its tabs share. */

import type { ClockSettings, SimClock } from '../../../src/platform/sim/simClock.ts';
import { SimDisk } from '../../../src/platform/sim/simDisk.ts';
import type { Device } from '../../../src/room/membership/devices.ts';
import { emptyRoomRecord, type RoomRecord } from '../../../src/room/membership/seats/bindings.ts';
import {
  type DiskMeta,
  isDataFile,
  type SeatDisks,
} from '../../../src/room/membership/seats/seatDisks.ts';
import { readRoomRecord, toStoredRecord } from '../../../src/room/membership/seats/storedRecord.ts';
import type { RoomLocks, SessionMemory } from '../../../src/room/session/sessionWorld.ts';
import type { Machine } from './network.ts';
import type { SimRoom } from './room.ts';
import type { SimTab } from './tab.ts';

export interface BrowserDisk {
  meta: DiskMeta;
  readonly files: SimDisk;
  /** The tab that opened it last, and so has fenced the others. */
  owner?: SimTab;
  /** From a wipe until its server serves again. */
  isWiped?: boolean;
  /** The acknowledged writes that its server has served. */
  readonly served: Set<string>;
}

const NO_LOCKS: RoomLocks = {
  areReal: false,
  seat: () => Promise.resolve({ real: false, release: () => {} }),
  watch: () => () => {},
};

export class SimBrowser implements Machine {
  readonly name: string;
  readonly latencyMs: number;
  connection: Machine['connection'] = 'online';
  signallingDelayMs = 0;
  blocksWebRtc = false;
  /** Undefined, as in version 1.10.0, unless a test sets it. */
  device: Device | undefined;
  readonly clockSettings: ClockSettings = { wallOffsetMs: 0, rate: 1 };
  record: RoomRecord;
  readonly disks = new Map<number, BrowserDisk>();
  /** The disks that the user has agreed to lose. */
  readonly givenUp = new Set<BrowserDisk>();
  readonly #room: SimRoom;
  /** How long a transaction takes. */
  storeMs: number;
  /** Pages on plain HTTP have no Web Locks. */
  hasLocks = true;
  /** A tab of it has been a viewer of the room. */
  hasWatched = false;
  readonly #seatLocks = new Map<number, SimTab>();
  readonly #watches = new Set<{ tab: string; gone: () => void }>();

  constructor(room: SimRoom, name: string) {
    this.#room = room;
    this.name = name;
    this.latencyMs = room.random.pick([2, 5, 20, 20, 150]);
    this.storeMs = room.random.pick([2, 10, 10, 100]);
    this.record = emptyRoomRecord(room.link.servers);
  }

  get tabs(): SimTab[] {
    return this.#room.tabs.filter(({ browser }) => browser === this);
  }

  /** A transaction commits a moment before the tab hears of it. */
  transaction<Result>(clock: SimClock, run: () => Result): Promise<Result> {
    return new Promise((resolve) =>
      clock.after(this.storeMs, () => {
        const result = run();
        clock.after(1, () => resolve(result));
      }),
    );
  }

  memory(clock: SimClock): SessionMemory {
    const memory = {
      record: this.record,
      knowsAnotherKey: false,
      knewRoom: false,
      update: async (change: (record: RoomRecord) => RoomRecord) =>
        (memory.record = await this.transaction(clock, () => this.#store(change(this.record)))),
    };
    return memory;
  }

  #store(record: RoomRecord): RoomRecord {
    if (record === this.record) return record;
    for (const [sid, disk] of this.disks) {
      if (record.held[sid]?.diskId !== disk.meta.diskId) this.#checkGivenUp(sid, 'disowned');
    }
    this.record = readRoomRecord(JSON.parse(JSON.stringify(toStoredRecord(record)))) as RoomRecord;
    return this.record;
  }

  #checkGivenUp(sid: number, what: string): void {
    const disk = this.disks.get(sid);
    if (disk === undefined || disk.served.size === 0 || this.givenUp.has(disk)) return;
    const hasNewerCopy = [...this.disks.values()].some(
      (other) => other !== disk && [...disk.served].every((name) => other.served.has(name)),
    );
    if (hasNewerCopy && this.record.bindings[sid]?.isReusable === true) return;
    this.#room.violations.push(
      `discarded disk: ${this.name} has ${what} its disk of server ${sid}`,
    );
  }

  seatDisks(clock: SimClock): SeatDisks {
    return {
      read: (sid) =>
        this.transaction(clock, () => {
          const disk = this.disks.get(sid);
          return disk === undefined
            ? null
            : { ...disk.meta, hasData: disk.files.names().some(isDataFile) };
        }),
      create: (sid, meta) => this.transaction(clock, () => void this.createDisk(sid, meta)),
    };
  }

  createDisk(sid: number, meta: DiskMeta): BrowserDisk {
    const known = this.disks.get(sid);
    if (known?.meta.diskId === meta.diskId) return Object.assign(known, { meta });
    this.#checkGivenUp(sid, 'overwritten');
    known?.owner?.crash();
    const disk = {
      meta,
      files: new SimDisk(this.#room.time, this.#room.random),
      served: new Set<string>(),
    };
    this.disks.set(sid, disk);
    return disk;
  }

  locks(tab: SimTab): RoomLocks {
    if (!this.hasLocks) return NO_LOCKS;
    return {
      areReal: true,
      seat: (sid) => {
        if (this.#seatLocks.get(sid)?.clock.alive === true) return Promise.resolve(null);
        this.#seatLocks.set(sid, tab);
        const release = () =>
          void (this.#seatLocks.get(sid) === tab && this.#seatLocks.delete(sid));
        return Promise.resolve({ real: true, release });
      },
      watch: (other, gone) => {
        const watch = { tab: other, gone: () => void tab.clock.after(2, gone) };
        this.#watches.add(watch);
        if (!this.tabs.some(({ id }) => id === other)) watch.gone();
        return () => void this.#watches.delete(watch);
      },
    };
  }

  tabEnded({ id }: SimTab): void {
    for (const { tab, gone } of this.#watches) if (tab === id) gone();
  }

  clearData(): void {
    for (const tab of this.tabs) tab.crash();
    this.disks.clear();
    this.record = emptyRoomRecord(this.record.servers);
  }

  /** Removes what older builds did not store. */
  storeAsOlderBuild(): void {
    const record = { ...this.record };
    delete record.history;
    delete record.discarded;
    const bindings = Object.entries(record.bindings).map(([sid, { diskId, generation }]) => [
      sid,
      { diskId, generation },
    ]);
    this.record = { ...record, bindings: Object.fromEntries(bindings) };
    for (const disk of this.disks.values()) disk.meta = { ...disk.meta, history: undefined };
  }
}
