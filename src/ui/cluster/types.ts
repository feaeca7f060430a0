/** What a page can pass to the cluster view. */

import type { ServerView } from '../../events/serverViews.ts';

/** The button on a server that is not running: a link that opens a new tab, or a callback. */
export type SeatAction = {
  readonly label: string;
  readonly isPrimary?: boolean;
  readonly testid?: string;
} & ({ readonly href: string } | { readonly onselect: () => void });

export type SeatActionOf = (server: ServerView) => SeatAction | null;

/** A line between two servers. `from` is the lower id. */
export interface PeerLink {
  readonly from: number;
  readonly to: number;
  readonly state: 'connecting' | 'up' | 'silent' | 'down';
}
