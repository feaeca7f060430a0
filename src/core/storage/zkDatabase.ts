/**
 * A server's in-memory state and its history on disk (ZooKeeper's `ZKDatabase` and
 * `FileTxnSnapLog`). Provides loading, logging, truncation, snapshots and history for learners.
 */

import { assert } from '../base/assert.ts';
import { ServerMetrics } from '../base/serverMetrics.ts';
import type { DiskError, DiskResult, DiskCallback } from '../ports/disk.ts';
import type { World } from '../ports/world.ts';
import type { DataTree } from '../tree/dataTree.ts';
import type { ProcessTxnResult } from '../tree/treeTransactions.ts';
import { zxid as asZxid, zxidToString, type SessionId, type Zxid } from '../wire/ids.ts';
import { maxFieldBytes } from '../wire/jute.ts';
import type { Txn, TxnDigest, TxnHeader } from '../wire/txns.ts';
import type { CommittedProposal } from './committedLog.ts';
import { findUnloggedSnapshot, INITIALIZE_FILE } from './dataDirectory.ts';
import { loadDatabase, type LoadedState, type LoaderContext } from './databaseLoader.ts';
import { applyTxn, createDatabaseState, type DatabaseState } from './databaseState.ts';
import { ExclusiveTasks } from './exclusiveTasks.ts';
import { FrozenDatabase } from './frozenDatabase.ts';
import { HistoryKeeper } from './historyKeeper.ts';
import { isInLeaderTree } from './lastWrite.ts';
import { Purger } from './purger.ts';
import { installSnapshot } from './snapshotInstallation.ts';
import { SnapshotStreamLoader } from './snapshotStreamLoader.ts';
import { SnapshotWriter, type WrittenSnapshot } from './snapshotWriter.ts';
import {
  failure,
  isDiskErrorKind,
  type StorageDone,
  type StorageError,
  type StorageResult,
} from './storageError.ts';
import { findDisabledTTLs } from './ttlCheck.ts';
import { truncateDatabase } from './truncation.ts';
import { type LoggedHistory, readProposals } from './txnLogProposals.ts';
import { TxnLogWriter } from './txnLogWriter.ts';
import type { ZKDatabaseOptions } from './zkDatabaseOptions.ts';
import { follows } from './zxidOrder.ts';

export type { CommittedProposal } from './committedLog.ts';
export { SnapshotStreamLoader } from './snapshotStreamLoader.ts';
export type { ZKDatabaseOptions } from './zkDatabaseOptions.ts';

export interface LoadedDatabase {
  /**
   * The last loaded transaction, with which the server may vote; -1 for an empty disk that is not
   * trusted.
   */
  readonly zxid: Zxid;
  /** The snapshot file that was loaded; null if there was none. */
  readonly snapshot: string | null;
  readonly replayedCount: number;
}

/** The leader's side of SNAP: a point-in-time snapshot body, without file header or seals. */
export interface SnapshotStream {
  /** The zxid for the SNAP packet. */
  readonly zxid: Zxid;
  /**
   * Returns the next slice (at most a few milliseconds of work), or null once the stream has ended.
   */
  next(): Uint8Array | null;
  /** Releases the frozen view early. Does nothing if the stream has ended. */
  end(): void;
}

const NO_ZXID = asZxid(0n);
/**
 * Size limit for a znode in a SNAP, unless `jute.maxbuffer` allows more. The leader may hold znodes
 * that were written under a larger setting.
 */
const MAX_SNAP_NODE_BYTES = 64 * 1024 * 1024;
const SUCCESS: DiskResult<void> = { ok: true, value: undefined };

export class ZKDatabase {
  /** All roles of a server share its database, so they record their metrics here. */
  readonly metrics: ServerMetrics;
  readonly #context: LoaderContext;
  readonly #failed: (error: StorageError) => void;
  readonly #writer: TxnLogWriter;
  /** Serializes the operations that list, read and remove files, in call order. */
  readonly #exclusive = new ExclusiveTasks();
  readonly #purger: Purger;
  #state: DatabaseState;
  #initialized = false;
  /** Set after a storage failure. Blocks all writes until the next {@link load}. */
  #failure: DiskError | null = null;
  #lastAppendedZxid: Zxid = NO_ZXID;
  #lastDurableZxid: Zxid = NO_ZXID;
  #unflushedCount = 0;
  /** Size of the newest snapshot; 0 if there is none. */
  #snapshotSizeBytes = 0;
  #unloggedZxid: Zxid | undefined;
  #snapshotWriter: SnapshotWriter | null = null;
  #maySaveReplay = false;

