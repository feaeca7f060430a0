/** Derives invite links with fewer rights. Pure. */

import { formatRoomLink, parseRoomLink, type RoomLink } from './roomLink.ts';
import { votingSecret } from './votingRight.ts';

/** Returns a link for observers. It has no secret, so it cannot be edited into a voting link. */
export const toObserverLink = (link: RoomLink): RoomLink => ({
  ...link,
  secret: null,
  observer: true,
});

/** Returns a link for an audience. The page runs no server, so hundreds of phones can open it. */
export const toAudienceLink = (link: RoomLink): RoomLink => ({
  ...link,
  secret: null,
  sid: null,
  observer: false,
  audience: true,
});

/** Returns a link that allows voting, but not injecting faults or restoring or deleting data. */
export const withoutControl = (link: RoomLink): RoomLink => ({
  ...link,
  secret: link.secret && votingSecret(link.secret),
});

/** Applies `change` to the invite link in `url`. */
export function invitationUrl(url: string, change: (link: RoomLink) => RoomLink): string {
  const parsed = parseRoomLink(url);
  const [page = ''] = url.split('#');
  return parsed.kind === 'room' ? page + formatRoomLink(change(parsed.link)) : url;
}
