/**
 * The `Disk` port on a ZooKeeper data directory: snapshots and epochs are in `dataDir/version-2`,
 * transaction logs in `dataLogDir/version-2`. It does not interpret the contents of files.
 */

import {
  accessSync,
  constants,
  existsSync,
  mkdirSync,
  readdirSync,
  realpathSync,
  rmSync,
} from 'node:fs';
import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Disk, DiskCallback, FileEntry, KeptFolders } from '../../core/ports/disk.ts';
import { INITIALIZE_FILE } from '../../core/storage/dataDirectory.ts';
import { AppendedFiles, type AppendOptions } from './appendedFiles.ts';
import { DiskQueue, HarmlessFailure } from './diskQueue.ts';
import { isDiskFull } from './errorCode.ts';
import { KeptDirectories } from './keptDirectories.ts';
import { adviseOnSpace, VERSION_FOLDER } from './keptSurvey.ts';
import { listFolder, readRange } from './readFiles.ts';
import { setImmediate } from './realTimers.ts';
import { replaceFile, temporaryName, truncateFile } from './rewriteFile.ts';
import { checkLinks } from './symbolicLinks.ts';
import { syncFolder } from './syncFolder.ts';

/**
 * Larger files are replaced concurrently with other operations. A smaller one takes about as long
 * as a flush.
 */
const LARGE_FILE_BYTES = 1024 * 1024;
/** ZooKeeper's default for `fsync.warningthresholdms`. */
const SLOW_FLUSH_MS = 1_000;
/** Matches only snapshots, because startup needs `currentEpoch.tmp`. */
const UNFINISHED_SNAPSHOT = /^snapshot\..*\.tmp$/;

export interface FileDiskOptions extends AppendOptions {
  readonly dataDir: string;
  /** Folder for `log.*`. The same as `dataDir` unless logs have their own device. */
  readonly dataLogDir: string;
  /** Gets a warning for each slow flush, and for each dangling link to an obsolete file. */
  readonly warn?: (message: string) => void;
}

/** An I/O error breaks the disk, so every later operation fails with it. */
const reportedByNextOperation = (): void => {};

export class FileDisk implements Disk {
  readonly prefersLargeGroups = true;
  readonly #options: FileDiskOptions;
  readonly #dataFolder: string;
  readonly #logFolder: string;
  readonly #kept: KeptDirectories;
  readonly #appended: AppendedFiles;
  readonly #queue: DiskQueue;

