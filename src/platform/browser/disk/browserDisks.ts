/** Reads and creates the data directories of a room's seats in IndexedDB, before their servers start. */

import { promisifyRequest } from 'idb-keyval';
import type { SeatDisks } from '../../../room/membership/seats/seatDisks.ts';
import {
  completed,
  createDurableStore,
  diskDatabaseName,
  META_KEY,
  parseDiskMeta,
} from './diskRecords.ts';

/** The records of an older build's journal, of logs, and of all snapshots but `snapshot.0`. */
const dataRanges = (): readonly IDBKeyRange[] => [
  IDBKeyRange.bound(['journal'], ['journal', []]),
  IDBKeyRange.bound(['log.'], ['log/']),
  IDBKeyRange.bound(['snapshot.1'], ['snapshot/']),
];

/** Each connection closes once its transaction has finished. */
export const browserDisks = (room: string): SeatDisks => ({
  read: (sid) =>
    createDurableStore(diskDatabaseName(room, sid))('readonly', async (records) => {
      const requests: IDBRequest[] = [
        records.get(META_KEY),
        ...dataRanges().map((range) => records.getKey(range)),
      ];
      records.transaction.db.close();
      const [stored, ...keys] = await Promise.all(
        requests.map((request) => promisifyRequest<unknown>(request)),
      );
      const meta = parseDiskMeta(stored);
      return meta === null ? null : { ...meta, hasData: keys.some((key) => key !== undefined) };
    }),
  create: (sid, meta) =>
    createDurableStore(diskDatabaseName(room, sid))('readwrite', (records) => {
      const reading = records.get(META_KEY);
      reading.onsuccess = () => {
        if (parseDiskMeta(reading.result)?.diskId !== meta.diskId) records.clear();
        records.put(meta, META_KEY);
      };
      records.transaction.db.close();
      return completed(records.transaction);
    }),
});
