/** Copies this browser's data of a room, and the room's settings, into a new room, and goes there. The old room keeps its data. */

import { assert } from '../../core/base/assert.ts';
import { majorityOf } from '../../events/membership.ts';
import { diskDatabaseName } from '../../platform/browser/disk/diskRecords.ts';
import type { TabServer } from '../../platform/browser/tabServer.ts';
import { CryptoRandom } from '../../platform/browser/worker/workerWorld.ts';
import { ControlKey, newRoomLink } from '../../room/membership/invites/control.ts';
import { formatRoomLink, VOTER_COUNTS } from '../../room/membership/invites/roomLink.ts';
import { voterSids } from '../../room/membership/seats/seats.ts';
import { markStartOnce } from '../../room/membership/invites/startOnce.ts';
import { signFirstSettings } from '../../room/control/roomSettings.ts';
import { OwnWorker } from '../scheduling/ownWorker.ts';
import { makeStorageWorker } from '../storage/makeStorageWorker.ts';
import type { StorageWorker } from '../storage/storageWorker.ts';
import { saveFrames } from './serverFrames.svelte.ts';

/** @throws Error with a message for the user */
export async function continueInNewRoom({
  room,
  storedSids,
  voterCount,
  roomControl: { isDoorClosed: isClosed, viewersCannotEdit },
}: TabServer): Promise<void> {
  const servers = VOTER_COUNTS.find((count) => count >= voterCount) ?? 3;
  const link = markStartOnce(newRoomLink(servers, new CryptoRandom()));
  assert(link.secret !== null, 'a new room has a control secret');
  const settings = signFirstSettings(new ControlKey(link.secret.seed), {
    isClosed,
    viewersCannotEdit,
  });
  const worker = new OwnWorker<StorageWorker>(makeStorageWorker);
  try {
    await worker.answer(
      worker.remote.copyToNewRoom(
        storedSids.map((sid) => diskDatabaseName(room, sid)),
        link,
        settings,
      ),
    );
  } finally {
    worker.end();
  }
  // The new page runs the rest of the quorum in frames, so that the data shows without another step.
  const framed = voterSids(majorityOf(servers)).slice(1);
  saveFrames(link.room, Object.fromEntries(framed.map((sid) => [sid, 'starting'] as const)));
  // The query stays, and with it read-only mode.
  location.hash = formatRoomLink(link);
}
