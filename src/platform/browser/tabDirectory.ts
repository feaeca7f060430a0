/** A tab's data directory in IndexedDB: who owns it, whether it still exists, and the part of the `Admin` port that manages it. */

import type { SeatedMember } from '../../room/member/seatedMember.ts';
import type { DirectoryAdmin, SnapshotAnswer } from '../../room/membership/admin.ts';
import type { ClaimedSeat } from '../../room/membership/seats/claimSeat.ts';
import { newId } from '../../room/membership/signalling/signalling.ts';
import { watchForDeletion } from './deletionWatch.ts';
import {
  completed,
  createDurableStore,
  diskDatabaseName,
  type DiskMeta,
  META_KEY,
  parseDiskMeta,
  readDiskOwner,
} from './disk/diskRecords.ts';
import { StoredDirectory } from './disk/storedDirectory.ts';
import type { ServerWorker } from './serverWorker.ts';
import type { ServerStartOptions } from './worker/workerMessages.ts';

export class TabDirectory implements DirectoryAdmin {
  readonly databaseName: string;
  readonly #seat: ClaimedSeat;
  readonly #member: SeatedMember;
  readonly #worker: ServerWorker;
  /** The owner ids that this tab has used since the last start. Any other id means that another tab took over the disk. */
  #owners: string[] = [];
  #isDeleted = false;
  /** Null from a start until the server has opened its disk. */
  #stopDeletionWatch: (() => void) | null = null;
  /** The snapshot that is being written. */
  #snapshot: Promise<SnapshotAnswer> | null = null;

  constructor(seat: ClaimedSeat, member: SeatedMember, worker: ServerWorker) {
    this.databaseName = diskDatabaseName(member.parts.link.room, seat.sid);
    this.#seat = seat;
    this.#member = member;
    this.#worker = worker;
  }

  /** Whether the browser has deleted it since the last start. */
  get isDeleted(): boolean {
    return this.#isDeleted;
  }

  /** Whether the server has stopped because the browser cannot read a part of it. */
  get isUnreadable(): boolean {
    return this.#worker.hasUnreadableData && this.#member.run.hasFailed;
  }

  /** Whether no other tab has opened it since the last start. */
  async isOurs(): Promise<boolean> {
    const owner = await readDiskOwner(this.databaseName);
    return typeof owner === 'string' && this.#owners.includes(owner);
  }

  /** Returns what the Worker needs to open it for a new run. */
  acquire(): Pick<ServerStartOptions, 'databaseName' | 'disk' | 'owner'> {
    const { diskId, history } = this.#seat;
    this.#owners = [];
    const owner = this.#addOwner();
    // The Worker recreates a deleted disk, so reset the deletion watch.
    this.#stopDeletionWatch?.();
    this.#stopDeletionWatch = null;
    if (this.#isDeleted) void this.#member.parts.session.seating.restoreRecord();
    this.#isDeleted = false;
    // If the browser has deleted the disk since, the server must not vote until a leader has synchronised it.
    return { databaseName: this.databaseName, disk: { diskId, history, trustEmpty: false }, owner };
  }

  /** Call once the server has opened it. */
  opened(): void {
    this.#stopDeletionWatch ??= watchForDeletion(this.databaseName, this.#worker.clock, () => {
      this.#isDeleted = true;
      // A clean shutdown would wait for the disk.
      if (this.#member.run.running) this.#worker.fault({ type: 'crash' });
      this.#member.changed();
    });
  }

  takeSnapshot(): Promise<SnapshotAnswer> {
    return (this.#snapshot ??= new Promise((resolve) =>
      this.#worker.takeSnapshot((answer) => {
        this.#snapshot = null;
        resolve(answer);
      }),
    ));
  }

  cancelSnapshot(): void {
    this.#worker.cancelSnapshot();
  }

  downloaded(): Promise<void> {
    return this.#member.releaseNewerData();
  }

  start(): void {
    this.#member.run.start();
  }

  /** See `SeatPlatform.wipe`. */
  async wipe(): Promise<void> {
    const { databaseName } = this;
    const { diskId } = this.#seat;
    const owner = this.#addOwner();
    await createDurableStore(databaseName)('readwrite', (records) => {
      const meta = records.get(META_KEY);
      meta.onsuccess = () => {
        const known = parseDiskMeta(meta.result);
        if (known?.diskId !== diskId) return;
        records.put({ ...known, trustEmpty: false } satisfies DiskMeta, META_KEY);
      };
      return completed(records.transaction);
    });
    await new StoredDirectory(databaseName).replace([], diskId, owner);
  }

  #addOwner(): string {
    const owner = newId(this.#member.parts.random);
    this.#owners.push(owner);
    return owner;
  }
}
