/** The kinds of invite link that a tab can hand out. docs/security.md lists their rights. Pure. */

import {
  invitationUrl,
  toAudienceLink,
  toObserverLink,
  withoutControl,
} from '../../room/membership/invitations.ts';
import { getRoomRight, parseRoomLink } from '../../room/membership/roomLink.ts';

export interface InviteRole {
  readonly id: 'control' | 'server' | 'watch' | 'audience';
  readonly label: string;
  readonly description: string;
  readonly url: string;
}

/** The roles that can be derived from this tab's link, most rights first. */
export function listInviteRoles(url: string): readonly InviteRole[] {
  const parsed = parseRoomLink(url);
  const right = parsed.kind === 'room' ? getRoomRight(parsed.link) : 'watch';
  const control: InviteRole = {
    id: 'control',
    label: 'Full control',
    description:
      'Runs a server. Can inject faults, change the voters, delete znodes and restore data.',
    url,
  };
  const server: InviteRole = {
    id: 'server',
    label: 'Can join as a server',
    description:
      right === 'unguarded'
        ? 'Runs a server. In this room, every server’s page can delete znodes and restore data.'
        : 'Runs a server. No faults, and no Delete or Restore in the page.',
    url: invitationUrl(url, withoutControl),
  };
  const watch: InviteRole = {
    id: 'watch',
    label: 'Watch only',
    description: 'Runs an observer, which has no vote. Can still edit znodes.',
    url: invitationUrl(url, toObserverLink),
  };
  const audience: InviteRole = {
    id: 'audience',
    label: 'Audience',
    description: 'A small page for phones. Runs no server, so hundreds can join.',
    url: invitationUrl(url, toAudienceLink),
  };
  if (right === 'control') return [control, server, watch, audience];
  return right === 'watch' ? [watch, audience] : [server, watch, audience];
}
