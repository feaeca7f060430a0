/**
 * The base class of the follower and observer roles (`Learner`). It connects to the leader,
 * registers, catches up through `Synchronization`, and then dispatches packets by type. Subclasses
 * handle proposals and commits.
 */

import { getInitTimeoutMs } from '../../config/joinTimeouts.ts';
import { Queue } from '../../base/queue.ts';
import { isRuleOff } from '../../base/ruleSwitches.ts';
import { toShownRequest } from '../../config/restrictedSource.ts';
import type { QuorumVerifier } from '../../config/quorumVerifier.ts';
import type { ElectionOutcome } from '../../election/electionPeer.ts';
import { findWinningField, type Vote } from '../../election/vote.ts';
import type { StateCause } from '../../ports/probe.ts';
import type { Request } from '../../server/request.ts';
import type { StorageError } from '../../storage/storageError.ts';
import {
  epochOf,
  makeZxid,
  zxid as asZxid,
  zxidToString,
  type Epoch,
  type SessionId,
  type Sid,
  type Zxid,
} from '../../wire/ids.ts';
import {
  decodeRevalidateAnswer,
  encodeForwardedRequest,
  encodeInt,
  encodeLearnerInfo,
  encodeRevalidate,
  encodeSessionTouches,
  LEARNER_PROTOCOL_VERSION,
} from '../../wire/learnerPayloads.ts';
import { PacketType, packetTypeName, type QuorumPacket } from '../../wire/quorumPackets.ts';
import { initConfigInZKDatabase, proposedConfig } from '../configNode.ts';
import { remainsLeader } from '../leader/designatedLeader.ts';
import { connectToLeader, type LeaderAddress } from './learnerConnector.ts';
import { SyncError, type LearnerSync } from '../sync/learnerSync.ts';
import type { LearnerZooKeeperServer } from './learnerZooKeeperServer.ts';
import type { QuorumStream, QuorumStreamOwner } from '../quorumStream.ts';
import type { Role, RoleEndCallback, RolePeer } from '../role.ts';
import { RoleScope } from '../roleScope.ts';
import { NO_ACK, SNAPSHOT_NEEDED } from '../sync/stateSummary.ts';
import { SendBatch } from '../sendBatch.ts';
import { createQuorumPacket } from '../leader/broadcast.ts';
import { Synchronization } from '../sync/synchronization.ts';

type Phase =
  | { readonly kind: 'connecting' }
  /** FOLLOWERINFO or OBSERVERINFO has been sent. */
  | { readonly kind: 'awaitingLeaderInfo'; readonly stream: QuorumStream }
  /** ACKEPOCH has been sent. */
  | { readonly kind: 'synchronizing'; readonly synchronization: Synchronization }
  | { readonly kind: 'broadcast' }
  | { readonly kind: 'ended' };

/** Packets that commit a reconfiguration. */
const ACTIVATIONS: ReadonlySet<number> = new Set<number>([
  PacketType.COMMITANDACTIVATE,
  PacketType.INFORMANDACTIVATE,
]);

/** Two servers that dial each other at once may replace their election connection. That takes less time than this. */
const RECONNECT_GRACE_MS = 20;

interface Revalidation {
  readonly sessionId: SessionId;
  readonly answered: (valid: boolean) => void;
}

export type ChosenLeader = Pick<ElectionOutcome, 'vote' | 'supporters' | 'leaderHasOlderConfig'>;

/** The differences between a follower and an observer. */
export interface LearnerKind {
  readonly infoType: typeof PacketType.FOLLOWERINFO | typeof PacketType.OBSERVERINFO;
  /** Whether it keeps a transaction log. */
  readonly logs: boolean;
}

export abstract class Learner implements Role, QuorumStreamOwner {
  readonly batch = new SendBatch();
  protected readonly peer: RolePeer;
  protected readonly scope: RoleScope;
  protected abstract readonly zk: LearnerZooKeeperServer;
  readonly #kind: LearnerKind;
  readonly #vote: Vote;
  /** False if a reconfiguration has designated the leader. The two servers then need no election connection. */
  readonly #isElected: boolean;
  readonly #ended: RoleEndCallback;
  /** Session revalidations sent to the leader, which replies in order. */
  readonly #pendingRevalidations = new Queue<Revalidation>();
  #phase: Phase = { kind: 'connecting' };
  #stream: QuorumStream | null = null;
  #master: LeaderAddress | null = null;
  /** Whether the election connection to the leader has closed since the election. */
  #leaderMayHaveRestarted = false;

