/** Decides what to believe of another tab, and whether our server may link to its server. */

import {
  type Binding,
  type Bindings,
  filterBindings,
  FOUNDING_EPOCH,
  knowsGrants,
} from './bindings.ts';
import { isForeign } from './foreignHistory.ts';
import { isOlderBuild, LEGACY_HISTORY } from './history.ts';
import { isSeated, seatSid } from '../signalling/messages.ts';
import { rejectedPeerTexts } from './refusals.ts';
import type { Roster, RosterEntry } from './roster.ts';
import type { VotingRight } from '../invites/votingRight.ts';

export type Standing =
  | { readonly kind: 'admitted' }
  /** It has no seat, another tab now runs its disk, or one of us has yet to store something. */
  | { readonly kind: 'pending' }
  | { readonly kind: 'foreign' }
  /** `problem` is a message for the user. `bound` is set if the seat belongs to another disk. */
  | { readonly kind: 'rejected'; readonly problem: string; readonly bound?: Binding };

export class Admission {
  readonly #roster: Roster;
  readonly #servers: number;
  readonly #right: VotingRight;

  constructor(roster: Roster, servers: number, right: VotingRight) {
    this.#roster = roster;
    this.#servers = servers;
    this.#right = right;
  }

  /** Takes over the bindings and voters that the member reports, as far as it may be believed. */
  learnFrom(member: RosterEntry): void {
    const { ledger, voters } = this.#roster;
    const { seat, bindings = {}, membership } = member.state;
    if (ledger.history === null || seat.kind === 'none') return;
    if (this.findProblem(member) !== null || this.#isForeign(member)) return;
    if (this.#roster.mayVote(member)) {
      // Older builds stored a takeover even if it never got any data, so only a grant replaces a disk by hearsay.
      ledger.learn(
        filterBindings(
          bindings,
          (sid, { epoch }) => epoch !== undefined || !(sid in ledger.bindings),
        ),
      );
      const hasOtherDisk = (ledger.bindings[seat.sid] ?? seat).diskId !== seat.diskId;
      if (membership !== undefined && !(isOlderBuild(member.state) && hasOtherDisk)) {
        voters.learn(membership);
      }
    }
    ledger.learn(this.#ungrantedSeat(member));
  }

  /** The member's own seat, if it could take it without a grant: an observer's, or any by the rules of older builds. */
  #ungrantedSeat({ state }: RosterEntry): Bindings {
    const { ledger, grants } = this.#roster;
    if (!isSeated(state.seat)) return {};
    const { sid, diskId, generation } = state.seat;
    const bound = ledger.bindings[sid];
    const isLegacy = ledger.history?.id === LEGACY_HISTORY;
    if (!grants.isNeeded(sid)) {
      // An older build cannot name its history, so the members pass its binding on like a grant.
      const epoch = isOlderBuild(state) && !isLegacy ? { epoch: FOUNDING_EPOCH } : {};
      return { [sid]: { diskId, generation, ...epoch } };
    }
    const followsOldRules = isLegacy && (isOlderBuild(state) || bound?.epoch === undefined);
    const isNewer = generation > (bound?.generation ?? 0);
    return followsOldRules && isNewer ? { [sid]: { ...bound, diskId, generation } } : {};
  }

  judge(member: RosterEntry): Standing {
    const { ledger } = this.#roster;
    const { seat, servers, canReconfigure } = member.state;
    const problem = this.findProblem(member);
    // A wrong link or an outdated build explains more than the other history that it leads to.
    const isIncompatible =
      problem !== null && (servers !== this.#servers || canReconfigure !== true);
    if (!isIncompatible && this.#isForeign(member)) return { kind: 'foreign' };
    if (problem !== null) return { kind: 'rejected', problem };
    if (!isSeated(seat)) return { kind: 'pending' };
    const bound = ledger.bindings[seat.sid];
    if (bound !== undefined && bound.diskId !== seat.diskId) {
      return { kind: 'rejected', problem: rejectedPeerTexts.otherData(seat.sid), bound };
    }
    if (ledger.storedBindings[seat.sid]?.diskId !== seat.diskId) return { kind: 'pending' };
    if (member.silent && this.#roster.isInUse(seat.diskId)) return { kind: 'pending' };
    // A linked voter that is about to hear of a grant keeps its link. The new disk waits for it instead.
    const willCatchUp = member.admitted && !member.silent && member.reach.size > 0;
    return { kind: this.#isStale(member) && !willCatchUp ? 'pending' : 'admitted' };
  }

  get hasStalePeer(): boolean {
    return [...this.#roster.members.values()].some(
      (member) => member.admitted && this.#isStale(member),
    );
  }

  /** Whether the member is a voter that has missed a grant, and so might count a replaced disk along with our vote. */
  #isStale({ state: { seat, bindings } }: RosterEntry): boolean {
    const { ledger, voters } = this.#roster;
    if (bindings === undefined || !isSeated(seat) || !voters.has(seat.sid)) return false;
    // Voters believe nothing that a watch-only tab tells them.
    return this.#right.mayVote && !knowsGrants(bindings, ledger.storedBindings);
  }

  /** Returns a message for the user if the member's link or build does not allow it to hold its seat. */
  findProblem(member: RosterEntry): string | null {
    const { voters } = this.#roster;
    const { servers, seat, canReconfigure } = member.state;
    if (servers !== this.#servers) return rejectedPeerTexts.otherRoom(servers, this.#servers);
    if (seat.kind !== 'holding') return null;
    if (voters.isDynamic && canReconfigure !== true) return rejectedPeerTexts.olderBuild(seat.sid);
    return this.mayHold(member, seat.sid) ? null : rejectedPeerTexts.mayNotVote(seat.sid);
  }

  mayHold(member: RosterEntry, sid: number): boolean {
    const isObserver = sid > this.#servers && !this.#roster.voters.has(sid);
    return isObserver || this.#roster.mayVote(member);
  }

  #isForeign({ state, freshClaim }: RosterEntry): boolean {
    const isNewcomer = state.seat.kind !== 'none' && state.seat.diskId === freshClaim?.diskId;
    if (isOlderBuild(state) && isNewcomer) return false;
    return isForeign(this.#roster.view, seatSid(this.#roster.seat), state);
  }
}
