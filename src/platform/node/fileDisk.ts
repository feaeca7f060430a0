/**
 * The `Disk` port on a ZooKeeper data directory: snapshots and epochs are in `dataDir/version-2`,
 * transaction logs in `dataLogDir/version-2`. It does not interpret the contents of files.
 *
 * Operations run one at a time. Only a large `replace` runs concurrently with later ones, because
 * log flushes would otherwise wait for a whole snapshot.
 */

import {
  accessSync,
  closeSync,
  constants,
  existsSync,
  fdatasync,
  ftruncateSync,
  fstatSync,
  mkdirSync,
  openSync,
  read,
  readdirSync,
  realpathSync,
  rmSync,
  writeSync,
} from 'node:fs';
import { type FileHandle, lstat, open, readdir, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type {
  Disk,
  DiskError,
  DiskResult,
  DiskCallback,
  FileEntry,
  KeptFolders,
} from '../../core/ports/disk.ts';
import { INITIALIZE_FILE } from '../../core/storage/dataDirectory.ts';
import { setImmediate } from './realTimers.ts';
import { errorCodeOf, isDiskFull } from './errorCode.ts';
import { copyStart, KeptDirectories } from './keptDirectories.ts';
import { adviseOnSpace, VERSION_FOLDER } from './keptSurvey.ts';
import { renameFile } from './renameFile.ts';
import { checkLinks, isLink } from './symbolicLinks.ts';
import { syncFolder } from './syncFolder.ts';

/** ZooKeeper extends a log when less preallocated space than this is left (`FilePadding`). */
const PADDING_MARGIN_BYTES = 4096;
/** Not named after its log, since ZooKeeper would take `log.1.tmp` for one. */
const TRUNCATED_COPY = 'truncated.tmp';
/**
 * Larger files are replaced concurrently with other operations. A smaller one takes about as long
 * as a flush.
 */
const LARGE_FILE_BYTES = 1024 * 1024;
/** A large file is synced whenever this much of it is unsynced. */
const SYNC_STEP_BYTES = 8 * 1024 * 1024;
/** ZooKeeper's default for `fsync.warningthresholdms`. */
const SLOW_FLUSH_MS = 1_000;

export interface FileDiskOptions {
  readonly dataDir: string;
  /** Folder for `log.*`. The same as `dataDir` unless logs have their own device. */
  readonly dataLogDir: string;
  /**
   * Logs are extended (sparsely) in steps of this size, so that a flush need not update the file size. 0 disables it.
   */
  readonly preAllocSizeBytes: number;
  /** If false, flushes do not wait for the device (`forceSync=no`), so a power cut may lose acknowledged writes. */
  readonly forceSync: boolean;
  /** Gets a warning for each slow flush. */
  readonly flushWasSlow?: (message: string) => void;
  readonly logCreated?: (name: string) => void;
}

/** A file that is open for appending. */
interface Appended {
  readonly descriptor: number;
  /** The logical size, which is the offset of the next write. */
  sizeBytes: number;
  /** The file's size on the device, including preallocated zeros. */
  allocatedBytes: number;
  readonly pending: Uint8Array[];
  /** Whether the file has been written since the last flush. */
  dirty: boolean;
  /** Whether the file's directory entry may not be durable yet. */
  isNew: boolean;
}

type Operation = () => Promise<void>;

/** A file that is being replaced concurrently with other operations. */
interface Replacing {
  readonly sizeBytes: number;
  /** Resolves after the callback has run. Never rejects. */
  readonly finished: Promise<void>;
}

/** The state of the server's files is still known, as after a snapshot that did not fit and is gone. */
class HarmlessFailure extends Error {}

/** An I/O error breaks the disk, so every later operation fails with it. */
const reportedByNextOperation = (): void => {};

export class FileDisk implements Disk {
  readonly prefersLargeGroups = true;
  readonly #options: FileDiskOptions;
  readonly #dataFolder: string;
  readonly #logFolder: string;
  readonly #kept: KeptDirectories;
  readonly #appended = new Map<string, Appended>();
  /** The sizes of the logs that were closed, without their padding. */
  readonly #finishedBytes = new Map<string, number>();
  readonly #operations: Operation[] = [];
  readonly #replacing = new Map<string, Replacing>();
  #working = false;
  /** The first I/O error. The state of the device is unknown from then on, so every later operation fails. */
  #broken: DiskError | null = null;

  /** Creates missing folders. Throws if that is not allowed, or if a symbolic link dangles. */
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
    for (const folder of new Set([this.#dataFolder, this.#logFolder])) checkLinks(folder);
    this.#kept = new KeptDirectories(this.#dataFolder, this.#logFolder);
    this.#removeUnfinishedSnapshots();
  }

  list(done: DiskCallback<readonly FileEntry[]>): void {
    this.#enqueue('', done, async () => {
      this.#writePending();
      const replacing = new Map(this.#replacing);
      const folders = new Set([this.#dataFolder, this.#logFolder]);
      const lists = await Promise.all(
        [...folders].map((folder) => this.#listFolder(folder, replacing)),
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
    const run = (): Promise<Uint8Array> => this.#read(name, offset, length);
    this.#operations.push(async () => {
      const replacing = this.#replacing.get(name);
      if (replacing === undefined) await this.#complete(name, done, run);
      // A read changes nothing, so later operations need not wait for it.
      else void replacing.finished.then(() => this.#complete(name, done, run));
    });
    this.#work();
  }

  append(name: string, bytes: Uint8Array): void {
    if (!this.#working && !this.#replacing.has(name)) {
      // Nothing else is running, so there is no order to keep.
      this.#queueAppend(name, bytes);
      return;
    }
    this.#operations.push(async () => {
      await this.#replacing.get(name)?.finished;
      this.#queueAppend(name, bytes);
    });
    this.#work();
  }

  flush(done: DiskCallback<void>): void {
    this.#enqueue('', done, async () => {
      // Socket writes were scheduled earlier for the end of this event loop turn, so messages that
      // other servers are waiting for go out before the flush.
      await endOfTurn();
      const startMs = performance.now();
      this.#writePending();
      if (this.#options.forceSync) await this.#syncAppended();
      await this.#syncNewNames();
      this.#closeFinished();
      const tookMs = Math.round(performance.now() - startMs);
      if (tookMs > SLOW_FLUSH_MS)
        this.#options.flushWasSlow?.(`Flushing the transaction log took ${tookMs} ms`);
    });
  }

  truncate(name: string, sizeBytes: number, done: DiskCallback<void>): void {
    this.#enqueue(name, done, async () => {
      this.#writePending();
      this.#closeFile(name);
      if (isLink(this.#path(name))) return this.#truncateLinked(name, sizeBytes);
      const file = await open(this.#path(name), 'r+');
      try {
        if ((await file.stat()).size > sizeBytes) await file.truncate(sizeBytes);
        await file.sync();
      } finally {
        await file.close();
      }
    });
  }

  replace(name: string, chunks: readonly Uint8Array[], done: DiskCallback<void>): void {
    const sizeBytes = chunks.reduce((sum, chunk) => sum + chunk.length, 0);
    const write = (): Promise<void> => this.#replace(name, chunks);
    if (sizeBytes <= LARGE_FILE_BYTES) return this.#enqueue(name, done, write);
    this.#operations.push(async () => {
      await this.#replacing.get(name)?.finished;
      const finished = this.#complete(name, done, write, () => this.#replacing.delete(name));
      this.#replacing.set(name, { sizeBytes, finished });
    });
    this.#work();
  }

  remove(name: string, done: DiskCallback<void>): void {
    this.#enqueue(name, done, async () => {
      if (name === INITIALIZE_FILE) return this.#removeInitializeFiles();
      this.#closeFile(name);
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
        this.#enqueue(change.name, reportedByNextOperation, async () => {
          this.#writePending();
          await this.#syncAppended();
          if (change.kind === 'move') this.#closeFile(change.name);
        });
      }
      this.#enqueueKept(done, () => this.#kept.change(change));
    },
  };

  /** Closes the files once all operations have completed. */
  close(): Promise<void> {
    return new Promise((resolve) => {
      this.#operations.push(async () => {
        await Promise.all([...this.#replacing.values()].map(({ finished }) => finished));
        for (const name of [...this.#appended.keys()]) this.#closeFile(name);
        resolve();
      });
      this.#work();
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

  /**
   * Queues an operation. It waits for any `replace` of `file` in progress. Pass '' as `file` if the operation is not
   * about one file.
   */
  #enqueue<T>(file: string, done: DiskCallback<T>, run: () => Promise<T>): void {
    this.#operations.push(async () => {
      await this.#replacing.get(file)?.finished;
      await this.#complete(file, done, run);
    });
    this.#work();
  }

  /** A failure in a kept folder says nothing about the server's own files. */
  #enqueueKept<T>(done: DiskCallback<T>, run: () => Promise<T>): void {
    this.#enqueue('', done, () =>
      run().catch((cause: unknown) => Promise.reject(new HarmlessFailure('', { cause }))),
    );
  }

  /** `beforeDone` is called just before the callback. */
  async #complete<T>(
    file: string,
    done: DiskCallback<T>,
    run: () => Promise<T>,
    beforeDone: () => void = () => undefined,
  ): Promise<void> {
    const broken = this.#broken;
    const result =
      broken === null ? await this.#attempt(file, run) : { ok: false as const, error: broken };
    beforeDone();
    done(result);
  }

  async #attempt<T>(file: string, run: () => Promise<T>): Promise<DiskResult<T>> {
    try {
      return { ok: true, value: await run() };
    } catch (cause) {
      const error = this.#explain(file, cause instanceof HarmlessFailure ? cause.cause : cause);
      if (error.kind !== 'missing' && !(cause instanceof HarmlessFailure)) this.#broken = error;
      return { ok: false, error };
    }
  }

  #explain(file: string, cause: unknown): DiskError {
    const error = toDiskError(file, cause);
    if (error.kind !== 'full') return error;
    const { dataDir, dataLogDir } = this.#options;
    return { ...error, message: `${error.message}. ${adviseOnSpace([dataDir, dataLogDir])}` };
  }

  /** The target may be a backup or part of an old history, so a shortened copy takes the link's place. */
  async #truncateLinked(name: string, sizeBytes: number): Promise<void> {
    const path = this.#path(name);
    if ((await stat(path)).size <= sizeBytes) return;
    const copy = join(dirname(path), TRUNCATED_COPY);
    await rm(copy, { force: true });
    try {
      await copyStart(path, copy, sizeBytes);
      await renameFile(copy, path);
    } finally {
      await rm(copy, { force: true });
    }
    await this.#syncFolder(name);
  }

  #queueAppend(name: string, bytes: Uint8Array): void {
    if (this.#broken !== null) return;
    try {
      this.#openForAppend(name).pending.push(bytes);
    } catch (cause) {
      // `append` has no callback, so the next operation reports its error.
      this.#broken = this.#explain(name, cause);
    }
  }

  #work(): void {
    if (this.#working) return;
    this.#working = true;
    // Not `queueMicrotask`, which Jest's fake timers replace.
    void Promise.resolve().then(() => this.#drain());
  }

  async #drain(): Promise<void> {
    for (let next = this.#operations.shift(); next !== undefined; next = this.#operations.shift()) {
      await next();
    }
    this.#working = false;
  }

  /**
   * Only the read uses the thread pool, because a handoff costs more than opening or closing the
   * file.
   */
  async #read(name: string, offset: number, length: number): Promise<Uint8Array> {
    this.#writePending();
    const descriptor = openSync(this.#path(name), 'r');
    try {
      const sizeBytes = this.#writtenBytes(name) ?? fstatSync(descriptor).size;
      const bytes = new Uint8Array(Math.max(0, Math.min(length, sizeBytes - offset)));
      let filled = 0;
      while (filled < bytes.length) {
        const bytesRead = await readInThread(descriptor, bytes.subarray(filled), offset + filled);
        if (bytesRead === 0) break;
        filled += bytesRead;
      }
      return bytes.subarray(0, filled);
    } finally {
      closeSync(descriptor);
    }
  }

  async #replace(name: string, chunks: readonly Uint8Array[]): Promise<void> {
    this.#closeFile(name);
    const path = this.#path(name);
    const temporary = temporaryName(path);
    try {
      const file = await open(temporary, 'w');
      try {
        await writeInSteps(file, chunks);
        await file.sync();
      } finally {
        await file.close();
      }
      await renameFile(temporary, path);
    } catch (error) {
      // Frees the space, which others may need on a full disk.
      await rm(temporary, { force: true });
      const isHarmless = name.startsWith('snapshot.') && isDiskFull(error);
      throw isHarmless ? new HarmlessFailure(name, { cause: error }) : error;
    }
    await this.#syncFolder(name);
  }

  #openForAppend(name: string): Appended {
    const known = this.#appended.get(name);
    if (known !== undefined) return known;
    const descriptor = openSync(this.#path(name), constants.O_RDWR | constants.O_CREAT, 0o644);
    const allocatedBytes = fstatSync(descriptor).size;
    const sizeBytes = Math.min(allocatedBytes, this.#writtenBytes(name) ?? Infinity);
    const file: Appended = {
      descriptor,
      sizeBytes,
      allocatedBytes,
      pending: [],
      dirty: true,
      isNew: sizeBytes === 0,
    };
    this.#appended.set(name, file);
    if (file.isNew) this.#options.logCreated?.(name);
    return file;
  }

  /** Writes appended bytes to the kernel. That only copies memory, so it is done synchronously. */
  #writePending(): void {
    for (const [name, file] of this.#appended) {
      if (file.pending.length === 0) continue;
      const bytes = file.pending.length === 1 ? file.pending[0] : Buffer.concat(file.pending);
      if (bytes === undefined) continue;
      file.pending.length = 0;
      this.#preallocate(name, file, bytes.length);
      let written = 0;
      while (written < bytes.length) {
        written += writeSync(
          file.descriptor,
          bytes,
          written,
          bytes.length - written,
          file.sizeBytes + written,
        );
      }
      file.sizeBytes += bytes.length;
      file.allocatedBytes = Math.max(file.allocatedBytes, file.sizeBytes);
      file.dirty = true;
    }
  }

  #preallocate(name: string, file: Appended, addedBytes: number): void {
    const step = this.#options.preAllocSizeBytes;
    if (step <= 0 || !name.startsWith('log.')) return;
    const needed = file.sizeBytes + addedBytes + PADDING_MARGIN_BYTES;
    if (needed < file.allocatedBytes) return;
    // Adds whole steps after the existing bytes, as ZooKeeper does.
    file.allocatedBytes = Math.max(file.allocatedBytes, file.sizeBytes);
    while (file.allocatedBytes <= needed) file.allocatedBytes += step;
    ftruncateSync(file.descriptor, file.allocatedBytes);
  }

  async #syncAppended(): Promise<void> {
    const dirty = [...this.#appended.values()].filter((file) => file.dirty);
    for (const file of dirty) file.dirty = false;
    await Promise.all(dirty.map(({ descriptor }) => syncInThread(descriptor)));
  }

  async #syncNewNames(): Promise<void> {
    for (const [name, file] of this.#appended) {
      if (!file.isNew) continue;
      file.isNew = false;
      if (this.#options.forceSync) await this.#syncFolder(name);
    }
  }

  /** Closes all logs but the newest. An open file keeps its space even after a clean-up job has deleted it. */
  #closeFinished(): void {
    for (const [name, { sizeBytes }] of this.#appended) {
      if (this.#appended.size === 1) return;
      this.#closeFile(name);
      this.#finishedBytes.set(name, sizeBytes);
    }
  }

  #writtenBytes(name: string): number | undefined {
    return this.#appended.get(name)?.sizeBytes ?? this.#finishedBytes.get(name);
  }

  #closeFile(name: string): void {
    this.#finishedBytes.delete(name);
    const file = this.#appended.get(name);
    if (file === undefined) return;
    closeSync(file.descriptor);
    this.#appended.delete(name);
  }

  /** Lists the folder, excluding files that are being replaced and their temporary files. */
  async #listFolder(
    folder: string,
    replacing: ReadonlyMap<string, Replacing>,
  ): Promise<FileEntry[]> {
    const entries = await readdir(folder, { withFileTypes: true });
    const excluded = new Set([...replacing.keys()].flatMap((name) => [name, temporaryName(name)]));
    const files = entries
      .filter((entry) => (entry.isFile() || entry.isSymbolicLink()) && !excluded.has(entry.name))
      .map(async ({ name }) => {
        const sizeBytes = this.#writtenBytes(name) ?? (await sizeOf(join(folder, name)));
        return sizeBytes === null ? [] : { name, sizeBytes };
      });
    return (await Promise.all(files)).flat();
  }

  /** Syncs the folder that contains the file, which makes its directory entry durable. */
  #syncFolder(name: string): Promise<void> {
    return syncFolder(name.startsWith('log.') ? this.#logFolder : this.#dataFolder);
  }
}

