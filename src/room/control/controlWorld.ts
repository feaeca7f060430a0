/** What `RoomControl` and its parts need from the member. */

import type { Clock } from '../../core/ports/clock.ts';
import type { ReconfigRequest } from '../../core/wire/clientRequests.ts';
import type { Random } from '../../core/ports/random.ts';
import type { TabFault } from '../membership/admin.ts';
import type { RoomMemory } from '../membership/seats/memory.ts';
import type { TabId } from '../membership/signalling/messages.ts';
import type { Roster } from '../membership/seats/roster.ts';
import type { Refusal } from '../membership/seats/voterChange.ts';

import type { FaultCommand, FaultOrder } from './controlMessages.ts';
import type { SharedFaults } from './sharedFaults.ts';

export interface ControlWorld {
  readonly clock: Clock;
  readonly random: Random;
  readonly memory: RoomMemory;
  /** This tab and its server. */
  readonly tab: TabId;
  readonly sid: number;
  readonly roster: Pick<
    Roster,
    'members' | 'sendControl' | 'voters' | 'occupiedSeats' | 'holderOf' | 'report'
  >;
  readonly sharedFaults: SharedFaults;
  /** Omitted by members without peer links. */
  readonly links?: { sendControl(tab: TabId, text: string): void };
  /** Returns the leader's sid, or null if there is no leader. */
  leader(): number | null;
  /** Resolves with null on success, or with a message for the user if the order is refused. See `SeatFaults`. */
  carryOut(order: FaultOrder, sender: TabId, share: () => FaultCommand): Promise<string | null>;
  /** Resolves with null once the change is committed. Omitted by members without a server. */
  readonly reconfigure?: (request: ReconfigRequest) => Promise<Refusal | null>;
  sessionsAt(server: number): Promise<readonly string[]>;
  /** The active faults of this tab's server. */
  ownFaults(): readonly TabFault[];
  endOwnFaults(): void;
  /** The host name, if this member is a bridge. */
  readonly bridgeHost?: string;
  /** `reportedAtMs` is when a member sent the report, by our wall clock. */
  changed(reportedAtMs?: number): void;
}

/** For a member that has no server, and gives no commands. */
export const WITHOUT_SERVER = {
  leader: () => null,
  carryOut: () => Promise.resolve('This member has no server.'),
  sessionsAt: () => Promise.resolve([]),
  ownFaults: () => [],
  endOwnFaults: () => {},
} satisfies Partial<ControlWorld>;

/** Maps the sid of each server that is present to its tab, or to null for this tab. */
export function mapTabs({ sid, roster }: ControlWorld): ReadonlyMap<number, TabId | null> {
  const tabs = new Map<number, TabId | null>([[sid, null]]);
  for (const { tab, state } of roster.members.values()) {
    if (state.seat.kind === 'holding' && !tabs.has(state.seat.sid)) tabs.set(state.seat.sid, tab);
  }
  return tabs;
}
