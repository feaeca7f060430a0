/** What a page can pass to the cluster view. */

import type { Fault } from '../../../core/ports/command.ts';
import type { ServerView, Timeout } from '../../../events/model/index.ts';
import type { RoomFault } from '../../../room/membership/admin.ts';
import type { MenuItem } from '../../base/design/menuItems.ts';

/** The button on a server that is not running: a link that opens a new tab, or a callback. */
export type SeatAction = {
  readonly label: string;
  readonly isPrimary?: boolean;
  /**
   * Keeps the server's badge even beside a long label. Set it if the badge explains why the button
   * is there.
   */
  readonly keepsBadge?: boolean;
  readonly testid?: string;
} & ({ readonly href: string } | { readonly onselect: () => void });

export type SeatActionOf = (server: ServerView) => SeatAction | null;

/** A line between two servers. `from` is the lower id. */
export interface PeerLink {
  readonly from: number;
  readonly to: number;
  readonly state: 'connecting' | 'up' | 'silent' | 'down';
}

/** A message on the line between a client and its server. */
export interface ClientMessageMark {
  readonly id: number;
  readonly label: string;
  readonly isToServer: boolean;
  readonly isPing: boolean;
  /** How far it has travelled, from 0 to 1. */
  readonly fraction: number;
}

/** A pill beside a server: one named client, or a number of anonymous ones. */
export interface ClientMark {
  readonly id: string;
  readonly label: string;
  /** The current or most recent server. */
  readonly server: number;
  readonly isConnected: boolean;
  /** A named client's state in a few words, possibly empty. Null for a number of clients. */
  readonly status: string | null;
  readonly isFailed: boolean;
  /** A demo worker's setting, as a CSS colour. */
  readonly colour?: string;
  readonly hasLock?: boolean;
  /**
   * Set while the client's session is about to expire. `endsAtMs` is by the clock of
   * `ClusterState.nowMs`.
   */
  readonly timeout?: Timeout | undefined;
  readonly messages: readonly ClientMessageMark[];
}

/** Returns the name of a session's client, if it has one. */
export type ClientNameOf = (session: string) => string | undefined;

/** An active fault. Only a room's faults have an author and an end time. */
export type ShownFault = Pick<RoomFault, 'server' | 'part' | 'state' | 'text' | 'active'> &
  Partial<Pick<RoomFault, 'by' | 'endsAtMs'>>;

/** `unavailable`: nothing is there to receive a command, as with a closed tab. */
export type ProcessStatus = 'running' | 'frozen' | 'down' | 'unavailable';

/** Connects the menus and gestures to a room or a lab run. */
export interface FaultControls {
  readonly inject: (fault: Fault) => void;
  processOf(server: ServerView): ProcessStatus;
  /** The names or session ids of the clients that are connected to a server. */
  clientsOf(sid: number): Promise<readonly string[]>;
  /** Entries below the faults in a server's menu. */
  moreItemsOf?(server: ServerView): readonly MenuItem[];
}
