/**
 * What a live room's reports add to the events: which servers are about to rejoin, and which this tab does not hear.
 */

import type { Halt } from '../../recording/recordedFaults.ts';
import type { RoomReports } from '../servers/ensemblePicture.ts';

/** A server that is expected to join. Until `untilMs`, it is normal for the server to have no role or no peer link. */
export interface Arrival {
  /**
   * What the server is waiting for.
   *
   * - `start`: its tab has opened or its fault has ended, and it has not reported since.
   * - `link`: the server is awake again, and its peer link to this tab is not up yet.
   * - `ownLink`: this tab is awake again, and the peer link is not up yet.
   * - `join`: the server only has to find the leader.
   */
  readonly awaits: 'start' | 'link' | 'ownLink' | 'join';
  readonly untilMs: number;
}

export interface LiveReports extends RoomReports {
  readonly arrivals: ReadonlyMap<number, Arrival>;
  /** This tab hears nothing from other browsers, and so does not know what their servers do. */
  readonly isOffline: boolean;
  readonly lacksRoomServer: boolean;
  /** The servers whose keep-alive is late. They count as present. */
  readonly late: ReadonlySet<number>;
  /** The servers that this tab does not hear, and whose last role is from an earlier epoch than the room's. */
  readonly outdated: ReadonlySet<number>;
}

/**
 * Whether the halt also stops the server's tab from sending keep-alives. The other tabs then close their links to that
 * tab.
 */
export const isMute = (halt: Halt | null): boolean => halt === 'frozen' || halt === 'poweredOff';
