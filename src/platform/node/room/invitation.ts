/** Parses an invite link that was pasted into a terminal. */

import { toFolderUrl } from '../../../room/membership/invites/folderUrl.ts';
import { describeLinkFlaw } from '../../../room/membership/invites/linkProblems.ts';
import {
  formatRoomLink,
  formatRoomQuery,
  isBareAddress,
  type ParsedLink,
  parseRoomLink,
  readSeatlessLink,
  type RoomLink,
} from '../../../room/membership/invites/roomLink.ts';

export interface Invitation {
  readonly link: RoomLink;
  /** `ws(s)://host/` of the room server, with the path of a proxy if there is one. */
  readonly roomServer: string;
}

const BARE_ADDRESS =
  'This is the address of a room’s page, which has no rights. Press Invite in that page, and copy the link for “Can join as a server”, or for “Viewer” to only read through a bridge.';

/** @throws Error that says what is wrong with the link, and what to do */
export function readInvitation(pasted: string, sid: string | null): Invitation {
  const text = pasted.trim();
  const folder = toFolderUrl(text);
  if (folder === null) {
    throw new Error(`"${text}" is not a link to a room: it must start with http:// or https://.`);
  }
  const seatless = readSeatlessLink(text);
  if (seatless !== null && isBareAddress(seatless)) throw new Error(BARE_ADDRESS);
  const link = checked(parseRoomLink(text), text);
  const roomServer = folder.replace(/^http/, 'ws');
  if (sid === null) return { link, roomServer };
  const withSid = `${formatRoomQuery(link)}${formatRoomLink({ ...link, sid: null })}&sid=${sid}`;
  return { link: checked(parseRoomLink(withSid), text), roomServer };
}

function checked(parsed: ParsedLink, text: string): RoomLink {
  if (parsed.kind === 'room') return parsed.link;
  if (parsed.kind === 'none') throw new Error('The link has no room. Copy it from Invite.');
  if (!text.includes('&')) {
    throw new Error('The link ends too early: a shell cuts it at the first &. Put it in quotes.');
  }
  const problems = parsed.flaws.map(describeLinkFlaw);
  throw new Error(problems.map(({ message, remedy }) => `${message} ${remedy}`).join('\n'));
}
