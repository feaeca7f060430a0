/** Removes the snapshots, logs and old histories that a database no longer needs, on request and before the disk fills. */

import type { DataTree } from '../tree/dataTree.ts';
import type { LoaderContext } from './databaseLoader.ts';
import type { ExclusiveTasks } from './exclusiveTasks.ts';
import { purgeTxnLog, type PurgeProgress } from './purgeTxnLog.ts';
import { SpaceForecast } from './spaceForecast.ts';
import type { StorageDone, StorageResult } from './storageError.ts';

interface PurgedDatabase {
  tree(): DataTree;
  /** Size of the newest snapshot; 0 if there is none. */
  snapshotSizeBytes(): number;
  hasFailed(): boolean;
  failOnError<T>(result: StorageResult<T>): StorageResult<T>;
}

export class Purger {
  readonly #context: LoaderContext;
  readonly #exclusive: ExclusiveTasks;
  readonly #database: PurgedDatabase;
  readonly #forecast = new SpaceForecast();
  #isRoomCheckQueued = false;

  constructor(context: LoaderContext, exclusive: ExclusiveTasks, database: PurgedDatabase) {
    this.#context = context;
    this.#exclusive = exclusive;
    this.#database = database;
  }

  logged(sizeBytes: number): void {
    this.#forecast.logged(sizeBytes);
    if (this.#forecast.isCheckDue) this.keepRoom();
  }

  rolled(): void {
    this.#forecast.rolled();
    this.keepRoom();
  }

  /**
   * Keeps the newest `retainCount` (at least 3) snapshots and the logs they need, and removes the
   * rest, and then the old histories that are due. Passes the names of the removed files to `done`.
   *
   * Removing many files can take longer than `initLimit`, so other operations go first. The purge
   * then lists the files again, since a truncation may have changed which of them are needed.
   */
  purge(retainCount: number, done: StorageDone<readonly string[]>): void {
    const removed: string[] = [];
    const resume: StorageDone<PurgeProgress> = (purged) => {
      if (!purged.ok) return done(purged);
      for (const name of purged.value.removed) removed.push(name);
      if (purged.value.isComplete) this.#purgeKeptFolders({ ok: true, value: removed }, done);
      else this.#purgeUntilContended(retainCount, resume);
    };
    this.#purgeUntilContended(retainCount, resume);
  }

  #purgeKeptFolders<T>(result: StorageResult<T>, done: StorageDone<T>): void {
    const { keeper } = this.#context;
    if (keeper === null) return done(result);
    this.#exclusive.runFor(done, (finish) => this.makeRoom(() => finish(result)));
  }

  /** Call after each new snapshot. */
  noteCompression(): void {
    if (this.#context.options.gzipSnapshots)
      this.#forecast.compressed(this.#database.snapshotSizeBytes(), this.#database.tree());
  }

  /** Call it in an exclusive task, so that no folder is being filled. */
  makeRoom(done: () => void): void {
    const { keeper } = this.#context;
    if (keeper === null) return done();
    keeper.purge(
      this.#forecast.estimate(this.#database.snapshotSizeBytes(), this.#database.tree()),
      done,
    );
  }

  /** Purges old histories before they fill the disk, which can happen long before the next periodic purge. */
  keepRoom(): void {
    const { keeper, options } = this.#context;
    if (keeper === null || options.purgeIntervalHours === 0 || this.#isRoomCheckQueued) return;
    this.#isRoomCheckQueued = true;
    this.#exclusive.run((release) => {
      this.#isRoomCheckQueued = false;
      if (this.#database.hasFailed()) return release();
      this.makeRoom(release);
    });
  }

  #purgeUntilContended(retainCount: number, done: StorageDone<PurgeProgress>): void {
    const { disk, probe } = this.#context;
    const shouldStop = (): boolean => this.#exclusive.isContended;
    this.#exclusive.runFor(done, (finish) => {
      purgeTxnLog(disk, retainCount, shouldStop, (purged) => {
        if (purged.ok && purged.value.removed.length > 0 && probe.watches('storage')) {
          probe.emit({ topic: 'storage', type: 'purged', removed: purged.value.removed });
        }
        finish(this.#database.failOnError(purged));
      });
    });
  }
}
