/** Copies this browser's data of a room into a new room, and goes there. The old room keeps its data. */

import { diskDatabaseName } from '../../../platform/browser/disk/diskRecords.ts';
import type { TabServer } from '../../../platform/browser/tabServer.ts';
import type { RoomLink } from '../../../room/membership/invites/roomLink.ts';
import { OwnWorker } from '../../base/scheduling/ownWorker.ts';
import { describeSkipped } from '../../panels/storage/downloadSource.ts';
import { makeNewestDiskWorker } from '../../panels/storage/makeStorageWorker.ts';
import { openRoomLike, openSeededRoom, type Seed } from '../../panels/storage/openSeededRoom.ts';
import type { NewestDiskWorker } from '../../panels/storage/newestDiskWorker.ts';

/** The new room also gets this room's settings. See {@link openNewest}. */
export const continueInNewRoom = (
  server: TabServer,
  shownWarning: string | null,
): Promise<string | null> =>
  openNewest(server.room, server.storedSids, shownWarning, (seed) =>
    openRoomLike(server, server.roomControl, seed),
  );

/** The settings were in the lost record, so the new room has the defaults. See {@link openNewest}. */
export const openStrandedDisks = (
  { room, servers }: RoomLink,
  sids: readonly number[],
  shownWarning: string | null,
): Promise<string | null> =>
  openNewest(room, sids, shownWarning, (seed) =>
    openSeededRoom(servers, { isRoomClosed: false, viewersCannotEdit: true }, seed),
  );

/**
 * Opens the newest usable disk as a new room, and returns null. If that would skip a damaged disk, it opens nothing and
 * returns a warning, unless the user has already seen the same warning as `shownWarning`.
 * @throws Error with a message for the user
 */
async function openNewest(
  room: string,
  sids: readonly number[],
  shownWarning: string | null,
  open: (seed: Seed) => Promise<void>,
): Promise<string | null> {
  const findDisk = (sid: number) => ({ sid, databaseName: diskDatabaseName(room, sid) });
  const worker = new OwnWorker<NewestDiskWorker>(makeNewestDiskWorker);
  try {
    const { newest, unusableSids } = await worker.answer(worker.remote.find(sids.map(findDisk)));
    const skipped = describeSkipped(unusableSids);
    if (newest === null)
      throw new Error(['This browser has no usable data of the room.', ...skipped].join(' '));
    const warning = [
      `The new room gets server ${newest.sid}’s disk, the newest usable one in this browser.`,
      ...skipped,
    ].join(' ');
    if (skipped.length > 0 && warning !== shownWarning) return warning;
    await open((link, settings) =>
      worker.answer(worker.remote.copyToNewRoom(findDisk(newest.sid), link, settings)),
    );
    return null;
  } finally {
    worker.end();
  }
}
