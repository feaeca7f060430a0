/**
 * The leader role: proposes and commits transactions until it steps down (`Leader`).
 * `Establishment` runs discovery and synchronization, `LearnerHandler` talks to each learner, and
 * `Broadcast` orders the proposals.
 */

import { assert } from '../../base/assert.ts';
import { isRuleOff } from '../../base/ruleSwitches.ts';
import { withVersion } from '../../config/configText.ts';
import { QuorumOracleMaj } from '../../config/quorumOracleMaj.ts';
import type { QuorumVerifier } from '../../config/quorumVerifier.ts';
import type { ElectionOutcome } from '../../election/electionPeer.ts';
import { SyncedLearnerTracker } from '../../election/syncedLearnerTracker.ts';
import type { Vote } from '../../election/vote.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Probe, StateCause } from '../../ports/probe.ts';
import type { LastSent } from '../../ports/serverStatus.ts';
import type { Request } from '../../server/request.ts';
import { BufferStats } from '../../server/serverStats.ts';
import type { MonitorValue } from '../../server/zooKeeperServer.ts';
import type { ZKDatabase } from '../../storage/zkDatabase.ts';
import {
  counterOf,
  makeZxid,
  zxid as asZxid,
  type Epoch,
  type SessionId,
  type Sid,
  type Zxid,
} from '../../wire/ids.ts';
import { PacketType, type QuorumPacket } from '../../wire/quorumPackets.ts';
import { Broadcast, createQuorumPacket, type BroadcastTarget } from './broadcast.ts';
import { encodeConfig, initConfigInZKDatabase, proposedConfig } from '../configNode.ts';
import { RECONNECTED_CLOSE_REASON } from './connectedAgain.ts';
import { chooseSuccessor, remainsLeader } from './designatedLeader.ts';
import { Establishment } from './establishment.ts';
import { LeaderZooKeeperServer } from './leaderZooKeeperServer.ts';
import { acceptLearners } from './learnerCnxAcceptor.ts';
import type { LearnerHandler } from './learnerHandler.ts';
import { computeLearnerLimits, type LearnerLimits, type LearnerMaster } from './learnerMaster.ts';
import { LearnerSyncThrottler } from '../sync/learnerSyncThrottler.ts';
import type { Role, RoleEndCallback, RolePeer } from '../role.ts';
import { RoleScope } from '../roleScope.ts';
import { SendBatch } from '../sendBatch.ts';
import type { StateSummary } from '../sync/stateSummary.ts';
import { summarizeRecentTxns } from './recentTxns.ts';
import { LeaderSessionTracker } from './leaderSessionTracker.ts';

/** A room sends the leader's check to every tab on each tick, so it must stay small. */
const REPORTED_EXPIRY_COUNT = 12;

/**
 * The highest zxid counter. Reaching it forces an election; it is never proposed (ZOOKEEPER-1277).
 */
const LAST_COUNTER = 0xffffffffn;

type Phase =
  | { readonly kind: 'establishing' }
  | { readonly kind: 'broadcast'; readonly sinceMs: number }
  | { readonly kind: 'ended' };

export class Leader implements Role, LearnerMaster, BroadcastTarget {
  readonly sid: Sid;
  readonly proposalSizes = new BufferStats();
  readonly scope: RoleScope;
  readonly clock: Clock;
  readonly probe: Probe;
  readonly batch = new SendBatch();
  readonly limits: LearnerLimits;
  readonly throttler: LearnerSyncThrottler;
  readonly observersOnly = false;
  readonly #peer: RolePeer;
  readonly #ended: RoleEndCallback;
  readonly #zk: LeaderZooKeeperServer;
  readonly #establishment: Establishment;
  readonly #learners = new Set<LearnerHandler>();
  readonly #forwardingFollowers = new Set<LearnerHandler>();
  readonly #observingLearners = new Set<LearnerHandler>();
  /** The last proposal that each member had been sent when its connection closed. */
  readonly #lastSent = new Map<Sid, Zxid>();
  #phase: Phase = { kind: 'establishing' };
  #newLeaderZxid: Zxid = asZxid(0n);
  #broadcast: Broadcast | null = null;
  #tick = 0;
  /** The last transaction that a `pingCheck` event has covered. */
  #lastSummarized: Zxid | null = null;

