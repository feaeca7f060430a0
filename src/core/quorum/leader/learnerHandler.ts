/**
 * Handles one learner's connection on the leader or observer master: registration, synchronization
 * and then broadcast (`LearnerHandler`). Ensemble-wide decisions belong to `LearnerMaster`, and
 * timeouts to `LearnerTimeouts`.
 */

import { toShownRequest } from '../../config/restrictedSource.ts';
import type { LearnerType } from '../../config/quorumServer.ts';
import { isQuorumType, Request } from '../../server/request.ts';
import type { LoggedHistory } from '../../storage/txnLogProposals.ts';
import { epoch as asEpoch, epochOf, zxid, type Sid, type Zxid } from '../../wire/ids.ts';
import {
  decodeForwardedRequest,
  decodeInt,
  decodeLearnerInfo,
  decodeRevalidate,
  decodeSessionTouches,
  encodeInt,
  encodeRevalidateAnswer,
  LEARNER_PROTOCOL_VERSION,
} from '../../wire/learnerPayloads.ts';
import { OpCode } from '../../wire/opCodes.ts';
import { PacketType, packetTypeName, type QuorumPacket } from '../../wire/quorumPackets.ts';
import { createQuorumPacket } from './broadcast.ts';
import { isReconfigured } from '../dynamicConfig.ts';
import { HistoryTransfer } from '../sync/historyTransfer.ts';
import type { LearnerMaster } from './learnerMaster.ts';
import { LearnerTimeouts } from './learnerTimeouts.ts';
import { QuorumStream, type QuorumStreamOwner } from '../quorumStream.ts';
import {
  planFromTxnLog,
  planSync,
  planWithoutTxnLog,
  type SyncPlan,
  type SyncInput,
} from '../sync/syncPlanner.ts';
import { summarizeRecentTxns } from './recentTxns.ts';

type Phase =
  | { readonly kind: 'awaitingInfo' }
  /** The new epoch is not decided, because too few voters have connected. */
  | { readonly kind: 'awaitingEpoch' }
  | { readonly kind: 'awaitingAckEpoch' }
  /** A quorum has not accepted the epoch yet. */
  | { readonly kind: 'awaitingElection'; readonly peerLastZxid: Zxid }
  /** The log on disk is being read for this learner. */
  | { readonly kind: 'readingTxnLog'; readonly peerLastZxid: Zxid }
  /** DIFF or SNAP is being sent. Later packets wait here. */
  | { readonly kind: 'sendingHistory'; readonly transfer: HistoryTransfer }
  /** NEWLEADER has been sent. */
  | { readonly kind: 'awaitingNewLeaderAck' }
  /** The learner is in sync, but the leader is not established yet. */
  | { readonly kind: 'awaitingEstablished' }
  | { readonly kind: 'broadcast' }
  | { readonly kind: 'closed' };

export class LearnerHandler implements QuorumStreamOwner {
  /** `Clock.wallTime()` when the learner connected. */
  readonly establishedMs: number;
  readonly #master: LearnerMaster;
  readonly #stream: QuorumStream;
  readonly #pace: LearnerTimeouts;
  #phase: Phase = { kind: 'awaitingInfo' };
  #learnerType: LearnerType = 'participant';
  #configVersion = 0n;
  /**
   * COMMITs that are held back between NEWLEADER and UPTODATE. A 3.8.0 learner that logged the
   * proposal at NEWLEADER fails on such a COMMIT (ZOOKEEPER-4394): it disconnects, logs everything
   * again when it returns, and may resurrect deleted nodes. Delaying them is safe, because no
   * learner applies them before UPTODATE.
   */
  #heldCommits: QuorumPacket[] | null = null;

  constructor(master: LearnerMaster) {
    this.#master = master;
    const { clock, probe, batch } = master;
    this.establishedMs = clock.wallTime();
    const { maxFieldBytes } = master.limits;
    this.#stream = new QuorumStream(this, { clock, probe, batch, maxFieldBytes }, 'accepted');
    this.#pace = new LearnerTimeouts(master, this.#stream);
  }

  get stream(): QuorumStream {
    return this.#stream;
  }

  /** -1 until the learner has identified itself. */
  get sid(): Sid {
    return this.#stream.peer;
  }

  get learnerType(): LearnerType {
    return this.#learnerType;
  }

  /** Whether the learner has responded within its tick limit. */
  get synced(): boolean {
    return this.#phase.kind !== 'closed' && this.#pace.isSynced;
  }

