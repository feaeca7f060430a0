/**
 * Merges local client requests with the ensemble's commits (`CommitProcessor`). A session's
 * requests are queued behind its own uncommitted write. Other sessions are not blocked, and commits
 * are passed on as they arrive.
 */

import { Queue } from '../base/queue.ts';
import { RecentPeak } from '../server/recentPeak.ts';
import type { Clock } from '../ports/clock.ts';
import type { QueueLength } from '../ports/inside.ts';
import { isQuorumType, type Request } from '../server/request.ts';
import type { RequestProcessor } from '../server/requestProcessor.ts';
import type { SessionId } from '../wire/ids.ts';
import { OpCode } from '../wire/opCodes.ts';

export class CommitProcessor implements RequestProcessor {
  readonly #next: RequestProcessor;
  readonly #matchSyncs: boolean;
  /** The queued requests of each blocked session, starting with its first uncommitted write. */
  readonly #pending = new Map<SessionId, Queue<Request>>();
  #pendingCount = 0;
  readonly #peak: RecentPeak;
  #stopped = false;

  /**
   * With `matchSyncs`, a `sync` waits like a write. Learners use this to wait for the leader's
   * SYNC.
   */
  constructor(next: RequestProcessor, matchSyncs: boolean, clock: Pick<Clock, 'now'>) {
    this.#peak = new RecentPeak(clock);
    this.#next = next;
    this.#matchSyncs = matchSyncs;
  }

  /** Total number of queued requests. */
  get pendingCount(): number {
    return this.#pendingCount;
  }

  get queueLength(): QueueLength {
    return this.#peak.read(this.#pendingCount);
  }

  /** Handles a request from a client of this server. */
  processRequest(request: Request): void {
    if (this.#stopped) return;
    const waiting = this.#pending.get(request.sessionId);
    if (waiting !== undefined) this.#enqueue(waiting, request);
    else if (this.#needsCommit(request)) this.#startWaiting(request);
    else this.#next.processRequest(request);
  }

  /**
   * Handles a commit. If a local session is waiting for it (same session and cxid), the queued
   * request receives the transaction and is passed on, followed by the reads behind it.
   */
  commit(request: Request): void {
    if (this.#stopped) return;
    const queue = this.#pending.get(request.sessionId);
    if (queue !== undefined) this.#peak.record(this.#pendingCount);
    const waiting = queue?.peek();
    if (queue === undefined || waiting === undefined || !completes(request, waiting)) {
      // Another server or the leader ended the session, so its waiting requests need no reply.
      if (request.header?.type === OpCode.closeSession) {
        this.#pendingCount -= queue?.length ?? 0;
        this.#pending.delete(request.sessionId);
      }
      this.#next.processRequest(request);
      return;
    }
    queue.shift();
    this.#pendingCount -= 1;
    if (waiting !== request && request.header !== null && request.txnBytes !== null) {
      waiting.setTxn(request.header, request.txn, request.digest, request.txnBytes);
    }
    this.#next.processRequest(waiting);
    this.#drain(request.sessionId, queue);
  }

  shutdown(): void {
    this.#stopped = true;
    this.#pending.clear();
    this.#pendingCount = 0;
    this.#next.shutdown();
  }

  #startWaiting(request: Request): void {
    const queue = new Queue<Request>();
    this.#enqueue(queue, request);
    this.#pending.set(request.sessionId, queue);
  }

  #enqueue(queue: Queue<Request>, request: Request): void {
    queue.push(request);
    this.#pendingCount += 1;
  }

  #drain(sessionId: SessionId, queue: Queue<Request>): void {
    for (;;) {
      const head = queue.peek();
      if (head === undefined) {
        this.#pending.delete(sessionId);
        return;
      }
      if (this.#stopped || this.#needsCommit(head)) return;
      queue.shift();
      this.#pendingCount -= 1;
      this.#next.processRequest(head);
    }
  }

  #needsCommit(request: Request): boolean {
    return request.type === OpCode.sync ? this.#matchSyncs : isQuorumType(request.type);
  }
}

/**
 * Whether `committed` completes the waiting request. Types cannot be compared, because a failed
 * write commits as an error transaction. SYNC packets do not identify their request, so a `sync` is
 * completed by passing the waiting request itself.
 */
function completes(committed: Request, waiting: Request): boolean {
  if (committed.header === null) return committed === waiting;
  // On a leader the waiting request already has its transaction, so compare zxids. The cxid is not
  // enough: a session can expire before its createSession commits, and its closeSession then waits
  // with the same cxid.
  if (waiting.header !== null) return committed.header.zxid === waiting.header.zxid;
  return committed.cxid === waiting.cxid && waiting.type !== OpCode.sync;
}