  /** `failed` is called once, when a write to the disk fails: the server must stop. */
  constructor(
    world: Pick<World, 'clock' | 'disk' | 'probe' | 'switches'>,
    options: ZKDatabaseOptions,
    failed: (error: StorageError) => void,
    metrics = new ServerMetrics(),
  ) {
    this.metrics = metrics;
    const { clock, disk, probe, switches } = world;
    const treeOptions = {
      switches,
      digestEnabled: options.digestEnabled,
      extendedTypesEnabled: options.extendedTypesEnabled,
      emulate353TTLNodes: options.emulate353TTLNodes,
      ttlNodeChanged: (change: 'created' | 'deleted'): void => {
        metrics.counters[`ttl_node_${change}_count`] += 1;
      },
      digestMismatched: (mismatch: { zxid: Zxid; expected: bigint; actual: bigint }): void => {
        metrics.counters.digest_mismatches_count += 1;
        if (probe.watches('storage')) {
          probe.emit({ topic: 'storage', type: 'digestMismatch', ...mismatch });
        }
      },
    };
    const context = { clock, disk, probe, options, treeOptions };
    const keeper = disk.kept === undefined ? null : new HistoryKeeper(context, disk.kept);
    this.#context = { ...context, keeper };
    this.#failed = failed;
    this.#purger = new Purger(this.#context, this.#exclusive, {
      tree: () => this.tree,
      snapshotSizeBytes: () => this.#snapshotSizeBytes,
      hasFailed: () => this.#failure !== null,
      failOnError: (result) => this.#failOnError(result),
    });
    this.#writer = new TxnLogWriter(disk, (error) => this.#fail(error));
    this.#state = createDatabaseState(options, treeOptions);
  }

  /** Replaced by every {@link clear}, load, truncation and snapshot installation. */
  get tree(): DataTree {
    return this.#state.tree;
  }

  /** Session timeouts in milliseconds, updated by {@link processTxn}. */
  get sessionsWithTimeouts(): Map<SessionId, number> {
    return this.#state.sessions;
  }

  /** The transactions up to this zxid are in a snapshot, but in no log. */
  get unloggedZxid(): Zxid | undefined {
    return this.#unloggedZxid;
  }

  /** Whether the in-memory state has been loaded and not cleared since. */
  get initialized(): boolean {
    return this.#initialized;
  }

  /**
   * Replaces the in-memory state with the newest valid snapshot plus the log. If the disk is empty
   * and trusted, writes `snapshot.0`. If logs were loaded without a snapshot
   * (`snapshot.trust.empty`), writes a snapshot of the result.
   */
  load(done: StorageDone<LoadedDatabase>): void {
    this.#exclusive.runFor(done, (finish) => {
      this.clear();
      this.#failure = null;
      const startMs = this.#context.clock.now();
      loadDatabase(this.#context, (loaded) => {
        if (!loaded.ok) return finish(this.#failOnError(loaded));
        const refusal = findDisabledTTLs(loaded.value);
        if (refusal !== null) return finish(this.#failOnError(failure('incomplete', '', refusal)));
        this.#adopt(loaded.value);
        this.#unloggedZxid = findUnloggedSnapshot(loaded.value.directory)?.zxid;
        this.#reportLoaded(loaded.value, startMs);
        const answer: StorageResult<LoadedDatabase> = { ok: true, value: summaryOf(loaded.value) };
        const { lacksSnapshot, isClean, replayedCount } = loaded.value;
        // A clean replay ends beyond the newest snapshot, so none is overwritten. Any other may have left a wrong tree.
        this.#maySaveReplay = !lacksSnapshot && isClean && replayedCount > 0;
        if (!lacksSnapshot) return finish(answer);
        this.#writeFirstSnapshot((written) => finish(written.ok ? answer : written));
      });
    });
  }

  /**
   * Takes a snapshot if the last load replayed transactions and found no damage. The log has the
   * same data, so a full disk is only a warning. Call it before anything is logged.
   */
  saveReplay(done: StorageDone<void>): void {
    if (this.#failure !== null) return done({ ok: false, error: this.#failure });
    if (!this.#maySaveReplay) return done(SUCCESS);
    this.#writeSnapshot((written) => {
      if (!written.ok && written.error.kind !== 'full') return done(this.#failOnError(written));
      const { probe } = this.#context;
      if (!written.ok && probe.watches('peer')) {
        const message = `Starting without a new snapshot, which could not be written: ${written.error.message}`;
        probe.emit({ topic: 'peer', type: 'warning', message });
      }
      done(SUCCESS);
    });
  }

  /** Call when clients may see this history, or a quorum may depend on it. */
  markServed(): void {
    this.#context.keeper?.served();
  }

  /** Clears the in-memory state without touching the disk. */
  clear(): void {
    this.abandonSnapshot();
    this.#initialized = false;
    this.#state = createDatabaseState(this.#context.options, this.#context.treeOptions);
    this.#writer.roll();
  }

  #adopt(loaded: LoadedState): void {
    this.#snapshotSizeBytes = loaded.snapshot?.sizeBytes ?? 0;
    this.#setState(loaded, loaded.zxid);
  }

  #setState(state: DatabaseState, zxid: Zxid): void {
    this.#state = state;
    this.#initialized = true;
    this.#writer.roll();
    this.#unflushedCount = 0;
    this.#lastAppendedZxid = zxid;
    this.#lastDurableZxid = zxid;
  }

  #reportLoaded(loaded: LoadedState, startMs: number): void {
    const { clock, probe } = this.#context;
    const tookMs = clock.now() - startMs;
    this.metrics.summaries.dbinittime.add(tookMs);
    this.metrics.summaries.startup_txns_loaded.add(loaded.replayedCount);
    if (!probe.watches('storage')) return;
    const nodeCount = this.tree.nodeCount;
    probe.emit({ topic: 'storage', type: 'loaded', ...summaryOf(loaded), nodeCount, tookMs });
  }

  /** Logs without a snapshot fail to load, so one must exist before anything is logged. */
  #writeFirstSnapshot(done: StorageDone<void>): void {
    this.takeSnapshot((taken) => {
      if (!taken.ok) return done(taken);
      this.#context.disk.remove(INITIALIZE_FILE, (removed) => done(this.#failOnError(removed)));
    });
  }

  /**
   * The last zxid that would survive a crash, in a flushed log record or a snapshot. This is the
   * only zxid a server may use to vote and sync.
   */
  get lastDurableZxid(): Zxid {
    return this.#lastDurableZxid;
  }

  /** The last zxid appended (flushed or not) or loaded. The next append must follow it. */
  get lastAppendedZxid(): Zxid {
    return this.#lastAppendedZxid;
  }

  /** Whether this transaction is the next one to log. */
  isNext(zxid: Zxid): boolean {
    return follows(this.#lastAppendedZxid, zxid, this.#context.options.initialZxidCounter);
  }

  /**
   * Adds the transaction's bytes to the log unchanged. They are durable after the next {@link
   * flush}. It must be the next transaction ({@link isNext}). After a failure nothing is written,
   * and the flush reports the error.
   */
  append(entryBytes: Uint8Array, zxid: Zxid): void {
    if (this.#failure !== null) return;
    if (!this.isNext(zxid)) {
      assert(false, `${zxidToString(zxid)} logged after ${zxidToString(this.#lastAppendedZxid)}`);
    }
    const sizeBytes = this.#writer.append(entryBytes, zxid);
    this.#lastAppendedZxid = zxid;
    this.#unflushedCount++;
    this.#purger.logged(sizeBytes);
    const { probe } = this.#context;
    if (probe.watches('txn')) {
      probe.emit({ topic: 'txn', type: 'appended', zxid, sizeBytes });
    }
  }

  /** Completes once all earlier appends are durable. */
  flush(done: DiskCallback<void>): void {
    const { clock, disk } = this.#context;
    const failed = this.#failure;
    if (failed !== null) {
      clock.soon(() => done({ ok: false, error: failed }));
      return;
    }
    const zxid = this.#lastAppendedZxid;
    const groupCount = this.#unflushedCount;
    const startMs = clock.now();
    this.#unflushedCount = 0;
    this.#writer.prepareFlush();
    disk.flush((result) => {
      if (result.ok) this.#flushed(zxid, groupCount, startMs);
      else this.#fail(result.error);
      done(result);
    });
  }

  #flushed(zxid: Zxid, groupCount: number, startMs: number): void {
    if (zxid > this.#lastDurableZxid) this.#lastDurableZxid = zxid;
    const { clock, probe } = this.#context;
    if (groupCount > 0 && probe.watches('txn')) {
      const tookMs = clock.now() - startMs;
      probe.emit({ topic: 'txn', type: 'flushed', zxid, groupCount, tookMs });
    }
  }

  /** Makes the next append start a new file. */
  rollLog(): void {
    this.#writer.roll();
    this.#purger.rolled();
  }

  /**
   * Applies a committed transaction to the tree and the sessions. Throws `JuteError` for a multi
   * with a malformed sub-transaction.
   */
  processTxn(header: TxnHeader, txn: Txn | null, digest: TxnDigest | null): ProcessTxnResult {
    assert(txn !== null, 'the transaction has no body');
    const result = applyTxn(this.#state, header, txn, digest);
    const { probe } = this.#context;
    if (probe.watches('txn')) {
      const { zxid, clientId: sessionId } = header;
      const { path } = result;
      probe.emit({ topic: 'txn', type: 'applied', zxid, sessionId, txnType: txn.type, path });
    }
    return result;
  }

  /** A copy of the list of the last applied transactions, oldest first and without gaps. */
  get committedLog(): readonly CommittedProposal[] {
    return this.#state.committedLog.entries();
  }

  /** The oldest zxid in the committed log; 0 if it is empty. */
  get minCommittedLog(): Zxid {
    return this.#state.committedLog.min;
  }

  get maxCommittedLog(): Zxid {
    return this.#state.committedLog.max;
  }

  /** Adds a transaction that was just applied. It must follow the last one. */
  addCommittedProposal(zxid: Zxid, bytes: Uint8Array): void {
    this.#state.committedLog.add(zxid, bytes);
  }

  /**
   * Largest DIFF from the log on disk: `snapshotSizeFactor` times the size of the newest snapshot.
   * 0 for no limit; negative: no DIFF from the log.
   */
  get txnLogSizeLimitBytes(): number {
    const { snapshotSizeFactor } = this.#context.options;
    return snapshotSizeFactor < 0 ? -1 : Math.floor(this.#snapshotSizeBytes * snapshotSizeFactor);
  }

  /**
   * Reads applied transactions from the log files, oldest first, starting at or before `startZxid`.
   * If that is not possible, reports why: for example, the log starts later or exceeds
   * `sizeLimitBytes` (0: no limit; negative: always too large).
   */
  proposalsFromTxnLog(
    startZxid: Zxid,
    sizeLimitBytes: number,
    done: StorageDone<LoggedHistory>,
  ): void {
    this.#exclusive.runFor(done, (finish) => {
      const lastApplied = this.tree.lastProcessedZxid;
      this.flush((flushed) => {
        if (!flushed.ok) return finish(flushed);
        readProposals(this.#context, startZxid, lastApplied, sizeLimitBytes, (result) => {
          if (result.ok || (isDiskErrorKind(result.error.kind) && result.error.kind !== 'missing'))
            return finish(this.#failOnError(result));
          // An old log may be damaged, or a clean-up job has just removed it. The learner can be sent a snapshot instead.
          if (result.error.kind !== 'missing') this.#emitFailed(result.error);
          finish({ ok: true, value: { kind: 'damaged' } });
        });
      });
    });
  }

  /** Opens a point-in-time view of the database for a SNAP. */
  beginSnapshotStream(): SnapshotStream {
    return new FrozenDatabase(this.tree, this.sessionsWithTimeouts);
  }

  /**
   * TRUNC: truncates the log and snapshots to `zxid` and reloads. Fails with `cannotTruncate`,
   * changing nothing, if the state at exactly that zxid cannot be reconstructed.
   */
  truncateLog(zxid: Zxid, done: StorageDone<LoadedDatabase>): void {
    this.#exclusive.runFor(done, (finish) => {
      this.abandonSnapshot();
      this.flush((flushed) => {
        if (!flushed.ok) return finish(flushed);
        const last = this.#lastDurableZxid;
        truncateDatabase(this.#context, { last, zxid }, (truncated) => {
          if (!truncated.ok) return finish(this.#failOnError(truncated));
          this.#adopt(truncated.value);
          this.tree.lastProcessedZxid = zxid;
          finish({ ok: true, value: summaryOf(truncated.value) });
        });
      });
    });
  }

  /**
   * SNAP: returns a loader for the bytes after the packet. The database is unchanged until
   * {@link installSnapshot}.
   */
  beginSnapshotLoad(): SnapshotStreamLoader {
    const { options, treeOptions } = this.#context;
    const maxBytes = Math.max(MAX_SNAP_NODE_BYTES, maxFieldBytes(options.juteMaxBufferBytes));
    return new SnapshotStreamLoader(treeOptions, maxBytes, options.gzipSnapshots);
  }

  /**
   * Durably replaces the in-memory state and all logs and snapshots with the snapshot in `loader`,
   * as of `zxid`. A crash at any step leaves either the complete old history or the new one.
   */
  installSnapshot(loader: SnapshotStreamLoader, zxid: Zxid, done: StorageDone<void>): void {
    this.#exclusive.runFor(done, (finish) => {
      this.abandonSnapshot();
      // Write out buffered records first, so that they are removed with the old history rather than
      // written after it.
      this.#writer.roll();
      const received = loader.finish(zxid);
      const leaderHas = (own: Zxid): boolean => isInLeaderTree(own, this.tree, received.tree, zxid);
      const change = { from: this.#lastAppendedZxid, to: zxid, leaderHas };
      installSnapshot(this.#context, change, received, (installed) => {
        if (!installed.ok) return finish(this.#failOnError(installed));
        this.#context.keeper?.snapshotReceived();
        const { options, treeOptions } = this.#context;
        this.#snapshotSizeBytes = received.sizeBytes;
        this.#unloggedZxid = zxid;
        this.#setState(createDatabaseState(options, treeOptions, received), zxid);
        this.#emitInstalled(received, zxid, installed.value);
        this.#purger.noteCompression();
        this.#purger.makeRoom(() => finish(SUCCESS));
      });
    });
  }

  #emitInstalled(received: WrittenSnapshot, zxid: Zxid, superseded: readonly string[]): void {
    const { probe } = this.#context;
    if (!probe.watches('storage')) return;
    const { file, sizeBytes } = received;
    probe.emit({ topic: 'storage', type: 'snapshotInstalled', file, zxid, sizeBytes, superseded });
  }

  get snapshotInProgress(): boolean {
    return this.#snapshotWriter !== null;
  }

  /**
   * Writes the current state to `snapshot.<last zxid>` in the background. Only one snapshot may run
   * at a time ({@link snapshotInProgress}). The result is null if it is cancelled by
   * {@link abandonSnapshot}, a truncation, a SNAP or a load.
   */
  takeSnapshot(done: StorageDone<WrittenSnapshot | null>): void {
    this.#writeSnapshot((written) => done(this.#failOnError(written)));
  }

  #writeSnapshot(done: StorageDone<WrittenSnapshot | null>): void {
    assert(this.#snapshotWriter === null, 'a snapshot is already in progress');
    const { clock, disk, probe, options } = this.#context;
    const failed = this.#failure;
    if (failed !== null) {
      clock.soon(() => done({ ok: false, error: failed }));
      return;
    }
    const frozen = new FrozenDatabase(this.tree, this.sessionsWithTimeouts);
    const startMs = clock.now();
    const snapshotWriter = new SnapshotWriter(
      disk,
      clock,
      frozen,
      options.gzipSnapshots,
      (written) => {
        if (this.#snapshotWriter === snapshotWriter) this.#snapshotWriter = null;
        if (written.ok && written.value !== null) {
          this.#snapshotTaken(written.value, frozen.zxid, startMs);
        }
        done(written);
      },
    );
    this.#snapshotWriter = snapshotWriter;
    if (probe.watches('storage')) {
      const { file } = snapshotWriter;
      probe.emit({ topic: 'storage', type: 'snapshotStarted', file, zxid: frozen.zxid });
    }
  }

  /** Has no effect once the file is being written; the next disk operation will see that file. */
  abandonSnapshot(): void {
    if (this.#snapshotWriter?.abandon() === true) this.#snapshotWriter = null;
  }

  #snapshotTaken(written: WrittenSnapshot, zxid: Zxid, startMs: number): void {
    this.#snapshotSizeBytes = written.sizeBytes;
    this.#purger.noteCompression();
    this.#purger.keepRoom();
    if (zxid > this.#lastDurableZxid) this.#lastDurableZxid = zxid;
    const { clock, probe } = this.#context;
    const tookMs = clock.now() - startMs;
    this.metrics.summaries.snapshottime.add(tookMs);
    if (!probe.watches('storage')) return;
    probe.emit({ topic: 'storage', type: 'snapshotTaken', ...written, zxid, tookMs });
  }

  /** See {@link Purger.purge}. */
  purge(retainCount: number, done: StorageDone<readonly string[]>): void {
    this.#purger.purge(retainCount, done);
  }

  #failOnError<T>(result: StorageResult<T>): StorageResult<T> {
    if (!result.ok && result.error.kind !== 'cannotTruncate') this.#fail(result.error);
    return result;
  }

  #fail(error: StorageError): void {
    if (this.#failure !== null) return;
    this.#emitFailed(error);
    this.#failure = { ...error, kind: isDiskErrorKind(error.kind) ? error.kind : 'failed' };
    this.#failed(error);
  }

  #emitFailed({ kind, file, message }: StorageError): void {
    const { probe } = this.#context;
    if (kind === 'cannotTruncate' || !probe.watches('storage')) return;
    probe.emit({ topic: 'storage', type: 'failed', kind, file, message });
  }
}

function summaryOf(loaded: LoadedState): LoadedDatabase {
  const { zxid, snapshot, replayedCount } = loaded;
  return { zxid, snapshot: snapshot?.name ?? null, replayedCount };
}
