/** Opens a new room in this tab that starts with given data, and with this room's settings. The old room keeps its data. */

import { assert } from '../../../core/base/assert.ts';
import { majorityOf } from '../../../events/recording/index.ts';
import { updateSummary } from '../../../platform/browser/disk/storedRooms.ts';
import { CryptoRandom } from '../../../platform/browser/worker/workerWorld.ts';
import { ControlKey, newRoomLink } from '../../../room/membership/invites/control.ts';
import {
  formatRoomLink,
  type RoomLink,
  type RoomRight,
  type VoterCount,
} from '../../../room/membership/invites/roomLink.ts';
import { markStartOnce } from '../../../room/membership/invites/startOnce.ts';
import type { AdmissionSetting } from '../../../room/membership/seats/bindings.ts';
import { voterSids } from '../../../room/membership/seats/seats.ts';
import { signFirstSettings } from '../../../room/control/roomSettings.ts';
import { rememberVisit } from '../../base/rooms/recentRooms.ts';
import { formatOwnAddress } from '../../base/rooms/roomAddress.ts';
import { saveFrames } from '../../base/rooms/savedFrames.ts';
import { checkHost } from '../../base/util/host.ts';
import { chooseNewRoomSize, type OldRoom } from './newRoomSize.ts';

/** Stores the new room's data. */
export type Seed = (link: RoomLink, settings: AdmissionSetting) => Promise<void>;

interface Choices {
  readonly isRoomClosed: boolean;
  readonly viewersCannotEdit: boolean;
}

/** Opens a new room with the size and the host's choices of `oldRoom`. @throws Error with a message for the user */
export const openRoomLike = (
  oldRoom: OldRoom & { readonly right: RoomRight },
  { isRoomClosed, viewersCannotEdit }: Choices,
  seed: Seed,
): Promise<void> =>
  openSeededRoom(
    chooseNewRoomSize(oldRoom),
    // If the old room's links had no permissions, forbid viewers to edit. No host ever chose to
    // allow that.
    { isRoomClosed, viewersCannotEdit: viewersCannotEdit || oldRoom.right === 'unguarded' },
    seed,
  );

/** @throws Error with a message for the user */
export async function openSeededRoom(
  servers: VoterCount,
  { isRoomClosed: isClosed, viewersCannotEdit }: Choices,
  seed: Seed,
): Promise<void> {
  // Leaving this page would stop its server, and the new page could not load.
  if ((await checkHost()) === 'unreachable')
    throw new Error(
      `A new room needs ${location.host}, which does not answer. Try again when it does.`,
    );
  const link = markStartOnce(newRoomLink(servers, new CryptoRandom()));
  assert(link.secret !== null, 'a new room has a control secret');
  const choices = { isClosed, viewersCannotEdit };
  await seed(link, signFirstSettings(new ControlKey(link.secret.seed), choices));
  await updateSummary(link.room, { isRestored: true });
  // The new page runs the rest of the quorum in frames, so that the data shows without another step.
  const framed = voterSids(majorityOf(servers)).slice(1);
  saveFrames(link.room, Object.fromEntries(framed.map((sid) => [sid, 'starting'] as const)));
  // The URL keeps its query, which preserves read-only mode.
  const url = new URL(formatRoomLink(link), location.href).href;
  rememberVisit({ url, lastVisitedMs: Date.now(), hasJoined: true });
  location.assign(formatOwnAddress(url));
}
