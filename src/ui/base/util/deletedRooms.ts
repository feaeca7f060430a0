/**
 * Remembers the rooms whose data the browser has deleted as damaged. Only the first page that opens a database is told,
 * which may be the front page or another room's.
 */

import { findVisit, listRecentRooms } from './recentRooms.ts';
import { mayKeepData, tryToKeep } from './siteData.ts';

/** The number is the format's version. */
const keyOf = (room: string): string => `tabkeeper/${room}/dataDeleted.1`;

export function markRoomsDeleted(): void {
  for (const { room } of listRecentRooms())
    if (findVisit(room)?.hasJoined === true) tryToKeep(keyOf(room), 'true');
}

export const wasRoomDeleted = (room: string): boolean =>
  mayKeepData() && localStorage.getItem(keyOf(room)) !== null;

export const forgetRoomDeletion = (room: string): void => localStorage.removeItem(keyOf(room));
