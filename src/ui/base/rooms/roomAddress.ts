/**
 * Keeps a room's `control` or `vote` secret out of the address bar and the page's links. If this
 * browser opens an address without the secret, it uses the secret that it has stored. Any other
 * browser can only watch.
 */

import { hasSecret } from '../../../room/membership/invites/ownSecret.ts';
import {
  formatRoomLink,
  readRoomLink,
  removeSecret,
  type RoomLink,
  type RoomSecret,
} from '../../../room/membership/invites/roomLink.ts';
import { isForeignFrame } from '../util/foreignFrame.ts';
import { findVisit } from './recentRooms.ts';

/** The state of a room's history entry, which a reload, Back and a duplicated tab keep. It has no secret. */
export interface AddressState {
  /** The permission (`control` or `vote`) of the link that the tab was opened with. */
  readonly right?: RoomSecret['right'] | undefined;
  /**
   * Set until a new room is stored. Without this flag, a reload would wait for a room that never
   * started.
   */
  readonly isCreating?: boolean;
}

export const readAddressState = (): AddressState => Object(history.state);

/** Puts the link into the address bar. The secret is left out if this browser has stored it. */
export function showAddress(link: RoomLink, query = location.search): void {
  const url = location.origin + location.pathname + query + formatRoomLink(link);
  const state: AddressState = { ...readAddressState(), right: link.secret?.right };
  history.replaceState(state, '', isStored(url) ? removeSecret(url) : url);
}

/**
 * Returns the address with which another tab of this browser opens the room. The secret is left out
 * if it is stored. It stays in if this page is framed by another site, because such a frame shares
 * no storage with tabs.
 */
export const formatOwnAddress = (url: string): string =>
  !isForeignFrame() && isStored(url) ? removeSecret(url) : url;

function isStored(url: string): boolean {
  const link = readRoomLink(url);
  return link?.secret ? hasSecret(findVisit(link.room), link.secret) : false;
}
