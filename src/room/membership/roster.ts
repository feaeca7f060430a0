/**
 * Tracks the other tabs of the room: which seat each holds and whether it has that seat's disk. Also answers their
 * claims to a sid; {@link claimSeat} makes ours. Uses no DOM APIs.
 */

import type { Clock } from '../../core/ports/clock.ts';
import type { Binding } from './bindings.ts';
import { bindDisk, compareDisk } from './bindings.ts';
import { checkClaim } from './checkClaim.ts';
import { seatSid } from './messages.ts';
import type {
  Claim,
  DenyReason,
  Envelope,
  LinkSignal,
  MemberState,
  RoomMessage,
  Seat,
  ServerReport,
  TabId,
} from './messages.ts';
import type { RetryingMemory } from './retryingMemory.ts';
import { tooManyTabsText, rejectedPeerTexts } from './refusals.ts';
import { RoomVoters } from './roomVoters.ts';
import type { RoomMembership } from './roomMembership.ts';
import type { OccupiedSeat } from './voterChange.ts';
import type { VotingRight } from './votingRight.ts';
import type { ChannelKind } from './signalling.ts';

/** Another tab of the room. */
export interface RosterEntry {
  readonly tab: TabId;
  readonly state: MemberState;
  /** The channels that have delivered its messages. */
  readonly reach: ReadonlySet<ChannelKind>;
  /** Whether the tab holds a seat with the disk that this browser has bound to it. Only then are peer links allowed. */
  readonly admitted: boolean;
  /** Its link has been silent for too long. The tab may be frozen, or gone without a goodbye. */
  readonly silent: boolean;
}

/** How a tab left. */
export type Departure =
  /** It sent `goodbye`. */
  | 'closed'
  /** Its browser released its lock, without a goodbye. */
  | 'crashed'
  /** It is unreachable through the room server, and there is no peer link to it. */
  | 'cutOff';

export type RosterMemory = Pick<RetryingMemory, 'record' | 'update'>;

export interface RosterHandler {
  /** A tab is new, or its seat, admission, reach or silence changed. */
  changed(member: RosterEntry): void;
  gone(member: RosterEntry, how: Departure): void;
  /** A signal from an admitted member, for the link to it. */
  link(member: RosterEntry, signal: LinkSignal): void;
  /** A signal from a member without a seat, for the link to it. */
  clientLink(tab: TabId, signal: LinkSignal, via: ChannelKind): void;
  /** A control message from a member. */
  control(member: RosterEntry, text: string): void;
  /** Another tab rejects our server, because it has bound the sid to another disk. */
  refused(member: RosterEntry, sid: number, boundTo: string): void;
  /** The voters have changed, or have been stored. */
  votersChanged?(): void;
  /** A message for the user. */
  problem(message: string): void;
}

/** Maximum number of tabs tracked. It is well above the 39 seats that a room can have. */
const MAX_MEMBER_COUNT = 128;

/**
 * Maximum link signals buffered while a member is being admitted. Each side starts signalling once it has admitted the
 * other, and a dropped offer would not be resent until the link falls back to another transport.
 */
const MAX_EARLY_SIGNAL_COUNT = 64;

/**
 * A tab that disappears within this time after sending `leaving` counts as closed. `leaving` alone is not enough,
 * because starting a download triggers the same browser event.
 */
const LEAVING_MS = 10_000;

interface MutableMember extends RosterEntry {
  state: MemberState;
  reach: Set<ChannelKind>;
  admitted: boolean;
  silent: boolean;
  earlySignals: LinkSignal[];
  /** When it last sent `leaving`. */
  leavingMs: number;
  /** The sequence number of the latest message that set its seat. Older messages that arrive afterwards are ignored. */
  stateSequence: number;
  /** Whether it has answered our `hello`. Tabs that joined after us never do. */
  hasAnswered: boolean;
}

export interface Verdict {
  readonly from: TabId;
  readonly number: number;
  readonly denied: DenyReason | null;
  /** The disk that the responding tab's browser has bound to the sid. */
  readonly bound: Binding | null;
}

