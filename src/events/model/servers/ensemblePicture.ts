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
import { getLinkDelayMs } from '../../../faults/faultState.ts';
import type { OpenConnection } from '../../../core/ports/serverOutline.ts';
import { PacketType } from '../../../core/wire/quorumPackets.ts';
import { OpCode } from '../../../core/wire/opCodes.ts';
import { epochOf, type Zxid } from '../../../core/wire/ids.ts';
import { ballotBoxAfter } from '../elections/ballotBox.ts';
import { Membership } from '../../recording/membership.ts';
import { MembershipTracker } from './membershipTracker.ts';
import {
  connectionsAfter,
  type ConnectionState,
  findConnectionState,
  type PeerConnections,
  withoutOpener,
} from './peerConnections.ts';
import { type News, newsAfter } from './news.ts';
import { faultsAfter, findHalt } from '../../recording/recordedFaults.ts';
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
import { readDeparture } from '../timeline/departures.ts';
import { isNewsworthy } from '../writes/pageWrites.ts';
import { EnsembleFacts } from './ensembleFacts.ts';
import { originOf, witnessOf } from '../../recording/past/witness.ts';

export interface LinkPicture {
  readonly state: 'connecting' | 'up' | 'silent' | 'down';
  readonly via: 'webrtc' | 'broadcast' | null;
  /** True if the link is relayed through the room server. `via` is then null. */
  readonly relayed?: boolean;
  readonly reason: string;
}

