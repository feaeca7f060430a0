/**
 * The old histories that a room's servers in this browser have kept. They have a database of their own, so no backup includes
 * them, and writing one never delays a log's flush.
 *
 *     ['history', sid, folder]                 the `OldHistory`
 *     ['file', sid, folder, name, index]       a part of one of its files
 */

import { promisifyRequest } from 'idb-keyval';
import type { FileEntry } from '../../../core/ports/disk.ts';
import { joinRecords } from './diskFile.ts';
import {
  asBytes,
  completed,
  createDurableStore,
  HISTORIES_PREFIX,
  historiesDatabaseName,
} from './diskRecords.ts';

export interface HistoryId {
  readonly room: string;
  readonly sid: number;
  /** Such as `superseded-1`. */
  readonly folder: string;
}

export interface OldHistory extends HistoryId {
  /** A wall time. */
  readonly keptMs: number;
  readonly files: readonly FileEntry[];
  /** Its files were deleted to make room for a server's data. The record stays until the page has said so. */
  readonly isDropped: boolean;
}

/** Announces every change to all tabs. */
const CHANNEL = 'tabkeeper-histories';

const keyOf = ({ sid, folder }: HistoryId): IDBValidKey => ['history', sid, folder];
/** The upper bound works because numbers and strings sort before arrays. */
const rangeOf = (...prefix: readonly IDBValidKey[]): IDBKeyRange =>
  IDBKeyRange.bound([...prefix], [...prefix, []]);

/** The connection closes once its transaction has finished. */
function read<T>(room: string, request: (records: IDBObjectStore) => IDBRequest<T>): Promise<T> {
  return createDurableStore(historiesDatabaseName(room))('readonly', (records) => {
    const reading = request(records);
    records.transaction.db.close();
    return promisifyRequest(reading);
  });
}

/** Passes the history's record to `change`, in one write transaction. */
async function update(
  id: HistoryId,
  change: (records: IDBObjectStore, history: OldHistory | undefined) => void,
): Promise<void> {
  await createDurableStore(historiesDatabaseName(id.room))('readwrite', (records) => {
    const reading: IDBRequest<OldHistory | undefined> = records.get(keyOf(id));
    reading.onsuccess = () => change(records, reading.result);
    records.transaction.db.close();
    return completed(records.transaction);
  });
  const channel = new BroadcastChannel(CHANNEL);
  channel.postMessage(null);
  channel.close();
}

/** Calls `changed` after any tab has changed a history. Returns a function that stops that. */
export function watchHistories(changed: () => void): () => void {
  const channel = new BroadcastChannel(CHANNEL);
  channel.onmessage = changed;
  return () => channel.close();
}

/** Opening a database creates it. Firefox before 126 cannot list them, so there only `ownRoom` is assumed to have one. */
async function listRoomsWithHistories(ownRoom: string): Promise<readonly string[]> {
  const { databases }: Partial<IDBFactory> = indexedDB;
  const found = await databases?.call(indexedDB);
  if (found === undefined) return [ownRoom];
  return found.flatMap(({ name = '' }) =>
    name.startsWith(HISTORIES_PREFIX) ? name.slice(HISTORIES_PREFIX.length) : [],
  );
}

async function listIn(rooms: readonly string[]): Promise<readonly OldHistory[]> {
  const lists = rooms.map((room) =>
    read<OldHistory[]>(room, (records) => records.getAll(rangeOf('history'))),
  );
  return (await Promise.all(lists)).flat().sort((one, other) => one.keptMs - other.keptMs);
}

/** Oldest first. */
export const listHistories = async (room: string): Promise<readonly OldHistory[]> =>
  listIn((await listRoomsWithHistories(room)).filter((other) => other === room));

/** Has no effect if the history exists. */
export const createHistory = (id: HistoryId): Promise<void> =>
  update(id, (records, history) => {
    const created: OldHistory = { ...id, keptMs: Date.now(), files: [], isDropped: false };
    if (history === undefined) records.put(created, keyOf(id));
  });

/** Has no effect if the history has been dropped. */
export const addHistoryFile = (id: HistoryId, name: string, bytes: Uint8Array): Promise<void> =>
  update(id, (records, history) => {
    if (history === undefined || history.isDropped) return;
    const prefix = ['file', id.sid, id.folder, name];
    records.delete(rangeOf(...prefix));
    let index = 0;
    for (const part of joinRecords([bytes])) records.put(part, [...prefix, index++]);
    const others = history.files.filter((file) => file.name !== name);
    records.put({ ...history, files: [...others, { name, sizeBytes: bytes.length }] }, keyOf(id));
  });

export const removeHistory = (id: HistoryId): Promise<void> =>
  update(id, (records) => {
    records.delete(rangeOf('file', id.sid, id.folder));
    records.delete(keyOf(id));
  });

/** All of a site's rooms share its quota, so the oldest history of any room goes. Resolves with false if none is left. */
export async function dropOldestHistory(ownRoom: string): Promise<boolean> {
  const histories = await listIn(await listRoomsWithHistories(ownRoom));
  const oldest = histories.find(({ isDropped }) => !isDropped);
  if (oldest === undefined) return false;
  await update(oldest, (records, history) => {
    records.delete(rangeOf('file', oldest.sid, oldest.folder));
    if (history !== undefined)
      records.put({ ...history, files: [], isDropped: true }, keyOf(oldest));
  });
  return true;
}

/** @throws Error with a message for the user if the history has been dropped meanwhile */
export function readHistoryFiles({
  room,
  sid,
  folder,
  files,
}: OldHistory): Promise<readonly { readonly path: string; readonly bytes: Uint8Array }[]> {
  const readFile = async ({ name, sizeBytes }: FileEntry) => {
    const range = rangeOf('file', sid, folder, name);
    const bytes = new Uint8Array(sizeBytes);
    let offset = 0;
    for (const part of (await read<unknown[]>(room, (all) => all.getAll(range))).map(asBytes)) {
      bytes.set(part, offset);
      offset += part.length;
    }
    if (offset < sizeBytes) throw new Error('This old history has been deleted meanwhile.');
    return { path: name, bytes };
  };
  return Promise.all(files.map(readFile));
}