  /** Whether the leader is gone, has withdrawn or will refuse this server. That explains a closed connection. */
  #expectsRefusal: boolean;
  /** Whether a connection has closed before the leader's first packet. */
  #wasInterrupted = false;

  constructor(peer: RolePeer, leader: ChosenLeader, kind: LearnerKind, ended: RoleEndCallback) {
    this.peer = peer;
    this.#vote = leader.vote;
    this.#isElected = leader.supporters.length > 0;
    this.#expectsRefusal = leader.leaderHasOlderConfig === true;
    this.#kind = kind;
    this.#ended = ended;
    this.scope = new RoleScope(peer.world, (error) => {
      peer.diskFailed(error);
    });
  }

  /** Handles a role-specific packet after UPTODATE. */
  protected abstract processPacket(packet: QuorumPacket): void;
  /**
   * Handles the transactions received between NEWLEADER and UPTODATE, once the server has started.
   */
  protected abstract processInFlight(sync: LearnerSync): void;
  abstract unapplied(): Iterable<Request>;

  start(): void {
    this.peer.setZabState('DISCOVERY');
    this.findMaster((master) => {
      this.#connect(master);
    });
  }

  /**
   * The sid of the learner master: the leader, or a follower that accepts observers. Null until one
   * is chosen.
   */
  get masterSid(): Sid | null {
    return this.#master?.sid ?? null;
  }

