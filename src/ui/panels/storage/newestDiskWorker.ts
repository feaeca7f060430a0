/** Chooses the newest of a browser's disks of a room, for Download and for a new room. It loads each, so it is a Worker. */

import { expose } from 'comlink';
import type { Zxid } from '../../../core/wire/ids.ts';
import { groupFilesByServer, type NamedBytes } from '../../../inspect/data/dataFiles.ts';
import { prepareRestore } from '../../../inspect/data/restorePlan.ts';
import { StoredDirectory } from '../../../platform/browser/disk/storedDirectory.ts';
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
  /** Its last transaction. */
  readonly zxid: Zxid;
}

export interface DiskChoice {
  /** Null if no disk has usable data. */
  readonly newest: NewestDisk | null;
  /** The disks that could not be compared, because they are damaged or a server would not start on them. */
  readonly unusableSids: readonly number[];
}

/** The first disk wins a tie. `refusal` says why one of them is unusable. */
async function loadNewest(disks: readonly Disk[]) {
  let newest: (NewestDisk & { readonly files: readonly NamedBytes[] }) | null = null;
  let refusal: string | null = null;
  const unusableSids: number[] = [];
  for (const { sid, databaseName } of disks) {
    const [set] = groupFilesByServer(await new StoredDirectory(databaseName).read());
    if (set === undefined) continue;
    const { plan, files } = await prepareRestore(set, new WorkerClock());
    refusal ??= plan.refusal;
    if (plan.started === null) unusableSids.push(sid);
    if (plan.started !== null && plan.started.zxid > (newest?.zxid ?? 0n))
      newest = { sid, zxid: plan.started.zxid, files };
  }
  return { newest, refusal, unusableSids };
}

export class NewestDiskWorker {
  async find(disks: readonly Disk[]): Promise<DiskChoice> {
    const { newest, unusableSids } = await loadNewest(disks);
    return { newest: newest && { sid: newest.sid, zxid: newest.zxid }, unusableSids };
  }

  /** Starts the room `link` with the newest data. @throws Error with a message for the user if none is usable */
  async copyToNewRoom(
    disks: readonly Disk[],
    link: RoomLink,
    settings: AdmissionSetting,
  ): Promise<void> {
    const { newest, refusal } = await loadNewest(disks);
    if (newest === null) throw new Error(refusal ?? 'This browser has no data of the room.');
    await seedRoom(link, newest.files, settings);
  }
}

expose(new NewestDiskWorker());
