/**
 * Builds the member list that pages show: every voter, present or not, and the observers that are present or
 * being promoted. For an absent member it says how it left.
 */

import type { KnownStatus } from '../../core/ports/serverStatus.ts';
import type { Member } from '../membership/admin.ts';
import { seatSid } from '../membership/signalling/messages.ts';
import type { RosterEntry as RosterMember } from '../membership/seats/roster.ts';
import { findNextVoters } from '../membership/seats/rosterView.ts';
import { readLogEnd, readStatus } from '../membership/signalling/serverReport.ts';
import { sid as sidOf } from '../../core/wire/ids.ts';
import { findLeaderContacts } from '../session/leaderContacts.ts';
import type { RoomSession } from '../session/roomSession.ts';
import type { VoterDevices } from './voterDevices.ts';

/**
 * Other members may notice a voter's departure slightly later than this tab. So if they still
 * report a peer link to that voter, the report is believed only after this delay.
 */
const LINK_REPORT_LAG_MS = 4_000;

export class MemberList {
  readonly #sid: number;
  readonly #session: RoomSession;

  readonly #devices: VoterDevices;
  /**
   * For each voter that this tab considers gone, the time since which other members have reported a
   * peer link to that voter.
   */
  #linkedSinceMs: ReadonlyMap<number, number> = new Map();
  #overdue: readonly number[] = [];

  constructor(sid: number, session: RoomSession, devices: VoterDevices) {
    this.#devices = devices;

    this.#sid = sid;
    this.#session = session;
  }

