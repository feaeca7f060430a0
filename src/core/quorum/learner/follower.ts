/**
 * The follower role: logs and acknowledges proposals, and applies them when the leader commits them
 * (`Follower`).
 */

import type { Request } from '../../server/request.ts';
import { follows } from '../../storage/zxidOrder.ts';
import { zxid as asZxid, zxidToString, type Zxid } from '../../wire/ids.ts';
import { decodeDesignatedLeader } from '../../wire/learnerPayloads.ts';
import { PacketType, packetTypeName, type QuorumPacket } from '../../wire/quorumPackets.ts';
import { saveProposedConfig } from '../configNode.ts';
import { FollowerZooKeeperServer } from './followerZooKeeperServer.ts';
import { type ChosenLeader, Learner } from './learner.ts';
import type { LearnerHandler } from '../leader/learnerHandler.ts';
import { readProposal, SyncError, type LearnerSync } from '../sync/learnerSync.ts';
import { ObserverMaster } from './observerMaster.ts';
import type { RoleEndCallback, RolePeer } from '../role.ts';

export class Follower extends Learner {
  protected readonly zk: FollowerZooKeeperServer;
  #lastQueued: Zxid = asZxid(0n);
  #lastCommitted: Zxid = asZxid(0n);
  /** Null until the follower is up to date. Stays null if `observerMasterPort` is not set. */
  #observerMaster: ObserverMaster | null = null;

  constructor(peer: RolePeer, leader: ChosenLeader, ended: RoleEndCallback) {
    super(peer, leader, { infoType: PacketType.FOLLOWERINFO, logs: true }, ended);
    this.zk = new FollowerZooKeeperServer(peer, this, this.scope);
  }

  protected override processInFlight(sync: LearnerSync): void {
    this.#lastQueued = sync.lastQueued;
    this.#lastCommitted = this.zk.lastProcessedZxid;
    for (const request of sync.committed) this.zk.logRequest(request);
    for (const request of sync.proposed) this.#log(request);
    for (const request of sync.committed) this.#commit(request.zxid);
    if (this.peer.config.observerMasterPort === 0) return;
    this.#observerMaster = new ObserverMaster(this.peer, this.scope, this, this.zk);
    this.#observerMaster.start();
  }

  override stop(reason: string, stopped: () => void): void {
    this.#observerMaster?.stop(reason);
    super.stop(reason, stopped);
  }

  /** The observers this server forwards commits to; null if it accepts none. */
  get observers(): ReadonlySet<LearnerHandler> | null {
    return this.#observerMaster?.informed ?? null;
  }

  protected override processPacket(packet: QuorumPacket): void {
    switch (packet.type) {
      case PacketType.PROPOSAL:
        this.#propose(packet);
        return;
      case PacketType.COMMIT: {
        const committed = this.#commit(packet.zxid);
        if (committed !== null) this.#observerMaster?.committed(committed);
        return;
      }
      case PacketType.COMMITANDACTIVATE: {
        if (packet.data === null) throw new SyncError('COMMITANDACTIVATE has no payload');
        const designatedLeader = decodeDesignatedLeader(packet.data);
        const committed = this.#commit(packet.zxid);
        if (committed === null) return;
        this.#observerMaster?.committedAndActivated(committed, designatedLeader);
        this.reconfigured(committed, designatedLeader);
        return;
      }
      default:
        throw new SyncError(`the leader sent ${packetTypeName(packet.type)} to a follower`);
    }
  }

  override unapplied(): Iterable<Request> {
    return this.zk.pendingTxns;
  }

  #propose(packet: QuorumPacket): void {
    const request = readProposal(packet.zxid, packet.data, this.scope.world.clock.now());
    this.zk.proposalReceived(request);
    if (request.zxid <= this.#lastQueued) return;
    if (!follows(this.#lastQueued, request.zxid, this.peer.config.initialZxidCounter)) {
      throw new SyncError(
        `proposal ${zxidToString(request.zxid)} follows ${zxidToString(this.#lastQueued)}: a transaction is missing`,
      );
    }
    this.#lastQueued = request.zxid;
    this.#log(request);
  }

  #log(request: Request): void {
    saveProposedConfig(this.peer.configs, request);
    this.zk.logRequest(request);
  }

  /** Returns null if the transaction was already committed. */
  #commit(zxid: Zxid): Request | null {
    if (zxid <= this.#lastCommitted) return null;
    const committed = this.zk.commit(zxid);
    if (!committed.ok) {
      const next = committed.next === null ? 'none' : zxidToString(committed.next);
      throw new SyncError(
        `the leader committed ${zxidToString(zxid)}, but the next pending proposal is ${next}`,
      );
    }
    this.#lastCommitted = zxid;
    return committed.request;
  }
}
