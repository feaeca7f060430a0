/** Finds the servers' disks that are intact although the browser has lost the room's record. */

import { get } from 'idb-keyval';
import type { RoomRecord } from '../../../room/membership/seats/bindings.ts';
import { allSids, voterSids } from '../../../room/membership/seats/seats.ts';
import { readRoomRecord } from '../../../room/membership/seats/storedRecord.ts';
import { browserDisks } from './browserDisks.ts';
import { diskDatabaseName } from './diskRecords.ts';
import { roomsStore } from './storedRooms.ts';

/** Without the record, nothing says whether such a disk's seat was given away, so it must not vote. */
export async function listStrandedDisks(room: string, servers: number): Promise<number[]> {
  const readRecord = async (): Promise<RoomRecord | null> =>
    readRoomRecord(await get<unknown>(room, roomsStore));
  const [stored, before] = await Promise.all([listStoredSids(room, servers), readRecord()]);
  const sids = stored.filter((sid) => before?.held[sid] === undefined);
  const disks = await Promise.all(sids.map((sid) => browserDisks(room).read(sid)));
  // Another tab may have recorded and created a disk meanwhile.
  const record = await readRecord();
  return sids.filter((sid, index) => {
    const disk = disks[index];
    if (disk?.hasData !== true) return false;
    return record?.held[sid] === undefined && record?.discarded?.includes(disk.diskId) !== true;
  });
}

/** Opening a database creates it. Firefox before 126 cannot list them, so there only the initial voters' are opened. */
async function listStoredSids(room: string, servers: number): Promise<readonly number[]> {
  const { databases }: Partial<IDBFactory> = indexedDB;
  const names = (await databases?.call(indexedDB))?.map(({ name }) => name);
  if (names === undefined) return voterSids(servers);
  return allSids(servers).filter((sid) => names.includes(diskDatabaseName(room, sid)));
}
