/**
 * Manages the election connections of a server: one per peer, always dialled by the server with the
 * higher sid. A failure on one connection never affects another. Messages are opaque here.
 *
 * The protocol has no heartbeat, so an idle connection looks the same as a dead one. The transport
 * must detect dead connections (peer link or TCP keep-alive).
 */

import { assert } from '../base/assert.ts';
import { ByteQueue } from '../base/byteQueue.ts';
import type { PeerConfig } from '../config/peerConfig.ts';
import type { QuorumServer } from '../config/quorumServer.ts';
import type { Address, Connection, ConnectionHandler } from '../ports/network.ts';
import type { EndedBy } from '../ports/probe.ts';
import type { World } from '../ports/world.ts';
import { ANY_IPV4_HOST } from '../config/hostPort.ts';
import {
  encodePreamble,
  PREAMBLE_VERSION_ADDRESS_LIST,
  PREAMBLE_VERSION_ONE_ADDRESS,
  type Preamble,
} from '../wire/electionMessages.ts';
import { sid as sidOf, type Sid } from '../wire/ids.ts';
import { AcceptedConnection } from './acceptedConnection.ts';
import { CnxWorker, SendQueue, type WorkerOwner } from './cnxWorker.ts';
import type { ElectionChannel, MessageReceiver } from './electionChannel.ts';
import { ElectionListener } from './electionListener.ts';
import type { ElectionPeer } from './electionPeer.ts';
import { ExpectedRedials } from './expectedRedials.ts';
import { PendingDials } from './pendingDials.ts';
import { dialableAddresses } from './preambleAddresses.ts';

/**
 * Maximum number of pending messages to ourselves; the oldest is dropped first (`RECV_CAPACITY`).
 */
const RECV_CAPACITY_COUNT = 100;
/**
 * Maximum number of accepted connections from outside the configuration, including unidentified
 * ones.
 */
const UNKNOWN_PEERS_MAX_COUNT = 100;
/** `Long.MAX_VALUE`, the sid of an observer without its own (`QuorumPeer.OBSERVER_ID`). */
const OBSERVER_ID = sidOf(2n ** 63n - 1n);
/**
 * Age at which a connection is considered stable. Servers that start together dial each other more
 * than once, so a younger connection that closes during an election may just have been replaced.
 */
const STABLE_AFTER_MS = 1_000;

export type CnxManagerConfig = Pick<
  PeerConfig,
  | 'cnxTimeoutMs'
  | 'quorumCnxnTimeoutMs'
  | 'electionPortBindRetryCount'
  | 'quorumListenOnAllIPs'
  | 'multiAddressEnabled'
  | 'reconfigEnabled'
> &
  Partial<Pick<PeerConfig, 'quorumLearnerRequireSasl' | 'finalizeEarly'>>;

export type CnxManagerPeer = Pick<
  ElectionPeer,
  'sid' | 'serverState' | 'quorumVerifier' | 'lastSeenQuorumVerifier' | 'electionPortFailed'
>;

export class QuorumCnxManager implements ElectionChannel, WorkerOwner {
  readonly #world: Pick<World, 'clock' | 'network' | 'probe'>;
  readonly #peer: CnxManagerPeer;
  readonly #config: CnxManagerConfig;
  #receiver: MessageReceiver | null = null;
  #listeners: ElectionListener[] = [];
  /** This server's own line. A removed server keeps the last one it had. */
  #ownLine: QuorumServer | undefined;
  /** One queue per server that was ever sent a message (`queueSendMap` and `lastMessageSent`). */
  readonly #queues = new Map<Sid, SendQueue>();
  /** `senderWorkerMap` */
  readonly #workers = new Map<Sid, CnxWorker>();
  /**
   * Servers whose stable connection closed and that have not tried to reconnect since. This
   * excludes servers that are still starting.
   */
  readonly #lost = new Set<Sid>();
  /** The host each member last connected from, with the addresses it advertised. */
  readonly #origins = new Map<Sid, string>();
  readonly #dials: PendingDials;
  readonly #redials: ExpectedRedials;
  /** Number of dials per server, used to rotate through its addresses. */
  readonly #dialCounts = new Map<Sid, number>();
  /** Accepted connections that are unidentified or from non-members, oldest first. */
  readonly #unknownPeers = new Set<AcceptedConnection>();
  #loopback: Uint8Array[] = [];
  #nextObserverId = -1n;

