/**
 * Who may give a seat to a new disk, and when that disk may take part. The founder gives out each unused voter's seat
 * once. Any other disk needs the leader, and a majority of the voters that has stored the grant. See "Seats" in
 * docs/internals/architecture.md for why this is safe.
 */

import { Membership } from '../../../events/membership.ts';
import {
  bindDisk,
  type Binding,
  FOUNDING_EPOCH,
  isLeaderGrant,
  knowsGrants,
  type RoomRecord,
} from './bindings.ts';
import { isOlderBuild } from './history.ts';
import {
  type Application,
  type DiskId,
  type MemberState,
  seatSid,
} from '../signalling/messages.ts';
import type { Roster, RosterEntry } from './roster.ts';

export class Grants {
  readonly #roster: Roster;
  readonly #servers: number;
  /** The seats whose grant is being stored. */
  readonly #pending = new Set<number>();
  #reconfigurationCount = 0;

  constructor(roster: Roster, servers: number) {
    this.#roster = roster;
    this.#servers = servers;
  }

  /** Only an observer's unused seat can be taken without a grant. Stale members may count any initial voter's vote. */
  isNeeded(sid: number): boolean {
    const { ledger, voters } = this.#roster;
    return sid <= this.#servers || voters.has(sid) || sid in ledger.bindings;
  }

  /** Whether those who could give the seat to a new disk are in the room. */
  isPossible(sid: number): boolean {
    const { ledger, voters, activeMembers } = this.#roster;
    const hasFounder =
      ledger.history?.isFounder === true ||
      activeMembers.some(
        (one) => one.state.history?.isFounder === true && this.#roster.mayVote(one),
      );
    if (hasFounder && sid <= this.#servers && !(sid in ledger.bindings)) return true;
    return this.#isQuorum(voters.sids, ({ seat }) => seatSid(seat) !== sid);
  }

  /** Whether a majority of `voters` has stored every leader's grant that we know, as have all the voters they link to. */
  areRecordedBy(voters: readonly number[]): boolean {
    const { bindings } = this.#roster.ledger;
    return this.#isQuorum(
      voters,
      (state) => knowsGrants(state.bindings ?? bindings, bindings) && state.hasStalePeer !== true,
    );
  }

  /** Whether the new disk has the seat and may link to the other servers. */
  isConfirmed(sid: number, diskId: DiskId): boolean {
    const { ledger, voters } = this.#roster;
    const bound = ledger.bindings[sid];
    if (bound?.diskId !== diskId) return false;
    return !isLeaderGrant(bound) || this.areRecordedBy(voters.sids);
  }

  /** Grants the seats that other tabs have applied for, if we may. */
  review(): void {
    const { isBelieved, members, admission, ledger } = this.#roster;
    if (!isBelieved || ledger.record.door?.isClosed === true) return;
    for (const member of members.values()) {
      const { seat } = member.state;
      const application = applicationOf(member);
      if (application === undefined || seat.kind === 'none' || member.isForeign) continue;
      const { sid, diskId } = seat;
      if (admission.findProblem(member) !== null || !admission.mayHold(member, sid)) continue;
      const grant = this.#pending.has(sid)
        ? null
        : this.#decide(sid, diskId, application === 'takeover');
      if (grant === null) continue;
      this.#pending.add(sid);
      void ledger
        .update(grant, () => members.has(member.tab))
        .then(() => this.#pending.delete(sid));
    }
  }

  /**
   * Runs a reconfiguration on the leader. The new voters' disks are granted their seats first, because observers take
   * theirs without asking. No other seat is granted until it ends, since it is unclear which majority would count.
   */
  async whileReconfiguring<Result>(
    newVoters: readonly number[],
    reconfigure: () => Promise<Result>,
  ): Promise<Result> {
    const { ledger } = this.#roster;
    const epoch = this.#leaderEpoch();
    for (const sid of newVoters) {
      const bound = ledger.bindings[sid];
      if (bound === undefined || epoch === null) continue;
      ledger.learn({ [sid]: { ...bound, epoch: Math.max(epoch, bound.epoch ?? 0) } });
    }
    this.#reconfigurationCount++;
    try {
      return await reconfigure();
    } finally {
      this.#reconfigurationCount--;
      this.review();
    }
  }

  #decide(
    sid: number,
    diskId: DiskId,
    takeover: boolean,
  ): ((record: RoomRecord) => RoomRecord) | null {
    const { ledger, voters } = this.#roster;
    const bound = ledger.bindings[sid];
    if (bound === undefined && sid <= this.#servers && ledger.history?.isFounder === true) {
      return (record) => grantAsFounder(record, sid, diskId);
    }
    if (bound !== undefined && (!takeover || this.#roster.isInUse(bound.diskId))) return null;
    const epoch = this.#leaderEpoch();
    if (epoch === null || this.#reconfigurationCount > 0 || bound?.diskId === diskId) return null;
    // A leader notices only after a timeout that it has lost its quorum.
    const serves = ({ seat, report }: MemberState): boolean =>
      seatSid(seat) !== sid && report?.serving === true;
    if (!this.#isQuorum(voters.sids, serves)) return null;
    const binding = { ...nextBinding(bound, diskId), epoch: Math.max(epoch, bound?.epoch ?? 0) };
    return (record) =>
      record.bindings[sid]?.diskId === bound?.diskId ? bindDisk(record, sid, binding) : record;
  }

  #leaderEpoch(): number | null {
    const { state, serving, epoch } = this.#roster.report ?? {};
    return state === 'LEADING' && serving === true && epoch !== undefined
      ? parseInt(epoch, 16)
      : null;
  }

  #isQuorum(voters: readonly number[], counts: (state: MemberState) => boolean): boolean {
    const states = this.#roster.activeMembers.map(({ state }) => state);
    if (this.#roster.hasSeat) states.push(this.#roster.own.state);
    return new Membership(voters).isQuorum(
      states.filter(counts).flatMap(({ seat }) => seatSid(seat) ?? []),
    );
  }
}

/** An older build does not apply. It takes the seat as soon as nobody objects to its claim. */
function applicationOf({ state, freshClaim }: RosterEntry): Application | undefined {
  if (!isOlderBuild(state)) return state.application;
  if (state.seat.kind !== 'holding' || state.seat.diskId !== freshClaim?.diskId) return undefined;
  return freshClaim.takeover ? 'takeover' : 'unused';
}

/** Gives an unused voter's seat to the disk, if the record is the founder's. */
export function grantAsFounder(record: RoomRecord, sid: number, diskId: DiskId): RoomRecord {
  if (record.history?.isFounder !== true || sid > record.servers || sid in record.bindings)
    return record;
  return bindDisk(record, sid, { diskId, generation: 1, epoch: FOUNDING_EPOCH });
}

/** The binding that replaces `bound`. */
export const nextBinding = (bound: Binding | undefined, diskId: DiskId): Binding => ({
  ...bound,
  diskId,
  generation: (bound?.generation ?? 0) + 1,
});
