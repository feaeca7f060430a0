/** What a live room's reports say beyond the events: who is on the way back, and whom this tab does not hear. */

import type { Halt } from '../../recording/recordedFaults.ts';
import type { RoomReports } from '../servers/ensemblePicture.ts';

/** A server that is expected to join. Until `untilMs`, it is no sign of trouble that it has no role or no peer link. */
export interface Arrival {
  /**
   * `start`: its tab has opened or its fault has ended, and it has not reported since. `link`: it is awake again, or with
   * `ownLink` this tab is, and their peer link is not up yet. `join`: it only has to find the leader.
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

/** The tab of such a server sends no keep-alives, so the others close their links to it. */
export const isMute = (halt: Halt | null): boolean => halt === 'frozen' || halt === 'poweredOff';
