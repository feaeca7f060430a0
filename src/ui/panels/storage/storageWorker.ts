/** The Storage tab's Worker. It lists, zips, copies and restores data directories off the page's and the server's threads. */

import { expose } from 'comlink';
import {
  StoredDirectory,
  type StoredListing,
} from '../../../platform/browser/disk/storedDirectory.ts';
import { seedRoom } from '../../../platform/browser/seedRoom.ts';
import type { AdmissionSetting } from '../../../room/membership/seats/bindings.ts';
import type { RoomLink } from '../../../room/membership/invites/roomLink.ts';
import { WorkerClock } from '../../../platform/browser/worker/workerWorld.ts';
import {
  type FileSet,
  groupFilesByServer,
  type NamedBytes,
} from '../../../inspect/data/dataFiles.ts';
import { toApacheLayout } from '../../../inspect/data/directoryFiles.ts';
import { LEGACY_FORMAT_MESSAGE } from '../../../inspect/data/firstFormat.ts';
import {
  filesToWrite,
  type PreparedRestore,
  prepareRestore,
  type RestorePlan,
} from '../../../inspect/data/restorePlan.ts';
import { unpackDirectory } from '../../../inspect/data/unpackedFiles.ts';
import { zip } from '../../../inspect/data/zipArchive.ts';
import {
  copyRunningServers,
  type RunningDirectory,
} from '../../../inspect/runs/copyRunningServers.ts';
import { type Epoch, epoch, type Zxid } from '../../../core/wire/ids.ts';
import { type LabFile, toLabFile } from './labFile.ts';
import { inflateNatively } from './inflateNatively.ts';

/** Largest unpacked directory. A restore needs about twice this memory. */
const MAX_DIRECTORY_BYTES = 512 * 1024 * 1024;

type CountProgress = (doneCount: number, totalCount: number) => void;

export class StorageWorker {
  #sets: readonly FileSet[] = [];
  #prepared: PreparedRestore | null = null;
  #abort = new AbortController();

  list(databaseName: string): Promise<StoredListing> {
    return new StoredDirectory(databaseName).list();
  }

  /** Zips the directory in the layout that Apache ZooKeeper expects. */
  async zip(databaseName: string, sid: number, progress: CountProgress): Promise<Blob> {
    const read = await new StoredDirectory(databaseName).read((done, total) =>
      progress(done, 2 * total),
    );
    const files = toApacheLayout(read, sid);
    const totalBytes = files.reduce((sum, { bytes }) => sum + bytes.length, 0);
    const pieces = zip(files, (done) => progress(totalBytes + done, 2 * totalBytes));
    return new Blob([...pieces], { type: 'application/zip' });
  }

  /** See {@link copyRunningServers}. */
  async copyForLab(
    databases: readonly { readonly sid: number; readonly databaseName: string }[],
    participantCount: number,
    reported: Zxid,
  ): Promise<LabFile | null> {
    const directories = databases.map(({ sid, databaseName }): RunningDirectory => {
      const directory = new StoredDirectory(databaseName);
      return {
        sid,
        list: async () => (await directory.list()).files,
        read: (names) => directory.read(undefined, (name) => names.includes(name)),
      };
    });
    return toLabFile(await copyRunningServers(directories, participantCount, reported));
  }

  /** Returns the folder of each server found. @throws Error if a file cannot be unpacked */
  async unpack(files: readonly NamedBytes[], progress: CountProgress): Promise<readonly string[]> {
    this.#prepared = null;
    this.#sets = groupFilesByServer(
      await unpackDirectory(files, MAX_DIRECTORY_BYTES, inflateNatively, progress),
    );
    return this.#sets.map(({ folder }) => folder);
  }

  /** Checks what restoring these files would do. `acceptedEpoch` is the server's own; null if it has none. */
  async plan(index: number, acceptedEpoch: string | null): Promise<RestorePlan> {
    const set = this.#sets[index];
    if (set === undefined || (set.logs.length === 0 && set.snapshots.length === 0)) {
      const [old] = set?.old ?? [];
      if (old !== undefined) throw new Error(`${old.name}: ${LEGACY_FORMAT_MESSAGE}`);
      throw new Error(
        'Found no log.* and no snapshot.* file. Choose a zip of a data directory, or the files in its version-2 folder.',
      );
    }
    const prepared = await prepareRestore(set, epochOrNull(acceptedEpoch), new WorkerClock());
    this.#prepared = prepared.plan.refusal === null ? prepared : null;
    return prepared.plan;
  }

  /** Replaces the directory's files by the planned ones. Resolves with the replaced files. */
  async restore(
    databaseName: string,
    diskId: string,
    owner: string,
    progress: CountProgress,
  ): Promise<readonly NamedBytes[]> {
    const prepared = this.#prepared;
    if (prepared === null) throw new Error('There is nothing to restore.');
    this.#abort = new AbortController();
    const directory = new StoredDirectory(databaseName);
    const before = await directory.read();
    const { acceptedEpoch } = await directory.list();
    const files = filesToWrite(prepared, epochOrNull(acceptedEpoch));
    await directory.replace(files, diskId, owner, this.#abort.signal, progress);
    return before;
  }

  /**
   * Starts the room `link` with the newest data among these directories.
   * @throws Error with a message for the user if none has usable data
   */
  async copyToNewRoom(
    databaseNames: readonly string[],
    link: RoomLink,
    settings: AdmissionSetting,
  ): Promise<void> {
    let newest: PreparedRestore | null = null;
    let refusal: string | null = null;
    for (const name of databaseNames) {
      const [set] = groupFilesByServer(await new StoredDirectory(name).read());
      if (set === undefined) continue;
      const prepared = await prepareRestore(set, null, new WorkerClock());
      refusal ??= prepared.plan.refusal;
      if ((prepared.plan.started?.zxid ?? 0n) > (newest?.plan.started?.zxid ?? 0n))
        newest = prepared;
    }
    if (newest === null) throw new Error(refusal ?? 'This browser has no data of the room.');
    await seedRoom(link, filesToWrite(newest, null), settings);
  }

  /** Starts the room `link` with the planned files. */
  async restoreToNewRoom(link: RoomLink, settings: AdmissionSetting): Promise<void> {
    if (this.#prepared === null) throw new Error('There is nothing to restore.');
    await seedRoom(link, filesToWrite(this.#prepared, null), settings);
  }

  /** Cancels a running restore and rolls it back. */
  cancel(): void {
    this.#abort.abort();
  }
}

const epochOrNull = (text: string | null): Epoch | null =>
  text === null ? null : epoch(BigInt(text));

expose(new StorageWorker());
