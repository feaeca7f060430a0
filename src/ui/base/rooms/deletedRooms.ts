/**
 * Remembers the rooms whose data the browser has deleted as damaged. The browser notifies only the
 * first page that opens a database, which may be the front page or another room's page.
 */

import { findVisit, listRecentRooms } from './recentRooms.ts';
import { storedText, type StoredValue } from '../util/siteData.ts';

/** The number is the format's version. */
const mark = (room: string): StoredValue<string> => storedText(`tabkeeper/${room}/dataDeleted.1`);

export function markRoomsDeleted(): void {
  for (const { room } of listRecentRooms())
    if (findVisit(room)?.hasJoined === true) mark(room).write('true');
}

export const wasRoomDeleted = (room: string): boolean => mark(room).read() !== null;

export const forgetRoomDeletion = (room: string): void => void mark(room).write(null);
