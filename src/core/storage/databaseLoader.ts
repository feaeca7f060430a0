/**
 * Loads the database from the newest valid snapshot and the log after it
 * (`FileTxnSnapLog.restore`). A corrupt or incomplete history is an error, because the server would
 * otherwise start without transactions that it has acknowledged.
 */

import type { Disk } from '../ports/disk.ts';
import {
  zxid as asZxid,
  counterOf,
  epochOf,
  SUSPECT_ZXID,
  zxidToString,
  type Zxid,
} from '../wire/ids.ts';
import { JuteError } from '../wire/jute.ts';
import { OpCode } from '../wire/opCodes.ts';
import { decodeTxn } from '../wire/txns.ts';
import {
  INITIALIZE_FILE,
  logsFrom,
  readDirectory,
  type DataDirectory,
  type DataFile,
} from './dataDirectory.ts';
import { applyTxn, createDatabaseState, type DatabaseState } from './databaseState.ts';
import { inSequence } from './diskSteps.ts';
import type { HistoryKeeper } from './historyKeeper.ts';
import { finishInstallation } from './snapshotInstallation.ts';
import { loadSnapshot, type LoadedSnapshot } from './snapshotReader.ts';
import type { StorageContext } from './storageContext.ts';
import {
  failure,
  type StorageDone,
  type StorageError,
  type StorageResult,
} from './storageError.ts';
import { describeRecord, type LogRecord } from './txnLogFormat.ts';
import { readTxnLogs, type LogScan, type TornLog } from './txnLogReader.ts';
import type { ZKDatabaseOptions } from './zkDatabaseOptions.ts';
import { follows } from './zxidOrder.ts';

const MAX_SNAPSHOTS_TRIED_COUNT = 100;
const NO_ZXID = asZxid(0n);

export interface LoaderContext extends StorageContext {
  /** Null if the disk keeps no old histories. */
  readonly keeper: HistoryKeeper | null;
}

/** A database loaded from disk, with the file details that truncation needs. */
export interface LoadedState extends DatabaseState {
  /** The last loaded transaction; -1 for an empty disk that is not trusted. */
  readonly zxid: Zxid;
  readonly snapshot: DataFile | null;
  readonly replayedCount: number;
  /** No snapshot exists on disk, so one must be written before anything more is logged. */
  readonly lacksSnapshot: boolean;
  /** No snapshot was unreadable, no log was torn, and all digests matched. */
  readonly isClean: boolean;
  readonly directory: DataDirectory;
  /** The first transaction beyond the limit; null if there is none. */
  readonly beyond: { readonly file: DataFile; readonly record: LogRecord } | null;
}

/** Loads the full history. Durably truncates any torn log tails before it completes. */
export function loadDatabase(context: LoaderContext, done: StorageDone<LoadedState>): void {
  const load: StorageDone<void> = (ready) =>
    ready.ok ? new DatabaseLoader(context, null, done).begin() : done(ready);
  finishInstallation(context, (finished) => {
    if (finished.ok && context.keeper !== null) context.keeper.recover(load);
    else load(finished);
  });
}

/** Loads the history up to and including `limit`. Changes nothing on disk. */
export function loadDatabaseUpTo(
  context: LoaderContext,
  limit: Zxid,
  done: StorageDone<LoadedState>,
): void {
  new DatabaseLoader(context, limit, done).begin();
}

class DatabaseLoader {
  readonly #context: LoaderContext;
  readonly #limit: Zxid | null;
  readonly #done: StorageDone<LoadedState>;
  readonly #rejected: StorageError[] = [];
  /** The zxid of the newest unreadable snapshot, or -1. */
  #rejectedZxid = asZxid(-1n);

  constructor(context: LoaderContext, limit: Zxid | null, done: StorageDone<LoadedState>) {
    this.#context = context;
    this.#limit = limit;
    this.#done = done;
  }

