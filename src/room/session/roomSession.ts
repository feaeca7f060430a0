/**
 * A server's membership in a room: signalling, the roster, peer links and the seat. It depends on neither the ZooKeeper
 * server nor the browser.
 *
 * A member leaves by sending a goodbye, by releasing its tab lock (a crash), or by losing both signalling and the peer
 * link. In each case `#memberGone` closes its link, so the ZooKeeper server sees the connections close.
 */

import type { Clock } from '../../core/ports/clock.ts';
import type { Port } from '../../core/ports/network.ts';
import type { Random } from '../../core/ports/random.ts';
import type { RoomEvent } from '../../core/ports/probe.ts';
import type { Member as SeatMember } from '../membership/admin.ts';
import { bindDisk, setHeldDisk, removeHeldDisk, unbindDisk } from '../membership/bindings.ts';
import type { ClaimedSeat, ClaimResult, SeatLock, SeatRequest } from '../membership/claimSeat.ts';
import { claimSeat, NEWCOMER_WAIT_MS } from '../membership/claimSeat.ts';
import type { RoomMemory } from '../membership/memory.ts';
import { seatSid, type ServerReport, type TabId } from '../membership/messages.ts';
import { dataLossText, notStoredText, INCOMPATIBLE_BUILD_TEXT } from '../membership/refusals.ts';
import type { RoomLink } from '../membership/roomLink.ts';
import { RetryingMemory } from '../membership/retryingMemory.ts';
import type { Departure, RosterEntry } from '../membership/roster.ts';
import { Roster } from '../membership/roster.ts';
import type { Sealer } from '../membership/sealing.ts';
import { VotingRight } from '../membership/votingRight.ts';
import { newId, Signalling, type SignallingChannel } from '../membership/signalling.ts';
import { sid as sidOf } from '../../core/wire/ids.ts';
import { ClientLinks } from './clientLinks.ts';
import { toTransportFields, LinkManager, type LinkManagerWorld } from './linkManager.ts';
import type { LinkState } from '../transport/linkPair.ts';
import type { LinkKind } from '../transport/peerLink.ts';
import type { Pipe, PipeHandler } from '../transport/pipe.ts';
import { NO_ANSWER_REASON } from '../transport/relayConnection.ts';

/** Timeout for a room server that does not respond. A missing one is detected at once. */
const SERVER_WAIT_MS = 5_000;
/** Timeout for replies from the tabs that the room server has counted. A frozen tab never replies. */
const ANSWER_WAIT_MS = 1_000;
/**
 * How long to collect replies in a browser without Web Locks. Without locks, replies are the only way to learn which
 * sids are taken, and the number of replies to expect is unknown.
 */
const LOCKLESS_WAIT_MS = 300;

/** Maximum number of incompatible tabs tracked. It is larger than the number of seats in a room. */
const MAX_OTHER_BUILD_COUNT = 64;

export interface RoomServerHandler {
  /** Returns the sender if the message was encrypted with this room's key. */
  received(sealed: Uint8Array): TabId | null;
  /** Connected to the room server, which has `peerCount` other connections in this room. */
  connected(peerCount: number): void;
  /** The room server is unreachable. Reconnection is automatic. */
  away(reason: string): void;
  /** A tab has disconnected from the room server. */
  left(tab: TabId): void;
}

export interface RoomServerChannel extends SignallingChannel {
  networkChanged(): void;
}

/** What was stored about the room on earlier visits. */
export interface SessionMemory extends RoomMemory {
  /** The room was joined with another key before, so its servers' disks do not belong to this link. */
  readonly knowsAnotherKey: boolean;
  /** This browser or data directory had data of the room before this tab joined. */
  readonly knewRoom: boolean;
  /** The reason why all stored data was deleted while this tab joined; null if it was not. */
  readonly lossReason: string | null;
}

/** Tracks which seats are taken in this browser or process, and which of its tabs are alive. */
export interface RoomLocks {
  /** False if the browser has no Web Locks. Taken seats are then known only from other tabs' replies. */
  readonly areReal: boolean;
  /** Returns null if another local tab holds the seat. `shouldWait` gives a reloading page time to release it. */
  seat(sid: number, shouldWait: boolean): Promise<SeatLock | null>;
  /** Calls `gone` when that tab closes or crashes. Returns a function that stops watching. */
  watch(tab: TabId, gone: () => void): () => void;
}

