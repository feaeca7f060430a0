/**
 * A server's data directory in IndexedDB: one database per room and sid, one record per file and flush. A flush is one
 * transaction with strict durability. Every write transaction first checks that we still own the directory.
 *
 * IndexedDB runs write transactions one at a time, so a large new file is split over several transactions to let other
 * operations run in between.
 */

import { getMany, keys, type UseStore } from 'idb-keyval';
import type {
  Disk,
  DiskError,
  DiskResult,
  DiskCallback,
  FileEntry,
  KeptFolders,
} from '../../../core/ports/disk.ts';
import {
  asBytes,
  completed,
  type DiskMeta,
  segmentKey,
  META_KEY,
  OWNER_KEY,
  parseDiskDatabaseName,
  parseDiskMeta,
  createDurableStore,
  parseUnfinishedKey,
  unfinishedKey,
  unfinishedKeyRange,
  fileKeyRange,
} from './diskRecords.ts';
import { recoverForServer } from './journalRecovery.ts';
import { keepHistories, makingRoom } from './keptHistories.ts';
import { JOURNAL_KEY, parseKey } from './recordKeys.ts';
import { DiskFile, joinRecords, plannedSegments, type Segment } from './diskFile.ts';
import { DeletedError, convertStorageError, FencedError } from './diskFailure.ts';
import { isUnreadable } from './storageErrorKinds.ts';
import { watchWait } from './storageHealth.ts';

/** How many records of a large file are written per transaction (1 MiB). A log flush may have to wait for one. */
const SLICE_RECORDS_COUNT = 4;

class MissingRecordError extends Error {}

export class IndexedDbDisk implements Disk {
  /** A strict transaction costs as much CPU time as several writes. */
  readonly prefersLargeGroups = true;
  readonly meta: DiskMeta;
  readonly kept: KeptFolders;
  readonly #room: string;
  readonly #store: UseStore;
  readonly #owner: string;
  readonly #files = new Map<string, DiskFile>();
  readonly #operations: (() => Promise<void>)[] = [];
  /** Large files being written in the background. Each promise resolves when its call completes, and never rejects. */
  readonly #replacing = new Map<string, Promise<void>>();
  #running = false;
  #failure: DiskError | null = null;

  private constructor(databaseName: string, meta: DiskMeta, store: UseStore, owner: string) {
    const server = parseDiskDatabaseName(databaseName);
    this.kept = keepHistories(server, {
      read: (name, sizeBytes) => this.#readToKeep(name, sizeBytes),
      remove: (name, done) => this.remove(name, done),
    });
    this.#room = server.room;
    this.meta = meta;
    this.#store = store;
    this.#owner = owner;
  }

  /**
   * Takes ownership of the directory, which fences its previous owner. A new directory is initialised with `meta`.
   * Fails if the directory has a different disk id.
   */
  static async open(databaseName: string, meta: DiskMeta, owner: string): Promise<IndexedDbDisk> {
    const store = createDurableStore(databaseName);
    let found = await takeOwnership(store, meta, owner);
    while (found === null) {
      await watchWait(`${databaseName}/journal`, recoverForServer(databaseName, store));
      found = await takeOwnership(store, meta, owner);
    }
    if (found.diskId !== meta.diskId) {
      throw new Error(
        `The data in ${databaseName} belongs to disk ${found.diskId}, not to ${meta.diskId}.`,
      );
    }
    const disk = new IndexedDbDisk(databaseName, found, store, owner);
    for (const key of await keys<IDBValidKey>(store)) disk.#addRecord(key);
    return disk;
  }

  list(done: DiskCallback<readonly FileEntry[]>): void {
    const entries = [...this.#files].map(([name, file]) => ({ name, sizeBytes: file.sizeBytes }));
    this.#enqueue('', done, () => Promise.resolve(entries));
  }

  read(name: string, offset: number, length: number, done: DiskCallback<Uint8Array>): void {
    const file = this.#files.get(name);
    if (file === undefined) {
      this.#enqueueMissing(name, done);
      return;
    }
    const end = Math.min(offset + length, file.sizeBytes);
    const segments = file.covering(offset, end);
    const read = (): Promise<Uint8Array> => this.#read(name, offset, end, segments);
    this.#operations.push(async () => {
      const replacing = this.#replacing.get(name);
      if (replacing === undefined) await this.#answer(name, done, read);
      // A read changes nothing, so other operations need not wait for it.
      else void replacing.then(() => this.#answer(name, done, read));
    });
    void this.#run();
  }

