/**
 * The storage of a Node process in a room: the room's record, and a ZooKeeper data directory for each seat that the
 * process has held. It plays the role that browser storage plays for tabs.
 *
 *     room.json    the room, and which server has which disk
 *     lock         the process that uses the directory
 *     server-2/    data directory of server 2; its `version-2/disk.json` has the disk's id
 */

import {
  closeSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import type { SessionMemory } from '../../../room/session/roomSession.ts';
import { emptyRoomRecord, type RoomRecord } from '../../../room/membership/bindings.ts';
import type { ClaimedSeat } from '../../../room/membership/claimSeat.ts';
import { tryParseJson } from '../../../core/wire/fieldCodec.ts';
import {
  readKeyFingerprint,
  readRoomRecord,
  toStoredRecord,
} from '../../../room/membership/storedRecord.ts';
import { DirectoryLocks } from '../directoryLock.ts';
import { explainFolderError } from './folderErrors.ts';
import { renameFileSync } from '../renameFile.ts';
import { readTextFileIfExists } from '../textFile.ts';

/** `toStoredRecord` raises the format to 2 for a reconfigured room. */
const FORMAT = 1;

export interface RoomIdentity {
  readonly room: string;
  readonly servers: number;
  /** Identifies the room's key without revealing it. */
  readonly keyMark: string;
}

interface DiskMark {
  readonly diskId: string;
  /** True if the seat has never been used, so that an empty directory does not mean that data was lost. */
  readonly isNewServer: boolean;
}

export class RoomDirectory implements SessionMemory {
  readonly knewRoom: boolean;
  readonly lossReason = null;
  readonly #folder: string;
  readonly #room: RoomIdentity;
  readonly #locks: DirectoryLocks;
  #record: RoomRecord;
  readonly #lost: (reason: string) => void;
  #lastSid: number | null;

  /**
   * `lost` is called with a message for the user if the directory becomes unusable.
   *
   * @throws Error with a message for the user
   */
  constructor(folder: string, room: RoomIdentity, lost: (reason: string) => void) {
    this.#folder = folder;
    this.#room = room;
    this.#lost = lost;
    this.#locks = new DirectoryLocks(lost);
    withFolderErrors(folder, () => this.#locks.acquire(folder));
    try {
      const stored = this.#read();
      this.knewRoom = stored !== null;
      this.#record = stored?.record ?? emptyRoomRecord(room.servers);
      this.#lastSid = stored?.lastSid ?? null;
    } catch (error) {
      this.#locks.releaseAll();
      throw error;
    }
  }

  get record(): RoomRecord {
    return this.#record;
  }

  /** Always false, because the constructor rejects a directory with another key. */
  get knowsAnotherKey(): boolean {
    return false;
  }

  /** The seat that was last held with this directory. */
  get lastSid(): number | null {
    return this.#lastSid;
  }

  /** Whether this process may still write here. */
  get isOurs(): boolean {
    return this.#locks.holds(this.#folder);
  }

  update(change: (record: RoomRecord) => RoomRecord): Promise<RoomRecord> {
    const after = change(this.#record);
    if (after !== this.#record) {
      this.#record = after;
      try {
        this.#write();
      } catch (error) {
        this.#lost(explainFolderError(this.#folder, error).message);
      }
    }
    return Promise.resolve(after);
  }

  /** Returns the id of that server's disk, or null if it is not stored here. */
  diskId(sid: number): string | null {
    return this.#diskMark(sid)?.diskId ?? null;
  }

  /**
   * Creates the server's data directory if needed.
   *
   * @throws Error with a message for the user
   */
  openSeat(seat: ClaimedSeat): { dataDir: string; isNewServer: boolean } {
    return withFolderErrors(this.#folder, () => this.#openSeat(seat));
  }

  #openSeat({ sid, diskId, isNewServer }: ClaimedSeat): { dataDir: string; isNewServer: boolean } {
    const dataDir = this.#dataDir(sid);
    this.#locks.acquire(dataDir);
    const known = this.#diskMark(sid);
    if (known === null) {
      mkdirSync(join(dataDir, 'version-2'), { recursive: true });
      writeDurably(diskFile(dataDir), JSON.stringify({ diskId, isNewServer } satisfies DiskMark));
    }
    if (this.#lastSid !== sid) {
      this.#lastSid = sid;
      this.#write();
    }
    return { dataDir, isNewServer: known?.isNewServer ?? isNewServer };
  }

  /**
   * Deletes the server's data. Unlike a new server, it then does not vote until it has
   * synchronized.
   */
  wipeSeat(sid: number): void {
    const mark = this.#diskMark(sid);
    if (mark === null || !this.isOurs) return;
    const dataDir = this.#dataDir(sid);
    // Written first, so that a crash cannot leave an empty directory that is marked as new.
    writeDurably(diskFile(dataDir), JSON.stringify({ ...mark, isNewServer: false }));
    const folder = join(dataDir, 'version-2');
    for (const name of readdirSync(folder)) {
      if (name !== DISK_FILE) rmSync(join(folder, name), { recursive: true });
    }
  }

  close(): void {
    this.#locks.releaseAll();
  }

  #read(): { record: RoomRecord; lastSid: number | null } | null {
    const file = join(this.#folder, 'room.json');
    const text = readTextFileIfExists(file);
    if (text === null) return null;
    const stored = tryParseJson(text);
    const record = readRoomRecord(stored);
    if (!isStored(stored) || record === null) {
      throw new Error(`${file} is damaged, or from a newer version. Use another directory.`);
    }
    const { room, servers, keyMark } = this.#room;
    if (stored.room !== room) {
      throw new Error(
        `${this.#folder} belongs to another room (${stored.room}). Give each room a directory of its own.`,
      );
    }
    if (record.servers !== servers || readKeyFingerprint(stored) !== keyMark) {
      throw new Error(
        `${this.#folder} has this room with a different key or number of servers. Use the same link as the other members.`,
      );
    }
    return { record, lastSid: stored.lastSid };
  }

  #write(): void {
    const { room, keyMark } = this.#room;
    const stored = {
      format: FORMAT,
      room,
      keyMark,
      lastSid: this.#lastSid,
      ...toStoredRecord(this.#record),
    };
    writeDurably(join(this.#folder, 'room.json'), JSON.stringify(stored, null, 2));
  }

  #dataDir(sid: number): string {
    return join(this.#folder, `server-${sid}`);
  }

  #diskMark(sid: number): DiskMark | null {
    const text = readTextFileIfExists(diskFile(this.#dataDir(sid)));
    const mark = text === null ? null : tryParseJson(text);
    return isDiskMark(mark) ? mark : null;
  }
}

/** Runs `work`, and rewords a system error for the user. */
function withFolderErrors<T>(folder: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw explainFolderError(folder, error);
  }
}

/** The disk id is stored next to the data, so that deleting the data also deletes the id. */
const DISK_FILE = 'disk.json';
const diskFile = (dataDir: string): string => join(dataDir, 'version-2', DISK_FILE);

function isStored(value: unknown): value is { room: string; lastSid: number | null } {
  if (typeof value !== 'object' || value === null) return false;
  if (!('format' in value) || (value.format !== FORMAT && value.format !== 2)) return false;
  if (!('room' in value) || typeof value.room !== 'string' || !('lastSid' in value)) return false;
  return value.lastSid === null || typeof value.lastSid === 'number';
}

function isDiskMark(value: unknown): value is DiskMark {
  if (typeof value !== 'object' || value === null) return false;
  if (!('diskId' in value) || typeof value.diskId !== 'string') return false;
  return 'isNewServer' in value && typeof value.isNewServer === 'boolean';
}

/** Replaces the file atomically. */
function writeDurably(file: string, text: string): void {
  const temporary = `${file}.tmp`;
  const descriptor = openSync(temporary, 'w');
  try {
    // Unlike writeSync, this continues after a short write, so a nearly full disk fails instead of truncating the file.
    writeFileSync(descriptor, text);
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
  renameFileSync(temporary, file);
}