/** What a session needs from its platform: a browser or Node. */
export interface SessionWorld {
  readonly clock: Clock;
  readonly random: Random;
  readonly memory: SessionMemory;
  readonly locks: RoomLocks;
  readonly makeLink: LinkManagerWorld['makeLink'];
  /** Returns the id of the local disk for that seat, or null if there is none. */
  diskId(sid: number): Promise<string | null>;
  /** Opens the signalling channel to the other tabs of this browser. */
  nearby(received: (sealed: Uint8Array) => void): SignallingChannel;
  /** Opens the signalling channel to the room server. Null if there is none. */
  readonly roomServer: ((handler: RoomServerHandler) => RoomServerChannel) | null;
}

export interface RoomSessionHandler {
  event(event: RoomEvent): void;
  /** Something about the members changed. */
  changed(): void;
  /** `from` is the caller's sid, or negative if it has no seat. */
  incoming(from: number, port: Port, pipe: Pipe): PipeHandler;
  /** Whether our server may still write to its disk. */
  ownsDisk(): Promise<boolean>;
  /**
   * This tab lost its seat, because the sid is bound to another disk, or another tab of this browser took it over with
   * the same disk.
   */
  unseated(): void;
  /** A message on that tab's event stream. */
  events(tab: TabId, sid: number, text: string): void;
  /** A message for `RoomControl`. */
  control(member: RosterEntry, text: string): void;
  /** A link to that tab is up (again). */
  linkUp(tab: TabId, sid: number): void;
  /** That tab is gone and sends nothing more. */
  tabGone(tab: TabId): void;
}

/** The number of other tabs at the room server, or why it is unusable. Null if not known yet. */
type ServerContact = number | string | null;

export class RoomSession {
  readonly roster: Roster;
  readonly links: LinkManager;
  /** The peer links to members without a seat. */
  readonly clients: ClientLinks;
  readonly #world: SessionWorld;
  readonly #link: RoomLink;
  readonly #handler: RoomSessionHandler;
  /** Stores what this tab learns about the room after joining, and retries failed writes. */
  readonly #memory: RetryingMemory;
  readonly #signalling: Signalling;
  readonly #server: RoomServerChannel | null;
  readonly #watches = new Map<TabId, () => void>();
  /** The tabs whose link is up. */
  readonly #linkedTabs = new Set<TabId>();
  /** Tabs that run an incompatible version. */
  readonly #otherBuilds = new Set<TabId>();
  #contact: ServerContact = null;
  #seat: ClaimedSeat | null = null;
  #accepted = false;
  /** A change of our server's state waits for the next tick. */
  #isReportPending = false;

