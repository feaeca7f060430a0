/**
 * A voter's seat stays bound to the first browser that takes it. Mail scanners and link previews run the page and never
 * return, so a browser's first seat in a room needs a click.
 */

import { listHeldVoters } from '../../../platform/browser/disk/roomData.ts';
import { getRoomRight, type RoomLink } from '../../../room/membership/invites/roomLink.ts';
import { ifStorageWorks } from '../../base/rooms/linkCopies.ts';
import { isLoopback } from '../../base/util/localNetwork.ts';
import { findVisit } from '../../base/rooms/recentRooms.ts';

export async function mustAskFirst(link: RoomLink): Promise<boolean> {
  if (getRoomRight(link) === 'watch' || link.observer) return false;
  // No scanner can reach a loopback address. `navigator.webdriver` would not do, because scanners are automated too.
  if (isLoopback(location.hostname) || isInFixtures()) return false;
  if (findVisit(link.room)?.hasJoined === true) return false;
  // Earlier releases listed only eight rooms. Without storage there is nothing to ask, because the tab cannot join.
  return (await ifStorageWorks(() => listHeldVoters(link.room)))?.length === 0;
}

const isInFixtures = (): boolean =>
  globalThis.tabkeeperTestProcess !== undefined || globalThis.tabkeeperIsTestTab === true;