/** A slowed or held direction of a link in the lab. */
interface Cable {
  readonly state: 'slow' | 'held';
  readonly sinceMs: number;
}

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
  readonly servers = new Map<number, ServerPicture>();
  /** How each absent server left, as this page saw it. */
  readonly gone = new Map<number, 'closed' | 'crashed'>();
  /** Each seat's state according to the room. */
  readonly seats = new Map<number, SeatView>();
  readonly lastRoles = new Map<number, LastRole>();
  write: WritePicture | null = null;
  /** The last proposal that is not a session's or a poll's. */
  lastWrite: Zxid | null = null;
  /** The number of such proposals that are known in the epoch of `lastWrite`. */
  writeCount = 0;
  news: News | null = null;
  facts = new EnsembleFacts();
  members: MembershipTracker;
  /** The injected faults. */
  faults: readonly ActiveFault[] = [];
  /** Outside a room: the servers that are frozen or without power, so that their connections stay open. */
  muted = new Set<number>();
  timeouts: Timeouts;
  /** The ACKs for the newest reconfiguration. The leader's own flush counts as one. */
  #change: Pick<WritePicture, 'zxid' | 'leader' | 'ackedBy'> | null = null;
  readonly #self: number;
  /** Whose view of the room counts for the record being read. */
  #witness = 0;
  readonly #isLab: boolean;
  readonly #links = new Map<string, LinkPicture>();
  /** Keyed by direction, as `from>to`. */
  readonly #cables = new Map<string, Cable>();
  #connections: PeerConnections = new Map();
  /** The servers whose start this picture has seen, so that their events show all their connections. */
  #seenFromStart: readonly number[] = [];
  /** The servers whose last event is inherited. No more may follow, since an observer gets none from other observers. */
  #inherited = new Set<number>();
  /** Only at the live moment of a room. */
  #reports: RoomReports | null = null;

  /**
   * `self` is the id of the viewing page's own server. Set `isLab` for a simulation, where all events are available and
   * no server is ever out of reach. `membership` is assumed until a server reports one.
   */
  constructor(self: number, isLab = false, membership = new Membership([])) {
    this.#self = self;
    this.#isLab = isLab;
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
    const copy = new EnsemblePicture(this.#self, this.#isLab);
    for (const [sid, server] of this.servers) {
      copy.servers.set(sid, { ...server });
    }
    for (const [sid, how] of this.gone) copy.gone.set(sid, how);
    for (const [sid, seat] of this.seats) copy.seats.set(sid, seat);
    for (const [key, link] of this.#links) copy.#links.set(key, link);
    for (const [key, cable] of this.#cables) copy.#cables.set(key, cable);
    for (const [sid, role] of this.lastRoles) copy.lastRoles.set(sid, role);
    copy.#connections = this.#connections;
    copy.#seenFromStart = this.#seenFromStart;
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

  /** `why` is the record's explanation. Without one, `facts` stay as they are. */
  read(record: ProbeRecord, why: Explanation | null = null): void {
    const { event } = record;
    const sid = Number(record.sid);
    const known = this.servers.get(sid);
    if (known !== undefined) known.isOutOfReach = false;
    this.#witness = witnessOf(record, this.#self);
    this.#readOrigin(record);
    this.news = newsAfter(this, record, this.#witness);
    this.members.read(record);
    if (why !== null && !this.#isWatchersTrouble(record)) this.facts.read(why, this.membership);
    this.timeouts.read(record);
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
        return this.#stop(sid);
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
        this.#connections = connectionsAfter(this.#connections, record);
        return;
      case 'storage':
        readStorage(this.#server(sid), event);
        if (event.type === 'loaded' && !this.#seenFromStart.includes(sid))
          this.#seenFromStart = [...this.#seenFromStart, sid];
        return;
      case 'room':
        this.#readRoom(sid, event, record.timeMs);
        return;
      default:
        return;
    }
  }

  /**
   * Merges the room's reports into the newest picture. Reports and events travel separately, so either can be late. Who
   * runs is always as reported, and a role is taken from whichever is newer by that server's own clock.
   */
  confirm(reports: RoomReports): void {
    const { seats, faults, membership, unlinked } = reports;
    this.#reports = reports;
    this.faults = faults;
    this.members.confirm(membership);
    // What an earlier link has brought is outdated.
    for (const sid of unlinked) this.members.forgetBelief(sid);
    this.#seenFromStart = this.#seenFromStart.filter((sid) => !unlinked.has(sid));
    for (const sid of [...this.seats.keys(), ...this.servers.keys()]) {
      if ((seats.get(sid)?.state ?? null) === null) this.#remove(sid);
    }
    this.seats.clear();
    for (const [sid, seat] of seats) this.seats.set(sid, this.#mergeRole(sid, seat));
  }

  #mergeRole(sid: number, seat: SeatView): SeatView {
    const server = this.servers.get(sid);
    if (server === undefined) return seat;
    server.isOutOfReach = false;
    const { state, serving, readOnly, roleChangedMs } = server;
    // This tab's own status is never late. Older films do not have the time.
    if (sid !== this.#self && state !== null && roleChangedMs > (seat.roleChangedMs ?? Infinity))
      return { ...seat, state, serving, readOnly, isLoading: false, leader: undefined };
    const hasMissedEpoch = (seat.epoch ?? 0n) > (server.epoch ?? seat.epoch ?? 0n);
    const chosen = server.role === null || state === 'LOOKING' ? null : this.facts.of(sid).leader;
    const hasOtherLeader = chosen !== null && (seat.leader ?? chosen) !== chosen;
    const isOtherRole = hasOtherLeader || (hasMissedEpoch && seat.serving && serving);
    if (state !== seat.state || isOtherRole || seat.isLoading === true) this.missed(sid);
    if (isOtherRole) this.timeouts.forgetLearner(sid);
    server.serving = seat.serving;
    server.readOnly = seat.readOnly === true;
    return seat;
  }

  /** See {@link RoomReports.lastKnown}. Always false in the past and outside a room. */
  isLastKnown(sid: number): boolean {
    return this.#reports?.lastKnown.has(sid) ?? false;
  }

  /** Whether `by` reports a silence on a peer link that is still open. That is a delay, and not yet a loss. */
  isLateKeepAlive(by: number, { peer, state, byHand }: Presence): boolean {
    return (
      state === 'silent' && byHand === undefined && this.link(by, Number(peer))?.state === 'silent'
    );
  }

  /** Clears the server's state and votes. Call it when some of its events were lost. */
  missed(sid: number): void {
    const server = this.servers.get(sid);
    if (server === undefined) return;
    server.state = null;
    server.role = null;
    endElection(server);
  }

  link(one: number, other: number): LinkPicture | null {
    if (this.#isLab) return this.#cablesBetween(one, other);
    const recorded = this.#links.get(linkKey(one, other)) ?? null;
    const reported = this.#reports?.linkBetween(one, other) ?? null;
    if (reported !== null) return { ...reported, reason: recorded?.reason ?? '' };
    // The link may have come back, and this tab would not have heard of it.
    const isOutdated = this.isLastKnown(one) && this.isLastKnown(other) && recorded?.state !== 'up';
    return isOutdated ? null : recorded;
  }

  /** Returns the state of the last connection that `opener` made to that port of `acceptor`, or null if none is known. */
  connection(
    port: OpenConnection['port'],
    opener: number,
    acceptor: number,
  ): ConnectionState | null {
    const [own, other] = [this.seats.get(opener)?.outline, this.seats.get(acceptor)?.outline];
    // A frozen server does not notice that the other end has closed.
    const asksAcceptor =
      !this.#isReporting(opener) && this.#isReporting(acceptor) && other !== undefined;
    const report = asksAcceptor ? { ...other, connectionsAtMs: Infinity } : own;
    return findConnectionState(this.#connections, { port, opener, acceptor }, report);
  }

  /** The open election and quorum connections between two servers. Null if they are not known. */
  connectionsBetween(one: number, other: number): readonly OpenConnection[] | null {
    const ends = [one, other];
    const isDown = (sid: number): boolean =>
      !this.servers.has(sid) && (this.seats.get(sid)?.state ?? null) === null;
    // Text logs mention only some connections.
    if (this.#self === 0 && !this.#isLab) return null;
    if (ends.some(isDown)) return [];
    const isKnown =
      this.#isLab ||
      ends.every((sid) => this.#isReporting(sid)) ||
      ends.some((sid) => this.#isReporting(sid) && this.seats.get(sid)?.outline !== undefined);
    if (!isKnown) return null;
    return (['election', 'quorum'] as const)
      .flatMap((port) => [
        { port, opener: one, acceptor: other },
        { port, opener: other, acceptor: one },
      ])
      .filter(({ port, opener, acceptor }) => this.connection(port, opener, acceptor) === 'open');
  }

  /** Whether this picture knows all connections that the server has opened, and keeps hearing of them. */
  #isReporting(sid: number): boolean {
    if (this.isLastKnown(sid) || findHalt(this.faults, sid) !== null) return false;
    return this.seats.get(sid)?.outline !== undefined || this.#seenFromStart.includes(sid);
  }

  /** Returns the state of one direction of a link, as far as injected faults affect it. */
  cable(from: number, to: number): 'open' | 'slow' | 'held' {
    const delayMs = getLinkDelayMs({ servers: [], active: this.faults }, from, to);
    if (delayMs === null) return this.#cables.get(`${from}>${to}`)?.state ?? 'open';
    return delayMs === Infinity ? 'held' : 'slow';
  }

  /** Returns the time since which messages in that direction have been queued, or null if it is not held. */
  heldSinceMs(from: number, to: number): number | null {
    const cable = this.#cables.get(`${from}>${to}`);
    return cable?.state === 'held' ? cable.sinceMs : null;
  }

  /** The earliest `heldSinceMs` of all directions, or null if none is held. */
  get firstHeldMs(): number | null {
    const held = [...this.#cables.values()].filter(({ state }) => state === 'held');
    return held.length === 0 ? null : Math.min(...held.map(({ sinceMs }) => sinceMs));
  }

  /** A watcher's start and its bad network explain nothing about the other servers. */
  #isWatchersTrouble({ sid, event }: ProbeRecord): boolean {
    if (Number(sid) === this.#witness || this.seats.get(Number(sid))?.isWatcher !== true)
      return false;
    if (event.type === 'state') return event.cause.kind === 'started';
    return event.type === 'presence' && (event.state === 'silent' || event.state === 'cutOff');
  }

  /** This tab's seat outranks a role that is known only from the inherited past. */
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

  #cablesBetween(one: number, other: number): LinkPicture {
    const heldCount = [this.cable(one, other), this.cable(other, one)].filter(
      (state) => state === 'held',
    ).length;
    const state = heldCount === 2 ? 'down' : heldCount === 1 ? 'silent' : 'up';
    return { state, via: null, reason: '' };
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
  #stop(sid: number): void {
    this.#remove(sid);
    const seat = this.seats.get(sid);
    if (seat !== undefined)
      this.seats.set(sid, { ...seat, state: null, serving: false, outline: undefined });
  }

  #remove(sid: number): void {
    // A server that has stopped by itself reports LOOKING until its process has ended.
    const seat = this.facts.of(sid).hasStopped ? undefined : this.seats.get(sid);
    const known = [this.servers.get(sid), seat].find((each) => each?.state);
    const epoch = this.isOnlyElected(sid) ? null : (known?.epoch ?? null);
    if (known?.state) this.lastRoles.set(sid, { state: known.state, epoch });
    this.servers.delete(sid);
    this.timeouts.forgetLearner(sid);
    this.#connections = withoutOpener(this.#connections, sid);
  }

  /** A former leader that has not reported a new state is probably cut off, so it no longer counts as leading. */
  #markOldLeadersStale(leader: number): void {
    if (this.#isLab) return;
    for (const [sid, server] of this.servers) {
      if (sid !== leader && server.state === 'LEADING') server.isOutOfReach = true;
    }
  }

  #readRoom(sid: number, event: RoomEvent, timeMs: number): void {
    if (event.type === 'link') this.#readLink(sid, Number(event.peer), event);
    else if (event.type === 'presence') {
      if (event.byHand === 'freeze' || event.byHand === 'powerOff')
        this.muted.add(Number(event.peer));
      else this.muted.delete(Number(event.peer));
      if (!this.isLateKeepAlive(sid, event)) this.#readPresence(sid, event);
      if (event.state === 'crashed') this.#dropQueuedMessages(`${event.peer}>`, timeMs);
    } else if (event.type === 'deed') {
      const known = [...this.membership.allVoters, ...this.servers.keys(), ...this.gone.keys()];
      this.faults = faultsAfter(this.faults, event, known);
      if (event.parsed?.verb !== 'break') return;
      // Broken connections lose the messages in flight.
      const [one, other] = event.parsed.between;
      this.#dropQueuedMessages(`${one}>${other}`, timeMs);
      this.#dropQueuedMessages(`${other}>${one}`, timeMs);
    } else if (event.type === 'seat') this.#readSeat(Number(event.peer), event.seat);
    else if (event.type === 'cable') {
      const direction = `${sid}>${event.peer}`;
      if (event.state === 'open') this.#cables.delete(direction);
      else this.#cables.set(direction, { state: event.state, sinceMs: timeMs });
    }
  }

  #dropQueuedMessages(directions: string, nowMs: number): void {
    for (const [direction, { state }] of this.#cables) {
      if (direction.startsWith(directions)) this.#cables.set(direction, { state, sinceMs: nowMs });
    }
  }

  #readSeat(sid: number, seat: SeatView | null): void {
    const before = this.seats.get(sid);
    const hadLeft = before?.presence === 'closed' || before?.presence === 'crashed';
    if (hadLeft && seat?.presence === 'here') this.facts.noteReturn(sid);
    // Seats are reported only once the page has loaded, so before that the server's own events say whether it ran.
    const wasRunning =
      before === undefined
        ? seat?.presence === 'here' && this.servers.has(sid)
        : before.state !== null;
    // It no longer reports a state, so it has died without an event, or this tab has lost it.
    const hasEnded = wasRunning && seat?.state === null;
    // The old seat may be all that is known of its last role.
    if (hasEnded) this.#remove(sid);
    if (seat === null) this.seats.delete(sid);
    else this.seats.set(sid, seat);
    if (hasEnded) this.#stop(sid);
  }

  #readLink(sid: number, peer: number, { state, via, relayed = false, reason }: LinkPicture): void {
    this.#links.set(linkKey(sid, peer), { state, via, relayed, reason });
    const other = this.servers.get(peer);
    if (other !== undefined && peer !== this.#witness) other.isOutOfReach = !this.#isLinked(peer);
  }

  #isLinked(sid: number): boolean {
    return [...this.#links].some(
      ([key, { state }]) =>
        key.split('-').includes(`${sid}`) && (state === 'up' || state === 'silent'),
    );
  }

  /** Ignores reports from other pages, which may be stale: the server may have returned since. */
  #readPresence(by: number, event: Presence): void {
    if (by !== this.#witness) return;
    const [peer, state, end] = [Number(event.peer), event.state, readDeparture(event)];
    const seat = this.seats.get(peer);
    if (end !== null) {
      this.#remove(peer);
      this.gone.set(peer, end);
    }
    if (seat !== undefined)
      this.seats.set(peer, { ...seat, presence: state, state: end ? null : seat.state });
    const server = this.servers.get(peer);
    if (server !== undefined) server.isOutOfReach = state === 'silent' || state === 'cutOff';
  }
}

type Presence = Extract<RoomEvent, { type: 'presence' }>;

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

const linkKey = (one: number, other: number): string =>
  `${Math.min(one, other)}-${Math.max(one, other)}`;