/**
 * Null if it is no file, or a clean-up job has just removed it. A link that has begun to dangle keeps a size, so that a
 * load fails on it instead of going on without it.
 */
async function sizeOf(path: string): Promise<number | null> {
  try {
    const stats = await stat(path);
    return stats.isFile() ? stats.size : null;
  } catch (error) {
    if (isLink(path)) return (await lstat(path)).size;
    if (errorCodeOf(error) === 'ENOENT') return null;
    throw error;
  }
}

const endOfTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

function syncInThread(descriptor: number): Promise<void> {
  return new Promise((resolve, reject) => {
    fdatasync(descriptor, (error) => (error === null ? resolve() : reject(error)));
  });
}

function readInThread(descriptor: number, into: Uint8Array, position: number): Promise<number> {
  return new Promise((resolve, reject) => {
    read(descriptor, into, 0, into.length, position, (error, bytesRead) => {
      if (error === null) resolve(bytesRead);
      else reject(error);
    });
  });
}

/** Matches only snapshots, because startup needs `currentEpoch.tmp`. */
const UNFINISHED_SNAPSHOT = /^snapshot\..*\.tmp$/;

/** Uses the same suffix as ZooKeeper's atomic writes, because ZooKeeper looks for `currentEpoch.tmp` at startup. */
const temporaryName = (name: string): string => `${name}.tmp`;

