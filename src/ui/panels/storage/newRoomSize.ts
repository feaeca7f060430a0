/** Chooses the number of voters for a new room that continues the current room. Pure. */

import { assert } from '../../../core/base/assert.ts';
import type { Admin } from '../../../room/membership/admin.ts';
import {
  parseRoomLink,
  VOTER_COUNTS,
  type VoterCount,
} from '../../../room/membership/invites/roomLink.ts';
import { isThisBrowsers } from '../../snapshot/seatOwners.ts';

export type OldRoom = Pick<Admin, 'shareUrl' | 'members'>;

/**
 * Counts the room's original size and this browser's own voters, but not promoted guests. Guests do
 * not move to the new room, so the user would have to open a tab for each of their seats.
 */
export function chooseNewRoomSize(room: OldRoom): VoterCount {
  const parsed = parseRoomLink(room.shareUrl);
  assert(parsed.kind === 'room', 'a room has a valid link');
  const { servers } = parsed.link;
  const own = room.members().filter((one) => one.kind === 'participant' && isThisBrowsers(one));
  return VOTER_COUNTS.find((count) => count >= Math.max(servers, own.length)) ?? servers;
}