  /** Packets that wait for the end of synchronization. */
  get queuedCount(): number {
    const behindHistory =
      this.#phase.kind === 'sendingHistory' ? this.#phase.transfer.queuedCount : 0;
    return behindHistory + (this.#heldCommits?.length ?? 0);
  }

  /** Starts the timeout for the learner's first packet. */
  start(): void {
    this.#pace.connected();
  }

  epochProposed(): void {
    if (this.#phase.kind !== 'awaitingEpoch') return;
    this.#phase = { kind: 'awaitingAckEpoch' };
    const version = encodeInt(LEARNER_PROTOCOL_VERSION);
    this.#stream.send(PacketType.LEADERINFO, this.#master.newLeaderZxid, version);
    this.#stream.release();
  }

  epochAgreed(): void {
    if (this.#phase.kind === 'awaitingElection') this.#planSync(this.#phase.peerLastZxid);
  }

  leaderEstablished(): void {
    if (this.#phase.kind !== 'awaitingEstablished') return;
    this.#phase = { kind: 'broadcast' };
    const commits = this.#heldCommits ?? [];
    this.#heldCommits = null;
    this.#master.batch.run(() => {
      this.#stream.send(PacketType.UPTODATE, zxid(-1n), null);
      for (const commit of commits) this.#sendNow(commit);
    });
    this.#pace.upToDateSent();
    this.#stream.release();
  }

  /**
   * Sends a packet from the leader, after any DIFF or SNAP that is still being sent. A COMMIT waits
   * for UPTODATE.
   */
  queuePacket(packet: QuorumPacket): void {
    const phase = this.#phase;
    if (phase.kind === 'closed') return;
    if (this.#heldCommits !== null && packet.type === PacketType.COMMIT) {
      this.#heldCommits.push(packet);
      return;
    }
    if (this.#heldCommits !== null && packet.type === PacketType.COMMITANDACTIVATE) {
      // The learner must activate the configuration before it logs a proposal that relies on it.
      const commits = this.#heldCommits;
      this.#heldCommits = null;
      for (const commit of commits) this.queuePacket(commit);
    }
    if (phase.kind === 'sendingHistory') phase.transfer.queue(packet);
    else this.#sendNow(packet);
  }

  /**
   * Sends a PING, unless the learner is still getting its history. Closes a learner that is too
   * slow.
   */
  ping(): void {
    switch (this.#phase.kind) {
      case 'awaitingNewLeaderAck':
      case 'awaitingEstablished':
      case 'broadcast':
        break;
      default:
        return;
    }
    const { ackTimeoutReason } = this.#pace;
    if (ackTimeoutReason === null)
      this.#stream.send(PacketType.PING, this.#master.lastProposed, null);
    else this.close(ackTimeoutReason);
  }

  /** Closes the connection from this side. */
  close(reason: string): void {
    if (this.#phase.kind === 'closed') return;
    this.#stream.close(reason);
    this.#ended(reason);
  }

  opened(): void {
    // An accepted connection is already open.
  }

  raw(): void {
    // A learner sends only packets.
  }

  closed(reason: string): void {
    this.#ended(reason);
  }

  drained(): void {
    if (this.#phase.kind === 'sendingHistory') this.#phase.transfer.drained();
  }

  packet(packet: QuorumPacket): void {
    this.#stream.stats.receivedCount += 1;
    switch (this.#phase.kind) {
      case 'awaitingInfo':
        this.#register(packet);
        return;
      case 'awaitingAckEpoch':
        this.#ackEpoch(packet);
        return;
      case 'awaitingNewLeaderAck':
        this.#newLeaderAck(packet);
        return;
      case 'broadcast':
        this.#pace.packetReceived();
        this.#broadcastPacket(packet);
        return;
      case 'awaitingEpoch':
      case 'awaitingElection':
      case 'readingTxnLog':
      case 'sendingHistory':
      case 'awaitingEstablished':
      case 'closed':
        // The stream is held in these phases.
        return;
    }
  }

  #register(packet: QuorumPacket): void {
    if (packet.type !== PacketType.FOLLOWERINFO && packet.type !== PacketType.OBSERVERINFO) {
      this.#refuse(packet, 'instead of FOLLOWERINFO or OBSERVERINFO');
      return;
    }
    if (packet.type === PacketType.FOLLOWERINFO && this.#master.observersOnly) {
      this.#refuse(packet, 'to a server that is not the leader');
      return;
    }
    const data = packet.data;
    if (data === null) {
      this.#refuse(packet, 'without a server id');
      return;
    }
    const info = decodeLearnerInfo(data);
    this.#stream.peer = info.serverid;
    if (info.protocolVersion < LEARNER_PROTOCOL_VERSION) {
      this.close(
        `its protocol version 0x${info.protocolVersion.toString(16)} predates ZooKeeper 3.4`,
      );
      return;
    }
    if (info.configVersion > this.#master.configVersion) {
      this.close('it has a later configuration than its leader');
      return;
    }
    this.#configVersion = info.configVersion;
    if (packet.type === PacketType.OBSERVERINFO) this.#learnerType = 'observer';
    const acceptedEpoch = epochOf(packet.zxid);
    const { probe } = this.#master;
    if (probe.watches('zab')) {
      probe.emit({
        topic: 'zab',
        type: 'learnerRegistered',
        learner: this.sid,
        learnerType: this.#learnerType,
        acceptedEpoch,
      });
    }
    this.#phase = { kind: 'awaitingEpoch' };
    this.#stream.hold();
    this.#master.getEpochToPropose(this, acceptedEpoch);
  }

  #ackEpoch(packet: QuorumPacket): void {
    if (packet.type !== PacketType.ACKEPOCH || packet.data === null) {
      this.#refuse(packet, 'instead of a valid ACKEPOCH');
      return;
    }
    const currentEpoch = asEpoch(decodeInt(packet.data));
    this.#phase = { kind: 'awaitingElection', peerLastZxid: packet.zxid };
    this.#stream.hold();
    const refused = this.#master.waitForEpochAck(this, { currentEpoch, lastZxid: packet.zxid });
    if (refused !== null) this.close(refused);
  }

  #planSync(peerLastZxid: Zxid): void {
    const decision = planSync(this.#syncInput(peerLastZxid), this.#master.scope.world.switches);
    if (decision.kind === 'plan') {
      this.#startSync(decision.plan, peerLastZxid);
      return;
    }
    this.#phase = { kind: 'readingTxnLog', peerLastZxid };
    const { db, scope } = this.#master;
    db.proposalsFromTxnLog(
      decision.fromZxid,
      db.txnLogSizeLimitBytes,
      scope.diskCallback((logged: LoggedHistory) => {
        if (this.#phase.kind !== 'readingTxnLog') return;
        const input = this.#syncInput(peerLastZxid);
        const plan =
          logged.kind === 'proposals'
            ? planFromTxnLog(input, logged.proposals)
            : planWithoutTxnLog(input, logged);
        this.#startSync(plan, peerLastZxid);
      }),
    );
  }

  #syncInput(peerLastZxid: Zxid): SyncInput {
    const { db, limits } = this.#master;
    return {
      peerLastZxid,
      lastProcessedZxid: db.tree.lastProcessedZxid,
      committedLog: db.committedLog,
      txnLogSyncEnabled: db.txnLogSizeLimitBytes >= 0,
      forceSnapshotSync: limits.forceSnapshotSync,
      maxProposalBytes: limits.maxFieldBytes,
    };
  }

  /**
   * Sends the DIFF, TRUNC or SNAP, the outstanding proposals and NEWLEADER, in that order.
   * Forwarding starts in the same event, so no proposal can slip in between.
   */
  #startSync(plan: SyncPlan, peerLastZxid: Zxid): void {
    const master = this.#master;
    if (this.#hasMissedReconfig) {
      this.close('its configuration is out of date; it will learn the current one in an election');
      return;
    }
    if (!master.throttler.beginSync(this, plan.sync === 'SNAP' ? 'snap' : 'diff')) {
      this.close('too many learners are synchronizing; it can retry later');
      return;
    }
    master.db.metrics.counters[plan.sync === 'SNAP' ? 'snap_count' : 'diff_count'] += 1;
    this.#emitSyncChosen(plan, peerLastZxid);
    const transfer = new HistoryTransfer(master, this.#stream, plan, {
      sent: (queued) => this.#historySent(queued),
      failed: (reason) => this.close(reason),
    });
    this.#phase = { kind: 'sendingHistory', transfer };
    // NEWLEADER makes a learner discard any next configuration, so a pending one must come after it.
    const { isReconfiguring } = master;
    if (!isReconfiguring) master.startForwarding(this, plan.lastQueuedZxid);
    this.queuePacket(
      createQuorumPacket(PacketType.NEWLEADER, master.newLeaderZxid, master.configBytes()),
    );
    if (isReconfiguring) master.startForwarding(this, plan.lastQueuedZxid);
    this.#heldCommits = [];
    transfer.sendNext();
  }