  begin(): void {
    this.#context.disk.list((listed) => {
      if (!listed.ok) return this.#done(listed);
      const directory = readDirectory(listed.value);
      const candidates = directory.snapshots.filter(({ zxid }) => this.#isWithinLimit(zxid));
      const load = (): void =>
        this.#trySnapshot(directory, candidates.slice(0, MAX_SNAPSHOTS_TRIED_COUNT));
      // A leftover would let this server vote after it has lost its data.
      const isLeftover = directory.hasInitializeFile && directory.snapshots.length > 0;
      if (!isLeftover || this.#limit !== null) return load();
      this.#context.disk.remove(INITIALIZE_FILE, (removed) =>
        removed.ok ? load() : this.#done(removed),
      );
    });
  }

  #isWithinLimit(zxid: Zxid): boolean {
    return this.#limit === null || zxid <= this.#limit;
  }

  #trySnapshot(directory: DataDirectory, candidates: readonly DataFile[]): void {
    const { disk, treeOptions } = this.#context;
    const [file, ...older] = candidates;
    if (file === undefined) return this.#withoutSnapshot(directory);
    loadSnapshot(disk, file, treeOptions, (loaded) => {
      if (loaded.ok) return this.#replay(directory, file, loaded.value);
      if (loaded.error.kind !== 'corrupt') return this.#done(loaded);
      this.#reject(file, loaded.error);
      this.#trySnapshot(directory, older);
    });
  }

  #reject(file: DataFile, error: StorageError): void {
    const { probe } = this.#context;
    this.#rejected.push(error);
    if (file.zxid > this.#rejectedZxid) this.#rejectedZxid = file.zxid;
    if (probe.watches('storage')) {
      const { message } = error;
      probe.emit({ topic: 'storage', type: 'snapshotRejected', file: file.name, reason: message });
    }
  }

  #withoutSnapshot(directory: DataDirectory): void {
    const { options } = this.#context;
    const fresh = directory.logs.length === 0;
    if (this.#rejected.length > 0) {
      const areEmpty = directory.snapshots.every(({ sizeBytes }) => sizeBytes === 0);
      if (!areEmpty || this.#limit !== null) return this.#failWithoutSnapshot('');
      if (options.snapshotTrustEmpty) return this.#replay(directory, null, null);
      return this.#failWithoutSnapshot(
        ' If the logs hold the whole history, snapshot.trust.empty=true loads them.',
      );
    }
    if (this.#limit !== null && directory.snapshots.length > 0) {
      // Snapshots exist, so the logs may not start at the beginning: ignore `snapshotTrustEmpty`.
      return this.#fail(`no snapshot at or before ${zxidToString(this.#limit)}.`);
    }
    if (!fresh && !options.snapshotTrustEmpty) {
      return this.#fail(
        `there are logs (${directory.logs[0]?.name} and later) but no snapshot, so earlier data is lost. ` +
          'Restore a snapshot from a copy; only when upgrading from ZooKeeper 3.4, set snapshot.trust.empty=true.',
      );
    }
    if (!fresh) return this.#replay(directory, null, null);
    const state = createDatabaseState(options, this.#context.treeOptions);
    const trusted = options.dbAutocreate || directory.hasInitializeFile;
    const zxid = trusted ? NO_ZXID : SUSPECT_ZXID;
    state.tree.lastProcessedZxid = zxid;
    const found = {
      zxid,
      snapshot: null,
      replayedCount: 0,
      directory,
      beyond: null,
      isClean: true,
    };
    this.#done({ ok: true, value: { ...state, ...found, lacksSnapshot: trusted } });
  }

  #failWithoutSnapshot(note: string): void {
    const reasons = this.#rejected.map(({ message }) => message).join('; ');
    this.#fail(
      `no readable snapshot: ${reasons}.${note} Restore one from a copy, or replace this server with a new one.`,
    );
  }

  #replay(
    directory: DataDirectory,
    snapshot: DataFile | null,
    loaded: LoadedSnapshot | null,
  ): void {
    const { disk, clock, options, treeOptions } = this.#context;
    const state = createDatabaseState(options, treeOptions, loaded ?? undefined);
    const replay = new Replay(state, options, snapshot?.zxid ?? NO_ZXID, this.#limit);
    const files = logsFrom(directory.logs, snapshot?.zxid ?? NO_ZXID);
    const lost =
      snapshot === null && this.#rejected.length > 0 ? new LostSnapshots(directory) : null;
    readTxnLogs(
      disk,
      clock,
      files,
      (record, file) => {
        lost?.replayed(record.zxid);
        return replay.visit(record, file);
      },
      (scan) => {
        if (!scan.ok) return this.#done(scan);
        state.tree.finishReplay();
        if (lost !== null && (!lost.areCovered || state.tree.digestMismatchCount > 0))
          return this.#failWithoutSnapshot(' The logs do not hold the whole history.');
        const { lastZxid: zxid, replayedCount, beyond } = replay;
        const isClean =
          this.#rejected.length + scan.value.torn.length + state.tree.digestMismatchCount === 0;
        const found = { zxid, snapshot, replayedCount, directory, beyond, isClean };
        this.#check({ ...state, ...found, lacksSnapshot: snapshot === null }, scan.value);
      },
    );
  }

  #check(state: LoadedState, scan: LogScan): void {
    if (state.zxid < this.#rejectedZxid) {
      const reasons = this.#rejected.map(({ message }) => message).join('; ');
      return this.#fail(
        `the history ends at ${zxidToString(state.zxid)}, but there was a snapshot up to ` +
          `${zxidToString(this.#rejectedZxid)}: ${reasons}. Restore it from a copy, or replace this server with a new one.`,
      );
    }
    if (this.#limit !== null) return this.#done({ ok: true, value: state });
    this.#cutTails(scan.torn, () => this.#done({ ok: true, value: state }));
  }

  #cutTails(torn: readonly TornLog[], next: () => void): void {
    const { disk, probe } = this.#context;
    const steps = torn.map(({ file, keptBytes }) => truncateLogStep(disk, file, keptBytes));
    inSequence(steps, (result) => {
      if (!result.ok) return this.#done(result);
      if (probe.watches('storage')) {
        for (const { file, keptBytes, reason } of torn) {
          const cut = { file: file.name, sizeBytes: keptBytes, reason };
          probe.emit({ topic: 'storage', type: 'tailCut', ...cut });
        }
      }
      next();
    });
  }

  #fail(message: string): void {
    this.#done(failure(this.#limit === null ? 'incomplete' : 'cannotTruncate', '', message));
  }
}

