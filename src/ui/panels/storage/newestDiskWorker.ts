/**
 * Chooses the newest of a browser's disks of a room, for Download and for a new room. Runs in a
 * Worker, because it loads every disk.
 */

import { expose } from 'comlink';
import type { Zxid } from '../../../core/wire/ids.ts';
import { fileSet } from '../../../inspect/data/dataFiles.ts';
import { type PreparedRestore, prepareRestore } from '../../../inspect/data/restorePlan.ts';
import {
  StoredDirectory,
  UnreadableDirectoryError,
} from '../../../platform/browser/disk/storedDirectory.ts';
import { seedRoom } from '../../../platform/browser/seedRoom.ts';
import { WorkerClock } from '../../../platform/browser/worker/workerWorld.ts';
import type { RoomLink } from '../../../room/membership/invites/roomLink.ts';
import type { AdmissionSetting } from '../../../room/membership/seats/bindings.ts';

interface Disk {
  readonly sid: number;
  readonly databaseName: string;
}

interface NewestDisk {
  readonly sid: number;
  /** The zxid of the disk's last transaction. */
  readonly zxid: Zxid;
}

export interface DiskChoice {
  /** Null if no disk has usable data. */
  readonly newest: NewestDisk | null;
  /** The disks that could not be compared, because they are damaged or a server would not start on them. */
  readonly unusableSids: readonly number[];
}

/**
 * Returns null if the browser has lost a part of the disk. Other failures may be temporary, so they
 * are thrown instead of skipping the disk.
 */
async function load({ databaseName }: Disk): Promise<PreparedRestore | null> {
  try {
    const files = await new StoredDirectory(databaseName).read();
    return await prepareRestore(fileSet('', files), new WorkerClock());
  } catch (error) {
    if (error instanceof UnreadableDirectoryError) return null;
    throw error;
  }
}

export class NewestDiskWorker {
  /** The first disk wins a tie. */
  async find(disks: readonly Disk[]): Promise<DiskChoice> {
    let newest: NewestDisk | null = null;
    const unusableSids: number[] = [];
    for (const disk of disks) {
      const started = (await load(disk))?.plan.started ?? null;
      if (started === null) unusableSids.push(disk.sid);
      else if (started.zxid > (newest?.zxid ?? 0n)) newest = { sid: disk.sid, zxid: started.zxid };
    }
    return { newest, unusableSids };
  }

  /** Starts the room `link` with the data of `disk`. @throws Error with a message for the user if it is unusable */
  async copyToNewRoom(disk: Disk, link: RoomLink, settings: AdmissionSetting): Promise<void> {
    const loaded = await load(disk);
    if (loaded === null || loaded.plan.started === null)
      throw new Error(`Server ${disk.sid}’s disk has changed. Try again.`);
    await seedRoom(link, loaded.files, settings);
  }
}

expose(new NewestDiskWorker());
