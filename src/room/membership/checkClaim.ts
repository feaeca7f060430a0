/**
 * Decides whether a tab may have the sid it claims. Every tab applies this rule to its own knowledge, and {@link
 * claimSeat} succeeds if none objects. Pure.
 */

import type { Binding } from './bindings.ts';
import { seatSid, type Claim, type DenyReason, type Seat, type TabId } from './messages.ts';
import type { RosterEntry } from './roster.ts';

/** What the deciding tab currently knows. */
export interface ClaimSituation {
  readonly tab: TabId;
  readonly seat: Seat;
  /** This tab's own pending claim, if any. */
  readonly ownClaim: Claim | null;
  /** A third tab that holds or claims the sid. */
  readonly occupant: RosterEntry | null;
  /** The disk that this browser has stored as the sid's binding. */
  readonly bound: Binding | null;
  /** Whether the claimer's invite link allows it to take this seat. */
  readonly isAllowed: boolean;
  readonly isDoorClosed: boolean;
  /** See `RoomVoters.isDynamic`. */
  readonly isDynamic: boolean;
}

/** Returns null if this tab has no objection. */
export function checkClaim(
  from: TabId,
  claim: Claim,
  { tab, seat, ownClaim, occupant, bound, isAllowed, isDoorClosed, isDynamic }: ClaimSituation,
): DenyReason | null {
  // Older builds understand this reason, and give up on all seats.
  if (isDynamic && claim.canReconfigure !== true) return 'servers';
  if (!isAllowed) return 'rights';
  if (isDoorClosed && bound?.diskId !== claim.diskId) return 'closed';
  if (seatSid(seat) === claim.sid) {
    if (ownClaim === null) return 'held';
    if (comesFirst(ownClaim.fresh, tab, claim.fresh, from)) return 'claimed';
  }
  if (occupant !== null && !mayReplace(occupant, claim)) {
    return occupant.state.seat.kind === 'holding' ? 'held' : 'claimed';
  }
  return bound !== null && bound.diskId !== claim.diskId && !claim.takeover ? 'bound' : null;
}

/** Breaks a tie between two claims to one sid. A tab with an existing disk wins; otherwise the smaller tab id wins. */
function comesFirst(fresh: boolean, tab: TabId, otherFresh: boolean, other: TabId): boolean {
  return fresh === otherFresh ? tab < other : !fresh;
}

/**
 * Whether the claimer may replace the occupant. If both have the same disk they are in the same browser, and the
 * occupant counts as gone if it is silent or the claimer holds the lock. If the occupant is still claiming the seat,
 * the two tabs resolve the conflict themselves.
 */
function mayReplace(occupant: RosterEntry, claim: Claim): boolean {
  const { seat } = occupant.state;
  if (seat.kind !== 'holding') return true;
  if (seat.diskId === claim.diskId) return claim.locked || occupant.silent;
  return claim.takeover && occupant.silent;
}