  append(name: string, bytes: Uint8Array): void {
    this.#file(name).append(bytes);
  }

  flush(done: DiskCallback<void>): void {
    this.#change('', done, () => 'all');
  }

  truncate(name: string, sizeBytes: number, done: DiskCallback<void>): void {
    const file = this.#files.get(name);
    if (file === undefined) {
      this.#enqueueMissing(name, done);
      return;
    }
    const unstored = this.#takeUnstored();
    const { removed, cut, left } = file.truncate(sizeBytes);
    const { isEmpty } = file;
    this.#change(
      name,
      done,
      (records) => {
        for (const segment of removed) records.delete(segmentKey(name, segment));
        if (cut !== null) {
          const reading = records.get(segmentKey(name, cut));
          reading.onsuccess = () => {
            // An earlier attempt already truncated it, but the result was lost with the connection.
            if (reading.result === undefined) return;
            records.delete(segmentKey(name, cut));
            records.put(asBytes(reading.result).slice(0, left.length), segmentKey(name, left));
          };
        } else if (isEmpty) {
          records.put(new Uint8Array(0), segmentKey(name, left));
        }
        return cut === null ? 'all' : 'more';
      },
      unstored,
    );
  }

  /** Builds and stores one record at a time, so that writing a snapshot does not block the event loop. */
  replace(name: string, chunks: readonly Uint8Array[], done: DiskCallback<void>): void {
    const isNew = !this.#files.has(name);
    const file = new DiskFile();
    this.#files.set(name, file);
    const segments = plannedSegments(chunks);
    for (const segment of segments) file.found(segment);
    if (isNew && segments.length > SLICE_RECORDS_COUNT) {
      this.#writeBeside(name, done, () => this.#writeInSlices(name, segments, chunks));
      return;
    }
    this.#change(name, done, (store) => {
      store.delete(fileKeyRange(name));
      // An empty file is one empty record.
      if (segments.length === 0) store.put(new Uint8Array(0), [name, 0, 0]);
      const records = joinRecords(chunks);
      const putFrom = (index: number): void => {
        const segment = segments[index];
        const { value } = records.next();
        if (segment === undefined || !(value instanceof Uint8Array)) return;
        const put = store.put(value, segmentKey(name, segment));
        put.onsuccess = () => putFrom(index + 1);
      };
      putFrom(0);
      return segments.length > 1 ? 'more' : 'all';
    });
  }

  remove(name: string, done: DiskCallback<void>): void {
    this.#files.delete(name);
    this.#change(name, done, (records) => {
      records.delete(fileKeyRange(name));
      return 'all';
    });
  }

  /** Stores the pending data and then applies the change, in one transaction. */
  #change(
    file: string,
    done: DiskCallback<void>,
    change: StoreMutation,
    writes: readonly FileRecord[] = this.#takeUnstored(),
  ): void {
    this.#enqueue(file, done, async () => {
      if (file === '' && writes.length === 0) return;
      for (const { name } of writes) await this.#replacing.get(name);
      await this.#write((records) => {
        for (const { name, segment, bytes } of writes)
          records.put(bytes, segmentKey(name, segment));
        return change(records);
      });
      for (const { segment } of writes) segment.bytes = null;
    });
  }

  /** Turns all bytes that are not in the database yet into records. */
  #takeUnstored(): readonly FileRecord[] {
    return [...this.#files].flatMap(([name, file]) => this.#pending(name, file));
  }

  #writeBeside(name: string, done: DiskCallback<void>, write: () => Promise<void>): void {
    this.#operations.push(async () => {
      await this.#replacing.get(name);
      const over = this.#answer(name, done, write, () => this.#replacing.delete(name));
      this.#replacing.set(name, over);
    });
    void this.#run();
  }

  /** Marks the file as unfinished until the last slice is stored, which makes the write atomic. */
  async #writeInSlices(
    name: string,
    segments: readonly Segment[],
    chunks: readonly Uint8Array[],
  ): Promise<void> {
    const records = joinRecords(chunks);
    const recordOf = (segment: Segment): FileRecord => {
      const { value } = records.next();
      return { name, segment, bytes: asBytes(value) };
    };
    try {
      for (let at = 0; at < segments.length; at += SLICE_RECORDS_COUNT) {
        const slice = segments.slice(at, at + SLICE_RECORDS_COUNT).map(recordOf);
        const isLast = at + slice.length === segments.length;
        await this.#write((store) => {
          if (isLast) store.delete(unfinishedKey(name));
          else if (at === 0) store.put(this.#owner, unfinishedKey(name));
          putInTurn(store, slice);
          return 'more';
        });
      }
    } catch (error) {
      // Frees the space in case the disk is full. If this fails too, the next `open` removes the partial file.
      await this.#write((store) => {
        removeUnfinished(store, unfinishedKey(name), this.#owner);
        return 'more';
      }).catch(() => undefined);
      throw error;
    }
  }

  #addRecord(key: IDBValidKey): void {
    const record = parseKey(key);
    if (record !== null) this.#file(record.name).found(record.segment);
  }

  #file(name: string): DiskFile {
    let file = this.#files.get(name);
    if (file === undefined) {
      file = new DiskFile();
      this.#files.set(name, file);
    }
    return file;
  }

  #pending(name: string, file: DiskFile): FileRecord[] {
    return file.seal().flatMap((segment) => {
      const { bytes } = segment;
      return bytes === null ? [] : [{ name, segment, bytes }];
    });
  }

  async #read(
    name: string,
    offset: number,
    end: number,
    segments: readonly Segment[],
  ): Promise<Uint8Array> {
    const result = new Uint8Array(Math.max(0, end - offset));
    const stored = segments.filter((segment) => segment.bytes === null);
    const wanted = stored.map((segment) => segmentKey(name, segment));
    const values = await getMany<unknown>(wanted, this.#store);
    const found = new Map(stored.map((segment, index) => [segment, asBytes(values[index])]));
    for (const segment of segments) {
      const bytes = segment.bytes ?? found.get(segment) ?? new Uint8Array(0);
      if (bytes.length < segment.length) {
        throw new MissingRecordError(`record ${segment.offset} of ${name} is missing or damaged`);
      }
      const from = Math.max(offset, segment.offset);
      const to = Math.min(end, segment.offset + segment.length);
      result.set(bytes.subarray(from - segment.offset, to - segment.offset), from - offset);
    }
    return result;
  }

  /** Unlike with `read`, a damaged file does not fail the disk, because the server no longer needs it. */
  async #readToKeep(name: string, sizeBytes: number): Promise<Uint8Array | null> {
    await this.#replacing.get(name);
    const file = this.#files.get(name);
    if (file === undefined) throw new Error(`There is no file ${name}.`);
    const end = Math.min(sizeBytes, file.sizeBytes);
    try {
      return await this.#read(name, 0, end, file.covering(0, end));
    } catch (error) {
      if (error instanceof MissingRecordError || isUnreadable(error)) return null;
      throw error;
    }
  }

  /** Old histories give way to the server's own data. */
  #write(change: StoreMutation): Promise<void> {
    return makingRoom(this.#room, () => this.#writeOnce(change));
  }

  /** Runs `change` in one write transaction, which is aborted if we no longer own the directory. */
  async #writeOnce(change: StoreMutation): Promise<void> {
    let refusal: Error | null = null;
    try {
      await this.#store('readwrite', (records) => {
        const { transaction } = records;
        const owner = records.get(OWNER_KEY);
        const asked = change(records);
        owner.onsuccess = () => {
          if (owner.result !== this.#owner) {
            // We set an owner when we opened the directory, so one without an owner was deleted and recreated.
            refusal = owner.result === undefined ? new DeletedError() : new FencedError();
            transaction.abort();
          } else if (asked === 'all') transaction.commit();
        };
        return completed(transaction);
      });
    } catch (error) {
      throw refusal ?? error;
    }
  }

  #enqueueMissing<T>(name: string, done: DiskCallback<T>): void {
    const message = `There is no file ${name}.`;
    const missing: DiskResult<T> = { ok: false, error: { kind: 'missing', file: name, message } };
    this.#operations.push(async () => done(this.#failed<T>() ?? missing));
    void this.#run();
  }

  #failed<T>(): DiskResult<T> | null {
    return this.#failure === null ? null : { ok: false, error: this.#failure };
  }

  #enqueue<T>(file: string, done: DiskCallback<T>, operation: () => Promise<T>): void {
    this.#operations.push(async () => {
      const replacing = this.#replacing.get(file);
      if (replacing !== undefined) await replacing;
      await this.#answer(file, done, operation);
    });
    void this.#run();
  }

  /** Runs the operation, unless an earlier one failed, and passes the result to `done`. Calls `ended` just before. */
  async #answer<T>(
    file: string,
    done: DiskCallback<T>,
    operation: () => Promise<T>,
    ended: () => void = () => undefined,
  ): Promise<void> {
    let result = this.#failed<T>();
    if (result === null) {
      try {
        result = { ok: true, value: await operation() };
      } catch (error) {
        this.#failure = convertStorageError(file, error);
        result = { ok: false, error: this.#failure };
      }
    }
    ended();
    done(result);
  }

  /** Runs the queued operations one at a time, in FIFO order. */
  async #run(): Promise<void> {
    if (this.#running) return;
    this.#running = true;
    // Lets the sockets' microtasks run first, so that pending messages are sent before the disk operation starts.
    await Promise.resolve();
    await Promise.resolve();
    for (let next = this.#operations.shift(); next !== undefined; next = this.#operations.shift()) {
      await next();
    }
    this.#running = false;
  }
}

