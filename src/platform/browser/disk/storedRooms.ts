/**
 * The rooms that have something in this browser's IndexedDB, their summaries, and the second copy of their links. That
 * copy is in no data directory and in no room's record, so nothing that exports those can include it.
 */

import { entries, get, update, type UseStore } from 'idb-keyval';
import { createDurableStore, ROOMS_DATABASE } from './diskRecords.ts';

/** No room's id has a slash. The number is the format's version. */
const LINK_PREFIX = 'link.1/';
const SUMMARY_PREFIX = 'summary.1/';

export const linkCopyKey = (room: string): string => LINK_PREFIX + room;
export const summaryKey = (room: string): string => SUMMARY_PREFIX + room;

/** What tells a room from the others in the list. */
export interface RoomSummary {
  /** This browser has made the room from a backup, or from another room's data. */
  readonly isRestored?: boolean | undefined;
  /** The first few top-level znodes when this browser last saw the room, and how many there were. */
  readonly topLevel?: { readonly paths: readonly string[]; readonly count: number } | undefined;
}

/** Leaves out what is damaged. The front page reads this, and is too small to load the field codecs. */
function readSummary(stored: unknown): RoomSummary {
  const { isRestored, topLevel }: Partial<Record<keyof RoomSummary, unknown>> = Object(stored);
  const { paths, count }: { paths?: unknown; count?: unknown } = Object(topLevel);
  const isIntact = Array.isArray(paths) && typeof count === 'number';
  return {
    ...(isRestored === true && { isRestored }),
    ...(isIntact && { topLevel: { paths: paths.map(String), count } }),
  };
}

/** Each connection closes once its transaction has finished. */
export const roomsStore: UseStore = (mode, callback) =>
  createDurableStore(ROOMS_DATABASE)(mode, (records) => {
    records.transaction.db.close();
    return callback(records);
  });

export const readLinkCopy = (room: string): Promise<unknown> => get(linkCopyKey(room), roomsStore);

export const updateLinkCopy = (room: string, change: (copy: unknown) => unknown): Promise<void> =>
  update(linkCopyKey(room), change, roomsStore);

export const updateSummary = (room: string, change: RoomSummary): Promise<void> =>
  update<unknown>(summaryKey(room), (old) => ({ ...readSummary(old), ...change }), roomsStore);

export interface StoredRooms {
  readonly linkCopies: readonly unknown[];
  readonly summaries: ReadonlyMap<string, RoomSummary>;
  /** The ids of the rooms of which this browser has a server's data. */
  readonly roomsWithData: readonly string[];
}

export async function readStoredRooms(): Promise<StoredRooms> {
  const linkCopies: unknown[] = [];
  const summaries = new Map<string, RoomSummary>();
  const roomsWithData: string[] = [];
  for (const [key, value] of await entries<string, unknown>(roomsStore)) {
    const { held }: { held?: unknown } = Object(value);
    if (key.startsWith(LINK_PREFIX)) linkCopies.push(value);
    else if (key.startsWith(SUMMARY_PREFIX))
      summaries.set(key.slice(SUMMARY_PREFIX.length), readSummary(value));
    else if (Object.keys(Object(held)).length > 0) roomsWithData.push(key);
  }
  return { linkCopies, summaries, roomsWithData };
}
