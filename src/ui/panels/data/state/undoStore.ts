/**
 * Keeps one seat's Undo list in IndexedDB, since an Undo may hold the only copy of a subtree. A
 * record's key is `[sid, id, part]`. A finished action has one part. A running action adds a part
 * before each write, so that its Undo is complete wherever a reload interrupts the action.
 */

import { promisifyRequest } from 'idb-keyval';
import { errorMessage } from '../../../../core/base/errors.ts';
import {
  completed,
  createDurableStore,
  undoDatabaseName,
} from '../../../../platform/browser/disk/diskRecords.ts';
import { MAX_STORED_UNDO_BYTES, selectStored, sizeOfUndo, type Undo } from './undo.ts';
import { readUndo, writeUndo } from './undoFormat.ts';

interface Stored {
  /** Null if the Undo is stored in several parts, or its action is still running. */
  readonly undo: Undo | null;
  readonly partCount: number;
  readonly sizeBytes: number;
}

export class UndoStore {
  readonly maxBytes: number;
  readonly #databaseName: string;
  readonly #sid: number;
  readonly #stored = new Map<number, Stored>();

  constructor(room: string, sid: number, maxBytes = MAX_STORED_UNDO_BYTES) {
    this.#databaseName = undoDatabaseName(room);
    this.#sid = sid;
    this.maxBytes = maxBytes;
  }

  /** Loads the stored list, newest first. Call this before the other methods. */
  async load(): Promise<readonly Undo[]> {
    const [keys, values] = await this.#use('readonly', (records) => {
      const range = keysFrom(this.#sid);
      return Promise.all([
        promisifyRequest(records.getAllKeys(range)),
        promisifyRequest<unknown[]>(records.getAll(range)),
      ]);
    });
    const partsById = new Map<number, (Undo | null)[]>();
    for (const [at, key] of keys.entries()) {
      const id = Number(Object(key)[1]);
      partsById.set(id, [readUndo(values[at]), ...(partsById.get(id) ?? [])]);
    }
    const undos: Undo[] = [];
    for (const [id, parts] of partsById) {
      const joined = joinParts(parts.filter((part) => part !== null));
      if (joined !== null) undos.unshift(joined);
      // The next `keep` rewrites an Undo that has several parts, and deletes a damaged Undo.
      const undo = parts.length === 1 ? joined : null;
      this.#stored.set(id, {
        undo,
        partCount: parts.length,
        sizeBytes: undo ? sizeOfUndo(undo) : 0,
      });
    }
    return undos;
  }

  /**
   * Appends a part to the Undo of a running action. If the Undo would become too large, the part
   * has no edits, and only records that the action is running.
   */
  async append(whole: Undo): Promise<void> {
    const { partCount = 0, sizeBytes: earlierBytes = 0 } = this.#stored.get(whole.id) ?? {};
    const fits = earlierBytes + sizeOfUndo(whole) <= this.maxBytes;
    const part = { ...whole, change: fits ? whole.change : [], isInterrupted: true };
    const sizeBytes = earlierBytes + sizeOfUndo(part);
    this.#stored.set(part.id, { undo: null, partCount: partCount + 1, sizeBytes });
    await this.#use('readwrite', (records) => {
      records.put(writeUndo(part), [this.#sid, part.id, partCount]);
      return completed(records.transaction);
    });
  }

  /**
   * Stores the newest of `undos` that fit, and deletes all others.
   * @param runningIds of the actions whose parts must stay
   */
  async keep(undos: readonly Undo[], runningIds: ReadonlySet<number>): Promise<void> {
    const kept = selectStored(undos, sizeOfUndo, this.maxBytes).filter(
      ({ id }) => !runningIds.has(id),
    );
    const added = kept.filter((undo) => this.#stored.get(undo.id)?.undo !== undo);
    const outdated = [...this.#stored]
      .filter(([id, { undo }]) => !runningIds.has(id) && (undo === null || !kept.includes(undo)))
      .map(([id]) => id);
    for (const id of outdated) this.#stored.delete(id);
    for (const undo of added)
      this.#stored.set(undo.id, { undo, partCount: 1, sizeBytes: sizeOfUndo(undo) });
    if (added.length + outdated.length === 0) return;
    await this.#use('readwrite', (records) => {
      for (const id of outdated) records.delete(keysFrom(this.#sid, id));
      for (const undo of added) records.put(writeUndo(undo), [this.#sid, undo.id, 0]);
      return completed(records.transaction);
    }).catch((error: unknown) => {
      // The failed transaction changed nothing, so the next call must retry all of its writes.
      for (const id of [...outdated, ...added.map((undo) => undo.id)])
        this.#stored.set(id, { undo: null, partCount: 1, sizeBytes: 0 });
      throw error;
    });
  }

  /** Each connection closes once its transaction has finished, so that none delays the room's deletion. */
  #use<Result>(
    mode: IDBTransactionMode,
    use: (records: IDBObjectStore) => Promise<Result>,
  ): Promise<Result> {
    return createDurableStore(this.#databaseName)(mode, (records) => {
      records.transaction.db.close();
      // Rethrow as a plain `Error`. Otherwise the page would report an unreadable Undo as damage to
      // the server's disk.
      return use(records).catch((cause: unknown) => {
        throw new Error(errorMessage(cause), { cause });
      });
    });
  }
}

/** All keys that start with `prefix`. Numbers sort before arrays. */
const keysFrom = (...prefix: number[]): IDBKeyRange => IDBKeyRange.bound(prefix, [...prefix, []]);

/**
 * Joins the parts of an Undo, given newest first. "Delete anyway" can record a znode in several
 * parts, in which case its newest content is used.
 */
function joinParts([newest, ...older]: readonly Undo[]): Undo | null {
  if (newest === undefined) return null;
  const seen = new Set<string>();
  const change = [newest, ...older]
    .flatMap((part) => part.change)
    .filter(({ kind, path }) => kind !== 'create' || (!seen.has(path) && seen.add(path)));
  return { ...newest, change };
}
