/** The state of the Storage tab: a listing of this server's data directory, and the actions on it. */

import { proxy } from 'comlink';
import { errorMessage } from '../../../core/base/errors.ts';
import { zxidToString } from '../../../core/wire/ids.ts';
import { MAX_RESTORE_BYTES } from '../../../inspect/data/backupFiles.ts';
import { otherDatabaseName } from '../../../platform/browser/disk/diskRecords.ts';
import type { OldHistory } from '../../../platform/browser/disk/oldHistories.ts';
import type { StoredListing } from '../../../platform/browser/disk/storedDirectory.ts';
import type { Admin } from '../../../room/membership/admin.ts';
import type { LongWork } from '../../base/scheduling/longWork.ts';
import { OwnWorker } from '../../base/scheduling/ownWorker.ts';
import { pollDirectory } from '../../base/scheduling/pollDirectory.ts';
import { isCancelled, WorkState } from '../../base/scheduling/work.svelte.ts';
import { saveFile } from '../../base/util/saveFile.ts';
import { sizeText } from '../../base/util/sizeText.ts';
import { committedZxid } from './committedZxid.ts';
import { describeContents, describeRefusal, describeSource } from './downloadSource.ts';
import type { LabFile } from './labFile.ts';
import { makeNewestDiskWorker } from './makeStorageWorker.ts';
import type { DiskChoice, NewestDiskWorker } from './newestDiskWorker.ts';
import { openRoomLike } from './openSeededRoom.ts';
import type { StorageWorker, ZippedDirectory } from './storageWorker.ts';
import { sumBytes } from './storedFiles.ts';

/** A copy for the lab fails if a server purges the files it needs in the meantime. */
const MAX_COPY_ATTEMPTS = 3;

export class StorageState {
  listing: StoredListing | null = $state.raw(null);
  listingError: string | null = $state(null);
  /** The site's storage quota, or null if the browser does not report it. */
  quotaBytes: number | null = $state(null);
  /** The result of the last action. */
  message: string | null = $state(null);
  /** Whether the last action was a download that skipped this server's disk as damaged. */
  hasSkippedOwnDisk = $state(false);
  /**
   * Why Restore will refuse the zip that the last action saved, or null. `message` includes this
   * text too.
   */
  refusal: string | null = $state(null);
  error: string | null = $state(null);
  readonly work = new WorkState();
  readonly server: Admin;
  readonly makeWorker: () => Worker;
  readonly #lister: OwnWorker<StorageWorker>;

  constructor(server: Admin, makeWorker: () => Worker) {
    this.server = server;
    this.makeWorker = makeWorker;
    this.#lister = new OwnWorker(makeWorker);
  }

