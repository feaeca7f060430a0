/**
 * Writes transactions to the log with group commit (`SyncRequestProcessor`). They are appended as
 * they arrive, with one flush in flight at a time. Once a group is durable, its requests are passed
 * on in order, a limited number per event. It also decides when to roll the log and take a
 * snapshot.
 */

import { assert } from '../base/assert.ts';
import { Queue } from '../base/queue.ts';
import { RecentPeak } from './recentPeak.ts';
import { isRuleOff } from '../base/ruleSwitches.ts';
import type { Timer } from '../ports/clock.ts';
import type { QueueLength } from '../ports/inside.ts';
import type { Request } from './request.ts';
import type { RequestProcessor } from './requestProcessor.ts';
import { MAX_REQUESTS_BEFORE_YIELD } from './serverLimits.ts';
import type { ZooKeeperServer } from './zooKeeperServer.ts';

export class SyncRequestProcessor implements RequestProcessor {
  readonly #server: ZooKeeperServer;
  readonly #next: RequestProcessor | null;
  readonly #peak: RecentPeak;
  /** Transactions appended since the current flush began, and reads queued behind them. */
  #waiting: Request[] = [];
  /** Requests that the current flush makes durable; null if there is no flush. */
  #flushing: Request[] | null = null;
  /**
   * Requests ready for the next processor: durable transactions, and reads with no unflushed write
   * before them.
   */
  readonly #durable = new Queue<Request>();
  /** Set while draining `#durable` has yielded to the event loop. */
  #resumeTimer: Timer | null = null;
  #flushScheduled = false;
  /** Set while a scheduled flush waits for more transactions (`Disk.prefersLargeGroups`). */
  #flushTimer: Timer | null = null;
  #running = true;
  #idleCallbacks: (() => void)[] = [];
  #txnCount = 0;
  #txnBytes = 0;
  #snapshotAfterCount = 0;
  #snapshotAfterBytes = 0;

  /** `next` is null on an observer, which sends no ACKs. Write failures go to `server.listener`. */
  constructor(server: ZooKeeperServer, next: RequestProcessor | null) {
    this.#server = server;
    this.#next = next;
    this.#peak = new RecentPeak(server.world.clock);
    this.#randomizeSnapshotLimits();
  }

  /** The requests that wait for a flush. */
  get queueLength(): QueueLength {
    return this.#peak.read(this.#waiting.length + (this.#flushing?.length ?? 0));
  }

