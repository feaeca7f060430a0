/** What the browser has lost of this room's stored data, as found when the page joins. */

import { listStrandedDisks } from '../../../platform/browser/disk/strandedDisks.ts';
import {
  getRoomRight,
  type RoomLink,
  readRoomLink,
} from '../../../room/membership/invites/roomLink.ts';
import { listHeldSeats } from '../../../platform/browser/disk/roomData.ts';
import { forgetRoomDeletion, wasRoomDeleted } from '../../base/rooms/deletedRooms.ts';
import { findVisit } from '../../base/rooms/recentRooms.ts';

export type Damage =
  /** The room's record is gone, but these servers' disks remain. */
  | { readonly kind: 'lostRecord'; readonly link: RoomLink; readonly sids: readonly number[] }
  | { readonly kind: 'deleted'; readonly link: RoomLink }
  /** This tab is a viewer, but the browser has disks of the room that it cannot use without `vote`. Viewers had one until 3.1.0. */
  | { readonly kind: 'viewersCopy'; readonly link: RoomLink; readonly sids: readonly number[] };

class StorageDamage {
  /** Null if there is no damage, or the user has dismissed the notice. */
  found: Damage | null = $state.raw(null);
  /**
   * Stays true after the notice is dismissed, so that the page does not blame missing data on
   * another address.
   */
  wasFound = $state(false);

  async #findViewersCopy(link: RoomLink): Promise<void> {
    // A browser that has a link with `vote` opens its data with that link.
    if (readRoomLink(findVisit(link.room)?.url ?? '')?.secret) return;
    const sids = await listHeldSeats(link.room);
    if (sids.length > 0) this.found = { kind: 'viewersCopy', link, sids };
  }

  async check(link: RoomLink): Promise<void> {
    // Do not warn a viewer. It has no vote to lose, and gets the data again from the leader.
    if (getRoomRight(link) === 'watch') return this.#findViewersCopy(link);
    const sids = await listStrandedDisks(link.room, link.servers);
    if (sids.length > 0) this.found = { kind: 'lostRecord', link, sids };
    else if (wasRoomDeleted(link.room)) this.found = { kind: 'deleted', link };
    this.wasFound = this.found !== null;
  }

  dismiss(): void {
    if (this.found !== null) forgetRoomDeletion(this.found.link.room);
    this.found = null;
  }
}

/** A page has one room. */
export const storageDamage = new StorageDamage();
