/**
 * A follower's request pipelines: one for client requests, and one that logs and acknowledges
 * proposals (`FollowerZooKeeperServer`).
 */

import { Queue } from '../../base/queue.ts';
import type { Request } from '../../server/request.ts';
import { SyncRequestProcessor } from '../../server/syncRequestProcessor.ts';
import type { MonitorValue } from '../../server/zooKeeperServer.ts';
import type { Zxid } from '../../wire/ids.ts';
import type { Follower } from './follower.ts';
import type { LearnerHandler } from '../leader/learnerHandler.ts';
import { LearnerZooKeeperServer } from './learnerZooKeeperServer.ts';
import type { RolePeer } from '../role.ts';
import type { RoleScope } from '../roleScope.ts';
import { SendAckRequestProcessor } from './sendAckRequestProcessor.ts';

export class FollowerZooKeeperServer extends LearnerZooKeeperServer {
  readonly mode = 'follower';
  /** Uncommitted proposals in zxid order. The leader bounds their number. */
  readonly #pendingTxns = new Queue<Request>();
  readonly #follower: Follower;

  constructor(peer: RolePeer, follower: Follower, scope: RoleScope) {
    super(peer, follower, scope);
    this.#follower = follower;
  }

  get observers(): ReadonlySet<LearnerHandler> {
    return this.#follower.observers ?? new Set();
  }

  proposalReceived({ header }: Request): void {
    this.counters.learner_proposal_received_count += 1;
    if (header === null) return;
    this.summaries.proposal_latency.addSince(header.time, this.world.clock.wallTime());
  }

  override monitorValues(): readonly MonitorValue[] {
    const { observers } = this.#follower;
    const values = super.monitorValues();
    if (observers === null) return values;
    return [...values, ['synced_observers', observers.size]];
  }

  /** Logs a proposal. The ACK is sent once it is flushed. */
  logRequest(request: Request): void {
    this.#pendingTxns.push(request);
    this.syncProcessor?.processRequest(request);
  }

  /**
   * Commits and returns the oldest proposal, which must be `zxid`. Otherwise returns that
   * proposal's zxid, or null if there is none.
   */
  commit(
    zxid: Zxid,
  ):
    | { readonly ok: true; readonly request: Request }
    | { readonly ok: false; readonly next: Zxid | null } {
    const request = this.#pendingTxns.peek();
    if (request === undefined || request.zxid !== zxid) {
      return { ok: false, next: request?.zxid ?? null };
    }
    this.#pendingTxns.shift();
    this.passCommitted(request);
    return { ok: true, request };
  }

  /** Proposals that were never committed here. */
  get pendingTxns(): Iterable<Request> {
    return this.#pendingTxns;
  }

  protected override setupRequestProcessors(): void {
    super.setupRequestProcessors();
    this.syncProcessor = new SyncRequestProcessor(this, new SendAckRequestProcessor(this.learner));
  }
}
