/** What one tab knows of its room at one moment. The seat rules are pure functions of this value. */

import { SUSPECT_ZXID, zxidFromString } from '../../../core/wire/ids.ts';
import {
  type DiskId,
  isSeated,
  type Seat,
  seatSid,
  type ServerReport,
  type TabId,
} from '../signalling/messages.ts';
import type { Bindings } from './bindings.ts';
import type { History } from './history.ts';
import type { RoomMembership } from './roomMembership.ts';
import type { RosterEntry } from './rosterEntry.ts';

export interface RosterView {
  readonly tab: TabId;
  /** The initial number of voters. */
  readonly servers: number;
  /** Whether our own link allows voting. */
  readonly mayVote: boolean;
  readonly seat: Seat;
  readonly report: ServerReport | null;
  readonly history: History | null;
  /** The disk of each seat, including entries that are still being stored. */
  readonly bindings: Bindings;
  readonly storedBindings: Bindings;
  /** The membership in the stored record. `voters` may be newer. */
  readonly membership: RoomMembership | undefined;
  readonly voters: readonly number[];
  /** The room has been reconfigured, or is about to be. */
  readonly isDynamic: boolean;
  /** This tab is running a reconfiguration. */
  readonly isReconfiguring: boolean;
  /** The room is closed to new servers. */
  readonly isClosed: boolean;
  readonly members: readonly RosterEntry[];
}

/**
 * Whether other tabs trust what we report about our copy of the room. This requires a seat, and an
 * invite link that allows voting.
 */
export const isBelieved = ({ seat, mayVote }: RosterView): boolean => isSeated(seat) && mayVote;

const isActive = ({ admitted, silent }: RosterEntry): boolean => admitted && !silent;

/**
 * The member's report, or null if there is no current one: its server is stopped, or its tab is absent, silent or has not
 * been heard after `sinceMs`. A sleeping tab's last report still says "serving", so decisions use this, not `state.report`.
 */
export const currentReport = (
  member: RosterEntry | null,
  sinceMs = -Infinity,
): ServerReport | null =>
  member !== null && isActive(member) && member.heardMs > sinceMs ? member.state.report : null;

/**
 * Whether the server has lost its data, and so casts no vote until it is synchronized. The report's
 * age is not checked.
 */
export const isAbstaining = (report: ServerReport | null): boolean =>
  report !== null && zxidFromString(`0x${report.zxid}`) === SUSPECT_ZXID;

/** The admitted members that are not silent. */
export const activeMembers = ({ members }: RosterView): readonly RosterEntry[] =>
  members.filter(isActive);

export const holdsVote = ({ voters }: RosterView, seat: Seat): boolean =>
  isSeated(seat) && voters.includes(seat.sid);

/**
 * Whether any member may count this seat's vote. A member with an outdated configuration still
 * counts the votes of the initial voters.
 */
export const isVotingSeat = ({ servers, voters }: RosterView, sid: number): boolean =>
  sid <= servers || voters.includes(sid);

/** Only an observer's unused seat can be taken without a grant. */
export const needsGrant = (view: RosterView, sid: number): boolean =>
  isVotingSeat(view, sid) || sid in view.bindings;

/**
 * Returns a tab that holds or claims this sid in our copy of the room, ignoring the tab `except`.
 * Prefers an admitted tab.
 */
export function occupantOf(
  { members }: RosterView,
  sid: number,
  except: TabId | null = null,
): RosterEntry | null {
  const occupants = members.filter(
    ({ tab, isForeign, state }) => tab !== except && !isForeign && seatSid(state.seat) === sid,
  );
  return occupants.find(({ admitted }) => admitted) ?? occupants[0] ?? null;
}

/** Whether we, or a tab that is not silent, hold or claim a seat with this disk. */
export function isInUse({ seat, members }: RosterView, diskId: DiskId): boolean {
  const uses = (one: Seat): boolean => one.kind !== 'none' && one.diskId === diskId;
  return uses(seat) || members.some(({ silent, state }) => !silent && uses(state.seat));
}

/** Another tab whose server leads. */
export const findLeader = (view: RosterView): RosterEntry | undefined =>
  view.members.find((member) => {
    const report = currentReport(member);
    return member.mayVote && report?.state === 'LEADING' && report.serving;
  });

/** The voters of an unfinished reconfiguration that a running voter has logged, or null. */
export const findNextVoters = (view: RosterView): readonly number[] | null =>
  [
    view,
    ...view.members.map((each) => ({ seat: each.state.seat, report: currentReport(each) })),
  ].find(({ seat, report }) => holdsVote(view, seat) && report?.nextVoters !== undefined)?.report
    ?.nextVoters ?? null;
