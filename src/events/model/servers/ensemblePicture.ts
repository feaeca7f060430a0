/**
 * The state of an ensemble at one moment, for display: roles, epochs, zxids, votes, waits and links. It is computed
 * from the servers' probe events and, in a room, their reports. Pure.
 */

import type {
  LastRole,
  PacketEvent,
  ProbeRecord,
  RoomEvent,
  SeatView,
  TxnEvent,
} from '../../../core/ports/probe.ts';
import type { ActiveFault } from '../../../core/ports/command.ts';
import { PacketType } from '../../../core/wire/quorumPackets.ts';
import { OpCode } from '../../../core/wire/opCodes.ts';
import { epochOf, type Zxid } from '../../../core/wire/ids.ts';
import { ballotBoxAfter } from '../elections/ballotBox.ts';
import { Membership } from '../../recording/membership.ts';
import { MembershipTracker } from './membershipTracker.ts';
import { type News, newsAfter } from './news.ts';
import { faultsAfter } from '../../recording/recordedFaults.ts';
import {
  endElection,
  readElection,
  readPeer,
  readStorage,
  readTxn,
  readZab,
  type ServerPicture,
  unknownServer,
} from './serverPicture.ts';
import { Timeouts } from './timeouts.ts';
import { writeAfter, writeAfterPacket, type WritePicture } from '../writes/writePicture.ts';
import type { Explanation } from '../timeline/explainer.ts';
import { isNewsworthy } from '../writes/pageWrites.ts';
import { EnsembleFacts } from './ensembleFacts.ts';
import { originOf, witnessOf } from '../../recording/past/witness.ts';
import { type LinkPicture, PictureLinks } from './pictureLinks.ts';
import { mergeRole, readPresence, readSeat } from './pictureSeats.ts';

/** What the members of a room report now. */
export interface RoomReports {
  readonly seats: ReadonlyMap<number, SeatView>;
  readonly faults: readonly ActiveFault[];
  readonly membership: Membership;
  /** The servers that do not run, or whose keep-alives do not reach this tab. Their zxids and sessions may be outdated. */
  readonly lastKnown: ReadonlySet<number>;
  /** The servers that need no peer link to this tab, so that none of their events arrive: other observers. */
  readonly unlinked: ReadonlySet<number>;
  /** The peer link between two tabs. Null if neither has a current report of it. */
  linkBetween(one: number, other: number): Omit<LinkPicture, 'reason'> | null;
}

export class EnsemblePicture {
  readonly self: number;
  readonly isLab: boolean;
  readonly links = new PictureLinks(this);
  readonly servers = new Map<number, ServerPicture>();
  /** How each absent server left, as this page saw it. */
  readonly gone = new Map<number, 'closed' | 'crashed'>();
  /** Each seat's state according to the room. */
  readonly seats = new Map<number, SeatView>();
  readonly lastRoles = new Map<number, LastRole>();
  write: WritePicture | null = null;
  /** The zxid of the last proposal, excluding session transactions and poll writes. */
  lastWrite: Zxid | null = null;
  /**
   * The number of known proposals in the epoch of `lastWrite`. Like `lastWrite`, it excludes
   * session transactions and poll writes.
   */
  writeCount = 0;
  news: News | null = null;
  facts = new EnsembleFacts();
  members: MembershipTracker;
  /** The injected faults. */
  faults: readonly ActiveFault[] = [];
  /** Outside a room: the servers that are frozen or without power, so that their connections stay open. */
  muted = new Set<number>();
  timeouts: Timeouts;
  /** The room's current reports. Set only at the live moment of a room. */
  reports: RoomReports | null = null;
  /** The ACKs for the newest reconfiguration. The leader's own flush counts as one. */
  #change: Pick<WritePicture, 'zxid' | 'leader' | 'ackedBy'> | null = null;
  /**
   * The server whose tab recorded the current event. This is the viewing tab's own server, unless
   * the event was inherited from another tab.
   */
  #witness = 0;
  /**
   * The servers whose latest event was inherited, meaning copied from another tab's history when
   * this tab joined. This tab may never get a newer event, because an observer receives no events
   * from other observers.
   */
  #inherited = new Set<number>();