  /** Calls `found` with the server to connect to. The default is the leader. */
  protected findMaster(found: (master: LeaderAddress) => void): void {
    const leader = this.peer.quorumVerifier().allMembers.get(this.#vote.id);
    if (leader === undefined) {
      this.end(`the leader, server ${this.#vote.id}, is not in this server's configuration`);
      return;
    }
    found({ sid: leader.sid, address: leader.quorumAddress });
  }

  #connect(master: LeaderAddress): void {
    this.#master = master;
    connectToLeader(this.scope, this.batch, this.peer.config, master, this, {
      connected: (stream) => {
        this.#stream = stream;
        this.#register(stream);
      },
      interrupted: () => {
        if (this.#expectsRefusal || this.#phase.kind === 'ended') return false;
        this.#phase = { kind: 'connecting' };
        this.#wasInterrupted = true;
        // A winner that died during this server's finalize wait has disconnected before this role began.
        if (this.#isElected && !this.peer.connectedToPeer(master.sid))
          this.reportDisconnectedSid(master.sid);
        return true;
      },
      failed: (reason) => {
        this.end(reason);
      },
      hasElectionConnection: () => this.peer.connectedToPeer(master.sid),
      isLeader: this.#isLeader(master),
    });
  }

  #isLeader(master: LeaderAddress | null): boolean {
    const leader = this.peer.quorumVerifier().allMembers.get(this.#vote.id);
    return master?.address === leader?.quorumAddress;
  }

  /** Whether `sid` is this server's leader, and its first packet is still to come. */
  #isAwaiting(sid: Sid): boolean {
    const { kind } = this.#phase;
    return (kind === 'connecting' || kind === 'awaitingLeaderInfo') && sid === this.#vote.id;
  }

  /**
   * Stops dialling, because a candidate that has withdrawn will never open its quorum port. Without `finalizeEarly`,
   * this server uses up the attempts that ZooKeeper would make, and those end with the first connection that opens.
   */
  #leaderWithdrew(reason: string): void {
    this.#expectsRefusal = true;
    const mayGiveUp = this.peer.config.finalizeEarly || this.#wasInterrupted;
    if (mayGiveUp && this.#phase.kind === 'connecting') this.end(reason);
  }

  reportLookingSid(sid: Sid, vote: Vote): void {
    if (!this.#isAwaiting(sid)) return;
    const round = this.#vote.electionEpoch;
    // A vote from an earlier round is stale, unless the server has restarted, which resets its round.
    if (vote.electionEpoch < round && !this.#leaderMayHaveRestarted) return;
    // Within a round, votes only improve. A worse one is Apache's late answer from before that round.
    const isWorse = findWinningField(this.#vote, vote, this.peer.switches) !== null;
    if (vote.electionEpoch === round && isWorse && !this.#leaderMayHaveRestarted) return;
    if (vote.id !== sid) this.#leaderWithdrew(`server ${sid} now votes for server ${vote.id}`);
    else if (vote.electionEpoch !== round)
      this.#leaderWithdrew(`server ${sid} has started another election`);
  }

  reportFollowingSid(sid: Sid, leader: Sid): void {
    if (this.#isAwaiting(sid)) this.#leaderWithdrew(`server ${sid} now follows server ${leader}`);
  }

  reportDisconnectedSid(sid: Sid): void {
    if (!this.#isAwaiting(sid)) return;
    this.#leaderMayHaveRestarted = true;
    this.scope.world.clock.after(RECONNECT_GRACE_MS, () => {
      if (!this.#isAwaiting(sid) || this.peer.connectedToPeer(sid)) return;
      this.#leaderWithdrew(`server ${sid} closed the connection to its election port`);
    });
  }

  stop(reason: string, stopped: () => void): void {
    this.#leavePhase();
    this.#stream?.close(reason);
    this.#pendingRevalidations.clear();
    let pendingCount = 2;
    const onStopped = (): void => {
      pendingCount -= 1;
      if (pendingCount === 0) stopped();
    };
    this.zk.shutdown(onStopped);
    this.scope.close(onStopped);
  }

  /** Ends the role because it cannot continue. */
  protected end(reason: string, timeoutMs?: number): void {
    this.#end({
      kind: 'leaderLost',
      leader: this.#vote.id,
      reason,
      ...(timeoutMs !== undefined && { timeoutMs }),
      ...(this.#phase.kind !== 'broadcast' && { wasJoining: true }),
    });
  }

  #end(cause: StateCause): void {
    if (this.#phase.kind === 'ended') return;
    this.#leavePhase();
    this.scope.world.clock.soon(() => {
      this.#ended(cause);
    });
  }

  /** Call when the leader has committed and activated a reconfiguration. */
  protected reconfigured(request: Request, designatedLeader: Sid): void {
    const config = this.peer.configs.isEnabled ? proposedConfig(request) : null;
    if (config !== null) this.#activate(config, designatedLeader);
  }

  /**
   * Activates a committed configuration. Ends the role and returns false if this server gets another
   * role or another leader. Without a designated leader, a change of leader needs an election.
   */
  #activate(config: QuorumVerifier, designatedLeader: Sid | null): boolean {
    const { configs, sid } = this.peer;
    const previous = configs.active;
    if (!configs.activate(config)) return true;
    const current = this.#vote.id;
    const keepsLeader =
      (designatedLeader ?? current) === current && remainsLeader(current, previous, config);
    const isObserver = this.#kind.infoType === PacketType.OBSERVERINFO;
    if (keepsLeader && config.observingMembers.has(sid) === isObserver) return true;
    const leader = keepsLeader ? current : designatedLeader;
    this.#end(leader === null ? { kind: 'reconfigured' } : { kind: 'reconfigured', leader });
    return false;
  }

  get syncedBytes(): number {
    return this.#phase.kind === 'synchronizing' ? this.#phase.synchronization.receivedBytes : 0;
  }

  #leavePhase(): void {
    if (this.#phase.kind === 'synchronizing') this.#phase.synchronization.abandon();
    this.#phase = { kind: 'ended' };
  }

  /** Sends a client's write or `sync` to the leader. */
  request(request: Request): void {
    const data = encodeForwardedRequest({
      sessionId: request.sessionId,
      cxid: request.cxid,
      type: request.type,
      payload: request.payload,
    });
    // Every request except createSession carries the client's auth ids.
    const authinfo = request.authInfo.length === 0 ? null : request.authInfo;
    this.#stream?.sendPacket(createQuorumPacket(PacketType.REQUEST, asZxid(-1n), data, authinfo));
  }

  showData({ type, data, authinfo }: QuorumPacket): Uint8Array | null {
    if (type !== PacketType.REQUEST || data === null) return data;
    return toShownRequest(data, authinfo, this.peer.config.writePolicy);
  }

  sendAck(zxid: Zxid): void {
    this.#stream?.send(PacketType.ACK, zxid, null);
  }

  /**
   * Asks the leader whether a reconnecting client's session is still valid. The callback is not
   * called if the role ends first.
   */
  validateSession(
    sessionId: SessionId,
    timeoutMs: number,
    answered: (valid: boolean) => void,
  ): void {
    this.#pendingRevalidations.push({ sessionId, answered });
    const data = encodeRevalidate({ sessionId, timeoutMs });
    this.#stream?.send(PacketType.REVALIDATE, asZxid(-1n), data);
  }

  opened(): void {
    // The connector handles this.
  }

  drained(): void {
    // A learner sends no bulk data.
  }

  closed(reason: string, timeoutMs?: number): void {
    this.end(reason, timeoutMs);
  }

  raw(bytes: Uint8Array): void {
    if (this.#phase.kind === 'synchronizing') this.#phase.synchronization.raw(bytes);
  }

  packet(packet: QuorumPacket): void {
    try {
      this.#packet(packet);
    } catch (error) {
      if (!(error instanceof SyncError)) throw error;
      this.#stream?.refuse(error.message);
      this.end(error.message);
    }
  }

  #packet(packet: QuorumPacket): void {
    if (!this.peer.configs.isEnabled && ACTIVATIONS.has(packet.type))
      this.#warnOfReconfiguration(packet.zxid);
    const phase = this.#phase;
    switch (phase.kind) {
      case 'awaitingLeaderInfo':
        this.#leaderInfo(packet, phase.stream);
        return;
      case 'synchronizing':
        phase.synchronization.packet(packet);
        return;
      case 'broadcast':
        this.zk.coalesceReplies(() => {
          this.#broadcastPacket(packet);
        });
        return;
      case 'connecting':
      case 'ended':
        return;
    }
  }

  /**
   * Without `reconfigEnabled`, the transaction is applied as usual, but this server keeps its own
   * member list (ZOOKEEPER-3829).
   */
  #warnOfReconfiguration(zxid: Zxid): void {
    const { probe } = this.peer.world;
    if (!probe.watches('peer')) return;
    const message =
      `the leader committed a new configuration at ${zxidToString(zxid)}; ` +
      'this server keeps its current one, because reconfigEnabled is not set';
    probe.emit({ topic: 'peer', type: 'warning', message });
  }

  #register(stream: QuorumStream): void {
    const { config, epochs, sid } = this.peer;
    this.#phase = { kind: 'awaitingLeaderInfo', stream };
    stream.setReadTimeout(getInitTimeoutMs(config));
    const info = encodeLearnerInfo({
      serverid: sid,
      protocolVersion: LEARNER_PROTOCOL_VERSION,
      configVersion: this.peer.quorumVerifier().version,
    });
    stream.send(this.#kind.infoType, makeZxid(epochs.acceptedEpoch, 0n), info);
  }

  #leaderInfo(packet: QuorumPacket, stream: QuorumStream): void {
    if (packet.type !== PacketType.LEADERINFO) {
      throw new SyncError(`expected LEADERINFO, got ${packetTypeName(packet.type)}`);
    }
    const newEpoch = epochOf(packet.zxid);
    const { epochs } = this.peer;
    const { acceptedEpoch } = epochs;
    if (newEpoch < acceptedEpoch && !isRuleOff(this.peer.switches, 'epoch')) {
      this.#end({ kind: 'olderEpoch', leader: this.#vote.id, epoch: newEpoch, acceptedEpoch });
      return;
    }
    if (newEpoch === acceptedEpoch) {
      // This epoch was already acknowledged, possibly to another leader that chose the same epoch,
      // so the ACK must not count again.
      this.#ackEpoch(stream, newEpoch, NO_ACK);
      return;
    }
    stream.hold();
    epochs.setAcceptedEpoch(
      newEpoch,
      this.scope.diskCallback(() => {
        if (this.#phase.kind !== 'awaitingLeaderInfo') return;
        this.#emitEpochAccepted(newEpoch);
        this.#ackEpoch(stream, newEpoch, epochs.currentEpoch);
        stream.release();
      }),
    );
  }

  #emitEpochAccepted(epoch: Epoch): void {
    const { probe } = this.peer.world;
    if (probe.watches('zab')) probe.emit({ topic: 'zab', type: 'epochAccepted', epoch });
  }

  #ackEpoch(stream: QuorumStream, newEpoch: Epoch, currentEpoch: Epoch): void {
    const asksForSnapshot = this.peer.needsSnapshot && this.#leaderIgnoresOurZxid(currentEpoch);
    const zxid = asksForSnapshot ? SNAPSHOT_NEEDED : this.peer.lastLoggedZxid();
    const options = { newEpoch, asksForSnapshot, logs: this.#kind.logs };
    const synchronization = new Synchronization(this.peer, this.scope, stream, options, {
      upToDate: (sync, config) => this.#upToDate(newEpoch, sync, config),
      truncationFailed: (error) => this.#cannotTruncate(error),
    });
    this.#phase = { kind: 'synchronizing', synchronization };
    stream.send(PacketType.ACKEPOCH, zxid, encodeInt(Number(currentEpoch)));
  }

  /**
   * Whether the zxid in our ACKEPOCH cannot affect the leader: either its epoch is later than ours,
   * or our ACK does not count. Any other leader needs our real zxid, because it may have to step
   * down.
   */
  #leaderIgnoresOurZxid(currentEpoch: Epoch): boolean {
    return currentEpoch === NO_ACK || this.#vote.peerEpoch > currentEpoch;
  }

  /**
   * Handles an impossible TRUNC by reconnecting for a snapshot. The log is kept until the snapshot
   * replaces it, because this server has acknowledged its transactions.
   */
  #cannotTruncate(error: StorageError): boolean {
    if (error.kind !== 'cannotTruncate') return false;
    this.peer.needsSnapshot = true;
    this.end(`${error.message} It comes back for a snapshot`);
    return true;
  }

  #upToDate(newEpoch: Epoch, sync: LearnerSync, config: QuorumVerifier | null): void {
    if (config !== null) {
      if (!this.#activate(config, null)) return;
      // The history may have ended with an older configuration, or with none.
      initConfigInZKDatabase(this.peer.db, this.peer.quorumVerifier());
    }
    this.#stream?.send(PacketType.ACK, makeZxid(newEpoch, 0n), null);
    this.#phase = { kind: 'broadcast' };
    this.zk.startup();
    if (this.#voteMatchesEpoch(newEpoch)) this.peer.updateElectionVote(newEpoch);
    this.peer.setZabState('BROADCAST');
    const { probe } = this.peer.world;
    if (probe.watches('zab')) {
      const { lastAppendedZxid, lastDurableZxid } = this.peer.db;
      const isFlushing =
        lastAppendedZxid > lastDurableZxid && lastAppendedZxid <= this.zk.lastProcessedZxid;
      probe.emit({
        topic: 'zab',
        type: 'upToDate',
        leader: this.#vote.id,
        epoch: newEpoch,
        zxid: this.zk.lastProcessedZxid,
        ...(isFlushing && { loggedZxid: lastDurableZxid }),
        ...(this.peer.db.tree.hasDiverged && { hasDiverged: true }),
        timeoutMs: this.peer.config.syncLimit * this.peer.config.tickTimeMs,
      });
    }
    if (sync.snapshotIsFuzzy) this.#replaceSnapshot();
    this.processInFlight(sync);
    this.peer.serve(this.zk);
  }

  /**
   * Replaces a fuzzy SNAP on disk with a fresh snapshot. A Tabkeeper or ZooKeeper server that
   * started from the fuzzy one would report false digest mismatches.
   */
  #replaceSnapshot(): void {
    const { db } = this.peer;
    if (db.snapshotInProgress) return;
    db.takeSnapshot(() => {
      // The database reports a failed snapshot as a disk failure itself.
    });
  }

  /**
   * Whether the leader in our vote is the leader of `epoch`. An observer master may have switched
   * to another leader since the vote.
   */
  #voteMatchesEpoch(epoch: Epoch): boolean {
    return this.#isLeader(this.#master) || this.#vote.peerEpoch === epoch;
  }

  #broadcastPacket(packet: QuorumPacket): void {
    switch (packet.type) {
      case PacketType.PING:
        this.#stream?.send(
          PacketType.PING,
          packet.zxid,
          encodeSessionTouches(this.zk.takeTouches()),
        );
        return;
      case PacketType.REVALIDATE:
        this.#revalidated(packet);
        return;
      case PacketType.SYNC:
        if (!this.zk.syncAnswered()) throw new SyncError('unexpected SYNC from the leader');
        return;
      default:
        this.processPacket(packet);
    }
  }

  #revalidated(packet: QuorumPacket): void {
    if (packet.data === null) throw new SyncError('the REVALIDATE reply has no payload');
    const { sessionId, valid } = decodeRevalidateAnswer(packet.data);
    const pending = this.#pendingRevalidations.shift();
    if (pending?.sessionId !== sessionId) {
      throw new SyncError('unexpected REVALIDATE from the leader');
    }
    pending.answered(valid);
  }
}
