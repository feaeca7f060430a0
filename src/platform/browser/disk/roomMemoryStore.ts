/** What this browser knows about its rooms, stored in IndexedDB and shared by all its tabs. */

import { get, type UseStore } from 'idb-keyval';
import type { SessionMemory } from '../../../room/session/sessionWorld.ts';
import { emptyRoomRecord, type RoomRecord } from '../../../room/membership/seats/bindings.ts';
import {
  readKeyFingerprint,
  readRoomRecord,
  toStoredRecord,
} from '../../../room/membership/seats/storedRecord.ts';
import { completed, createDurableStore, ROOMS_DATABASE } from './diskRecords.ts';

type Change = (record: RoomRecord) => RoomRecord;

/** The changes that share one transaction, and the promise for the resulting record. */
type Batch = readonly [changes: Change[], stored: Promise<RoomRecord>];

export class StoredRoomMemory implements SessionMemory {
  readonly #store: UseStore;
  readonly #room: string;
  readonly #servers: number;
  readonly #keyMark: string;
  #record: RoomRecord;
  #knowsAnotherKey = false;
  #knewRoom = false;
  /** Accepts further changes until its transaction has read the record. */
  #batch: Batch | null = null;

  private constructor(room: string, servers: number, keyMark: string) {
    this.#store = createDurableStore(ROOMS_DATABASE);
    this.#room = room;
    this.#servers = servers;
    this.#keyMark = keyMark;
    this.#record = emptyRoomRecord(servers);
  }

  /** `keyMark` identifies the room's key without revealing it. */
  static async open(room: string, servers: number, keyMark: string): Promise<StoredRoomMemory> {
    const memory = new StoredRoomMemory(room, servers, keyMark);
    memory.#record = memory.#parse(await get<unknown>(room, memory.#store));
    memory.#knewRoom = Object.keys(memory.#record.bindings).length > 0;
    return memory;
  }

  get record(): RoomRecord {
    return this.#record;
  }

  get knowsAnotherKey(): boolean {
    return this.#knowsAnotherKey;
  }

  get knewRoom(): boolean {
    return this.#knewRoom;
  }

  /**
   * Changes are batched while their transaction is queued. All tabs of a browser share one store, and each records
   * every other tab, so one transaction per change would delay the links of new servers.
   */
  update(change: Change): Promise<RoomRecord> {
    const changes = this.#batch?.[0] ?? [];
    changes.push(change);
    this.#batch ??= [changes, this.#apply(changes)];
    return this.#batch[1];
  }

  #parse(stored: unknown): RoomRecord {
    this.#knowsAnotherKey = (readKeyFingerprint(stored) ?? this.#keyMark) !== this.#keyMark;
    return readRoomRecord(stored) ?? emptyRoomRecord(this.#servers);
  }

  /** idb-keyval's `update` would also write and flush a record that has not changed. */
  async #apply(changes: readonly Change[]): Promise<RoomRecord> {
    let after = this.#record;
    const closeBatch = (): void => {
      if (this.#batch?.[0] === changes) this.#batch = null;
    };
    await this.#store('readwrite', (records) => {
      const reading = records.get(this.#room);
      reading.onsuccess = () => {
        closeBatch();
        const before = this.#parse(reading.result);
        after = changes.reduce((record, change) => change(record), before);
        if (after !== before)
          records.put({ ...toStoredRecord(after), keyMark: this.#keyMark }, this.#room);
      };
      return completed(records.transaction);
    }).finally(closeBatch);
    this.#record = after;
    return after;
  }
}
