/**
 * The request pipeline shared by followers and observers (`LearnerZooKeeperServer`). Reads are
 * answered locally. Writes, syncs and session checks are forwarded to the leader.
 */

import { Queue } from '../../base/queue.ts';
import type { ProcessorQueues } from '../../ports/inside.ts';
import { FinalRequestProcessor } from '../../server/finalRequestProcessor.ts';
import type { Request } from '../../server/request.ts';
import type { ServerCnxn } from '../../server/serverCnxn.ts';
import type { SessionTracker } from '../../server/sessionTracker.ts';
import { ZooKeeperServer, type MonitorValue } from '../../server/zooKeeperServer.ts';
import type { SessionId } from '../../wire/ids.ts';
import type { SessionTouch } from '../../wire/learnerPayloads.ts';
import { CommitProcessor } from '../commitProcessor.ts';
import type { Learner } from './learner.ts';
import { LearnerRequestProcessor } from './learnerRequestProcessor.ts';
import { LearnerSessionTracker } from './learnerSessionTracker.ts';
import { quorumConfLines, quorumMonitorValues } from '../quorumInfo.ts';
import type { RolePeer } from '../role.ts';
import type { RoleScope } from '../roleScope.ts';

export abstract class LearnerZooKeeperServer extends ZooKeeperServer {
  protected readonly peer: RolePeer;
  protected readonly learner: Learner;
  /** Callbacks for the leader's SYNC replies, in request order. */
  readonly #pendingSyncs = new Queue<() => void>();
  #commitProcessor: CommitProcessor | null = null;
  #learnerSessions: LearnerSessionTracker | null = null;

  constructor(peer: RolePeer, learner: Learner, scope: RoleScope) {
    super(scope.world, peer.db, peer.serverOptions, peer, peer.cnxnFactory);
    this.peer = peer;
    this.learner = learner;
  }

  /** Forwards a client's write to the leader, which commits the resulting transaction. */
  forward(request: Request): void {
    this.learner.request(request);
  }

  /**
   * Forwards a `sync`. The leader replies in order, without identifying the request. The default
   * callback completes a local client's request.
   */
  forwardSync(
    request: Request,
    answered: () => void = () => this.#commitProcessor?.commit(request),
  ): void {
    this.#pendingSyncs.push(answered);
    this.learner.request(request);
  }

  /**
   * Handles the leader's SYNC: this server has seen everything that was committed before the oldest
   * `sync`. Returns false if no `sync` was waiting.
   */
  syncAnswered(): boolean {
    const answered = this.#pendingSyncs.shift();
    if (answered === undefined) return false;
    answered();
    return true;
  }

  takeTouches(): readonly SessionTouch[] {
    return this.#learnerSessions?.takeTouches() ?? [];
  }

  override coalesceReplies(task: () => void): void {
    super.coalesceReplies(() => {
      this.learner.batch.run(task);
    });
  }

  override processorQueues(): ProcessorQueues {
    return { ...super.processorQueues(), commit: this.#commitProcessor?.queueLength };
  }

  override monitorValues(): readonly MonitorValue[] {
    return quorumMonitorValues(this.peer, this.mode === 'observer' ? 'observing' : 'following');
  }

  override confLines(): readonly string[] {
    return quorumConfLines(this.peer);
  }

  protected override setupRequestProcessors(): void {
    const final = new FinalRequestProcessor(this);
    this.#commitProcessor = new CommitProcessor(final, true, this.world.clock);
    this.firstProcessor = new LearnerRequestProcessor(this, this.#commitProcessor);
  }

  protected override createSessionTracker(): SessionTracker {
    this.#learnerSessions = new LearnerSessionTracker(
      this.world,
      this.db.sessionsWithTimeouts,
      this.options.serverId,
    );
    return this.#learnerSessions;
  }

  protected override revalidateSession(
    cnxn: ServerCnxn,
    sessionId: SessionId,
    timeoutMs: number,
  ): void {
    this.learner.validateSession(sessionId, timeoutMs, (valid) => {
      this.finishSessionInit(cnxn, valid);
    });
  }

  protected passCommitted(request: Request): void {
    this.counters.learner_commit_received_count += 1;
    if (request.header !== null) {
      const { commit_propagation_latency: latency } = this.summaries;
      latency.addSince(request.header.time, this.world.clock.wallTime());
    }
    this.#commitProcessor?.commit(request);
  }
}