  constructor(
    peer: RolePeer,
    election: Pick<ElectionOutcome, 'vote' | 'supporters'>,
    ended: RoleEndCallback,
  ) {
    this.sid = peer.sid;
    this.#peer = peer;
    this.#ended = ended;
    this.scope = new RoleScope(peer.world, (error) => {
      peer.diskFailed(error);
    });
    this.clock = this.scope.world.clock;
    this.probe = peer.world.probe;
    this.limits = computeLearnerLimits(peer.config);
    this.throttler = new LearnerSyncThrottler(peer.config);
    this.#zk = new LeaderZooKeeperServer(peer, this, this.scope);
    this.#establishment = new Establishment(peer, this.scope, election, {
      epochAccepted: (epoch) => {
        this.#beginEpoch(epoch);
      },
      established: (epoch, supporters) => {
        this.#beginBroadcast(epoch, supporters);
      },
      failed: (reason) => {
        this.#end({ kind: 'epochNotAgreed', reason });
      },
    });
  }

  start(): void {
    this.#peer.setZabState('DISCOVERY');
    this.#zk.loadData();
    const { db, switches } = this.#peer;
    // ZooKeeper takes a snapshot here, although no quorum has accepted this history yet.
    if (isRuleOff(switches, 'fix-1549') && !db.snapshotInProgress)
      db.takeSnapshot(this.scope.diskCallback(() => {}));
    this.#listen();
    this.#establishment.start();
  }

  stop(reason: string, stopped: () => void): void {
    this.#phase = { kind: 'ended' };
    this.#establishment.end();
    // Reset the follower count, which does not carry over to the next epoch.
    this.#oracle()?.updateNeedOracle(0);
    // Close the learners first, so that they can start an election while this server cleans up.
    for (const learner of [...this.#learners]) learner.close(reason);
    let pendingCount = 2;
    const onStopped = (): void => {
      pendingCount -= 1;
      if (pendingCount === 0) stopped();
    };
    this.#zk.shutdown(onStopped);
    this.scope.close(onStopped);
  }

  /** Proposals that were never committed, but are in this server's log. */
  *unapplied(): Iterable<Request> {
    if (this.#broadcast === null) return;
    for (const { request } of this.#broadcast.outstanding) yield request;
  }

  #end(cause: StateCause): void {
    if (this.#phase.kind === 'ended') return;
    this.#phase = { kind: 'ended' };
    this.#establishment.end();
    this.clock.soon(() => {
      this.#ended(cause);
    });
  }

  #listen(): void {
    const me = this.#peer.quorumVerifier().allMembers.get(this.sid);
    if (me === undefined) {
      this.#end({
        kind: 'epochNotAgreed',
        reason: 'this server is not a member of its own ensemble',
      });
      return;
    }
    acceptLearners(this, this.#peer.config, me, me.endpoints[0].quorumPort, {
      accepted: (handler) => {
        this.#learners.add(handler);
      },
      failed: (reason) => {
        this.#end({ kind: 'epochNotAgreed', reason });
      },
    });
  }

  reportLookingSid(sid: Sid, vote: Vote): void {
    this.#establishment.reportLookingSid(sid, vote);
  }

  reportDisconnectedSid(sid: Sid): void {
    this.#establishment.reportDisconnectedSid(sid);
  }

  getEpochToPropose(handler: LearnerHandler, acceptedEpoch: Epoch): void {
    this.#establishment.getEpochToPropose(handler, acceptedEpoch);
  }

  waitForEpochAck(handler: LearnerHandler, summary: StateSummary): string | null {
    return this.#establishment.waitForEpochAck(handler, summary);
  }

  waitForNewLeaderAck(handler: LearnerHandler): void {
    this.#establishment.waitForNewLeaderAck(handler);
  }

  #beginEpoch(epoch: Epoch): void {
    this.#newLeaderZxid = makeZxid(epoch, 0n);
    this.#zk.hzxid = this.#newLeaderZxid;
    this.#broadcast = new Broadcast(this, this.probe, this.#newLeaderZxid, this.#peer.switches);
    // An established configuration must outrank the initial one of a joining server (ZOOKEEPER-1783).
    const { configs, config } = this.#peer;
    // A room's servers all start with the same members, and older ones among them expect version 0.
    if (config.restrictedReconfig === true) return;
    if (configs.isEnabled && configs.active.version === 0n && configs.next === null) {
      configs.propose(withVersion(configs.active, this.#newLeaderZxid));
    }
  }

  #beginBroadcast(epoch: Epoch, supporters: readonly Sid[]): void {
    const { config, cnxnFactory } = this.#peer;
    this.#phase = { kind: 'broadcast', sinceMs: this.clock.now() };
    this.#zk.startup();
    this.#peer.updateElectionVote(epoch);
    this.db.tree.lastProcessedZxid = this.#newLeaderZxid;
    if (config.initialZxidCounter !== null) {
      this.#zk.hzxid = makeZxid(epoch, config.initialZxidCounter);
    }
    this.#peer.setZabState('BROADCAST');
    if (this.probe.watches('zab')) {
      this.probe.emit({ topic: 'zab', type: 'established', epoch, supporters });
    }
    if (!this.#completeReconfig()) return;
    if (config.leaderServes) this.#peer.serve(this.#zk);
    else if (cnxnFactory !== null)
      cnxnFactory.whyNotServing = 'this server is the leader, and leaderServes=no';
    this.#scheduleTick(false);
  }

  /**
   * Activates the configuration that NEWLEADER carried, which both quorums have now acknowledged
   * (ZOOKEEPER-1324). Returns false if it ends this leadership; the learners then hold an election.
   */
  #completeReconfig(): boolean {
    const { configs } = this.#peer;
    const { active, next } = configs;
    if (next === null) return true;
    configs.activate(next);
    initConfigInZKDatabase(this.db, next);
    if (remainsLeader(this.sid, active, next)) return true;
    this.#end({ kind: 'reconfigured' });
    return false;
  }

  activate(config: QuorumVerifier): { readonly leader: Sid; readonly keepsLeading: boolean } {
    const { configs } = this.#peer;
    const keepsLeading = remainsLeader(this.sid, configs.active, config);
    configs.activate(config);
    this.#oracle()?.updateNeedOracle(this.#forwardingFollowers.size);
    if (keepsLeading) return { leader: this.sid, keepsLeading };
    const acks = Array.from(this.#currentBroadcast.outstanding, (one) => one.acks.supporters());
    const leader = chooseSuccessor(this.sid, config, acks);
    this.#end({ kind: 'reconfigured', leader });
    return { leader, keepsLeading };
  }

  /** This server and the followers that receive its proposals and keep up. Observers send no ACKs. */
  get syncedServers(): ReadonlySet<Sid> {
    const followers = [...this.#forwardingFollowers].filter(({ synced }) => synced);
    return new Set([this.sid, ...followers.map(({ sid }) => sid)]);
  }

  startForwarding(handler: LearnerHandler, lastQueuedZxid: Zxid): void {
    const broadcast = this.#currentBroadcast;
    const isFollower = handler.learnerType === 'participant';
    if (isFollower) {
      // ACKs still in flight on an older connection refer to the log before it was truncated.
      for (const other of [...this.#learners]) {
        if (other !== handler && other.sid === handler.sid) other.close(RECONNECTED_CLOSE_REASON);
      }
      broadcast.forgetAcks(handler.sid, lastQueuedZxid);
    }
    if (isFollower) {
      for (const { zxid, txnBytes } of broadcast.outstanding) {
        if (zxid <= lastQueuedZxid) continue;
        handler.queuePacket(createQuorumPacket(PacketType.PROPOSAL, zxid, txnBytes));
      }
    }
    (isFollower ? this.#forwardingFollowers : this.#observingLearners).add(handler);
    this.#oracle()?.updateNeedOracle(this.#forwardingFollowers.size);
  }

  /** Returns false if the zxid counter is exhausted or this server is no longer leading. */
  propose(request: Request): boolean {
    if (this.#phase.kind !== 'broadcast') return false;
    if (counterOf(request.zxid) === LAST_COUNTER) {
      this.#end({ kind: 'counterExhausted', zxid: request.zxid });
      return false;
    }
    this.#zk.counters.proposal_count += 1;
    this.proposalSizes.add(request.txnBytes?.length ?? 0);
    const config = proposedConfig(request);
    if (config !== null) this.#peer.configs.propose(config);
    this.#currentBroadcast.propose(request, config);
    return true;
  }

  processAck(sid: Sid, zxid: Zxid): void {
    if (this.#phase.kind === 'broadcast') this.#currentBroadcast.processAck(sid, zxid);
  }

  /**
   * A leader that is stepping down ignores SYNC, because it may have dropped an earlier write from
   * the same client (counterExhausted).
   */
  processSync(handler: LearnerHandler): void {
    if (this.#phase.kind !== 'broadcast') return;
    this.#currentBroadcast.processSync(() => {
      handler.queuePacket(createQuorumPacket(PacketType.SYNC, asZxid(0n), null));
    });
  }

  touch(sessionId: SessionId, timeoutMs: number): void {
    if (this.#zk.isRunning()) this.#zk.sessionTracker.touchSession(sessionId, timeoutMs);
  }

  revalidateSession(
    handler: LearnerHandler,
    sessionId: SessionId,
    timeoutMs: number,
    answer: (valid: boolean) => void,
  ): void {
    const valid =
      this.#zk.isRunning() && this.#zk.sessionTracker.touchSession(sessionId, timeoutMs);
    if (valid) this.#zk.setOwner(sessionId, handler);
    answer(valid);
  }

  submitLearnerRequest(request: Request): void {
    this.#zk.submitLearnerRequest(request);
  }

  /** Learners are pinged every half tick. The quorum is checked every full tick. */
  #scheduleTick(fullTick: boolean): void {
    this.clock.after(this.#peer.config.tickTimeMs / 2, () => {
      if (this.#phase.kind !== 'broadcast') return;
      if (fullTick) {
        this.#tick += 1;
        if (!this.#checkQuorum()) return;
      }
      this.batch.run(() => {
        for (const learner of [...this.#learners]) learner.ping();
      });
      this.#scheduleTick(!fullTick);
    });
  }

  #emitPingCheck(synced: readonly Sid[], voterCount: number): void {
    const tracker = this.#zk.isRunning() ? this.#zk.sessionTracker : null;
    const expiries =
      tracker instanceof LeaderSessionTracker ? tracker.firstExpiries(REPORTED_EXPIRY_COUNT) : [];
    const event = {
      topic: 'zab',
      type: 'pingCheck',
      synced,
      voterCount,
      ...(expiries.length > 0 && { expiries }),
    } as const;
    const recentTxns = summarizeRecentTxns(this.db.committedLog, this.#lastSummarized);
    this.#lastSummarized = this.db.maxCommittedLog;
    this.probe.emit(recentTxns.length === 0 ? event : { ...event, recentTxns });
  }

  #checkQuorum(): boolean {
    const tracker = this.newTracker();
    tracker.addAck(this.sid);
    for (const learner of this.#learners) if (learner.synced) tracker.addAck(learner.sid);
    const synced = tracker.supporters();
    const voterCount = this.#peer.quorumVerifier().votingMembers.size;
    if (this.probe.watches('zab')) this.#emitPingCheck(synced, voterCount);
    const isBlocked = this.#isBlockedByReconfig();
    if ((tracker.hasAllQuorums() && !isBlocked) || this.#oracleAllowsLeading()) return true;
    this.#end({
      kind: 'steppedDown',
      reason: isBlocked
        ? 'a reconfiguration needs a quorum of both the old and the new voters, and too few are in sync'
        : `only ${synced.length} of ${voterCount} voters are in sync`,
      synced,
      voterCount,
      syncLimitTicks: this.limits.syncLimitTicks,
      tickTimeMs: this.#peer.config.tickTimeMs,
    });
    return false;
  }

  /**
   * Whether the oldest proposal waits for ACKs that cannot come. One that was made during a
   * reconfiguration still needs the old voters afterwards, even if they have become observers.
   */
  #isBlockedByReconfig(): boolean {
    const [oldest] = this.#currentBroadcast.outstanding;
    return oldest?.acks.isJoint === true && !oldest.acks.hasAllQuorumsWith(this.syncedServers);
  }

  /**
   * Whether the oracle lets this server continue after its only follower is gone. If so, commits
   * the proposals that waited for that follower.
   */
  #oracleAllowsLeading(): boolean {
    const oracle = this.#oracle();
    if (oracle === null) return false;
    oracle.updateNeedOracle(this.#forwardingFollowers.size);
    if (!oracle.needOracle || !oracle.askOracle()) return false;
    this.#currentBroadcast.commitReadyProposals();
    return true;
  }

  #oracle(): QuorumOracleMaj | null {
    const verifier = this.#peer.quorumVerifier();
    return verifier instanceof QuorumOracleMaj ? verifier : null;
  }

  sendToFollowers(packet: QuorumPacket): void {
    for (const learner of this.#forwardingFollowers) learner.queuePacket(packet);
  }

  sendToObservers(packet: QuorumPacket): void {
    for (const learner of this.#observingLearners) learner.queuePacket(packet);
  }

  hasObservers(): boolean {
    return this.#observingLearners.size > 0;
  }

  commit(request: Request): void {
    this.#zk.counters.commit_count += 1;
    if (request.header !== null) {
      this.#zk.summaries.quorum_ack_latency.addSince(request.header.time, this.clock.wallTime());
    }
    this.#zk.commit(request);
  }

  newTracker(): SyncedLearnerTracker {
    return SyncedLearnerTracker.of(this.#peer);
  }

  learnerClosed(handler: LearnerHandler): void {
    this.#learners.delete(handler);
    const wasSentTo =
      this.#forwardingFollowers.delete(handler) || this.#observingLearners.delete(handler);
    if (wasSentTo && this.#peer.quorumVerifier().allMembers.has(handler.sid))
      this.#lastSent.set(handler.sid, this.lastProposed);
    this.#establishment.learnerClosed(handler);
  }

  /** Lists the voters that get no proposals now. Their logs cannot go beyond these zxids. */
  listLastSent(): readonly LastSent[] {
    if (this.#phase.kind !== 'broadcast') return [];
    const learners = [...this.#forwardingFollowers, ...this.#observingLearners];
    return [...this.#peer.quorumVerifier().votingMembers.keys()]
      .filter((sid) => sid !== this.sid && !learners.some((learner) => learner.sid === sid))
      .map((sid) => ({ voter: Number(sid), zxid: this.#lastSent.get(sid) ?? this.#newLeaderZxid }));
  }

  get server(): LeaderZooKeeperServer {
    return this.#zk;
  }

  get observers(): ReadonlySet<LearnerHandler> {
    return this.#observingLearners;
  }

  get db(): ZKDatabase {
    return this.#peer.db;
  }

  get tick(): number {
    return this.#tick;
  }

  get newLeaderZxid(): Zxid {
    return this.#newLeaderZxid;
  }

  get lastProposed(): Zxid {
    return this.#currentBroadcast.lastProposed;
  }

  get configVersion(): bigint {
    return this.#peer.quorumVerifier().version;
  }

  get isReconfiguring(): boolean {
    return this.#phase.kind !== 'establishing' && this.#peer.configs.next !== null;
  }

  /**
   * A new leader completes the next configuration through NEWLEADER. An established one must not
   * send it, as ZooKeeper does: the learner would activate it before it is committed.
   */
  configBytes(): Uint8Array {
    const { active, next } = this.#peer.configs;
    return encodeConfig(this.isReconfiguring ? active : (next ?? active));
  }

  monitorValues(): readonly MonitorValue[] {
    const phase = this.#phase;
    const uptimeMs = phase.kind === 'broadcast' ? this.clock.now() - phase.sinceMs : 0;
    const { votingMembers } = this.#peer.quorumVerifier();
    const nonVoting = [...this.#forwardingFollowers].filter(({ sid }) => !votingMembers.has(sid));
    return [
      ['learners', this.#learners.size],
      ['synced_followers', this.#forwardingFollowers.size],
      ['synced_non_voting_followers', nonVoting.length],
      ['synced_observers', this.#observingLearners.size],
      ['pending_syncs', this.#currentBroadcast.pendingSyncCount],
      ['leader_uptime', Math.floor(uptimeMs)],
      ['last_proposal_size', this.proposalSizes.last],
      ['max_proposal_size', this.proposalSizes.max],
      ['min_proposal_size', this.proposalSizes.min],
    ];
  }

  get outstandingCount(): number {
    return this.#broadcast?.outstandingCount ?? 0;
  }

  get #currentBroadcast(): Broadcast {
    assert(this.#broadcast !== null, 'the epoch has not been chosen yet');
    return this.#broadcast;
  }
}
