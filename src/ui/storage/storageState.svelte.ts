/** The state of the storage view: the files in this tab's data directory, always current, and the actions on them. */

import { proxy } from 'comlink';
import { errorMessage } from '../../core/base/errors.ts';
import { otherDatabaseName } from '../../platform/browser/disk/diskRecords.ts';
import type { StoredListing } from '../../platform/browser/disk/storedDirectory.ts';
import type { NamedBytes } from '../../inspect/data/dataFiles.ts';
import type { Admin, SnapshotAnswer } from '../../room/membership/admin.ts';
import { zxidToString } from '../../core/wire/ids.ts';
import { sizeText } from '../util/sizeText.ts';
import { saveFile } from '../util/saveFile.ts';
import { isCancelled, WorkState } from '../scheduling/work.svelte.ts';
import { OwnWorker } from '../scheduling/ownWorker.ts';
import { pacedLooks } from '../scheduling/pacedLooks.ts';
import { committedZxid } from './committedZxid.ts';
import type { LabFile } from './labFile.ts';
import type { StorageWorker } from './storageWorker.ts';

export interface Space {
  readonly usedBytes: number;
  readonly quotaBytes: number;
}

/** Attempts to copy all directories before one of them drops what was committed at the start. */
const MAX_COPIES_COUNT = 3;

export class StorageState {
  listing: StoredListing | null = $state.raw(null);
  /** The storage that the whole site uses and may use; null if the browser does not report it. */
  space: Space | null = $state.raw(null);
  /** The result of the last action. */
  outcome: string | null = $state(null);
  problem: string | null = $state(null);
  /** Why the directory could not be read the last time. */
  listProblem: string | null = $state(null);
  /** The files that the last restore has replaced. */
  replaced: readonly NamedBytes[] | null = $state.raw(null);
  readonly work = new WorkState();
  readonly server: Admin;
  readonly makeWorker: () => Worker;
  readonly #lister: OwnWorker<StorageWorker>;

  constructor(server: Admin, makeWorker: () => Worker) {
    this.server = server;
    this.makeWorker = makeWorker;
    this.#lister = new OwnWorker(makeWorker);
  }

  /** Reads the directory repeatedly. Returns a function that stops it. */
  watch(): () => void {
    const stop = pacedLooks(() => this.refresh());
    return () => {
      stop();
      this.work.cancel();
      this.#lister.end();
    };
  }

  async refresh(): Promise<void> {
    const { databaseName } = this.server.directory;
    try {
      this.listing = await this.#lister.answer(this.#lister.remote.list(databaseName));
      this.space = await spaceOfSite();
      this.listProblem = null;
    } catch (error) {
      this.listProblem = errorMessage(error);
    }
  }

  async takeSnapshot(): Promise<void> {
    const { directory } = this.server;
    await this.#act('Writing a snapshot', async (signal) => {
      signal.addEventListener('abort', () => directory.cancelSnapshot());
      const answer = await directory.takeSnapshot();
      if (answer.kind === 'refused') throw new Error(answer.reason);
      return snapshotText(answer);
    });
  }

  async download(): Promise<void> {
    const { directory } = this.server;
    const { sid, zxid } = this.server.status();
    await this.#act('Packing the directory', async (signal, progress) => {
      const packer = new OwnWorker<StorageWorker>(this.makeWorker);
      try {
        const packing = packer.remote.pack(directory.databaseName, Number(sid), proxy(progress));
        const blob = await packer.answer(packing, signal);
        const name = `server-${sid}-${zxidToString(zxid)}.zip`;
        saveFile(name, blob);
        return `${name} holds myid and version-2, ${sizeText(blob.size)}: unpack it, and it is a dataDir of Apache ZooKeeper.`;
      } finally {
        packer.end();
      }
    });
  }

  /** Copies the data of all servers of the room that have theirs in this browser. */
  async takeForLab(): Promise<LabFile> {
    const copier = new OwnWorker<StorageWorker>(this.makeWorker);
    const { directory, voterCount } = this.server;
    try {
      for (let tries = 0; tries < MAX_COPIES_COUNT; tries++) {
        const members = this.server.members();
        const own = members.filter(({ kind, disk }) => kind === 'participant' && disk === 'here');
        const databases = own.map(({ sid }) => ({
          sid: Number(sid),
          databaseName: otherDatabaseName(directory.databaseName, Number(sid)),
        }));
        const copying = copier.remote.takeForLab(databases, voterCount, committedZxid(members));
        const taken = await copier.answer(copying);
        if (taken !== null) return taken;
      }
    } finally {
      copier.end();
    }
    throw new Error('A server is taking over another history. Try again in a moment.');
  }

  /** Called by the dialog after a restore. `replaced` are the files from before it. */
  restored(replaced: readonly NamedBytes[], isStarting: boolean): void {
    this.replaced = replaced;
    this.problem = null;
    this.outcome = isStarting
      ? 'The directory is restored, and the server starts on it.'
      : 'The directory is restored. The server is left stopped until you start it.';
    void this.refresh();
  }

  async #act(
    label: string,
    task: (
      signal: AbortSignal,
      progress: (doneCount: number, totalCount: number) => void,
    ) => Promise<string>,
  ): Promise<void> {
    this.outcome = null;
    this.problem = null;
    try {
      this.outcome = await this.work.run(label, null, ({ signal, progress }) =>
        task(signal, progress),
      );
    } catch (error) {
      if (isCancelled(error)) this.outcome = 'Cancelled. Nothing was changed.';
      else this.problem = errorMessage(error);
    }
    await this.refresh();
  }
}

function snapshotText(answer: Exclude<SnapshotAnswer, { kind: 'refused' }>): string {
  return answer.kind === 'taken'
    ? `${answer.file} is written: ${sizeText(answer.sizeBytes)}.`
    : 'The snapshot was given up. Nothing was written.';
}

/** Null outside a secure context, where `navigator.storage` is missing although its type says otherwise. */
async function spaceOfSite(): Promise<Space | null> {
  const { storage } = navigator as { storage?: StorageManager };
  if (storage === undefined || !('estimate' in storage)) return null;
  const { usage, quota } = await storage.estimate();
  return usage === undefined || quota === undefined
    ? null
    : { usedBytes: usage, quotaBytes: quota };
}
