/**
 * A shared lock for pages without Web Locks, made of connections to an empty IndexedDB database. The browser knows of a
 * connection even while its page is busy or suspended, whereas a message to that page would just get no answer.
 *
 * Sharers keep version 2 open, and reopen it whenever it is deleted. To take the lock alone, a page deletes the database
 * and opens version 1. That fails if a sharer has reopened it, and otherwise keeps new sharers waiting.
 */

import { promisifyRequest } from 'idb-keyval';
import { noteDataLoss } from './diskRecords.ts';

const EXCLUSIVE_VERSION = 1;
const SHARED_VERSION = 2;
/** A page closes its connection within milliseconds, unless it is busy. */
const ANSWER_MS = 3_000;

/** `silent`: the browser has not finished asking the sharers, most likely because one of them does not answer. */
export type LockState = 'free' | 'held' | 'silent';

/** Resolves once this page shares the lock, which it does until `released` is aborted. */
export function shareDatabaseLock(name: string, released: AbortSignal): Promise<void> {
  let connection: IDBDatabase | null = null;
  released.addEventListener('abort', () => connection?.close());
  const connect = (): IDBOpenDBRequest => {
    const request = open(name, SHARED_VERSION);
    request.addEventListener('success', () => {
      const opened = request.result;
      connection = opened;
      if (released.aborted) opened.close();
      opened.onversionchange = () => {
        // In this order, so that our request is queued before the deletion can finish.
        connect();
        opened.close();
      };
      // Safari drops the connections of background tabs.
      opened.onclose = connect;
    });
    return request;
  };
  return new Promise((resolve) => {
    const request = connect();
    // Our request may be queued behind a deletion that waits for a suspended page. It already counts as a share there.
    const timer = setTimeout(resolve, ANSWER_MS);
    request.onblocked = () => clearTimeout(timer);
    // If storage fails, the server's own databases report why.
    request.onsuccess = request.onerror = () => resolve();
  });
}

/** Runs `work` only if nobody shares the lock, and holds the lock meanwhile. */
export async function ifDatabaseLockFree(
  name: string,
  work: () => Promise<void>,
): Promise<LockState> {
  const isDeleted = await Promise.race([
    promisifyRequest(indexedDB.deleteDatabase(name)).then(() => true),
    new Promise<boolean>((resolve) =>
      AbortSignal.timeout(ANSWER_MS).addEventListener('abort', () => resolve(false)),
    ),
  ]);
  if (!isDeleted) return 'silent';
  const connection = await promisifyRequest(open(name, EXCLUSIVE_VERSION)).catch(
    (error: unknown) => {
      if (error instanceof DOMException && error.name === 'VersionError') return null;
      throw error;
    },
  );
  if (connection === null) return 'held';
  try {
    await work();
    return 'free';
  } finally {
    connection.close();
    indexedDB.deleteDatabase(name);
  }
}

function open(name: string, version: number): IDBOpenDBRequest {
  const request = indexedDB.open(name, version);
  request.onupgradeneeded = noteDataLoss;
  return request;
}
