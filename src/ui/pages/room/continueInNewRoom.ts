/** Copies this browser's data of a room, and the room's settings, into a new room, and goes there. The old room keeps its data. */

import { diskDatabaseName } from '../../../platform/browser/disk/diskRecords.ts';
import type { TabServer } from '../../../platform/browser/tabServer.ts';
import { OwnWorker } from '../../base/scheduling/ownWorker.ts';
import { makeStorageWorker } from '../../panels/storage/makeStorageWorker.ts';
import type { StorageWorker } from '../../panels/storage/storageWorker.ts';
import { openSeededRoom } from '../../panels/storage/openSeededRoom.ts';

/** @throws Error with a message for the user */
export function continueInNewRoom(server: TabServer): Promise<void> {
  const { room, storedSids, roomControl } = server;
  const databaseNames = storedSids.map((sid) => diskDatabaseName(room, sid));
  return openSeededRoom(server, roomControl, async (link, settings) => {
    const worker = new OwnWorker<StorageWorker>(makeStorageWorker);
    try {
      await worker.answer(worker.remote.copyToNewRoom(databaseNames, link, settings));
    } finally {
      worker.end();
    }
  });
}
