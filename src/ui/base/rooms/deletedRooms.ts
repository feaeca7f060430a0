/**
 * Remembers the rooms whose data the browser has deleted as damaged. The browser reports the
 * deletion only to the first page that opens a database. That may be the front page or another
 * room's page, so the affected room must be told later.
 */

import { findVisit, listRecentRooms } from './recentRooms.ts';
import { storedText, type StoredValue } from '../util/siteData.ts';

/** The `.1` in the key is the version of the stored format. */
const mark = (room: string): StoredValue<string> => storedText(`tabkeeper/${room}/dataDeleted.1`);

export function markRoomsDeleted(): void {
  for (const { room } of listRecentRooms())
    if (findVisit(room)?.hasJoined === true) mark(room).write('true');
}

export const wasRoomDeleted = (room: string): boolean => mark(room).read() !== null;

export const forgetRoomDeletion = (room: string): void => void mark(room).write(null);
