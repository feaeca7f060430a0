/**
 * Keeps the list of rooms in step with its copy in IndexedDB, so that a browser that has a server's data can run it even
 * if its `localStorage` was cleared.
 */

import {
  readLinkCopy,
  readStoredRooms,
  type RoomSummary,
  updateLinkCopy,
} from '../../../platform/browser/disk/storedRooms.ts';
import { findVisit, listRecentRooms, type RecentRoom, rememberVisit } from './recentRooms.ts';
import {
  isVisit,
  mergeVisits,
  roomOf,
  type Visit,
} from '../../../room/membership/invites/visits.ts';
import { mayKeepData, storedText, type StoredValue } from '../util/siteData.ts';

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
    updateLinkCopy(roomOf(visit), (copy) => mergeVisits(isVisit(copy) ? copy : null, visit)),
  );
}

export interface ListedRoom extends RoomSummary {
  readonly room: string;
  /** Null if this browser has data of the room, but no link. */
  readonly visit: RecentRoom | null;
}

/**
 * Set while the room's top-level znodes may differ from the stored summary. The mark is in
 * `localStorage`, because a page that is unloading cannot finish a write to IndexedDB.
 */
export const outdatedSummaryMark = (room: string): StoredValue<string> =>
  storedText(`tabkeeper/${room}/outdated.1`);

const withoutFalseEmptiness = (room: string, summary: RoomSummary = {}): RoomSummary =>
  summary.topLevel?.count === 0 && outdatedSummaryMark(room).read() !== null
    ? { ...summary, topLevel: undefined }
    : summary;

/** The rooms of which this browser has a link or data, newest first. Restores the links that `localStorage` has lost. */
export async function loadRoomList(): Promise<readonly ListedRoom[]> {
  const stored = await ifStorageWorks(readStoredRooms);
  const refused = (stored?.linkCopies ?? []).filter(isVisit).filter((copy) => !rememberVisit(copy));
  const visits = new Map(listRecentRooms(refused).map((visit) => [visit.room, visit]));
  return [...new Set([...visits.keys(), ...(stored?.roomsWithData ?? [])])].map((room) => ({
    ...withoutFalseEmptiness(room, stored?.summaries.get(room)),
    room,
    visit: visits.get(room) ?? null,
  }));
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
