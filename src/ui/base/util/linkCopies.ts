/**
 * Keeps the list of rooms in step with its copy in IndexedDB, so that a browser that has a server's data can run it even
 * if its `localStorage` was cleared.
 */

import {
  readLinkCopy,
  readStoredRooms,
  updateLinkCopy,
} from '../../../platform/browser/disk/storedRooms.ts';
import {
  findVisit,
  isVisit,
  mergeVisits,
  parseRoomId,
  rememberVisit,
  type Visit,
} from './recentRooms.ts';
import { mayKeepData } from './siteData.ts';

/** The room's entry in the list, which is restored from its copy if necessary. */
export async function loadVisit(room: string): Promise<Visit | null> {
  const listed = findVisit(room);
  if (listed !== null) return listed;
  const copy = await ifStorageWorks(() => readLinkCopy(room));
  if (!isVisit(copy)) return null;
  rememberVisit(copy);
  return copy;
}

export async function copyVisit(visit: Visit): Promise<void> {
  await ifStorageWorks(() =>
    updateLinkCopy(parseRoomId(visit.url), (copy) =>
      mergeVisits(isVisit(copy) ? copy : null, visit),
    ),
  );
}

/** Restores the whole list. Returns the ids of the rooms of which this browser has data. */
export async function restoreVisits(): Promise<readonly string[]> {
  const stored = await ifStorageWorks(readStoredRooms);
  for (const copy of stored?.linkCopies ?? []) if (isVisit(copy)) rememberVisit(copy);
  return stored?.roomsWithData ?? [];
}

/** Null if IndexedDB is missing or fails. A server needs it too, so the room's page explains that when it joins. */
export async function ifStorageWorks<Result>(use: () => Promise<Result>): Promise<Result | null> {
  if (!mayKeepData() || typeof indexedDB !== 'object') return null;
  try {
    return await use();
  } catch (error) {
    if (error instanceof DOMException) return null;
    throw error;
  }
}
