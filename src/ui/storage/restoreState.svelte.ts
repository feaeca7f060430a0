/** The state of a restore: the files are unpacked and checked, and only then do they replace the present ones. */

import { proxy } from 'comlink';
import type { NamedBytes } from '../../inspect/data/dataFiles.ts';
import type { RestorePlan } from '../../inspect/data/restorePlan.ts';
import type { DirectoryAdmin } from '../../room/membership/admin.ts';
import type { LongWork } from '../scheduling/longWork.ts';
import { problemOf } from '../znodes/problemText.ts';
import { WorkState } from '../scheduling/work.svelte.ts';
import { OwnWorker } from '../scheduling/ownWorker.ts';
import type { StorageWorker } from './storageWorker.ts';

export class RestoreState {
  /** The directories found. If there are several, the user must choose one. */
  folders: readonly string[] = $state.raw([]);
  plan: RestorePlan | null = $state.raw(null);
  problem: string | null = $state(null);
  readonly work = new WorkState();
  readonly #makeWorker: () => Worker;
  #worker: OwnWorker<StorageWorker> | null = null;
  #replacing = false;

  constructor(makeWorker: () => Worker) {
    this.#makeWorker = makeWorker;
  }

  /** Cancels and resets everything. If files are being replaced, this only starts to undo that and keeps the state. */
  close(): void {
    this.work.cancel();
    if (this.#replacing) return;
    this.#worker?.end();
    this.#worker = null;
    this.folders = [];
    this.plan = null;
    this.problem = null;
  }

  /** Reads and checks files. `acceptedEpoch`: the server's own, which a restore must not lower. */
  async take(
    read: () => Promise<readonly NamedBytes[]>,
    acceptedEpoch: string | null,
  ): Promise<void> {
    this.close();
    const worker = new OwnWorker<StorageWorker>(this.#makeWorker);
    this.#worker = worker;
    await this.#attempt(async () => {
      const folders = await this.work.run('Unpacking', null, async ({ signal, progress }) =>
        worker.answer(worker.remote.receive([...(await read())], proxy(progress)), signal),
      );
      if (folders.length > 1) this.folders = folders;
      else await this.#check(worker, 0, acceptedEpoch);
    });
  }

  async choose(index: number, acceptedEpoch: string | null): Promise<void> {
    const worker = this.#worker;
    if (worker === null) return;
    this.plan = null;
    await this.#attempt(() => this.#check(worker, index, acceptedEpoch));
  }

  /** Resolves with the replaced files, or with null if nothing was replaced. */
  async carryOut(
    directory: DirectoryAdmin,
    thenStart: boolean,
  ): Promise<readonly NamedBytes[] | null> {
    const worker = this.#worker;
    if (worker === null) return null;
    const replaced: (readonly NamedBytes[])[] = [];
    this.#replacing = true;
    await this.#attempt(() =>
      this.work.run('Replacing the files', null, (work) =>
        directory.whileStopped(async (owner) => {
          replaced.push(await replace(worker, directory, owner, work));
        }, thenStart),
      ),
    );
    this.#replacing = false;
    return replaced[0] ?? null;
  }

  async #check(
    worker: OwnWorker<StorageWorker>,
    index: number,
    acceptedEpoch: string | null,
  ): Promise<void> {
    this.plan = await this.work.run('Checking every file', null, ({ signal }) =>
      worker.answer(worker.remote.plan(index, acceptedEpoch), signal),
    );
  }

  async #attempt(task: () => Promise<void>): Promise<void> {
    this.problem = await problemOf(task);
  }
}

/** Cancels by a message instead of ending the Worker, so that the Worker can undo its changes and report the result. */
async function replace(
  worker: OwnWorker<StorageWorker>,
  { databaseName, diskId }: DirectoryAdmin,
  owner: string,
  { signal, progress }: LongWork,
): Promise<readonly NamedBytes[]> {
  signal.throwIfAborted();
  signal.addEventListener('abort', () => void worker.remote.cancel());
  return worker.answer(worker.remote.restore(databaseName, diskId, owner, proxy(progress)));
}
