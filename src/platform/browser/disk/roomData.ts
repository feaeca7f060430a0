/** What this browser has stored of one room's servers, and its deletion. */

import { delMany, get, promisifyRequest } from 'idb-keyval';
import { initialMembership } from '../../../room/membership/seats/roomMembership.ts';
import { allSids } from '../../../room/membership/seats/seats.ts';
import { readRoomRecord } from '../../../room/membership/seats/storedRecord.ts';
import { VOTER_COUNTS } from '../../../room/membership/invites/roomLink.ts';
import { diskDatabaseName, historiesDatabaseName, undoDatabaseName } from './diskRecords.ts';
import { deleteJournal } from './journalAccess.ts';
import { linkCopyKey, roomsStore, summaryKey } from './storedRooms.ts';

/** The seats for which this browser has a disk. */
export async function listHeldSeats(room: string): Promise<readonly number[]> {
  return Object.keys(readRoomRecord(await get<unknown>(room, roomsStore))?.held ?? {}).map(Number);
}

/** The voters whose seats are bound to a disk in this browser. */
export async function listHeldVoters(room: string): Promise<readonly number[]> {
  const record = readRoomRecord(await get<unknown>(room, roomsStore));
  if (record === null) return [];
  const { voters } = record.membership ?? initialMembership(record.servers);
  return voters.filter((sid) => {
    const held = record.held[sid];
    return held !== undefined && held.diskId === record.bindings[sid]?.diskId;
  });
}

/** The record and the link go last, so that a room whose deletion was interrupted is still listed. */
export async function deleteRoomData(room: string): Promise<void> {
  // The record may be damaged, and Firefox before 126 cannot list databases.
  const names = allSids(Math.max(...VOTER_COUNTS)).map((sid) => diskDatabaseName(room, sid));
  await Promise.all(
    names.flatMap((name) => [
      promisifyRequest(indexedDB.deleteDatabase(name)),
      deleteJournal(name),
    ]),
  );
  await promisifyRequest(indexedDB.deleteDatabase(undoDatabaseName(room)));
  await promisifyRequest(indexedDB.deleteDatabase(historiesDatabaseName(room)));
  await delMany([room, linkCopyKey(room), summaryKey(room)], roomsStore);
}