  /** Keeps the listing up to date until the returned function is called. */
  poll(): () => void {
    return pollDirectory(() => this.#refresh());
  }

  close(): void {
    this.work.cancel();
    this.#lister.end();
  }

  async takeSnapshot(): Promise<void> {
    const { directory } = this.server;
    await this.#run('Writing a snapshot', async ({ signal }) => {
      signal.addEventListener('abort', () => directory.cancelSnapshot());
      const result = await directory.takeSnapshot();
      if (result.kind === 'refused') throw new Error(result.reason);
      return result.kind === 'taken'
        ? `Wrote ${result.file} (${sizeText(result.sizeBytes)}).`
        : 'The snapshot was abandoned. Nothing was written.';
    });
  }

  /** Saves the newest usable disk of `sids` in this browser, or else this server's. */
  async download(sids: readonly number[] = []): Promise<void> {
    await this.#run('Creating a zip', async ({ signal, progress }) => {
      const status = this.server.status();
      const own = { ...status, sid: Number(status.sid) };
      const choice = await this.#findNewest(sids, signal);
      const { sid, zxid } = choice.newest ?? own;
      const databaseName = this.#databaseOf(sid);
      const worker = new OwnWorker<StorageWorker>(this.makeWorker);
      try {
        const { files } = await worker.answer(worker.remote.list(databaseName), signal);
        // If the files are too large for Restore, take a snapshot first. Otherwise the newest
        // snapshot may be older than the whole log.
        if (sid === own.sid && sumBytes(files) > MAX_RESTORE_BYTES && this.server.status().serving)
          await this.server.directory.takeSnapshot();
        const zip = (isSnapshotOnly: boolean): Promise<ZippedDirectory> =>
          worker.answer(
            worker.remote.zip(databaseName, sid, proxy(progress), { isSnapshotOnly }),
            signal,
          );
        const zipped = await (sid === own.sid ? this.#zipOwn(zip) : zip(false));
        const { blob } = zipped;
        const name = `server-${sid}-${zxidToString(zxid)}.zip`;
        saveFile(name, blob);
        if (sid === own.sid) await this.server.directory.downloaded?.();
        this.hasSkippedOwnDisk = sid !== own.sid && choice.unusableSids.includes(own.sid);
        this.refusal = describeRefusal(zipped);
        return [
          `Saved ${name} (${sizeText(blob.size)}).`,
          ...describeSource(choice, own, this.server.members()),
          ...describeContents(zipped),
        ].join(' ');
      } finally {
        worker.end();
      }
    });
  }

  /**
   * Zips this server's files. If they are damaged or unreadable and the server is serving, zips a
   * new snapshot instead. The server has the whole tree in memory, so that snapshot needs none of
   * the old files.
   */
  async #zipOwn(
    zip: (isSnapshotOnly: boolean) => Promise<ZippedDirectory>,
  ): Promise<ZippedDirectory> {
    const whole = zip(false);
    const isDamaged = await whole.then(
      (zipped) => zipped.isDamaged,
      (error: unknown) => !isCancelled(error),
    );
    if (!isDamaged || !this.server.status().serving) return whole;
    return (await this.server.directory.takeSnapshot()).kind === 'taken' ? zip(true) : whole;
  }

  #databaseOf(sid: number): string {
    return otherDatabaseName(this.server.directory.databaseName, sid);
  }

  async #findNewest(sids: readonly number[], signal: AbortSignal): Promise<DiskChoice> {
    if (sids.length === 0) return { newest: null, unusableSids: [] };
    const disks = sids.map((sid) => ({ sid, databaseName: this.#databaseOf(sid) }));
    const worker = new OwnWorker<NewestDiskWorker>(makeNewestDiskWorker);
    try {
      return await worker.answer(worker.remote.find(disks), signal);
    } finally {
      worker.end();
    }
  }

  /** Opens the history as a new room in this tab. This room's data stays as it is. */
  async openHistory(history: OldHistory): Promise<void> {
    await this.#run('Opening a new room', async ({ signal }) => {
      const worker = new OwnWorker<StorageWorker>(this.makeWorker);
      try {
        await worker.answer(worker.remote.planHistory(history), signal);
        await openRoomLike(this.server, await this.server.control(), (link, settings) =>
          worker.answer(worker.remote.restoreToNewRoom(link, settings), signal),
        );
        return 'Opening the new room…';
      } finally {
        worker.end();
      }
    });
  }

  /** Copies the data of every voting server whose disk is in this browser. */
  async copyForLab(): Promise<LabFile> {
    const worker = new OwnWorker<StorageWorker>(this.makeWorker);
    const { directory, voterCount } = this.server;
    try {
      for (let attempt = 0; attempt < MAX_COPY_ATTEMPTS; attempt++) {
        const members = this.server.members();
        const databases = members
          .filter(({ kind }) => kind === 'participant')
          // Renumber the voters. The lab numbers them from 1 without gaps, but a reconfigured room
          // may have other ids.
          .map((member, index) => ({ ...member, labSid: index + 1 }))
          .filter(({ disk }) => disk === 'here')
          .map(({ sid, labSid }) => ({
            sid: labSid,
            databaseName: otherDatabaseName(directory.databaseName, Number(sid)),
          }));
        const copying = worker.remote.copyForLab(databases, voterCount, committedZxid(members));
        const file = await worker.answer(copying);
        if (file !== null) return file;
      }
    } finally {
      worker.end();
    }
    throw new Error('A server is synchronizing with the leader. Try again in a moment.');
  }

  async #refresh(): Promise<void> {
    const { databaseName } = this.server.directory;
    try {
      this.listing = await this.#lister.answer(this.#lister.remote.list(databaseName));
      this.quotaBytes = await estimateQuota();
      this.listingError = null;
    } catch (error) {
      this.listingError = errorMessage(error);
    }
  }

  /** `task` resolves to the message for the user. */
  async #run(label: string, task: (work: LongWork) => Promise<string>): Promise<void> {
    this.message = null;
    this.error = null;
    this.hasSkippedOwnDisk = false;
    this.refusal = null;
    try {
      this.message = await this.work.run(label, null, task);
    } catch (error) {
      if (isCancelled(error)) this.message = 'Cancelled. Nothing was changed.';
      else this.error = errorMessage(error);
    }
    await this.#refresh();
  }
}

async function estimateQuota(): Promise<number | null> {
  // `navigator.storage` is missing outside a secure context, although its type says otherwise.
  const { storage } = navigator as { storage?: StorageManager };
  if (storage === undefined || !('estimate' in storage)) return null;
  return (await storage.estimate()).quota ?? null;
}