  constructor(
    world: Pick<World, 'clock' | 'network' | 'probe'>,
    peer: CnxManagerPeer,
    config: CnxManagerConfig,
  ) {
    this.#world = world;
    this.#peer = peer;
    this.#config = config;
    this.#ownLine = this.#member(peer.sid);
    this.#redials = new ExpectedRedials(world.clock);
    this.#dials = new PendingDials(world, config.cnxTimeoutMs, {
      handshakeStarted: (sid, startedMs) => {
        if (sid > peer.sid) this.#redials.handshakeStarted(sid, startedMs);
      },
      connected: (sid, connection) => this.#dialled(sid, connection),
      failed: (sid, connection, address, reason) => {
        this.#dialFailed(sid, connection, address, reason);
      },
    });
  }

  start(receiver: MessageReceiver): void {
    assert(this.#receiver === null, 'the connection manager is already started');
    this.#receiver = receiver;
    this.#listen();
  }

  membersChanged(): void {
    const previous = this.#listenAddresses().join();
    this.#ownLine = this.#member(this.#peer.sid) ?? this.#ownLine;
    // A server that has moved is not a second server with the same id.
    this.#origins.clear();
    if (this.#receiver === null || this.#listenAddresses().join() === previous) return;
    for (const listener of this.#listeners) listener.close();
    this.#listen();
  }

  #listen(): void {
    const addresses = this.#listenAddresses();
    const failures: string[] = [];
    this.#listeners = addresses.map(
      (address) =>
        new ElectionListener(
          this.#world,
          address,
          this.#config.electionPortBindRetryCount,
          (connection) => this.#accept(connection),
          (reason) => {
            failures.push(reason);
            if (failures.length === addresses.length) {
              this.#peer.electionPortFailed(failures.join('; '));
            }
          },
        ),
    );
  }

  toSend(sid: Sid, message: Uint8Array): void {
    if (this.#receiver === null) return;
    if (sid === this.#peer.sid) return this.#sendToSelf(message);
    const worker = this.#workers.get(sid);
    if (worker === undefined && this.#memberAddresses(sid).length === 0) return;
    this.#queueFor(sid).pending = message;
    if (worker === undefined) this.#connectOne(sid);
    else worker.flush();
  }

  haveDelivered(): boolean {
    for (const [sid, queue] of this.#queues) {
      // A reconfiguration may have removed the server, and nothing is sent to it any more.
      if (queue.pending === null && (this.#workers.has(sid) || this.#member(sid) !== undefined)) {
        return true;
      }
    }
    return false;
  }

  connectAll(): void {
    for (const sid of this.#queues.keys()) this.#connectOne(sid);
  }

  electionEnded(): void {
    for (const worker of this.#workers.values()) worker.isStable = true;
  }

  hasLost(sid: Sid): boolean {
    return this.#lost.has(sid);
  }

  connectedToPeer(sid: Sid): boolean {
    return this.#workers.has(sid) || this.#redials.isExpected(sid);
  }

  hasUnsent(sid: Sid): boolean {
    return (this.#queues.get(sid)?.pending ?? null) !== null;
  }

  halt(): void {
    this.#receiver = null;
    this.#loopback = [];
    for (const listener of this.#listeners) listener.close();
    this.#listeners = [];
    this.#dials.cancelAll();
    this.#redials.cancelAll();
    for (const accepted of [...this.#unknownPeers]) accepted.close('this server is shutting down');
    for (const worker of [...this.#workers.values()]) worker.close('this server is shutting down');
    this.#queues.clear();
  }

  workerReceived(worker: CnxWorker, message: Uint8Array): string | null {
    return this.#receiver === null ? null : this.#receiver.received(worker.sid, message);
  }

  workerSent(worker: CnxWorker, message: Uint8Array): void {
    this.#receiver?.sent(worker.sid, message);
  }

  workerFinished(worker: CnxWorker, reason: string, by: EndedBy): void {
    const { sid } = worker;
    if (this.#workers.get(sid) === worker) {
      this.#workers.delete(sid);
      // A server outside the configuration cannot be dialled, so its messages would wait forever.
      if (this.#memberAddresses(sid).length === 0) this.#queues.delete(sid);
      else if (!this.#expectRedial(worker, by) && this.#wasStable(worker)) this.#lost.add(sid);
    }
    for (const accepted of this.#unknownPeers) {
      if (accepted.connection === worker.connection) this.#unknownPeers.delete(accepted);
    }
    this.#emitClosed(worker.connection, sid, reason, by);
    if (this.#lost.has(sid)) this.#receiver?.lost(sid);
  }

  /** Whether the peer has probably closed the connection because we asked it to dial again. */
  #expectRedial(worker: CnxWorker, by: EndedBy): boolean {
    const { sid } = worker;
    const wasStable = this.#wasStable(worker);
    const missed = (): void => {
      // If the election has ended meanwhile, the connection would have become stable.
      if (!wasStable && this.#peer.serverState() === 'LOOKING') return;
      this.#lost.add(sid);
      this.#receiver?.lost(sid);
    };
    return by === 'them' && this.#redials.expect(sid, missed);
  }

  #wasStable({ startedMs, isStable }: CnxWorker): boolean {
    return isStable || this.#world.clock.now() - startedMs >= STABLE_AFTER_MS;
  }

  // Dialling.

  #connectOne(sid: Sid): void {
    this.#dial(sid, this.#memberAddresses(sid));
  }

  #dial(sid: Sid, addresses: readonly Address[]): void {
    if (this.#receiver === null || this.#workers.has(sid) || !this.#dials.canStart(sid)) return;
    const address = this.#nextAddress(sid, addresses);
    if (address === undefined) return;
    const connection = this.#dials.start(sid, address);
    // The preamble precedes the SASL handshake, and the connection opens only after both.
    if (this.#config.quorumLearnerRequireSasl) connection.write(this.#preamble());
  }

  /** Tries the addresses of a member in turn. */
  #nextAddress(sid: Sid, addresses: readonly Address[]): Address | undefined {
    if (this.#memberAddresses(sid).length < 2) return addresses[0];
    const count = this.#dialCounts.get(sid) ?? 0;
    this.#dialCounts.set(sid, count + 1);
    return addresses[count % addresses.length];
  }

  #dialFailed(peer: Sid, connection: Connection, address: Address, reason: string): void {
    this.#redials.dialFailed(peer);
    this.#emitClosed(connection, peer, reason, 'them');
    const { probe } = this.#world;
    if (!probe.watches('election')) return;
    probe.emit({ topic: 'election', type: 'notReached', peer, address, reason });
  }

  #dialled(sid: Sid, connection: Connection): CnxWorker | null {
    this.#emitOpened(connection, sid, 'dialled');
    if (!this.#config.quorumLearnerRequireSasl) connection.write(this.#preamble());
    if (sid > this.#peer.sid) {
      this.#redials.dialSucceeded(sid);
      connection.close();
      this.#emitClosed(
        connection,
        sid,
        'the peer has the higher sid and will dial back',
        'us',
        'lowerSid',
      );
      return null;
    }
    return this.#createWorker(sid, connection, new ByteQueue());
  }

  #preamble(): Uint8Array {
    const { sid } = this.#peer;
    const addresses = this.#self.electionAddresses;
    return this.#config.multiAddressEnabled
      ? encodePreamble({ sid, addresses }, PREAMBLE_VERSION_ADDRESS_LIST)
      : encodePreamble({ sid, addresses: addresses.slice(0, 1) }, PREAMBLE_VERSION_ONE_ADDRESS);
  }

  // Accepting.

  #accept(connection: Connection): ConnectionHandler {
    const accepted: AcceptedConnection = new AcceptedConnection(
      connection,
      this.#world.clock.now(),
      {
        identify: (preamble, rest) => this.#identify(accepted, preamble, rest),
        closed: (reason, by) => {
          this.#unknownPeers.delete(accepted);
          this.#emitClosed(connection, null, reason, by);
        },
      },
    );
    this.#admit(accepted);
    const limitMs = this.#config.quorumCnxnTimeoutMs;
    accepted.deadline = this.#world.clock.after(limitMs, () =>
      accepted.close(`it sent no preamble within ${limitMs} ms`),
    );
    return accepted;
  }

  /** Evicts the oldest connection at the limit, so that idle clients cannot lock others out. */
  #admit(accepted: AcceptedConnection): void {
    this.#unknownPeers.add(accepted);
    if (this.#unknownPeers.size <= UNKNOWN_PEERS_MAX_COUNT) return;
    const [oldest] = this.#unknownPeers;
    oldest?.close(`more than ${UNKNOWN_PEERS_MAX_COUNT} connections from outside the ensemble`);
  }

  /** Returns the worker that takes over the connection, or null if the connection is closed. */
  #identify(accepted: AcceptedConnection, preamble: Preamble, rest: ByteQueue): CnxWorker | null {
    const announced = preamble.sid;
    const addresses = dialableAddresses(preamble.addresses);
    if (announced < 0n || addresses === null) {
      accepted.refuse(
        `invalid sid or address in the preamble: server ${announced} at ${preamble.addresses.join('|')}`,
      );
      return null;
    }
    if (announced === this.#peer.sid) {
      accepted.refuse(`claims our own sid ${announced}: two servers have the same myid`);
      return null;
    }
    const conflictingOrigin = this.#conflictingOrigin(preamble, accepted.connection);
    if (announced < this.#peer.sid) {
      const worker = this.#workers.get(announced);
      // The peer dialled before it accepted our current connection, so that one is still valid.
      if (worker !== undefined && worker.startedMs > accepted.startedMs) {
        accepted.close(`already connected to server ${announced}`);
        return null;
      }
      this.#replace(worker, conflictingOrigin, 'the peer asked to reconnect');
      this.#lost.delete(announced);
      accepted.close(`server ${announced} has the lower sid and will be dialled back`);
      const wasUpMs = this.#config.finalizeEarly === true ? accepted.startedMs : Infinity;
      const stale = this.#dials.cancelIfStale(announced, wasUpMs);
      if (stale !== null) {
        this.#emitClosed(stale, announced, 'the dial is stale and will be retried', 'us');
      }
      this.#dial(announced, addresses.length > 0 ? addresses : this.#memberAddresses(announced));
      return null;
    }
    const sid = announced === OBSERVER_ID ? this.#assignObserverId() : announced;
    if (this.#memberAddresses(sid).length > 0) this.#unknownPeers.delete(accepted);
    this.#emitOpened(accepted.connection, sid, 'accepted');
    this.#cancelCrossedDial(sid);
    return this.#createWorker(sid, accepted.connection, rest, conflictingOrigin);
  }

  /**
   * Our own dial would ask the peer to replace the connection that it has just opened. On a slow link that happens
   * after the election, and with `finalizeEarly` its follower would take it for a crash.
   */
  #cancelCrossedDial(sid: Sid): void {
    if (this.#config.finalizeEarly !== true) return;
    this.#dials.cancelIfSlow(sid, (connection) => {
      this.#emitClosed(connection, sid, 'the peer has dialled first', 'us');
    });
  }

  /**
   * Records where a peer connects from and the addresses it advertises. Returns that origin if the
   * same sid is already connected from a different one, otherwise an empty string.
   */
  #conflictingOrigin({ sid, addresses }: Preamble, { remoteAddress }: Connection): string {
    const host = remoteAddress.replace(/:\d+$/, '');
    // A reconfiguration that this server has not heard of may have changed the peer's addresses.
    const origin = this.#config.reconfigEnabled ? host : `${host} as ${addresses.join('|')}`;
    const before = this.#origins.get(sid) ?? origin;
    if (this.#memberAddresses(sid).length > 0) this.#origins.set(sid, origin);
    return before !== origin && this.#workers.has(sid) ? origin : '';
  }

  #assignObserverId(): Sid {
    const sid = sidOf(this.#nextObserverId);
    this.#nextObserverId--;
    return sid;
  }

  // Workers.

  /** Creates the worker for a connection, replacing any older connection to the same server. */
  #createWorker(
    sid: Sid,
    connection: Connection,
    received: ByteQueue,
    conflictingOrigin = '',
  ): CnxWorker {
    const older = this.#workers.get(sid);
    const worker = new CnxWorker(
      sid,
      connection,
      this.#world.clock.now(),
      this,
      this.#queueFor(sid),
      received,
    );
    worker.isStable = this.#peer.serverState() !== 'LOOKING';
    this.#workers.set(sid, worker);
    this.#lost.delete(sid);
    this.#redials.reconnected(sid);
    this.#replace(older, conflictingOrigin, 'replaced by a newer connection to the same server');
    return worker;
  }

  /**
   * Closes a replaced connection. Two servers with the same myid keep replacing each other's
   * connection, and this close reason is the only sign of it.
   */
  #replace(older: CnxWorker | undefined, conflictingOrigin: string, reason: string): void {
    if (conflictingOrigin === '') return older?.destroy(reason);
    older?.destroy(
      `server ${older.sid} has connected from ${conflictingOrigin} too; unless it has just moved, two servers have the same myid`,
      'fault',
    );
  }

  #queueFor(sid: Sid): SendQueue {
    let queue = this.#queues.get(sid);
    if (queue === undefined) {
      queue = new SendQueue();
      this.#queues.set(sid, queue);
    }
    return queue;
  }

  #sendToSelf(message: Uint8Array): void {
    this.#loopback.push(message);
    if (this.#loopback.length > RECV_CAPACITY_COUNT) this.#loopback.shift();
    this.#world.clock.soon(() => {
      const next = this.#loopback.shift();
      if (next === undefined || this.#receiver === null) return;
      const fault = this.#receiver.received(this.#peer.sid, next);
      assert(fault === null, `this server rejected its own message: ${fault}`);
    });
  }

  // Addresses.

  get #self(): QuorumServer {
    const self = this.#ownLine;
    assert(self !== undefined, `server ${this.#peer.sid} is not a member of its own configuration`);
    return self;
  }

  /** The server's line in the active configuration, or else in the next one. */
  #member(sid: Sid): QuorumServer | undefined {
    return (
      this.#peer.quorumVerifier().allMembers.get(sid) ??
      this.#peer.lastSeenQuorumVerifier()?.allMembers.get(sid)
    );
  }

  #listenAddresses(): readonly Address[] {
    const self = this.#self;
    if (!this.#config.quorumListenOnAllIPs) return self.electionAddresses;
    const ports = new Set(self.endpoints.map(({ electionPort }) => electionPort));
    return [...ports].map((port) => `${ANY_IPV4_HOST}:${port}`);
  }

  /** Empty for an unknown server. */
  #memberAddresses(sid: Sid): readonly Address[] {
    return this.#member(sid)?.electionAddresses ?? [];
  }

  #emitOpened(connection: Connection, peer: Sid, direction: 'dialled' | 'accepted'): void {
    const { probe } = this.#world;
    if (!probe.watches('connection')) return;
    probe.emit({
      topic: 'connection',
      type: 'opened',
      connection: connection.id,
      port: 'election',
      direction,
      remote: connection.remoteAddress,
      peer,
    });
  }

  #emitClosed(
    connection: Connection,
    peer: Sid | null,
    reason: string,
    by: EndedBy,
    cause?: 'lowerSid',
  ): void {
    const { probe } = this.#world;
    if (!probe.watches('connection')) return;
    probe.emit({
      topic: 'connection',
      type: 'closed',
      connection: connection.id,
      port: 'election',
      ...(peer === null ? {} : { peer }),
      reason,
      by,
      ...(cause && { cause }),
      remote: connection.remoteAddress,
    });
  }
}
