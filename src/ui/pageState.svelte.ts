/** What a tab that was opened with a room's link is showing. */

import type { RoomTab } from '../platform/browser/roomTab.ts';
import type { RoomLink } from '../room/membership/invites/roomLink.ts';
import type { WaitReason } from '../room/membership/seats/seating.ts';

export interface JoinedRoom {
  readonly server: RoomTab;
  /** The room server's address, or null if the site has none. */
  readonly signallingUrl: string | null;
  /** The page was opened from a link, and this browser had no data for the room at this origin. */
  readonly isFirstVisit: boolean;
  /** This page has just created the room. */
  readonly isNewRoom: boolean;
}

export type JoinFailure =
  | {
      readonly kind: 'unsupported';
      readonly missingFeatures: readonly string[];
      /** This page has just created the link, so nobody else is in the room. */
      readonly isNewRoom: boolean;
    }
  | { readonly kind: 'refused'; readonly reason: string; readonly isFull?: boolean };

export interface RoomWait {
  readonly reason: WaitReason;
  readonly signallingUrl: string | null;
  /** A clause that says why the room server cannot be used, or null. */
  readonly serverProblem: string | null;
}

export type Page =
  | { readonly kind: 'invited'; readonly onjoin: () => void }
  | ({ readonly kind: 'waiting' } & RoomWait)
  | { readonly kind: 'joining'; readonly voterCount: number }
  | ({ readonly kind: 'room' } & JoinedRoom)
  | JoinFailure;

export class PageState {
  readonly link: RoomLink;
  page: Page;
  /** False in a test that has opened the room with `ui: false`. */
  hasViews = $state(true);

  constructor(link: RoomLink) {
    this.link = link;
    this.page = $state.raw({ kind: 'joining', voterCount: link.servers });
  }
}
