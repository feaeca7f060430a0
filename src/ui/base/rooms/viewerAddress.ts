/** Recognises a viewer before the room's code has loaded, so that its page downloads no server. */

import {
  readRoomLink,
  readSeatlessLink,
  getRoomRight,
} from '../../../room/membership/invites/roomLink.ts';
import { findVisit } from './recentRooms.ts';
import type { AddressState } from './roomAddress.ts';

/**
 * A forecast of what `readOwnLink` will find, which also looks in IndexedDB. If it is wrong, the server's Worker only
 * starts later.
 */
export function isViewerAddress(url: string, { right }: AddressState): boolean {
  const link = readSeatlessLink(url);
  if (link === null || getRoomRight(link) !== 'watch' || right !== undefined) return false;
  return link.observer || !readRoomLink(findVisit(link.room)?.url ?? '')?.secret;
}
