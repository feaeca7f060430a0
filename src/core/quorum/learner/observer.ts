/** The observer role: receives committed transactions and does not vote (`Observer`). */

import { observersKeepLog } from '../../config/makePeerConfig.ts';
import type { Request } from '../../server/request.ts';
import { follows } from '../../storage/zxidOrder.ts';
import { zxid as asZxid, zxidToString, type Zxid } from '../../wire/ids.ts';
import { decodeDesignatedLeader } from '../../wire/learnerPayloads.ts';
import { PacketType, packetTypeName, type QuorumPacket } from '../../wire/quorumPackets.ts';
import { type ChosenLeader, Learner } from './learner.ts';
import type { LeaderAddress } from './learnerConnector.ts';
import {
  extractInformTxn,
  readProposal,
  SyncError,
  type LearnerSync,
} from '../sync/learnerSync.ts';
import { ObserverZooKeeperServer } from './observerZooKeeperServer.ts';
import type { RoleEndCallback, RolePeer } from '../role.ts';

export class Observer extends Learner {
  protected readonly zk: ObserverZooKeeperServer;
  #lastCommitted: Zxid = asZxid(0n);

  constructor(peer: RolePeer, leader: ChosenLeader, ended: RoleEndCallback) {
    super(
      peer,
      leader,
      { infoType: PacketType.OBSERVERINFO, logs: observersKeepLog(peer.config) },
      ended,
    );
    this.zk = new ObserverZooKeeperServer(peer, this, this.scope);
  }

  /**
   * Picks the next observer master, or the leader if there are none. After trying them all, it
   * waits a random time of up to `observer.reconnectDelayMs`, so that observers do not all
   * reconnect at once.
   */
  protected override findMaster(found: (master: LeaderAddress) => void): void {
    const next = this.peer.observerMasters?.next() ?? null;
    if (next === null) this.#afterReconnectDelay(() => super.findMaster(found));
    else if (next.wrapped) this.#afterReconnectDelay(() => found(next.master));
    else found(next.master);
  }

  #afterReconnectDelay(then: () => void): void {
    const { clock, random } = this.scope.world;
    const limitMs = this.peer.config.observerReconnectDelayMs;
    if (limitMs === 0) then();
    else clock.after((limitMs * random.uint32()) / UINT32_COUNT, then);
  }

  /** Ignores proposals without a commit, because they come again as INFORM. */
  protected override processInFlight(sync: LearnerSync): void {
    this.#lastCommitted = this.zk.lastProcessedZxid;
    for (const request of sync.committed) this.#commit(request);
  }

  protected override processPacket(packet: QuorumPacket): void {
    switch (packet.type) {
      case PacketType.INFORM:
      case PacketType.INFORMANDACTIVATE:
        this.#inform(packet);
        return;
      case PacketType.PROPOSAL:
      case PacketType.COMMIT:
        // Sent by a leader that briefly mistakes this server for a follower. ZooKeeper's observers
        // ignore these packets too.
        return;
      default:
        throw new SyncError(`the leader sent ${packetTypeName(packet.type)} to an observer`);
    }
  }

  /** Commits are applied at once, so nothing is left over. */
  override unapplied(): Iterable<Request> {
    return [];
  }

  #inform(packet: QuorumPacket): void {
    const { type, zxid, data } = packet;
    const request = readProposal(zxid, extractInformTxn(packet), this.scope.world.clock.now());
    if (zxid <= this.#lastCommitted) return;
    if (!follows(this.#lastCommitted, zxid, this.peer.config.initialZxidCounter)) {
      throw new SyncError(
        `INFORM of ${zxidToString(zxid)} follows ${zxidToString(this.#lastCommitted)}: a transaction is missing`,
      );
    }
    // Activated first, because the new configuration must be on disk before the transaction.
    if (type === PacketType.INFORMANDACTIVATE && data !== null) {
      this.reconfigured(request, decodeDesignatedLeader(data));
    }
    this.#commit(request);
  }

  #commit(request: Request): void {
    this.#lastCommitted = request.zxid;
    this.zk.commitRequest(request);
  }
}

/** Number of distinct values that `Random.uint32` can return. */
const UINT32_COUNT = 2 ** 32;
