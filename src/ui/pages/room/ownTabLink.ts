/** The link with which the user opens another tab of their own. Unlike an invite link, it passes on projector mode. */

import { addProjectorMark } from '../../base/shell/projectorLink.ts';
import { pageSize } from '../../base/util/pageSize.svelte.ts';
import { formatOwnAddress } from '../../base/rooms/roomAddress.ts';
import { formatSeatLink } from './seatLink.ts';

/** Without `sid`, the tab takes any free seat. */
export function formatOwnTabLink(shareUrl: string, sid?: number): string {
  const address = formatOwnAddress(shareUrl);
  const link = sid === undefined ? address : formatSeatLink(address, sid);
  return pageSize.isProjector ? addProjectorMark(link) : link;
}