/** Syncs a large file in steps, since a flush of the log waits for everything in the kernel's queue. */
async function writeInSteps(file: FileHandle, chunks: readonly Uint8Array[]): Promise<void> {
  let step: Uint8Array[] = [];
  let stepBytes = 0;
  for (const chunk of chunks) {
    if (stepBytes + chunk.length > SYNC_STEP_BYTES) {
      await writeAll(file, step);
      await file.datasync();
      step = [];
      stepBytes = 0;
    }
    step.push(chunk);
    stepBytes += chunk.length;
  }
  await writeAll(file, step);
}

/** Hands all chunks to the thread pool at once, because a busy server is slow to start the next write. */
async function writeAll(file: FileHandle, chunks: readonly Uint8Array[]): Promise<void> {
  let { bytesWritten } = await file.writev(chunks);
  // After a partial write, writing the rest either succeeds or reports the error.
  for (const chunk of chunks) {
    while (bytesWritten < chunk.length)
      bytesWritten += (await file.write(chunk, bytesWritten)).bytesWritten;
    bytesWritten -= chunk.length;
  }
}

function toDiskError(file: string, error: unknown): DiskError {
  const { code, message } =
    error instanceof Error
      ? (error as NodeJS.ErrnoException)
      : { code: '', message: String(error) };
  return { kind: kindOf(code), file, message };
}

function kindOf(code: string | undefined): DiskError['kind'] {
  if (code === 'ENOENT') return 'missing';
  return code === 'ENOSPC' || code === 'EDQUOT' ? 'full' : 'failed';
}
