/** Copies this browser's data of a room into a new room, and goes there. The old room keeps its data. */

import { diskDatabaseName } from '../../../platform/browser/disk/diskRecords.ts';
import type { TabServer } from '../../../platform/browser/tabServer.ts';
import type { RoomLink } from '../../../room/membership/invites/roomLink.ts';
import { OwnWorker } from '../../base/scheduling/ownWorker.ts';
import { makeNewestDiskWorker } from '../../panels/storage/makeStorageWorker.ts';
import { openRoomLike, openSeededRoom, type Seed } from '../../panels/storage/openSeededRoom.ts';
import type { NewestDiskWorker } from '../../panels/storage/newestDiskWorker.ts';

/** The new room also gets this room's settings. @throws Error with a message for the user */
export const continueInNewRoom = (server: TabServer): Promise<void> =>
  openRoomLike(server, server.roomControl, copyNewestOf(server.room, server.storedSids));

/** The settings were in the lost record, so the new room has the defaults. @throws Error with a message for the user */
export const openStrandedDisks = (
  { room, servers }: RoomLink,
  sids: readonly number[],
): Promise<void> =>
  openSeededRoom(
    servers,
    { isDoorClosed: false, viewersCannotEdit: true },
    copyNewestOf(room, sids),
  );

const copyNewestOf =
  (room: string, sids: readonly number[]): Seed =>
  async (link, settings) => {
    const disks = sids.map((sid) => ({ sid, databaseName: diskDatabaseName(room, sid) }));
    const worker = new OwnWorker<NewestDiskWorker>(makeNewestDiskWorker);
    try {
      await worker.answer(worker.remote.copyToNewRoom(disks, link, settings));
    } finally {
      worker.end();
    }
  };