  /**
   * Whether a reconfiguration was committed since the learner's election. If it crashed during the
   * sync, it would have the new history and still count the old voters.
   */
  get #hasMissedReconfig(): boolean {
    const { limits, configVersion: version } = this.#master;
    return limits.reconfigEnabled && version > this.#configVersion && isReconfigured({ version });
  }

  #historySent(queued: readonly QuorumPacket[]): void {
    this.#phase = { kind: 'awaitingNewLeaderAck' };
    this.#master.batch.run(() => {
      for (const packet of queued) this.#sendNow(packet);
    });
    this.#stream.release();
  }

  #emitSyncChosen(plan: SyncPlan, learnerZxid: Zxid): void {
    const { probe, db } = this.#master;
    if (!probe.watches('zab')) return;
    probe.emit({
      topic: 'zab',
      type: 'syncChosen',
      learner: this.sid,
      sync: plan.sync,
      learnerZxid,
      leaderZxid: db.tree.lastProcessedZxid,
      minCommittedLog: db.minCommittedLog,
      maxCommittedLog: db.maxCommittedLog,
      proposalCount: plan.proposals.length,
      reason: plan.reason,
      ...(plan.cause && { cause: plan.cause }),
      recentTxns: summarizeRecentTxns(db.committedLog),
    });
  }

  /**
   * Waits for the ACK of NEWLEADER. ZooKeeper 3.8.0 may acknowledge a proposal first; that ACK only
   * means that the transaction is on its disk.
   */
  #newLeaderAck(packet: QuorumPacket): void {
    if (packet.type !== PacketType.ACK) {
      this.#refuse(packet, 'instead of the ACK of NEWLEADER');
      return;
    }
    if (packet.zxid !== this.#master.newLeaderZxid) {
      this.#master.processAck(this.sid, packet.zxid);
      return;
    }
    this.#master.throttler.endSync(this);
    this.#pace.newLeaderAcked();
    this.#phase = { kind: 'awaitingEstablished' };
    this.#stream.hold();
    this.#master.waitForNewLeaderAck(this);
  }

  #broadcastPacket(packet: QuorumPacket): void {
    switch (packet.type) {
      case PacketType.ACK:
        this.#pace.acked(packet.zxid);
        this.#master.processAck(this.sid, packet.zxid);
        return;
      case PacketType.PING:
        for (const { sessionId, timeoutMs } of decodeSessionTouches(packet.data ?? NO_BYTES)) {
          this.#master.touch(sessionId, timeoutMs);
        }
        return;
      case PacketType.REVALIDATE:
        this.#master.db.metrics.counters.revalidate_count += 1;
        this.#revalidate(packet);
        return;
      case PacketType.REQUEST:
        this.#stream.stats.requestCount += 1;
        this.#request(packet);
        return;
      default:
        this.#refuse(packet, 'unexpectedly');
    }
  }

  #revalidate(packet: QuorumPacket): void {
    if (packet.data === null) {
      this.#refuse(packet, 'without a session');
      return;
    }
    const { sessionId, timeoutMs } = decodeRevalidate(packet.data);
    this.#master.revalidateSession(this, sessionId, timeoutMs, (valid) => {
      const answer = encodeRevalidateAnswer({ sessionId, valid });
      this.#stream.send(PacketType.REVALIDATE, packet.zxid, answer);
    });
  }

  showData({ type, data, authinfo }: QuorumPacket): Uint8Array | null {
    if (type !== PacketType.REQUEST || data === null) return data;
    return toShownRequest(data, authinfo, this.#master.limits.writePolicy);
  }

  #request(packet: QuorumPacket): void {
    if (packet.data === null) {
      this.#refuse(packet, 'without a request');
      return;
    }
    const forwarded = decodeForwardedRequest(packet.data);
    if (!isForwarded(forwarded.type)) {
      this.#refuse(packet, `with operation ${forwarded.type}, which must not be forwarded`);
      return;
    }
    this.#master.submitLearnerRequest(
      new Request({
        sessionId: forwarded.sessionId,
        cxid: forwarded.cxid,
        type: forwarded.type,
        payload: forwarded.payload,
        authInfo: packet.authinfo ?? [],
        owner: this,
        isForwarded: true,
        createTimeMs: this.#master.clock.now(),
      }),
    );
  }

  #sendNow(packet: QuorumPacket): void {
    if (packet.type === PacketType.PROPOSAL) this.#pace.proposalSent(packet.zxid);
    this.#stream.sendPacket(packet);
  }

  #refuse(packet: QuorumPacket, detail: string): void {
    const reason = `it sent ${packetTypeName(packet.type)} ${detail}`;
    this.#stream.refuse(reason);
    this.#ended(reason);
  }

  #ended(reason: string): void {
    const phase = this.#phase;
    if (phase.kind === 'closed') return;
    if (phase.kind === 'sendingHistory') phase.transfer.abandon();
    this.#phase = { kind: 'closed' };
    this.#master.throttler.endSync(this);
    this.#master.learnerClosed(this);
    const { probe } = this.#master;
    if (probe.watches('zab')) {
      probe.emit({ topic: 'zab', type: 'learnerDropped', learner: this.sid, reason });
    }
  }
}

/**
 * Types that a learner may forward. Followers of ZooKeeper 3.8.0 also forward a `check` outside a
 * multi.
 */
const isForwarded = (type: number): boolean =>
  isQuorumType(type) || type === OpCode.sync || type === OpCode.check;

const NO_BYTES = new Uint8Array(0);