export class Roster {
  readonly voters: RoomVoters;
  readonly #tab: TabId;
  readonly #servers: number;
  readonly #right: VotingRight;
  readonly #send: (to: TabId | null, message: RoomMessage) => void;
  readonly #memory: RosterMemory;
  readonly #clock: Clock;
  readonly #handler: RosterHandler;
  readonly #members = new Map<TabId, MutableMember>();
  readonly #watchers = new Set<() => void>();
  /** Caches {@link mayVote}, which pages ask on every update. A seat arrives together with its proof. */
  readonly #provenSeats = new WeakMap<Seat, boolean>();
  #seat: Seat = { kind: 'none' };
  #report: ServerReport | null = null;
  /** Our pending claim, to which other tabs can still object. */
  #claim: Claim | null = null;
  #verdicts: ((verdict: Verdict) => void) | null = null;

  constructor(
    tab: TabId,
    servers: number,
    right: VotingRight,
    send: (to: TabId | null, message: RoomMessage) => void,
    memory: RosterMemory,
    clock: Clock,
    handler: RosterHandler,
  ) {
    this.#tab = tab;
    this.#servers = servers;
    this.#right = right;
    this.#send = send;
    this.#memory = memory;
    this.#clock = clock;
    this.#handler = handler;
    this.voters = new RoomVoters(servers, memory, () => this.#votersChanged());
  }

  /** The latest report of our own server. */
  get report(): ServerReport | null {
    return this.#report;
  }

  get storedMembership(): RoomMembership | undefined {
    return this.#memory.record.membership;
  }

  /** Whether the member's invite link allows it to vote, as far as we can tell. */
  mayVote({ tab, state: { seat, proof } }: RosterEntry): boolean {
    const isProven = this.#provenSeats.get(seat) ?? this.#right.isProven(tab, seat, proof);
    this.#provenSeats.set(seat, isProven);
    return isProven;
  }

  /** The seats that we and the admitted members hold. We count as allowed to vote. */
  occupiedSeats(): readonly OccupiedSeat[] {
    const seats: OccupiedSeat[] = [];
    if (this.#seat.kind === 'holding') {
      const isServing = this.#report?.serving === true;
      seats.push({ sid: this.#seat.sid, isServing, mayVote: true, canReconfigure: true });
    }
    for (const member of this.#members.values()) {
      const { state, admitted, silent } = member;
      if (!admitted || state.seat.kind !== 'holding') continue;
      seats.push({
        sid: state.seat.sid,
        isServing: !silent && state.report?.serving === true,
        mayVote: this.mayVote(member),
        canReconfigure: state.canReconfigure === true,
      });
    }
    return seats;
  }

  /** Expels the members that may no longer hold their seats, and tells the others what we have stored. */
  #votersChanged(): void {
    for (const member of this.#members.values()) {
      const problem = member.admitted ? this.#findSeatProblem(member) : null;
      if (problem === null) continue;
      member.admitted = false;
      this.#handler.problem(problem);
      this.#changed(member);
    }
    this.#broadcastState();
    this.#handler.votersChanged?.();
    this.wake();
  }

  /** Returns a message for the user if the member's link or build does not allow it to hold its seat. */
  #findSeatProblem({ tab, state: { seat, proof, canReconfigure } }: RosterEntry): string | null {
    if (seat.kind !== 'holding') return null;
    if (this.voters.isDynamic && canReconfigure !== true)
      return rejectedPeerTexts.olderBuild(seat.sid);
    const isAllowed = this.#right.allows(tab, seat, proof, this.voters.sids);
    return isAllowed ? null : rejectedPeerTexts.mayNotVote(seat.sid);
  }

  /** Believes only servers that may vote and have their seat's data. Another disk may hold another history. */
  #learnVoters({ tab, state: { servers, seat, proof, membership } }: RosterEntry): void {
    if (membership === undefined || servers !== this.#servers || seat.kind !== 'holding') return;
    if (compareDisk(this.#memory.record, seat.sid, seat) === 'other') return;
    if (this.#right.isProven(tab, seat, proof)) this.voters.learn(membership);
  }

  get seat(): Seat {
    return this.#seat;
  }

  get members(): ReadonlyMap<TabId, RosterEntry> {
    return this.#members;
  }

  /** The number of tabs connected to the room server that have answered our `hello`. */
  get answeredCount(): number {
    const all = [...this.#members.values()];
    return all.filter(({ hasAnswered, reach }) => hasAnswered && reach.has('server')).length;
  }

  /** Returns the admitted member that holds this sid, or null. */
  holderOf(sid: number): RosterEntry | null {
    for (const member of this.#members.values()) {
      if (member.admitted && seatSid(member.state.seat) === sid) return member;
    }
    return null;
  }

  /** Returns a tab other than `except` that holds or claims this sid, whether or not it is admitted. */
  occupantOf(sid: number, except: TabId | null = null): RosterEntry | null {
    for (const member of this.#members.values()) {
      if (member.tab !== except && seatSid(member.state.seat) === sid) return member;
    }
    return null;
  }

  /** Asks every tab in the room for its state. Repeated whenever a channel reconnects. */
  sayHello(): void {
    this.#send(null, { type: 'hello', canReconfigure: true });
  }

  setSeat(seat: Seat): void {
    this.#seat = seat;
    this.#broadcastState();
  }

  /** Sets the report of our own server and sends it to all members. */
  setReport(report: ServerReport | null): void {
    this.#report = report;
    this.#broadcastState();
  }

  /** Updates the report without broadcasting it. It is included in later state messages. */
  noteReport(report: ServerReport | null): void {
    this.#report = report;
  }

  /** Records a report that a member sent over its peer link. */
  reported(tab: TabId, report: ServerReport): void {
    const member = this.#members.get(tab);
    if (member === undefined) return;
    member.state = { ...member.state, report };
    this.#changed(member);
  }

  #broadcastState(): void {
    for (const tab of this.#members.keys()) this.#sendState(tab, false);
  }

  sayLeaving(): void {
    for (const tab of this.#members.keys()) this.#send(tab, { type: 'leaving' });
  }

  sayGoodbye(): void {
    for (const tab of this.#members.keys()) this.#send(tab, { type: 'goodbye' });
  }

  /** Sends the claim to every tab known now, and passes on their verdicts until {@link endClaim}. */
  sendClaim(claim: Claim, verdicts: (verdict: Verdict) => void): readonly TabId[] {
    this.#claim = claim;
    this.#verdicts = verdicts;
    const asked = [...this.#members.keys()];
    const proof = this.#right.proofFor(this.#tab, { kind: 'claiming', ...claim });
    const sent = { ...claim, proof, canReconfigure: true };
    for (const tab of asked) this.#send(tab, { type: 'claim', claim: sent });
    return asked;
  }

  /** Call when our claim is granted or abandoned. Rival claims no longer affect it. */
  endClaim(): void {
    this.#claim = null;
    this.#verdicts = null;
  }

  sendLink(tab: TabId, signal: LinkSignal): void {
    this.#send(tab, { type: 'link', signal });
  }

  sendControl(tab: TabId, text: string): void {
    this.#send(tab, { type: 'control', text });
  }

  setSilent(tab: TabId, silent: boolean): void {
    const member = this.#members.get(tab);
    if (member === undefined || member.silent === silent) return;
    member.silent = silent;
    this.#changed(member);
  }

  /** Records that the tab is no longer reachable over this channel. */
  lostReach(tab: TabId, via: ChannelKind): void {
    const member = this.#members.get(tab);
    if (member !== undefined && member.reach.delete(via)) this.#changed(member);
  }

  /** Whether the tab recently sent `leaving`. */
  isLeaving(tab: TabId): boolean {
    const member = this.#members.get(tab);
    return member !== undefined && this.#clock.now() - member.leavingMs < LEAVING_MS;
  }

  remove(tab: TabId, how: Departure): void {
    const member = this.#members.get(tab);
    if (member === undefined) return;
    const isLeaving = this.isLeaving(tab);
    this.#members.delete(tab);
    this.#handler.gone(member, isLeaving ? 'closed' : how);
    this.wake();
  }

  addReach(tab: TabId, via: ChannelKind): void {
    const member = this.#members.get(tab);
    if (member !== undefined && !member.reach.has(via)) {
      member.reach.add(via);
      this.#changed(member);
    }
  }

  /** Resolves with true when `condition` holds, or with false after `timeoutMs`. */
  when(condition: () => boolean, timeoutMs: number): Promise<boolean> {
    return new Promise((resolve) => {
      if (condition()) {
        resolve(true);
        return;
      }
      const finish = (held: boolean) => {
        timer.cancel();
        this.#watchers.delete(check);
        resolve(held);
      };
      const check = () => {
        if (condition()) finish(true);
      };
      const timer = this.#clock.after(timeoutMs, () => finish(false));
      this.#watchers.add(check);
    });
  }

  received(envelope: Envelope, via: ChannelKind): void {
    const { from, message } = envelope;
    if (message.type === 'hello') {
      if (this.voters.isDynamic && message.canReconfigure !== true) {
        this.#send(from, { type: 'outdated' });
      }
      // A known tab repeats `hello` if it missed messages, so always reply with our full state.
      this.#sendState(from, true);
      return;
    }
    if (message.type === 'outdated') return;
    if (message.type === 'goodbye') {
      this.remove(from, 'closed');
      return;
    }
    if (message.type === 'state') {
      // A new peer may have heard an outdated state of ours; send the current one.
      const isNew = !this.#members.has(from);
      this.#receivedState(envelope, message, via);
      if (message.answer || isNew) this.#sendState(from, false);
      return;
    }
    if (message.type === 'claim') {
      this.#answerClaim(envelope, message.claim);
      return;
    }
    if (message.type === 'clientLink') {
      this.#handler.clientLink(from, message.signal, via);
      return;
    }
    const member = this.#members.get(from);
    if (member === undefined) {
      // It knows us, but we missed its state: ask for it.
      this.#sendState(from, true);
      return;
    }
    this.addReach(from, via);
    switch (message.type) {
      case 'verdict':
        this.#verdicts?.({ ...message, from });
        this.wake();
        break;
      case 'refused':
        this.#handler.refused(member, message.sid, message.boundTo);
        break;
      case 'link':
        this.#receivedLink(member, message.signal);
        break;
      case 'control':
        this.#handler.control(member, message.text);
        break;
      case 'leaving':
        member.leavingMs = this.#clock.now();
        break;
    }
  }

  #receivedLink(member: MutableMember, signal: LinkSignal): void {
    if (member.admitted) {
      this.#handler.link(member, signal);
      return;
    }
    if (member.earlySignals.length < MAX_EARLY_SIGNAL_COUNT) member.earlySignals.push(signal);
    // Only servers open links, so we must have missed the tab taking a seat. Ask for its state.
    if (member.state.seat.kind !== 'holding') this.#sendState(member.tab, true);
  }

  #receivedState(
    { from, sequence }: Envelope,
    { state, answer }: Extract<RoomMessage, { type: 'state' }>,
    via: ChannelKind,
  ): void {
    let member = this.#members.get(from);
    if (member === undefined) {
      if (this.#members.size >= MAX_MEMBER_COUNT) {
        this.#handler.problem(tooManyTabsText(MAX_MEMBER_COUNT));
        return;
      }
      member = {
        tab: from,
        state,
        reach: new Set([via]),
        admitted: false,
        silent: false,
        earlySignals: [],
        leavingMs: -Infinity,
        stateSequence: sequence,
        hasAnswered: false,
      };
      this.#members.set(from, member);
    }
    member.reach.add(via);
    member.hasAnswered ||= answer;
    if (sequence < member.stateSequence) return this.wake();
    member.stateSequence = sequence;
    const sameServer = isSameServer(member.state, state);
    member.state = state;
    member.admitted = member.admitted && sameServer;
    if (!sameServer) member.earlySignals = [];
    this.#learnVoters(member);
    this.#changed(member);
    if (!member.admitted) void this.#admit(member);
  }

  /**
   * Stores the member's disk as the one for its sid, or refuses the member if the sid belongs to another disk. Links to
   * the member are allowed only after this.
   */
  async #admit(member: MutableMember): Promise<void> {
    const { state, stateSequence } = member;
    if (state.servers !== this.#servers) {
      this.#handler.problem(rejectedPeerTexts.otherRoom(state.servers, this.#servers));
      return;
    }
    const { seat } = state;
    if (seat.kind !== 'holding') return;
    const problem = this.#findSeatProblem(member);
    if (problem !== null) return this.#handler.problem(problem);
    const disk: Binding = { diskId: seat.diskId, generation: seat.generation };
    // Refuse a rival for our own seat immediately, before other tabs learn of its disk.
    const own = this.#seat;
    if (
      own.kind === 'holding' &&
      own.sid === seat.sid &&
      compareDisk(this.#memory.record, seat.sid, disk) === 'other'
    ) {
      return this.#refuse(member, seat.sid, own);
    }
    const isStored = await this.#memory.update(
      (stored) => {
        const match = compareDisk(stored, seat.sid, disk);
        return match === 'first' || match === 'newer' ? bindDisk(stored, seat.sid, disk) : stored;
      },
      // Stop retrying after a newer state message, which triggers its own update.
      () => this.#members.get(member.tab) === member && member.stateSequence === stateSequence,
    );
    if (!isStored) return;
    if (!isSameServer(member.state, state) || this.#members.get(member.tab) !== member) return;
    // The voters may have changed in the meantime.
    if (this.#findSeatProblem(member) !== null) return;
    // Read this after the update, because we may have yielded the seat to that tab in the meantime.
    const bound = this.#memory.record.bindings[seat.sid];
    if (bound === undefined || bound.diskId === seat.diskId) {
      if (member.admitted) return;
      member.admitted = true;
      this.#changed(member);
      for (const signal of member.earlySignals.splice(0)) this.#handler.link(member, signal);
      return;
    }
    this.#refuse(member, seat.sid, bound);
  }

  #refuse({ tab }: RosterEntry, sid: number, bound: Binding): void {
    this.#send(tab, { type: 'refused', sid, boundTo: bound.diskId });
    this.#handler.problem(rejectedPeerTexts.otherData(sid));
  }

  #answerClaim({ from, sequence }: Envelope, claim: Claim): void {
    const bound = this.#memory.record.bindings[claim.sid] ?? null;
    const denied = checkClaim(from, claim, {
      tab: this.#tab,
      seat: this.#seat,
      ownClaim: this.#claim,
      occupant: this.occupantOf(claim.sid, from),
      bound,
      isAllowed: this.#right.allows(
        from,
        { kind: 'claiming', ...claim },
        claim.proof,
        this.voters.sids,
      ),
      isDynamic: this.voters.isDynamic,
      isDoorClosed: this.#memory.record.door?.isClosed === true,
    });
    const member = this.#members.get(from);
    if (denied === null && member !== undefined && sequence > member.stateSequence) {
      const { sid, diskId } = claim;
      member.stateSequence = sequence;
      member.state = { ...member.state, seat: { kind: 'claiming', sid, diskId } };
      member.admitted = false;
      this.#changed(member);
    }
    if (denied === null && this.#claim?.sid === claim.sid) {
      // The rival claim wins, so abandon ours, even if we never sent it to that tab.
      this.#verdicts?.({ from, number: this.#claim.number, denied: 'claimed', bound: null });
      this.wake();
    }
    this.#send(from, { type: 'verdict', number: claim.number, denied, bound });
  }

  #sendState(to: TabId, answer: boolean): void {
    const state: MemberState = {
      servers: this.#servers,
      seat: this.#seat,
      report: this.#report,
      proof: this.#right.proofFor(this.#tab, this.#seat),
      boundVoters: this.voters.sids.filter((sid) => sid in this.#memory.record.bindings),
      canReconfigure: true,
      membership: this.storedMembership,
    };
    this.#send(to, { type: 'state', state, answer });
  }

  #changed(member: RosterEntry): void {
    this.#handler.changed(member);
    this.wake();
  }

  /** Checks the conditions of {@link when} again. */
  wake(): void {
    for (const check of [...this.#watchers]) check();
  }
}

function isSameServer(one: MemberState, other: MemberState): boolean {
  return one.servers === other.servers && JSON.stringify(one.seat) === JSON.stringify(other.seat);
}