/**
 * Issues the requests of a write transaction. Returns `all` if it has issued every request, so that the transaction can
 * commit early, or `more` if request callbacks may issue further ones.
 */
type StoreMutation = (records: IDBObjectStore) => 'all' | 'more';

interface FileRecord {
  readonly name: string;
  readonly segment: Segment;
  readonly bytes: Uint8Array;
}

/** Stores one record at a time, to avoid blocking the event loop. */
function putInTurn(store: IDBObjectStore, records: readonly FileRecord[]): void {
  const [first, ...rest] = records;
  if (first === undefined) return;
  const put = store.put(first.bytes, segmentKey(first.name, first.segment));
  put.onsuccess = () => putInTurn(store, rest);
}

/** Removes an unfinished-file mark. If `writer` set the mark, the partial file is removed too. */
function removeUnfinished(records: IDBObjectStore, mark: IDBValidKey, writer: unknown): void {
  const marked = records.get(mark);
  marked.onsuccess = () => {
    const name = parseUnfinishedKey(mark);
    const isOfWriter = marked.result !== undefined && marked.result === writer;
    if (name !== null && isOfWriter) records.delete(fileKeyRange(name));
    records.delete(mark);
  };
}

/**
 * Records `owner` as the directory's owner if the disk id matches, and returns the directory's metadata. Returns null
 * if a journal must be recovered first.
 */
async function takeOwnership(
  store: UseStore,
  meta: DiskMeta,
  owner: string,
): Promise<DiskMeta | null> {
  let found: DiskMeta | null = null;
  await store('readwrite', (records) => {
    const mark = records.get(JOURNAL_KEY);
    const owning = records.get(OWNER_KEY);
    const marks = records.getAllKeys(unfinishedKeyRange());
    const reading = records.get(META_KEY);
    reading.onsuccess = () => {
      const known = parseDiskMeta(reading.result);
      if (known === null) records.put(meta, META_KEY);
      const isOurs = known === null || known.diskId === meta.diskId;
      if (!isOurs || mark.result === undefined) found = known ?? meta;
      if (!isOurs || found === null) return;
      records.put(owner, OWNER_KEY);
      for (const each of marks.result) removeUnfinished(records, each, owning.result);
    };
    return completed(records.transaction);
  });
  return found;
}