  processRequest(request: Request): void {
    if (!this.#running) return;
    this.#server.counters.sync_processor_request_queued += 1;
    if (request.header === null) {
      // Nothing to log, but the read must stay behind earlier writes.
      if (this.#flushing !== null || this.#waiting.length > 0) this.#waiting.push(request);
      else if (this.#durable.length > 0) this.#durable.push(request);
      else this.#next?.processRequest(request);
      return;
    }
    this.#append(request, request.header.zxid);
    if (isRuleOff(this.#server.world.switches, 'flush')) this.#next?.processRequest(request);
    this.#waiting.push(request);
    if (this.#flushing !== null || this.#flushScheduled) return;
    if (this.#server.world.disk.prefersLargeGroups === true) return this.#flushSoon();
    // Transactions from the same event form one group.
    this.#flushScheduled = true;
    this.#server.turn.atEnd(this.#flush);
  }

  shutdown(): void {
    this.#running = false;
    this.#waiting = [];
    this.#durable.clear();
    this.#resumeTimer?.cancel();
    this.#flushTimer?.cancel();
    this.#next?.shutdown();
  }

  /** Calls `done` once no flush is in flight, possibly synchronously. Used during shutdown. */
  whenIdle(done: () => void): void {
    if (this.#flushing === null) done();
    else this.#idleCallbacks.push(done);
  }

  #append(request: Request, zxid: Request['zxid']): void {
    const bytes = request.txnBytes;
    assert(bytes !== null, 'a transaction must be encoded before it is logged');
    this.#server.db.append(bytes, zxid);
    this.#txnCount += 1;
    this.#txnBytes += bytes.length;
    if (!this.#snapshotIsDue()) return;
    this.#txnCount = 0;
    this.#txnBytes = 0;
    this.#randomizeSnapshotLimits();
    this.#server.db.rollLog();
    this.#takeSnapshot();
  }

  #flushSoon(): void {
    this.#flushScheduled = true;
    this.#flushTimer = this.#server.world.clock.soon(this.#flush);
  }

  readonly #flush = (): void => {
    this.#flushScheduled = false;
    this.#flushTimer = null;
    if (!this.#running) return;
    const group = this.#waiting;
    this.#waiting = [];
    this.#flushing = group;
    const { serverStats, summaries, world, db, listener } = this.#server;
    summaries.sync_processor_batch_size.add(group.length);
    const startMs = world.clock.now();
    db.flush((result) => {
      const tookMs = world.clock.now() - startMs;
      summaries.fsynctime.add(tookMs);
      if (tookMs > SLOW_FLUSH_MS) serverStats.slowFlushCount += 1;
      this.#peak.record(group.length + this.#waiting.length);
      this.#flushing = null;
      if (!result.ok) {
        this.#running = false;
        listener.diskFailed(result.error);
      }
      if (this.#running) this.#server.coalesceReplies(() => this.#flushed(group));
      this.#notifyIfIdle();
    });
  };

  /** Starts the next flush first, so that the disk works while these requests are answered. */
  #flushed(group: readonly Request[]): void {
    for (const request of group) this.#durable.push(request);
    if (this.#waiting.every((request) => request.header === null)) this.#releaseReads();
    else if (this.#server.world.disk.prefersLargeGroups === true) this.#flushSoon();
    else this.#flush();
    if (this.#resumeTimer === null) this.#drainDurable();
  }

  /** Releases the queued reads when no write is queued before them. */
  #releaseReads(): void {
    const reads = this.#waiting;
    this.#waiting = [];
    for (const request of reads) this.#durable.push(request);
  }

  #drainDurable(): void {
    for (let count = 0; this.#running && count < MAX_REQUESTS_BEFORE_YIELD; count += 1) {
      const request = this.#durable.shift();
      if (request === undefined) return;
      this.#next?.processRequest(request);
    }
    if (this.#running && this.#durable.length > 0) this.#drainDurableSoon();
  }

  #drainDurableSoon(): void {
    this.#resumeTimer = this.#server.world.clock.soon(() => {
      this.#resumeTimer = null;
      this.#server.coalesceReplies(() => this.#drainDurable());
    });
  }

  #notifyIfIdle(): void {
    if (this.#flushing !== null) return;
    const callbacks = this.#idleCallbacks;
    this.#idleCallbacks = [];
    for (const callback of callbacks) callback();
  }

  /**
   * Randomizes the thresholds between 50% and 100% of the limits, so that the servers of an
   * ensemble do not all take snapshots at once.
   */
  #randomizeSnapshotLimits(): void {
    const { snapCount, snapSizeLimitBytes } = this.#server.options;
    const fraction = (): number => this.#server.world.random.uint32() / 2 ** 32;
    const half = Math.floor(Math.max(snapCount, MIN_SNAP_COUNT) / 2);
    this.#snapshotAfterCount = half + Math.floor(fraction() * half);
    this.#snapshotAfterBytes =
      snapSizeLimitBytes <= 0 ? Infinity : (snapSizeLimitBytes / 2) * (1 + fraction());
  }

  #snapshotIsDue(): boolean {
    return this.#txnCount > this.#snapshotAfterCount || this.#txnBytes > this.#snapshotAfterBytes;
  }

  #takeSnapshot(): void {
    const { db } = this.#server;
    if (db.snapshotInProgress) return;
    db.takeSnapshot(() => {
      // The database reports a failed snapshot as a disk failure itself.
    });
  }
}

/** Smallest `snapCount` that ZooKeeper accepts. */
const MIN_SNAP_COUNT = 2;
/** ZooKeeper's default for `fsync.warningthresholdms`. */
const SLOW_FLUSH_MS = 1000;