  /**
   * `self` is the id of the viewing page's own server. Set `isLab` for a simulation, where all events are available and
   * no server is ever out of reach. `membership` is assumed until a server reports one.
   */
  constructor(self: number, isLab = false, membership = new Membership([])) {
    this.self = self;
    this.isLab = isLab;
    this.timeouts = new Timeouts(self === 0);
    this.members = new MembershipTracker(self, membership);
  }

  get membership(): Membership {
    return this.members.current;
  }

  /** The servers that have acknowledged the change in flight. Empty if that is unknown, or its leader no longer leads. */
  get changeAcks(): readonly number[] {
    const change = this.#change;
    if (change === null || change.zxid !== this.membership.next?.version) return [];
    const leader = this.servers.get(change.leader);
    const isLeading = leader?.state === 'LEADING' && leader.epoch === epochOf(change.zxid);
    return isLeading ? change.ackedBy : [];
  }

  /** Whether the server has won an election or been named as a successor, but has not begun an epoch of its own. */
  isOnlyElected(sid: number): boolean {
    const [server, seat] = [this.servers.get(sid), this.seats.get(sid)];
    if (server?.state)
      return server.state === 'LEADING' && server.role !== null && !this.facts.of(sid).isSynced;
    return seat?.state === 'LEADING' && !seat.serving;
  }

  /** Returns an independent copy. */
  copy(): EnsemblePicture {
    const copy = new EnsemblePicture(this.self, this.isLab);
    for (const [sid, server] of this.servers) {
      copy.servers.set(sid, { ...server });
    }
    for (const [sid, how] of this.gone) copy.gone.set(sid, how);
    for (const [sid, seat] of this.seats) copy.seats.set(sid, seat);
    for (const [sid, role] of this.lastRoles) copy.lastRoles.set(sid, role);
    copy.links.copyFrom(this.links);
    copy.#inherited = new Set(this.#inherited);
    copy.news = this.news;
    copy.facts = this.facts.copy();
    copy.lastWrite = this.lastWrite;
    copy.write = this.write;
    copy.writeCount = this.writeCount;
    copy.muted = new Set(this.muted);
    copy.faults = this.faults;
    copy.timeouts = this.timeouts.copy();
    copy.#change = this.#change;
    copy.members = this.members.copy();
    return copy;
  }

