/**
 * Keeps a room's `control` or `vote` secret out of the address bar and the page's links. An address without it gives this
 * browser the rights that it has stored, and lets any other browser watch.
 */

import { toBase64Url } from '../../../room/membership/invites/encoding.ts';
import {
  formatRoomLink,
  parseRoomLink,
  type RoomLink,
  type RoomSecret,
} from '../../../room/membership/invites/roomLink.ts';
import { votingSecret } from '../../../room/membership/invites/votingRight.ts';
import { isForeignFrame } from './foreignFrame.ts';
import { findVisit, removeSecret, type Visit } from './recentRooms.ts';

/** The state of a room's history entry, which a reload, Back and a duplicated tab keep. It has no secret. */
export interface AddressState {
  /** The right of the link that the tab was opened with. */
  readonly right?: RoomSecret['right'] | undefined;
  /** Set until a new room is stored. Without it, a reload would wait for a room that never started. */
  readonly isCreating?: boolean;
}

export const readAddressState = (): AddressState => Object(history.state);

/**
 * The secret for which an address without one stands. With `&observer` it is a watch-only link in the host's browser too,
 * unless this tab was opened with a secret.
 */
export function findOwnSecret(
  visit: Visit | null,
  isObserver: boolean,
  { right }: AddressState,
): RoomSecret | null {
  const secret = readSecret(visit?.url ?? '');
  if (secret === null || (isObserver && right === undefined)) return null;
  return right === 'vote' ? votingSecret(secret) : secret;
}

/** Puts the link into the address bar, without its secret if this browser has stored that. */
export function showAddress(link: RoomLink, query = location.search): void {
  const url = location.origin + location.pathname + query + formatRoomLink(link);
  const state: AddressState = { ...readAddressState(), right: link.secret?.right };
  history.replaceState(state, '', isStored(url) ? removeSecret(url) : url);
}

/** The address for another tab of this browser. A frame of another site shares no storage with tabs. */
export const formatOwnAddress = (url: string): string =>
  !isForeignFrame() && isStored(url) ? removeSecret(url) : url;

/** Whether the list of rooms has this link's secret, or the one that it is derived from. */
function isStored(url: string): boolean {
  const parsed = parseRoomLink(url);
  if (parsed.kind !== 'room' || parsed.link.secret === null) return false;
  const { room, secret } = parsed.link;
  const own = findOwnSecret(findVisit(room), false, secret);
  return own?.right === secret.right && toBase64Url(own.seed) === toBase64Url(secret.seed);
}

function readSecret(url: string): RoomSecret | null {
  const parsed = parseRoomLink(url);
  return parsed.kind === 'room' ? parsed.link.secret : null;
}
