/**
 * The rooms that have something in this browser's IndexedDB, and the second copy of their links. That copy is in no data
 * directory and in no room's record, so nothing that exports those can include it.
 */

import { entries, get, update, type UseStore } from 'idb-keyval';
import { createDurableStore, ROOMS_DATABASE } from './diskRecords.ts';

/** No room's id has a slash. The number is the format's version. */
const LINK_PREFIX = 'link.1/';

export const linkCopyKey = (room: string): string => LINK_PREFIX + room;

/** Each connection closes once its transaction has finished. */
export const roomsStore: UseStore = (mode, callback) =>
  createDurableStore(ROOMS_DATABASE)(mode, (records) => {
    records.transaction.db.close();
    return callback(records);
  });

export const readLinkCopy = (room: string): Promise<unknown> => get(linkCopyKey(room), roomsStore);

export const updateLinkCopy = (room: string, change: (copy: unknown) => unknown): Promise<void> =>
  update(linkCopyKey(room), change, roomsStore);

export interface StoredRooms {
  readonly linkCopies: readonly unknown[];
  /** The ids of the rooms of which this browser has a server's data. */
  readonly roomsWithData: readonly string[];
}

export async function readStoredRooms(): Promise<StoredRooms> {
  const linkCopies: unknown[] = [];
  const roomsWithData: string[] = [];
  for (const [key, value] of await entries<string, unknown>(roomsStore)) {
    const { held }: { held?: unknown } = Object(value);
    if (key.startsWith(LINK_PREFIX)) linkCopies.push(value);
    else if (Object.keys(Object(held)).length > 0) roomsWithData.push(key);
  }
  return { linkCopies, roomsWithData };
}
