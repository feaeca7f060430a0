/** Who can open an invite link, judging by its address. Pure. */

import { isLocalHost, isLoopback } from '../../base/util/localNetwork.ts';

export type LinkReach = 'page' | 'browser' | 'computer' | 'network' | 'internet';

interface Circumstances {
  readonly hasRoomServer: boolean;
  /** A frame of another site has its own storage, which no tab shares. */
  readonly isForeignFrame: boolean;
  /** The addresses at which the room server says that it is shared. */
  readonly publicUrl: string | null;
  readonly guestUrl: string | null;
}

export function findLinkReach(link: string, circumstances: Circumstances): LinkReach {
  const { hasRoomServer, isForeignFrame, publicUrl, guestUrl } = circumstances;
  if (!hasRoomServer) return isForeignFrame ? 'page' : 'browser';
  const { hostname } = new URL(link);
  if (publicUrl === null && guestUrl !== null) return 'network';
  if (publicUrl === null && isLoopback(hostname)) return 'computer';
  // If the public address is a loopback address, it is the local end of a tunnel, so the link
  // counts as reaching the internet.
  return isLocalHost(hostname) && !isLoopback(hostname) ? 'network' : 'internet';
}