  /** Applies an event. `why` is the event's explanation; without it, `facts` is not updated. */
  read(record: ProbeRecord, why: Explanation | null = null): void {
    const { event } = record;
    const sid = Number(record.sid);
    const known = this.servers.get(sid);
    if (known !== undefined) known.isOutOfReach = false;
    this.#witness = witnessOf(record, this.self);
    this.#readOrigin(record);
    this.news = newsAfter(this, record, this.#witness);
    this.members.read(record);
    if (why !== null && !this.#isSpectatorsTrouble(record)) this.facts.read(why, this.membership);
    this.timeouts.read(record, (from, to) => this.links.cable(from, to) === 'open');
    switch (event.topic) {
      case 'peer':
        if (event.type !== 'stopped') return readPeer(this.#server(sid), event, record.timeMs);
        this.facts.noteStop(
          sid,
          event.cause === 'disk' &&
            this.faults.some(
              (fault) => fault.server === sid && fault.kind === 'disk' && fault.state === 'full',
            ),
        );
        // The server may restart with a different disk, so discard everything known about it.
        return this.stop(sid);
      case 'election':
        this.#server(sid).box = ballotBoxAfter(this.#server(sid).box, record);
        readElection(this.#server(sid), sid, event, record.timeMs);
        return;
      case 'zab':
        readZab(this.#server(sid), event);
        if (event.type === 'established') this.#markOldLeadersStale(sid);
        return;
      case 'txn':
        readTxn(this.#server(sid), event);
        if (event.type === 'proposed' && isNewsworthy(event)) {
          const isSameEpoch =
            this.lastWrite !== null && epochOf(this.lastWrite) === epochOf(event.zxid);
          this.writeCount = isSameEpoch ? this.writeCount + 1 : 1;
          this.lastWrite = event.zxid;
        }
        this.write = writeAfter(this.write, sid, event);
        this.#readChange(sid, event);
        return;
      case 'packet':
        this.write = writeAfterPacket(this.write, sid, event);
        this.#readChange(sid, event);
        return;
      case 'connection':
        this.links.readConnection(record);
        return;
      case 'storage':
        readStorage(this.#server(sid), event);
        if (event.type === 'loaded') this.links.started(sid);
        return;
      case 'room':
        this.#readRoom(sid, event, record.timeMs);
        return;
      default:
        return;
    }
  }

  /**
   * Merges the room's reports into the newest picture. Reports and events travel separately, so either can be late. The
   * reports always decide which servers are running. A server's role comes from its report or its events, whichever is
   * newer by that server's own clock.
   */
  confirm(reports: RoomReports): void {
    const { seats, faults, membership, unlinked } = reports;
    this.reports = reports;
    this.faults = faults;
    this.members.confirm(membership);
    // This tab gets no more events from these servers. Forget the membership that each one last
    // reported, because nothing would ever update it.
    for (const sid of unlinked) this.members.forgetBelief(sid);
    this.links.unlinked(unlinked);
    for (const sid of [...this.seats.keys(), ...this.servers.keys()]) {
      if ((seats.get(sid)?.state ?? null) === null) this.remove(sid);
    }
    this.seats.clear();
    for (const [sid, seat] of seats) this.seats.set(sid, mergeRole(this, sid, seat));
  }

  /** See {@link RoomReports.lastKnown}. Always false in the past and outside a room. */
  isLastKnown(sid: number): boolean {
    return this.reports?.lastKnown.has(sid) ?? false;
  }

  /** Clears the server's state and votes. Call it when some of its events were lost. */
  missed(sid: number): void {
    const server = this.servers.get(sid);
    if (server === undefined) return;
    server.state = null;
    server.role = null;
    endElection(server);
  }

  /**
   * Whether the event is another tab's spectator starting or losing contact. Such events explain nothing about the other
   * servers.
   */
  #isSpectatorsTrouble({ sid, event }: ProbeRecord): boolean {
    if (Number(sid) === this.#witness || this.seats.get(Number(sid))?.isWatcher !== true)
      return false;
    if (event.type === 'state') return event.cause.kind === 'started';
    return event.type === 'presence' && (event.state === 'silent' || event.state === 'cutOff');
  }

  /**
   * Tracks which servers are known only from events that were inherited from another tab. If such a
   * server is an observer and this tab records a different state for its seat, the inherited state
   * is discarded.
   */
  #readOrigin(record: ProbeRecord): void {
    const { event, sid } = record;
    if (originOf(record) !== undefined) this.#inherited.add(Number(sid));
    else if (event.type !== 'seat') this.#inherited.delete(Number(sid));
    else if (
      event.seat?.kind === 'observer' &&
      event.seat.state !== null &&
      this.#inherited.has(Number(event.peer))
    ) {
      const server = this.servers.get(Number(event.peer));
      if (server === undefined || server.state === event.seat.state) return;
      this.missed(Number(event.peer));
      server.serving = event.seat.serving;
    }
  }

  #readChange(sid: number, event: TxnEvent | PacketEvent): void {
    if (event.type === 'proposed' && event.txnType === OpCode.reconfig) {
      this.#change = { zxid: event.zxid, leader: sid, ackedBy: [] };
    }
    const change = this.#change;
    if (change?.leader !== sid || event.zxid < change.zxid) return;
    const isAck = event.type === 'received' && event.packetType === PacketType.ACK;
    const by = isAck ? Number(event.peer) : event.type === 'flushed' ? sid : null;
    if (by === null || change.ackedBy.includes(by)) return;
    this.#change = { ...change, ackedBy: [...change.ackedBy, by] };
  }

  #server(sid: number): ServerPicture {
    const known = this.servers.get(sid);
    if (known !== undefined) return known;
    const server = unknownServer();
    this.servers.set(sid, server);
    this.gone.delete(sid);
    return server;
  }

  /** Discards the server's state, including the copy that the room last reported. */
  stop(sid: number): void {
    this.remove(sid);
    const seat = this.seats.get(sid);
    if (seat !== undefined)
      this.seats.set(sid, { ...seat, state: null, serving: false, outline: undefined });
  }

  remove(sid: number): void {
    // A server that has stopped by itself still reports LOOKING until its process has ended. Ignore
    // that report, so that LOOKING is not remembered as its last role.
    const seat = this.facts.of(sid).hasStopped ? undefined : this.seats.get(sid);
    const known = [this.servers.get(sid), seat].find((each) => each?.state);
    const epoch = this.isOnlyElected(sid) ? null : (known?.epoch ?? null);
    if (known?.state) this.lastRoles.set(sid, { state: known.state, epoch });
    this.servers.delete(sid);
    this.timeouts.forgetLearner(sid);
    this.links.ended(sid);
  }

  /** A former leader that has not reported a new state is probably cut off, so it no longer counts as leading. */
  #markOldLeadersStale(leader: number): void {
    if (this.isLab) return;
    for (const [sid, server] of this.servers) {
      if (sid !== leader && server.state === 'LEADING') server.isOutOfReach = true;
    }
  }

  #readRoom(sid: number, event: RoomEvent, timeMs: number): void {
    if (event.type === 'link') {
      const peer = Number(event.peer);
      this.links.readLink(sid, peer, event);
      const other = this.servers.get(peer);
      if (other !== undefined && peer !== this.#witness)
        other.isOutOfReach = !this.links.isLinked(peer);
    } else if (event.type === 'presence') {
      if (event.byHand === 'freeze' || event.byHand === 'powerOff')
        this.muted.add(Number(event.peer));
      else this.muted.delete(Number(event.peer));
      // Use only the recording tab's own report of who is present. Another tab's report may be
      // outdated, because the server may have returned in the meantime.
      if (sid === this.#witness && !this.links.isLateKeepAlive(sid, event))
        readPresence(this, event);
      if (event.state === 'crashed') this.links.dropQueuedMessages(`${event.peer}>`, timeMs);
    } else if (event.type === 'deed') {
      const known = [...this.membership.allVoters, ...this.servers.keys(), ...this.gone.keys()];
      this.faults = faultsAfter(this.faults, event, known);
      if (event.parsed?.verb !== 'break') return;
      // Broken connections lose the messages in flight.
      const [one, other] = event.parsed.between;
      this.links.dropQueuedMessages(`${one}>${other}`, timeMs);
      this.links.dropQueuedMessages(`${other}>${one}`, timeMs);
    } else if (event.type === 'seat') readSeat(this, Number(event.peer), event.seat);
    else if (event.type === 'cable')
      this.links.readCable(sid, Number(event.peer), event.state, timeMs);
  }
}

/** Whether a record can change the picture. Such records are stored even if they have neither a row nor a sentence. */
export function changesPicture({ event }: ProbeRecord): boolean {
  switch (event.topic) {
    case 'txn':
      return event.type !== 'appended' && event.type !== 'acked';
    case 'room':
      return event.type !== 'signalling' && event.type !== 'problem';
    case 'connection':
      return event.port !== 'client' && event.peer !== undefined;
    default:
      return event.topic !== 'request';
  }
}