/** Truncates a log. An emptied log is removed instead, because a new log may reuse its name. */
export const truncateLogStep =
  (disk: Disk, file: DataFile, keptBytes: number) =>
  (done: Parameters<Disk['remove']>[1]): void =>
    keptBytes === 0 ? disk.remove(file.name, done) : disk.truncate(file.name, keptBytes, done);

function isErrorTxn({ payload }: LogRecord): boolean {
  try {
    return decodeTxn(payload).txn.type === OpCode.error;
  } catch (error) {
    if (error instanceof JuteError) return false;
    throw error;
  }
}

/** Checks that the logs hold everything that was in snapshots which are now empty files. */
class LostSnapshots {
  readonly #startsAtBeginning: boolean;
  /** The snapshots' last transactions. A counter of 0 marks the start of an epoch, which is in no log. */
  readonly #missing: Set<Zxid>;

  constructor({ snapshots, logs }: DataDirectory) {
    const first = logs[0]?.zxid ?? asZxid(1n);
    // The first write may come in any epoch, but a purge would have removed `snapshot.0`.
    const isUnpurged = epochOf(first) <= 1n || snapshots.some(({ zxid }) => zxid === NO_ZXID);
    this.#startsAtBeginning = follows(NO_ZXID, first) && isUnpurged;
    this.#missing = new Set(snapshots.map(({ zxid }) => zxid).filter((at) => counterOf(at) > 0n));
  }

  replayed(zxid: Zxid): void {
    this.#missing.delete(zxid);
  }

  get areCovered(): boolean {
    return this.#startsAtBeginning && this.#missing.size === 0;
  }
}

/** Replays the log on top of a snapshot, checking that there are no gaps. */
class Replay {
  readonly #state: DatabaseState;
  readonly #options: ZKDatabaseOptions;
  readonly #base: Zxid;
  readonly #limit: Zxid | null;
  lastZxid: Zxid;
  replayedCount = 0;
  beyond: LoadedState['beyond'] = null;

  constructor(state: DatabaseState, options: ZKDatabaseOptions, base: Zxid, limit: Zxid | null) {
    this.#state = state;
    this.#options = options;
    this.#base = base;
    this.#limit = limit;
    this.lastZxid = base;
  }

  visit(record: LogRecord, file: DataFile): StorageResult<'continue' | 'stop'> {
    if (record.zxid <= this.#base) return { ok: true, value: 'continue' };
    if (this.#limit !== null && record.zxid > this.#limit) {
      this.beyond = { file, record };
      return { ok: true, value: 'stop' };
    }
    // ZooKeeper 3.9 logs the error for a request that it cannot decode under the previous zxid.
    if (record.zxid === this.lastZxid && isErrorTxn(record)) return { ok: true, value: 'continue' };
    const isNext =
      follows(this.lastZxid, record.zxid, this.#options.initialZxidCounter) ||
      // With no snapshot to check against, trust that the logs are complete.
      (this.#options.snapshotTrustEmpty && this.lastZxid === NO_ZXID);
    if (!isNext) return this.#gapError(record, file);
    return this.#apply(record, file);
  }

  #gapError(record: LogRecord, file: DataFile): StorageResult<never> {
    return failure(
      'incomplete',
      file.name,
      `${describeRecord(file.name, record)} cannot follow ${zxidToString(this.lastZxid)}: ` +
        'the transactions in between are missing. Restore the missing log from a copy, or replace this server with a new one.',
    );
  }

  #apply(record: LogRecord, file: DataFile): StorageResult<'continue'> {
    // Copy the payload: the tree and the committed log may retain it, and a view would keep the
    // entire read block in memory.
    const bytes = record.payload.slice();
    try {
      const { header, txn, digest } = decodeTxn(bytes);
      applyTxn(this.#state, header, txn, digest);
    } catch (error) {
      if (!(error instanceof JuteError)) throw error;
      const message = `${describeRecord(file.name, record)} cannot be decoded: ${error.message}.`;
      return failure('corrupt', file.name, message);
    }
    this.#state.committedLog.add(record.zxid, bytes);
    this.lastZxid = record.zxid;
    this.replayedCount++;
    return { ok: true, value: 'continue' };
  }
}

/**
 * Whether a database loaded up to `limit` is the ensemble's state at exactly that zxid. A limit of
 * (e,0) stands for the initial history of epoch e: everything before (e,1).
 */
export function isStateAtZxid(state: LoadedState, limit: Zxid): boolean {
  if (state.zxid === limit) return true;
  const next = state.beyond?.record.zxid;
  return counterOf(limit) === 0n && next !== undefined && epochOf(next) === epochOf(limit);
}
