/**
 * Finds the full invite link that this tab's address stands for, and keeps the link's secret
 * stored.
 */

import type { RoomTab } from '../../../platform/browser/roomTab.ts';
import { ControlKey } from '../../../room/membership/invites/control.ts';
import {
  formatRoomLink,
  formatRoomQuery,
  type ParsedLink,
  parseRoomLink,
  readSeatlessLink,
  type RoomLink,
  toShareableLink,
} from '../../../room/membership/invites/roomLink.ts';
import { copyVisit, loadVisit } from '../../base/rooms/linkCopies.ts';
import { findVisit, rememberVisit } from '../../base/rooms/recentRooms.ts';
import type { Visit } from '../../../room/membership/invites/visits.ts';
import { findOwnSecret } from '../../../room/membership/invites/ownSecret.ts';
import { readAddressState, showAddress } from '../../base/rooms/roomAddress.ts';

/** Adds this browser's secret to an address that has none. */
export async function readOwnLink(url: string): Promise<ParsedLink> {
  const bare = readSeatlessLink(url);
  if (bare === null) return parseRoomLink(url);
  const { room, observer, secret: given } = bare;
  const visit = await loadVisit(room);
  return parseRoomLink(url, given ?? findOwnSecret(visit, observer, readAddressState().right));
}

/**
 * Stores the link's secret before the tab has a seat, so that the secret can be removed from the
 * address immediately.
 */
export function storeSecret(link: RoomLink, isNewRoom: boolean): void {
  const { room, secret } = link;
  if (secret === null) return;
  // Do not store a `control` secret that does not belong to this room. A mistyped one would replace
  // a working `vote` secret.
  if (secret.right === 'control' && !isNewRoom && new ControlKey(secret.seed).room !== room) return;
  rememberVisit(toVisit(link, isNewRoom));
}

/** Stores the link of a tab that has joined, and again whenever the site's data has been cleared. */
export function keepLinkStored(link: RoomLink, server: RoomTab): void {
  let isListed = false;
  let isDeleted = false;
  const list = (): void => {
    isListed = rememberVisit(toVisit(link, true));
    // If the link could not be stored, the secret would be lost with this tab. Put it back into the
    // address, unless the tab is navigating elsewhere.
    if (!isListed && location.hash.includes(link.room)) showAddress(link);
  };
  const copy = (): void => void copyVisit(toVisit(link, true)).catch(reportError);
  const check = (): void => {
    if (isListed && findVisit(link.room) === null) list();
    // If the browser has deleted the site's data, copy the link to IndexedDB again. Wait until the
    // deletion is over, because Chromium may never answer a request made during it.
    const wasDeleted = isDeleted;
    isDeleted = server.withServer?.directory.isDeleted === true;
    if (isDeleted !== wasDeleted) copy();
  };
  list();
  copy();
  server.onChange(check);
  addEventListener('storage', check);
  addEventListener('pagehide', check);
}

function toVisit(link: RoomLink, hasJoined: boolean): Visit {
  const page = location.origin + location.pathname;
  const url = page + formatRoomQuery(link) + formatRoomLink(toShareableLink(link));
  return { url, lastVisitedMs: Date.now(), hasJoined };
}
