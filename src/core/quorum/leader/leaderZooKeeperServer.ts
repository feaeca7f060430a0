/** A leader's request pipeline: prepare, propose, log, commit, apply (`LeaderZooKeeperServer`). */

import { RecentPeak } from '../../server/recentPeak.ts';
import { nextConfig } from '../../config/nextConfig.ts';
import type { ProcessorQueues } from '../../ports/inside.ts';
import { ContainerManager } from '../../server/containerManager.ts';
import { FinalRequestProcessor } from '../../server/finalRequestProcessor.ts';
import { PrepRequestProcessor } from '../../server/prepRequestProcessor.ts';
import { LOCAL_OWNER, type Request } from '../../server/request.ts';
import type { ServerCnxn } from '../../server/serverCnxn.ts';
import type { SessionTracker } from '../../server/sessionTracker.ts';
import type { BufferStats } from '../../server/serverStats.ts';
import { SyncRequestProcessor } from '../../server/syncRequestProcessor.ts';
import { ZooKeeperServer, type MonitorValue } from '../../server/zooKeeperServer.ts';
import type { ReconfigRequest } from '../../wire/clientRequests.ts';
import { ErrorCode, refusal } from '../../wire/errorCodes.ts';
import type { SessionId, Zxid } from '../../wire/ids.ts';
import { OpCode } from '../../wire/opCodes.ts';
import { encodeTxn, type Txn, type TxnHeader } from '../../wire/txns.ts';
import { AckRequestProcessor } from './ackRequestProcessor.ts';
import { CommitProcessor } from '../commitProcessor.ts';
import { encodeConfig } from '../configNode.ts';
import { quorumConfLines, quorumMonitorValues } from '../quorumInfo.ts';
import type { Leader } from './leader.ts';
import { LeaderSessionTracker } from './leaderSessionTracker.ts';
import type { LearnerHandler } from './learnerHandler.ts';
import { ProposalRequestProcessor } from './proposalRequestProcessor.ts';
import type { RolePeer } from '../role.ts';
import type { RoleScope } from '../roleScope.ts';

const ANY_VERSION = -1n;

export class LeaderZooKeeperServer extends ZooKeeperServer {
  readonly mode = 'leader';
  readonly #peer: RolePeer;
  readonly #leader: Leader;
  readonly #outstandingPeak = new RecentPeak(this.world.clock);
  #commitProcessor: CommitProcessor | null = null;
  #proposalProcessor: ProposalRequestProcessor | null = null;
  #prepProcessor: PrepRequestProcessor | null = null;

  constructor(peer: RolePeer, leader: Leader, scope: RoleScope) {
    super(scope.world, peer.db, peer.serverOptions, peer, peer.cnxnFactory);
    this.#peer = peer;
    this.#leader = leader;
  }

  /** Handles a request that a learner has checked and forwarded. */
  submitLearnerRequest(request: Request): void {
    if (!this.isRunning()) return;
    if (request.type === OpCode.check) this.#refuseCheck(request);
    else this.#prepProcessor?.processRequest(request);
  }

  /**
   * Commits an error for a `check` outside a multi. ZooKeeper 3.8.0 followers cannot parse it as a
   * transaction, but the follower that forwarded it is waiting for a commit.
   */
  #refuseCheck(request: Request): void {
    const header: TxnHeader = {
      clientId: request.sessionId,
      cxid: request.cxid,
      zxid: this.nextZxid(),
      time: this.world.clock.wallTime(),
      type: OpCode.error,
    };
    const txn: Txn = { type: OpCode.error, err: ErrorCode.Unimplemented };
    request.setTxn(header, txn, null, encodeTxn({ header, txn, digest: null }));
    this.#proposalProcessor?.processRequest(request);
  }

  /** A secure port in any member's line enables `x509`, since that member forwards its clients' ACLs. */
  override get optionalSchemes(): readonly string[] {
    const configured = this.options.optionalSchemes;
    for (const { secureClientAddress } of this.#peer.configs.active.allMembers.values()) {
      if (secureClientAddress !== null) return [...configured, 'x509'];
    }
    return configured;
  }

  override prepareReconfig(request: ReconfigRequest, zxid: Zxid): Uint8Array {
    const { active, next } = this.#peer.configs;
    if (next !== null) throw refusal(ErrorCode.ReconfigInProgress);
    if (request.curConfigId !== ANY_VERSION && request.curConfigId !== active.version) {
      throw refusal(ErrorCode.BadVersion);
    }
    const config = nextConfig(active, request, zxid, this.#peer.config);
    if (!config.containsQuorum(this.#leader.syncedServers)) {
      throw refusal(ErrorCode.NewConfigNoQuorum);
    }
    return encodeConfig(config);
  }

  commit(request: Request): void {
    // The request has just left the outstanding proposals.
    this.#outstandingPeak.record(this.#leader.outstandingCount + 1);
    this.#commitProcessor?.commit(request);
  }

  override processorQueues(): ProcessorQueues {
    return {
      ...super.processorQueues(),
      commit: this.#commitProcessor?.queueLength,
      outstanding: this.#outstandingPeak.read(this.#leader.outstandingCount),
    };
  }

  override coalesceReplies(task: () => void): void {
    super.coalesceReplies(() => {
      this.#leader.batch.run(task);
    });
  }

  get observers(): ReadonlySet<LearnerHandler> {
    return this.#leader.observers;
  }

  override monitorValues(): readonly MonitorValue[] {
    return [...quorumMonitorValues(this.#peer, 'leading'), ...this.#leader.monitorValues()];
  }

  override confLines(): readonly string[] {
    return quorumConfLines(this.#peer);
  }

  override proposalSizes(): BufferStats {
    return this.#leader.proposalSizes;
  }

  protected override setupRequestProcessors(): void {
    const final = new FinalRequestProcessor(this);
    this.#commitProcessor = new CommitProcessor(final, false, this.world.clock);
    this.syncProcessor = new SyncRequestProcessor(this, new AckRequestProcessor(this.#leader));
    this.#proposalProcessor = new ProposalRequestProcessor(
      this.#leader,
      this.syncProcessor,
      this.#commitProcessor,
    );
    this.#prepProcessor = new PrepRequestProcessor(this, this.#proposalProcessor);
    this.firstProcessor = this.#prepProcessor;
    this.containerManager = new ContainerManager(this, this.#prepProcessor);
  }

  protected override createSessionTracker(): SessionTracker {
    return new LeaderSessionTracker(
      this.world,
      this,
      this.db.sessionsWithTimeouts,
      this.options.tickTimeMs,
      this.options.serverId,
    );
  }

  protected override revalidateSession(
    cnxn: ServerCnxn,
    sessionId: SessionId,
    timeoutMs: number,
  ): void {
    const valid = this.sessionTracker.touchSession(sessionId, timeoutMs);
    if (valid) this.setOwner(sessionId, LOCAL_OWNER);
    this.finishSessionInit(cnxn, valid);
  }
}