  constructor(
    tab: TabId,
    link: RoomLink,
    sealer: Sealer,
    world: SessionWorld,
    handler: RoomSessionHandler,
  ) {
    const { clock } = world;
    this.#world = world;
    this.#link = link;
    this.#handler = handler;
    this.#memory = new RetryingMemory(world.memory, clock, (error) =>
      this.#warn(notStoredText(error)),
    );
    this.#signalling = new Signalling(tab, sealer, {
      received: (envelope, via) => this.roster.received(envelope, via),
      receivedAgain: (tab, via) => this.roster.addReach(tab, via),
      metOtherBuild: (tab) => this.#metOtherBuild(tab),
    });
    this.roster = new Roster(
      this.#signalling.tab,
      link.servers,
      new VotingRight(link),
      (to, message) => this.#signalling.send(to, message),
      this.#memory,
      clock,
      {
        changed: (member) => this.#memberChanged(member),
        gone: (member, how) => this.#memberGone(member, how),
        link: (member, signal) => this.links.signalled(member, signal),
        clientLink: (from, signal, via) => {
          if (this.#seat !== null && !this.links.isMuted) this.clients.signalled(from, signal, via);
        },
        control: (member, text) => handler.control(member, text),
        refused: (member, sid, boundTo) => void this.#refused(member, sid, boundTo),
        votersChanged: () => {
          this.links.votersChanged();
          handler.changed();
        },
        problem: (message) => this.#warn(message),
      },
    );
    this.links = new LinkManager({
      clock,
      isVoter: (sid) => this.roster.voters.has(sid),
      makeLink: world.makeLink,
      newLinkId: () => newId(world.random),
      signal: (tab, signal) => this.roster.sendLink(tab, signal),
      incoming: (from, port, pipe) => handler.incoming(from, port, pipe),
      linkChanged: (tab, sid, state, via, reason) =>
        this.#linkChanged(tab, sid, state, via, reason),
      goodbye: (tab) => this.roster.remove(tab, 'closed'),
      reported: (tab, report) => this.roster.reported(tab, report),
      events: (tab, sid, text) => handler.events(tab, sid, text),
    });
    this.clients = new ClientLinks({
      clock,
      makeLink: world.makeLink,
      newLinkId: () => newId(world.random),
      signal: (to, signal, via) => this.#signalling.send(to, { type: 'clientLink', signal }, via),
      secret: link.secret,
      incoming: (pipe, from) => handler.incoming(from, 'client', pipe),
      changed: () => handler.changed(),
    });
    this.#signalling.addChannel(
      world.nearby((sealed) => void this.#signalling.received(sealed, 'broadcast')),
    );
    this.#server = world.roomServer === null ? null : this.#connectServer(world.roomServer);
    if (this.#server === null) this.#contact = 'there is none';
  }

  get tab(): TabId {
    return this.#signalling.tab;
  }

  get seat(): ClaimedSeat | null {
    return this.#seat;
  }

  get memory(): RoomMemory {
    return this.#world.memory;
  }

  get knowsAnotherKey(): boolean {
    return this.#world.memory.knowsAnotherKey;
  }

  /** The room's number of servers as stored in this browser. The invite link may disagree. */
  get knownServers(): number {
    return this.#world.memory.record.servers;
  }

  get knewRoom(): boolean {
    return this.#world.memory.knewRoom;
  }

  get reachesServer(): boolean {
    return typeof this.#contact === 'number';
  }

  /** Why the room server is unusable, phrased to fit into a sentence. Null if it is usable. */
  get serverProblem(): string | null {
    return typeof this.#contact === 'number' ? null : (this.#contact ?? NO_ANSWER_REASON);
  }

  /** Announces this tab, waits for replies, and claims a seat. */
  async join(wish: SeatRequest): Promise<ClaimResult> {
    this.roster.sayHello();
    await this.#waitForReplies();
    if (this.#otherBuilds.size === 0) return this.takeSeat(wish);
    return { kind: 'refused', reason: INCOMPATIBLE_BUILD_TEXT };
  }

  #metOtherBuild(tab: TabId): void {
    if (this.#otherBuilds.has(tab) || this.#otherBuilds.size >= MAX_OTHER_BUILD_COUNT) return;
    this.#otherBuilds.add(tab);
    // Our reply lets that tab detect the version mismatch too.
    this.#signalling.send(tab, { type: 'hello' });
    if (this.#seat === null) this.roster.wake();
    else this.#warn(INCOMPATIBLE_BUILD_TEXT);
  }

  /** Reports problems that occurred before this tab had a seat. Call it once listeners are attached. */
  reportEarlierProblems(): void {
    const { lossReason } = this.#world.memory;
    if (this.#server !== null && this.serverProblem !== null)
      this.#signallingEvent('away', this.serverProblem);
    if (lossReason !== null) this.#warn(dataLossText(lossReason));
  }

  async takeSeat(wish: SeatRequest): Promise<ClaimResult> {
    const result = await claimSeat(this.roster, this.#world.memory, this.#link.servers, wish, {
      lock: (sid, shouldWait) => this.#world.locks.seat(sid, shouldWait),
      existingDisk: (sid) => this.#existingDisk(sid),
      newDisk: () => newId(this.#world.random),
    });
    if (result.kind === 'seated') {
      this.#seat = result.seat;
      this.#accepted = this.#world.memory.record.held[result.seat.sid]?.accepted ?? false;
      this.links.setSid(result.seat.sid);
    }
    return result;
  }

  /** Where that seat's disk is, as far as this browser and the tabs in the room know. */
  diskOf(sid: number): SeatMember['disk'] {
    const { bindings, held } = this.#world.memory.record;
    const bound = bindings[sid];
    if (bound !== undefined) return held[sid]?.diskId === bound.diskId ? 'here' : 'elsewhere';
    // The server may have left before we joined, so check the other tabs' bindings too.
    const members = [...this.roster.members.values()];
    return members.some(({ state }) => state.boundVoters?.includes(sid)) ? 'elsewhere' : 'none';
  }

  /**
   * Broadcasts a change of our server's state. The steps of an election wait for the next tick, since a message to
   * every tab for each of them would slow it down.
   */
  setReport(report: ServerReport | null): void {
    this.#isReportPending = this.roster.report !== null && report?.serving === false;
    if (this.#isReportPending) this.roster.noteReport(report);
    else this.roster.setReport(report);
    this.clients.tick(report);
  }

  /** Called by the Worker's timer twice a second, with our server's report. */
  tick(report: ServerReport | null): void {
    if (this.#isReportPending) this.roster.setReport(report);
    else this.roster.noteReport(report);
    this.#isReportPending = false;
    this.links.tick(report);
    this.clients.tick(report);
  }

  networkChanged(): void {
    this.#server?.networkChanged();
    this.links.networkChanged();
  }

  /** Call when the page is about to close. The user may still cancel. */
  aboutToLeave(): void {
    this.roster.sayLeaving();
  }

  /** Leaves the room. Call when the page closes. */
  leave(): void {
    this.links.sayGoodbye();
    this.clients.sayGoodbye();
    this.roster.sayGoodbye();
    this.#signalling.close();
    this.#seat?.lock.release();
  }

  #warn(message: string): void {
    this.#handler.event({ topic: 'room', type: 'problem', message });
  }

  #connectServer(connect: NonNullable<SessionWorld['roomServer']>): RoomServerChannel {
    const server = connect({
      received: (sealed) => this.#signalling.received(sealed, 'server'),
      connected: (peerCount) => {
        this.#contact = peerCount;
        this.#signallingEvent('connected', 'the room server is there');
        this.roster.sayHello();
        // The network problem that cut off the room server may have affected the links too.
        this.links.networkChanged();
      },
      away: (reason) => {
        const isNews = this.#contact !== reason;
        this.#contact = reason;
        if (isNews) this.#signallingEvent('away', reason);
        for (const tab of [...this.roster.members.keys()]) this.#lostByServer(tab);
      },
      left: (tab) => this.#lostByServer(tab, this.roster.isLeaving(tab)),
    });
    this.#signalling.addChannel(server);
    return server;
  }

  #signallingEvent(server: 'connected' | 'away', reason: string): void {
    this.#handler.event({ topic: 'room', type: 'signalling', server, reason });
    this.roster.wake();
    this.#handler.changed();
  }

  async #waitForReplies(): Promise<void> {
    await this.roster.when(() => this.#contact !== null, SERVER_WAIT_MS);
    const contact = this.#contact;
    if (typeof contact === 'number') {
      const hasDisk = Object.keys(this.memory.record.held).length > 0;
      const waitMs = hasDisk ? ANSWER_WAIT_MS : NEWCOMER_WAIT_MS;
      const isHeard = (): boolean => this.roster.answeredCount + this.#otherBuilds.size >= contact;
      await this.roster.when(isHeard, waitMs);
    }
    if (!this.#world.locks.areReal) await this.roster.when(() => false, LOCKLESS_WAIT_MS);
  }

  /** Checks the disk itself, not only the stored record, since a browser may have deleted it. */
  async #existingDisk(sid: number): Promise<string | null> {
    const held = this.#world.memory.record.held[sid];
    if (held === undefined) return null;
    const diskId = await this.#world.diskId(sid);
    if (diskId !== null) return diskId;
    if (held.accepted) await this.#world.memory.update((record) => removeHeldDisk(record, sid));
    return null;
  }

  #memberChanged(member: RosterEntry): void {
    if (member.reach.has('broadcast') && !this.#watches.has(member.tab)) {
      const stop = this.#world.locks.watch(member.tab, () =>
        this.roster.remove(member.tab, 'crashed'),
      );
      this.#watches.set(member.tab, stop);
    }
    this.links.memberChanged(member);
    if (this.#sharesOurDisk(member)) void this.#resolveSharedDisk();
    this.#handler.changed();
  }

  /**
   * Whether the member holds our seat with our disk. Without Web Locks that happens when a tab replies too late and is
   * assumed gone.
   */
  #sharesOurDisk({ state: { seat } }: RosterEntry): boolean {
    if (seat.kind !== 'holding' || this.#seat === null) return false;
    return seat.sid === this.#seat.sid && seat.diskId === this.#seat.diskId;
  }

  /** Gives up the seat unless this tab still owns the disk. */
  async #resolveSharedDisk(): Promise<void> {
    if (await this.#handler.ownsDisk()) return;
    if (this.#seat !== null) this.#leaveSeat(this.#seat);
  }

  #memberGone(member: RosterEntry, how: Departure): void {
    this.#watches.get(member.tab)?.();
    this.#watches.delete(member.tab);
    this.links.memberGone(member.tab, DEPARTURES[how]);
    this.#handler.tabGone(member.tab);
    this.#handler.changed();
    const sid = seatSid(member.state.seat);
    if (sid === null || !member.admitted) return;
    this.#handler.event({ topic: 'room', type: 'presence', peer: sidOf(sid), state: how });
  }

  #linkChanged(
    tab: TabId,
    sid: number,
    state: LinkState,
    via: LinkKind | null,
    reason: string,
  ): void {
    const link = { peer: sidOf(sid), state, ...toTransportFields(via), reason };
    this.#handler.event({ topic: 'room', type: 'link', ...link });
    const member = this.roster.members.get(tab);
    const wasUp = this.#linkedTabs.delete(tab);
    if (state === 'up') {
      this.#linkedTabs.add(tab);
      this.roster.setSilent(tab, false);
      void this.#rememberAccepted();
      this.#handler.linkUp(tab, sid);
      // A link that moves to another transport says nothing new about the tab.
      if (!wasUp)
        this.#handler.event({ topic: 'room', type: 'presence', peer: sidOf(sid), state: 'here' });
    } else if (state === 'silent') {
      this.roster.setSilent(tab, true);
      this.#handler.event({ topic: 'room', type: 'presence', peer: sidOf(sid), state });
    } else if (state === 'down' && member !== undefined && member.reach.size === 0) {
      this.roster.remove(tab, 'cutOff');
    }
    this.#handler.changed();
  }

  /**
   * Handles a tab that is no longer reachable through the room server. A working peer link keeps it in the roster,
   * unless it announced its departure (`wasLeaving`).
   */
  #lostByServer(tab: TabId, wasLeaving = false): void {
    this.roster.lostReach(tab, 'server');
    const member = this.roster.members.get(tab);
    if (member === undefined || member.reach.size > 0) return;
    const link = this.links.linkTo(tab);
    const isLinked = link?.state === 'up' || link?.state === 'silent';
    if (!isLinked || wasLeaving) this.roster.remove(tab, 'cutOff');
  }

  async #rememberAccepted(): Promise<void> {
    const seat = this.#seat;
    if (this.#accepted || seat === null) return;
    this.#accepted = true;
    const { sid, diskId } = seat;
    await this.#memory.update((record) => setHeldDisk(record, sid, { diskId, accepted: true }));
  }

  async #refused(by: RosterEntry, sid: number, boundTo: string): Promise<void> {
    const seat = this.#seat;
    if (seat === null || seat.sid !== sid || this.#accepted) return;
    // Two tabs took the same seat concurrently. The smaller disk id wins, which both can determine on their own.
    const rival = by.state.seat.kind === 'holding' && by.state.seat.diskId === boundTo;
    if (rival && seat.diskId < boundTo) return;
    this.#seat = null;
    // The winner may still lose to a third tab. This tab stops listening, and learns the outcome when it rejoins.
    this.roster.sayGoodbye();
    this.#signalling.close();
    const theirs = { diskId: boundTo, generation: seat.generation };
    await this.#memory.update((record) =>
      removeHeldDisk(rival ? unbindDisk(record, sid) : bindDisk(record, sid, theirs), sid),
    );
    this.#leaveSeat(seat);
  }

  #leaveSeat(seat: ClaimedSeat): void {
    this.#seat = null;
    this.links.setSid(null);
    this.roster.setSeat({ kind: 'none' });
    seat.lock.release();
    this.#handler.unseated();
  }
}

const DEPARTURES: Record<Departure, string> = {
  closed: 'that tab was closed',
  crashed: 'that tab crashed',
  cutOff: 'that tab cannot be reached any more',
};
