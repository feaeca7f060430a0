/**
 * The layout of a data directory in IndexedDB: its records and their keys.
 *
 *     meta                      the directory's `DiskMeta`
 *     owner                     the id of the only owner that may write
 *     [name, offset, length]    a byte range of a file in ZooKeeper's format
 *     unfinished/<name>         present while a large file is being written
 *     ['journal', 1, 0]         present while the journal of an earlier release may have newer data
 */

import { promisifyRequest, type UseStore } from 'idb-keyval';
import type { DiskMeta } from '../../../room/membership/seats/seatDisks.ts';
import type { Segment } from './diskFile.ts';
import { isConnectionLost, isUnreadable, needsReload } from './storageErrorKinds.ts';
import {
  isStorageAbandoned,
  reportStorageDamage,
  reportStorageHealth,
  trackTransaction,
  watchWait,
} from './storageHealth.ts';

export type { DiskMeta };

const STORE = 'records';
export const META_KEY = 'meta';
export const OWNER_KEY = 'owner';

/** Has each room's record under the room's id. */
export const ROOMS_DATABASE = 'tabkeeper';
export const diskDatabaseName = (room: string, sid: number): string => `tabkeeper/${room}/${sid}`;
/** Has the Undo lists of a room's seats. It is apart from their disks, so no download includes it. The number is the format's version. */
export const undoDatabaseName = (room: string): string => `tabkeeper-undo-1-${room}`;
/** Has the old histories of a room's servers (`oldHistories.ts`). The number is the format's version. */
export const HISTORIES_PREFIX = 'tabkeeper-histories-1-';
export const historiesDatabaseName = (room: string): string => HISTORIES_PREFIX + room;
/** The inverse of {@link diskDatabaseName}. */
export function parseDiskDatabaseName(name: string): { room: string; sid: number } {
  const [, room = '', sid] = name.split('/');
  return { room, sid: Number(sid) };
}
/** Returns the database name of another server in the same room. */
export const otherDatabaseName = (databaseName: string, sid: number): string =>
  databaseName.replace(/[^/]*$/, String(sid));

/**
 * A store for idb-keyval whose write transactions are durable when they complete. A browser may drop the connection of
 * a background tab (Safari does). The database is then reopened and the callback runs again, so it must be idempotent.
 */
export function createDurableStore(databaseName: string): UseStore {
  let database: Promise<IDBDatabase> | null = null;
  const connect = (): Promise<IDBDatabase> => {
    if (database !== null) return database;
    const opening = openDatabase(databaseName, () => forget(opening));
    database = opening;
    // The caller gets the error; the next use tries again.
    opening.catch(() => forget(opening));
    return opening;
  };
  const forget = (connection: Promise<IDBDatabase>): void => {
    if (database === connection) database = null;
  };
  const use: UseStore = async (mode, callback) => {
    const opened = await connect();
    if (isStorageAbandoned()) return untilReload();
    const transaction = opened.transaction(STORE, mode, { durability: 'strict' });
    trackTransaction(transaction);
    return callback(transaction.objectStore(STORE));
  };
  const useWithRetry: UseStore = async (mode, callback) => {
    try {
      return await use(mode, callback);
    } catch (error) {
      if (isStorageAbandoned()) return untilReload();
      if (!isConnectionLost(error)) throw error;
      database = null;
      return use(mode, callback);
    }
  };
  return (mode, callback) =>
    watchWait(databaseName, useWithRetry(mode, callback)).catch((error: unknown) => {
      if (needsReload(error)) reportStorageHealth('own', 'lost');
      if (isUnreadable(error)) reportStorageDamage('unreadable');
      throw error;
    });
}

/** A page that was left gets no more answers, as if it had been closed. */
const untilReload = (): Promise<never> => new Promise(() => {});

/** Chromium tells the first page that opens a database after it has deleted damaged ones. Other browsers report nothing. */
export function noteDataLoss(upgrade: IDBVersionChangeEvent): void {
  if ('dataLoss' in upgrade && upgrade.dataLoss === 'total') reportStorageDamage('deleted');
}

async function openDatabase(name: string, closed: () => void): Promise<IDBDatabase> {
  const request = indexedDB.open(name);
  request.onupgradeneeded = (event) => {
    request.result.createObjectStore(STORE);
    noteDataLoss(event);
  };
  const opened = await promisifyRequest(request);
  // The database is being deleted. Close it, so that the next use reopens it and finds it empty.
  opened.onversionchange = () => {
    opened.close();
    closed();
  };
  opened.onclose = closed;
  return opened;
}

/** Resolves when the transaction commits. Rejects with its error if it aborts, or with null if we aborted it. */
export function completed(transaction: IDBTransaction): Promise<void> {
  return new Promise((resolve, reject) => {
    transaction.oncomplete = () => resolve();
    // `onerror` would fire for a failed request before `transaction.error` is set, so use `onabort`.
    transaction.onabort = () => reject(transaction.error);
  });
}

/** The `owner` that last opened the directory, which is the only one allowed to write. */
export function readDiskOwner(databaseName: string): Promise<unknown> {
  const store = createDurableStore(databaseName);
  return store('readonly', (records) => {
    const request = records.get(OWNER_KEY);
    // The connection closes once its transaction has finished.
    records.transaction.db.close();
    return promisifyRequest<unknown>(request);
  });
}

export function parseDiskMeta(value: unknown): DiskMeta | null {
  if (typeof value !== 'object' || value === null) return null;
  if (!('diskId' in value) || typeof value.diskId !== 'string') return null;
  if (!('trustEmpty' in value) || typeof value.trustEmpty !== 'boolean') return null;
  const history =
    'history' in value && typeof value.history === 'string' ? { history: value.history } : {};
  return { diskId: value.diskId, trustEmpty: value.trustEmpty, ...history };
}

export function segmentKey(name: string, segment: Segment): IDBValidKey {
  return [name, segment.offset, segment.length];
}

/**
 * The key that marks a file whose records are still being written. Its value is the owner that is writing the file. A
 * mark left by an older owner is ignored, because the file may have been rewritten since.
 */
export const unfinishedKey = (name: string): string => `${UNFINISHED}${name}`;
const UNFINISHED = 'unfinished/';
export const unfinishedKeyRange = (): IDBKeyRange =>
  IDBKeyRange.bound(UNFINISHED, `${UNFINISHED}\uffff`);

/** Returns the file name in an {@link unfinishedKey}, or null for any other key. */
export const parseUnfinishedKey = (key: IDBValidKey): string | null =>
  typeof key === 'string' && key.startsWith(UNFINISHED) ? key.slice(UNFINISHED.length) : null;

/** Returns the key range of all records of the file. The upper bound works because numbers sort before arrays. */
export function fileKeyRange(name: string): IDBKeyRange {
  return IDBKeyRange.bound([name], [name, []]);
}

export function asBytes(value: unknown): Uint8Array {
  return value instanceof Uint8Array ? value : new Uint8Array(0);
}