  /** Creates missing folders. Throws if that is not allowed, or if the link to a needed file dangles. */
  constructor(options: FileDiskOptions) {
    this.#options = options;
    this.#dataFolder = join(options.dataDir, VERSION_FOLDER);
    const logFolder = join(options.dataLogDir, VERSION_FOLDER);
    mkdirSync(this.#dataFolder, { recursive: true });
    mkdirSync(logFolder, { recursive: true });
    const isShared = realpathSync.native(logFolder) === realpathSync.native(this.#dataFolder);
    this.#logFolder = isShared ? this.#dataFolder : logFolder;
    accessSync(this.#dataFolder, constants.R_OK | constants.W_OK);
    accessSync(this.#logFolder, constants.R_OK | constants.W_OK);
    for (const warning of checkLinks([...new Set([this.#dataFolder, this.#logFolder])]))
      options.warn?.(warning);
    this.#kept = new KeptDirectories(this.#dataFolder, this.#logFolder);
    this.#appended = new AppendedFiles(options, (name) => this.#path(name));
    this.#queue = new DiskQueue(() => adviseOnSpace([options.dataDir, options.dataLogDir]));
    this.#removeUnfinishedSnapshots();
  }

  list(done: DiskCallback<readonly FileEntry[]>): void {
    this.#queue.enqueue('', done, async () => {
      this.#appended.writePending();
      const replacing = new Map(this.#queue.replacing);
      const excluded = new Set(
        [...replacing.keys()].flatMap((name) => [name, temporaryName(name)]),
      );
      const folders = new Set([this.#dataFolder, this.#logFolder]);
      const lists = await Promise.all(
        [...folders].map((folder) =>
          listFolder(folder, excluded, (name) => this.#appended.writtenBytes(name)),
        ),
      );
      const files = lists.flat().filter(({ name }) => name !== INITIALIZE_FILE);
      const isNew = this.#initializePaths().some((path) => existsSync(path));
      return [
        ...files,
        ...(isNew ? [{ name: INITIALIZE_FILE, sizeBytes: 0 }] : []),
        ...[...replacing].map(([name, { sizeBytes }]) => ({ name, sizeBytes })),
      ];
    });
  }

  read(name: string, offset: number, length: number, done: DiskCallback<Uint8Array>): void {
    this.#queue.enqueueRead(name, done, async () => {
      this.#appended.writePending();
      return readRange(this.#path(name), offset, length, this.#appended.writtenBytes(name));
    });
  }

  append(name: string, bytes: Uint8Array): void {
    this.#queue.enqueueAppend(name, () => this.#appended.append(name, bytes));
  }

  flush(done: DiskCallback<void>): void {
    this.#queue.enqueue('', done, async () => {
      // Socket writes were scheduled earlier for the end of this event loop turn, so messages that
      // other servers are waiting for go out before the flush.
      await endOfTurn();
      const startMs = performance.now();
      await this.#appended.flush();
      const tookMs = Math.round(performance.now() - startMs);
      if (tookMs > SLOW_FLUSH_MS)
        this.#options.warn?.(`Flushing the transaction log took ${tookMs} ms`);
    });
  }

  truncate(name: string, sizeBytes: number, done: DiskCallback<void>): void {
    this.#queue.enqueue(name, done, async () => {
      this.#appended.writePending();
      this.#appended.close(name);
      await truncateFile(this.#path(name), sizeBytes);
    });
  }

  replace(name: string, chunks: readonly Uint8Array[], done: DiskCallback<void>): void {
    const sizeBytes = chunks.reduce((sum, chunk) => sum + chunk.length, 0);
    const write = (): Promise<void> => this.#replace(name, chunks);
    if (sizeBytes <= LARGE_FILE_BYTES) this.#queue.enqueue(name, done, write);
    else this.#queue.enqueueReplace(name, sizeBytes, done, write);
  }

  remove(name: string, done: DiskCallback<void>): void {
    this.#queue.enqueue(name, done, async () => {
      if (name === INITIALIZE_FILE) return this.#removeInitializeFiles();
      this.#appended.close(name);
      await rm(this.#path(name), { force: true });
      await this.#syncFolder(name);
    });
  }

  readonly kept: KeptFolders = {
    list: (done) => this.#enqueueKept(done, () => this.#kept.list()),
    listInTheWay: (needed, done) => this.#enqueueKept(done, () => this.#kept.listInTheWay(needed)),
    change: (change, done) => {
      // The file must be complete and durable under its old name first.
      if ('name' in change) {
        this.#queue.enqueue(change.name, reportedByNextOperation, async () => {
          this.#appended.writePending();
          await this.#appended.sync();
          if (change.kind === 'move') this.#appended.close(change.name);
        });
      }
      this.#enqueueKept(done, () => this.#kept.change(change));
    },
  };

  /** Closes the files once all operations have completed. */
  close(): Promise<void> {
    return new Promise((resolve) => {
      this.#queue.afterAll(() => {
        this.#appended.closeAll();
        resolve();
      });
    });
  }

  /** Deletes partial snapshots left by a crash. Nothing else would read or purge them. */
  #removeUnfinishedSnapshots(): void {
    for (const name of readdirSync(this.#dataFolder)) {
      if (UNFINISHED_SNAPSHOT.test(name)) rmSync(join(this.#dataFolder, name));
    }
  }

  /** `zkServer-initialize.sh` puts it beside `myid`, ZooKeeper looks in `dataLogDir`, and earlier releases in `version-2`. */
  #initializePaths(): readonly string[] {
    const { dataDir, dataLogDir } = this.#options;
    const folders = [dataDir, dataLogDir, this.#dataFolder, this.#logFolder];
    return folders.map((folder) => join(folder, INITIALIZE_FILE));
  }

  async #removeInitializeFiles(): Promise<void> {
    for (const path of this.#initializePaths()) {
      if (!existsSync(path)) continue;
      await rm(path);
      await syncFolder(dirname(path));
    }
  }

  #path(name: string): string {
    return join(name.startsWith('log.') ? this.#logFolder : this.#dataFolder, name);
  }

  /** A failure in a kept folder says nothing about the server's own files. */
  #enqueueKept<T>(done: DiskCallback<T>, run: () => Promise<T>): void {
    this.#queue.enqueue('', done, () =>
      run().catch((cause: unknown) => Promise.reject(new HarmlessFailure('', { cause }))),
    );
  }

  async #replace(name: string, chunks: readonly Uint8Array[]): Promise<void> {
    this.#appended.close(name);
    try {
      await replaceFile(this.#path(name), chunks);
    } catch (error) {
      const isHarmless = name.startsWith('snapshot.') && isDiskFull(error);
      throw isHarmless ? new HarmlessFailure(name, { cause: error }) : error;
    }
    await this.#syncFolder(name);
  }

  /** Syncs the folder that contains the file, which makes its directory entry durable. */
  #syncFolder(name: string): Promise<void> {
    return syncFolder(name.startsWith('log.') ? this.#logFolder : this.#dataFolder);
  }
}

const endOfTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