  /** Returns the voters and then the observers, each in sid order. `own` is null for a viewer, which is not listed. */
  members(own: KnownStatus | null): readonly Member[] {
    const here = this.#listPresent();
    const { voters, view } = this.#session.roster;
    const next = findNextVoters(view);
    const overdue = this.#session.links.listOverdue();
    const contacts = findLeaderContacts(this.#session);
    const observers = [
      ...new Set([...here.keys(), ...(own === null ? [] : [this.#sid]), ...(next ?? [])]),
    ].filter((sid) => !voters.has(sid));
    const sids = [...voters.sids, ...observers.sort((a, b) => a - b)];
    return sids.map((sid) => ({
      ...(own !== null && sid === this.#sid
        ? this.#self(own)
        : this.#other(sid, here.get(sid) ?? null, overdue.includes(sid), contacts.get(sid))),
      isNextVoter: next?.includes(sid),
    }));
  }

  /**
   * Like {@link members}, but lists only the voters. Cheap enough to call on every change in a
   * large room.
   */
  voters(own: KnownStatus | null): readonly Member[] {
    const here = this.#listPresent();
    return this.#session.roster.voters.sids.map((sid) =>
      own !== null && sid === this.#sid
        ? this.#self(own)
        : this.#other(sid, here.get(sid) ?? null, false),
    );
  }

  /**
   * Without the room server, this tab is not notified when a voter in another browser comes back.
   * If other members have peer links to such a voter, marks it as cut off from this tab rather than
   * gone. Returns whether the member list has changed.
   */
  findUnmetVoters(nowMs: number): boolean {
    const { roster, links } = this.#session;
    const here = this.#listPresent();
    // Ignore the links of a stopped or frozen server. Its tab no longer reports them, so its last
    // list may be from before the voter left.
    const isLinked = (sid: number): boolean =>
      [...here.values()].some(
        ({ tab, state }) =>
          state.report !== null &&
          links.isHeard(tab) &&
          links.extrasOf(tab).links?.some(({ peer, state }) => peer === sid && state === 'up'),
      );
    const unmet = roster.voters.sids.filter(
      (sid) =>
        sid !== this.#sid &&
        !here.has(sid) &&
        this.#session.departures.get(sid) !== 'cutOff' &&
        this.#session.diskOf(sid) !== 'here' &&
        isLinked(sid),
    );
    this.#linkedSinceMs = new Map(unmet.map((sid) => [sid, this.#linkedSinceMs.get(sid) ?? nowMs]));
    const found = [...this.#linkedSinceMs].filter(([, atMs]) => nowMs - atMs >= LINK_REPORT_LAG_MS);
    for (const [sid] of found) this.#session.departures.set(sid, 'cutOff');
    return found.length > 0;
  }

  /** Whether {@link Member.isOverdue} has changed for any member since the last call. */
  haveOverdueChanged(): boolean {
    const before = this.#overdue;
    this.#overdue = this.#session.links.listOverdue();
    return this.#overdue.join() !== before.join();
  }

  #listPresent(): ReadonlyMap<number, RosterMember> {
    const here = new Map<number, RosterMember>();
    for (const member of this.#session.roster.members.values()) {
      const sid = seatSid(member.state.seat);
      if (sid !== null && member.admitted) here.set(sid, member);
    }
    return here;
  }

  #self(own: KnownStatus): Member {
    return {
      sid: sidOf(this.#sid),
      kind: this.#kindOf(this.#sid),
      isSelf: true,

      presence: 'here',
      disk: 'here',
      ...own,
      awaitsGrant: !this.#session.roster.hasSeat,
      clientCount: this.#session.clients.count,
      link: null,
    };
  }

  #other(
    sid: number,
    member: RosterMember | null,
    isOverdue: boolean,
    withLeader?: Member['withLeader'],
  ): Member {
    const report = member?.state.report ?? null;
    const {
      outline,
      links,
      sessions = report?.sessions,
    } = member === null || report === null ? {} : this.#session.links.extrasOf(member.tab);
    // Ignore the log end of a member that signalling cannot reach: this tab would not learn that
    // the member's server has started again.
    const logEnd = member?.reach.size === 0 ? undefined : member?.state.logEnd;
    const disk = this.#session.diskOf(sid);
    const held = this.#session.memory.record.held[sid];
    const isGrantedHere =
      disk === 'elsewhere' && held?.diskId === this.#session.roster.view.bindings[sid]?.diskId;
    const device = disk === 'here' || isGrantedHere ? undefined : this.#deviceOf(sid, member);
    return {
      sid: sidOf(sid),
      kind: this.#kindOf(sid),
      isSelf: false,

      disk,
      ...(isGrantedHere && { isGrantedHere }),
      ...(device && { device }),
      presence:
        member === null && withLeader !== undefined ? 'cutOff' : this.#presence(sid, member),
      ...(withLeader && { withLeader }),
      ...readStatus(report && { ...report, sessions }),
      ...(isOverdue && { isOverdue: true }),
      ...(logEnd && { logEnd: readLogEnd(logEnd) }),
      outline,
      links,
      leader: report?.leader,
      aclChangeCount: report?.aclChangeCount,
      lacksSignalling: member?.reach.size === 0,
      clientCount: report?.clientCount ?? 0,
      link: member === null ? null : this.#session.links.linkTo(member.tab),
    };
  }

  #deviceOf(sid: number, member: RosterMember | null): Member['device'] {
    if (member === null) {
      const binding = this.#session.roster.ledger.bindings[sid];
      return binding && this.#devices.get(binding.diskId);
    }
    // The member is a tab of this browser, even if this tab has not yet read the record that lists
    // the member's disk.
    if (member.reach.has('broadcast')) return undefined;
    const { seat, device } = member.state;
    if (device !== undefined && seat.kind === 'holding' && this.#kindOf(sid) === 'participant')
      this.#devices.set(seat.diskId, device);
    return device;
  }

  #kindOf(sid: number): Member['kind'] {
    return this.#session.roster.voters.has(sid) ? 'participant' : 'observer';
  }

  #presence(sid: number, member: RosterMember | null): Member['presence'] {
    if (member !== null) return member.silent ? 'silent' : 'here';
    return this.#session.departures.get(sid) ?? 'absent';
  }
}
