/**
 * Decides whether to ask before a browser takes its first seat in a room. A voter's seat stays
 * bound to the first browser that takes it. Mail scanners and link previews run the page and never
 * return, so without a click they would use up seats.
 */

import { listHeldVoters } from '../../../platform/browser/disk/roomData.ts';
import { getRoomRight, type RoomLink } from '../../../room/membership/invites/roomLink.ts';
import { ifStorageWorks } from '../../base/rooms/linkCopies.ts';
import { isLoopback } from '../../base/util/localNetwork.ts';
import { findVisit } from '../../base/rooms/recentRooms.ts';

export async function mustAskFirst(link: RoomLink): Promise<boolean> {
  if (getRoomRight(link) === 'watch' || link.observer) return false;
  // Do not ask on a loopback address, which no scanner can reach. Tests cannot be recognized by
  // `navigator.webdriver`, because scanners set it too.
  if (isLoopback(location.hostname) || isInFixtures()) return false;
  if (findVisit(link.room)?.hasJoined === true) return false;
  // Also look for a stored disk, because earlier releases listed only the last eight rooms. If
  // storage does not work, do not ask: the tab cannot join anyway.
  return (await ifStorageWorks(() => listHeldVoters(link.room)))?.length === 0;
}

const isInFixtures = (): boolean =>
  globalThis.tabkeeperTestProcess !== undefined || globalThis.tabkeeperIsTestTab === true;
