/**
 * Reconstructs each server's transaction log at one moment, from events and reports. Pure.
 *
 * Per-write events may be missing, so the model does not count them. It relies on two properties of
 * Zab. First, an epoch's counter has no gaps. Second, a log that has a transaction of epoch 3
 * starts with the history that epoch 3's leader had when it was elected. So one zxid determines the
 * whole log.
 *
 * A room's servers report where each epoch started (`epochStarts.ts`). For older recordings and
 * text logs, that is inferred from the recorded elections.
 */

import type { ProbeRecord, SeatView } from '../../../core/ports/probe.ts';
import type { LogEnd } from '../../../core/ports/serverStatus.ts';
import { type Epoch, epochOf, type Zxid, zxid } from '../../../core/wire/ids.ts';
import type { RoomReports } from '../servers/ensemblePicture.ts';
import { readDeparture } from '../timeline/departures.ts';
import { originOf } from '../../recording/past/witness.ts';
import { EpochStarts } from './epochStarts.ts';
import { FateTracker } from './fateTracker.ts';
import {
  findRun,
  firstOfEpoch,
  isTxnZxid,
  lastZxid,
  maxZxid,
  NO_ZXID,
  type Runs,
  sliceRuns,
  subtractRuns,
} from './logRuns.ts';
import type { FateEvidence } from './writeFate.ts';

/**
 * Maximum number of runs of consecutive zxids per log. Older runs are forgotten, and the log then
 * counts as incomplete.
 */
export const MAX_RUN_COUNT = 32;
const MAX_HISTORY_COUNT = 8;

interface History {
  /** The transactions on disk, in the log or in a snapshot. */
  readonly runs: Runs;
  /** False if there may be unknown transactions before the first run. */
  readonly isComplete: boolean;
}

export interface ServerLog extends History, LogEnd {
  /**
   * Transactions up to this zxid were on the server's disk before this page knew of them, so the page may have missed
   * their commits.
   */
  readonly earlier: Zxid;
  /** The server knows that everything up to here is committed. */
  readonly committed: Zxid;
  /** Everything up to here arrived in a snapshot (SNAP) and is in no log file. */
  readonly snapshot: Zxid;
  /** The transactions that the server lost most recently, by TRUNC, SNAP or a disk failure. */
  readonly removed: Runs;
  /** The newest transaction in any log at the time when the server lost `removed`. */
  readonly removedAfter?: Zxid | undefined;
  readonly isServing: boolean;
}

const UNKNOWN_LOG: ServerLog = {
  runs: [],
  isComplete: false,
  hasUpTo: NO_ZXID,
  lacksAfter: null,
  earlier: NO_ZXID,
  committed: NO_ZXID,
  snapshot: NO_ZXID,
  removed: [],
  isServing: false,
};

export class TxnLogs {
  #logs = new Map<number, ServerLog>();
  /** The history with which each recent epoch started. */
  #histories = new Map<Epoch, History & { readonly sinceMs: number }>();

  readonly #starts: EpochStarts;
  #fates = new FateTracker();
  /**
   * Whether the page has joined its room. For the time before joining, a page receives the elections but not the
   * writes.
   */
  #hasJoined = false;
  /**
   * The servers whose own events reach this tab, and show when they serve. Not all do: an observer
   * gets reports from other observers, but no events.
   */
  #withEvents = new Set<number>();
  /** When each server's own event last said that it had stopped serving, by its clock. */
  #stoppedMs = new Map<number, number>();
  /**
   * The server whose tab recorded the last `seat` event, if that event was inherited. See `Origin`.
   */
  #witness: number | undefined;

  constructor(starts = new EpochStarts()) {
    this.#starts = starts;
  }

  /** By server id. Servers of which nothing is known are missing. */
  get logs(): ReadonlyMap<number, ServerLog> {
    // Outside a room there are no reports, so each log ends where its events end.
    return new Map(
      [...this.#logs].map(([server, log]) => [
        server,
        this.#starts.hasReports ? this.#complete(log) : endHere(log),
      ]),
    );
  }

  /** The evidence that `findFate` needs. */
  get evidence(): FateEvidence {
    return this.#fates.toEvidence([...this.logs.values()], this.#starts);
  }

  copy(): TxnLogs {
    const copy = new TxnLogs(this.#starts);
    copy.#logs = new Map(this.#logs);
    copy.#histories = new Map(this.#histories);
    copy.#fates = this.#fates.copy();
    copy.#hasJoined = this.#hasJoined;
    copy.#withEvents = new Set(this.#withEvents);
    copy.#stoppedMs = new Map(this.#stoppedMs);
    copy.#witness = this.#witness;
    return copy;
  }

  read(record: ProbeRecord): void {
    const { sid, event, timeMs } = record;
    const server = Number(sid);
    const log = this.#logs.get(server) ?? UNKNOWN_LOG;
    const set = (next: ServerLog): void => this.#set(server, next, event.type === 'flushed');
    this.#fates.read(record);
    switch (event.type) {
      case 'flushed':
        return set(endHere(this.#extend(log, event.zxid, timeMs)));
      case 'committed':
      case 'applied':
        return log.isServing ? set(commit(log, event.zxid)) : undefined;
      case 'roundStarted':
        // A server first votes for itself, with the last transaction on its disk.
        return set(
          event.vote.leader === sid ? endHere(this.#extend(log, event.vote.zxid, timeMs)) : log,
        );
      case 'syncChosen':
        if (log.isServing && this.#starts.hasReports) {
          // Until its first write, a leader reports a zxid such as 0x200000000. That marks the
          // start of its epoch, and is not a transaction on its disk.
          const known = isTxnZxid(event.leaderZxid)
            ? this.#extend(log, event.leaderZxid, timeMs)
            : log;
          return set(commit(known, event.leaderZxid));
        }
        // A leader's vote normally shows where its log ends. A leader that took over without an
        // election has cast no vote, so use this event's zxid.
        if (log.isServing || !isTxnZxid(event.leaderZxid)) return;
        return set(this.#extend(log, event.leaderZxid, timeMs));
      case 'loaded': {
        const loaded = this.#reload(log, event.zxid, timeMs);
        // If the loaded log is longer than this page knew, mark it as `earlier`. The page cannot
        // tell whether the transactions that it missed were committed.
        const grewUnseen = this.#starts.hasReports && loaded.hasUpTo > log.hasUpTo;
        return set(grewUnseen ? { ...loaded, earlier: loaded.hasUpTo } : loaded);
      }
      case 'truncated':
        return set(this.#reload(log, event.zxid, timeMs));
      case 'snapshotInstalled':
        return set(this.#install(log, event.zxid, timeMs));
      case 'established':
        this.#rememberHistory(event.epoch, log, timeMs);
        return set(serve(log, lastZxid(log.runs)));
      case 'upToDate':
        return set(serve(this.#extend(log, event.loggedZxid ?? event.zxid, timeMs), event.zxid));
      case 'serving':
        this.#withEvents.add(server);
        if (!event.serving) this.#stoppedMs.set(server, timeMs);
        // A standalone server has no election, and everything on its disk counts as committed.
        if (!event.serving) return set(stop(commit(log, event.zxid ?? NO_ZXID)));
        return log.isServing ? undefined : set(serve(log, lastZxid(log.runs)));
      case 'stopped':
        return this.#update(server, stop);
      case 'presence': {
        if (!readDeparture(event)) return;
        const { peer, loggedZxid } = event;
        return this.#update(Number(peer), (old) =>
          stop(loggedZxid === undefined ? old : this.#extend(old, loggedZxid, timeMs)),
        );
      }
      case 'deed':
        if (event.parsed?.verb !== 'wipe') return;
        for (const wiped of event.parsed.servers) {
          this.#update(wiped, (old) => this.#reload(stop(old), NO_ZXID, timeMs));
        }
        return;
      case 'seat':
        // Inherited events were recorded by another tab. When the recording tab changes, forget
        // which servers send events, because the new tab may not hear the same servers.
        if (originOf(record)?.witness !== this.#witness) this.#withEvents.clear();
        this.#witness = originOf(record)?.witness;
        return this.#readSeat(Number(event.peer), event.seat, timeMs);
      default:
        return;
    }
  }

  /** Corrects the newest logs by what the servers report now. Events may be ahead of a report, but not contradict it. */
  confirm({ seats, lastKnown }: RoomReports, nowMs: number): void {
    for (const [server, seat] of seats) {
      const { state, serving, loggedZxid, epoch } = seat;
      const known = this.#logs.get(server) ?? UNKNOWN_LOG;
      this.#fates.readSeat(seat);
      // A server reports zxid 0 while it loads its disk.
      if (state !== null && loggedZxid !== null && (serving || loggedZxid !== NO_ZXID)) {
        const isCut =
          serving && known.hasUpTo > loggedZxid && epochOf(known.hasUpTo) < (epoch ?? 0n);
        const log =
          isCut || loggedZxid < 0n
            ? this.#reload(this.#complete(known), isCut ? loggedZxid : NO_ZXID, nowMs)
            : this.#extend(known, loggedZxid, nowMs);
        const snapshot =
          seat.outline === undefined ? log.snapshot : (seat.outline.snapshotZxid ?? NO_ZXID);
        this.#setReported(server, { ...log, snapshot }, seat);
      }
      if (!serving || lastKnown.has(server)) this.#update(server, stop);
      if (lastKnown.has(server)) this.#readLogEnd(server, seat, nowMs);
      else if (seat.isLoading !== true) this.#update(server, endHere);
    }
  }

  /**
   * Updates the log of a server that this page does not hear. That server's last report or event may not show where its
   * log currently ends.
   */
  #readLogEnd(server: number, { logEnd = UNKNOWN_LOG, disk }: SeatView, timeMs: number): void {
    const { hasUpTo, lacksAfter } = logEnd;
    const known = this.#logs.get(server);
    if (known === undefined && (disk === 'none' || (hasUpTo === NO_ZXID && lacksAfter === null)))
      return;
    const log = known ?? UNKNOWN_LOG;
    if (lacksAfter === NO_ZXID) return this.#set(server, this.#reload(log, NO_ZXID, timeMs), true);
    const isOutdated = findRun(log.removed, hasUpTo) !== undefined;
    const next = this.#extend({ ...log, lacksAfter }, isOutdated ? NO_ZXID : hasUpTo, timeMs);
    const grewUnseen = next.hasUpTo > log.hasUpTo;
    this.#logs.set(server, grewUnseen ? { ...next, earlier: next.hasUpTo } : next);
  }

  /**
   * Stores a server's log. `isWitnessed` is true if this page would have seen the commits of the log's last
   * transactions.
   */
  #set(server: number, log: ServerLog, isWitnessed: boolean): void {
    const known = this.#logs.get(server) ?? UNKNOWN_LOG;
    const isFirstSight = known.hasUpTo === NO_ZXID && !known.isComplete && !isWitnessed;
    const next = isFirstSight ? { ...log, earlier: log.hasUpTo } : log;
    const growsUnseen = log.isServing && !this.#hasJoined;
    this.#logs.set(server, growsUnseen ? { ...next, lacksAfter: null } : next);
  }

  #setReported(server: number, log: ServerLog, seat: SeatView): void {
    const { serving, presence, outline } = seat;
    const isServing = serving && presence !== 'closed' && presence !== 'crashed';
    const committed = (isServing ? seat.zxid : outline?.committedZxid) ?? null;
    const next = committed === null ? log : (isServing ? serve : commit)(log, committed);
    this.#set(server, next, committed !== null);
  }

  /**
   * Fills in a log's earlier epochs by following the reported epoch starts back from its end. Where no start was
   * reported, keeps the runs known from events.
   */
  #complete(log: ServerLog): ServerLog {
    let epoch = epochOf(log.hasUpTo);
    const runsOf = (): Runs => log.runs.filter(({ first }) => epochOf(first) === epoch);
    let last = this.#starts.lastBefore(epoch);
    let runs = runsOf();
    // Whether the known runs of earlier epochs lead up to this epoch without a gap. That cannot be
    // assumed if the log has no run in this epoch: the server may have received a snapshot at the
    // epoch's start, with many transactions that this page never saw.
    let isConnected = runs.length > 0 || epoch <= 1n || this.#histories.has(epoch);
    for (;;) {
      last ??= isConnected
        ? log.runs.findLast(({ first }) => epochOf(first) < epoch)?.last
        : undefined;
      if (last === undefined) break;
      epoch = epochOf(last);
      const seen = runsOf().at(-1);
      isConnected = seen !== undefined;
      runs = [{ first: firstOfEpoch(last), last, writtenMs: seen?.writtenMs ?? Infinity }, ...runs];
      last = this.#starts.lastBefore(epoch);
    }
    return withRuns({ ...log, isComplete: epoch === 1n || (isConnected && log.isComplete) }, runs);
  }

  #update(server: number, change: (log: ServerLog) => ServerLog): void {
    const log = this.#logs.get(server);
    if (log !== undefined) this.#logs.set(server, change(log));
  }

  #readSeat(server: number, seat: SeatView | null, timeMs: number): void {
    this.#hasJoined = true;
    if (seat === null) return void this.#logs.delete(server);
    this.#readReport(server, seat, timeMs);
    if (seat.state === null || seat.logEnd !== undefined) this.#readLogEnd(server, seat, timeMs);
    else if (seat.isLoading !== true) this.#update(server, endHere);
  }

  /**
   * Applies a seat's report. A report can lag behind the server's own events, so it must not restore transactions that
   * the server has just removed.
   */
  #readReport(server: number, seat: SeatView, timeMs: number): void {
    if (!seat.serving && !this.#withEvents.has(server)) this.#update(server, stop);
    const known = this.#logs.get(server);
    const { loggedZxid, serving, presence } = seat;
    // A server reports zxid 0 while it loads its disk.
    if (loggedZxid === null || (seat.isLoading === true && loggedZxid === NO_ZXID)) return;
    if (known !== undefined && !serving && presence === 'here') return;
    // Also ignore a late report that says "serving" after the server has stopped serving. Whatever
    // a serving server applies counts as committed, so uncommitted writes could be shown as
    // committed.
    const stoppedMs = this.#stoppedMs.get(server) ?? -Infinity;
    if (serving && (seat.roleChangedMs ?? Infinity) < stoppedMs) return;
    if (known !== undefined && findRun(known.removed, loggedZxid) !== undefined) return;
    this.#setReported(server, this.#extend(known ?? UNKNOWN_LOG, loggedZxid, timeMs), seat);
  }

  #extend(log: ServerLog, to: Zxid, writtenMs: number): ServerLog {
    const hasUpTo = maxZxid(log.hasUpTo, to);
    const lacksAfter = log.lacksAfter === null ? null : maxZxid(log.lacksAfter, hasUpTo);
    return this.#extendRuns({ ...log, hasUpTo, lacksAfter }, to, writtenMs);
  }

  /**
   * Extends the log up to `to`. If `to` is in a new epoch, the log continues from the history with
   * which that epoch started.
   */
  #extendRuns(log: ServerLog, to: Zxid, writtenMs: number): ServerLog {
    const last = lastZxid(log.runs);
    if (to <= last) return log;
    const history = this.#histories.get(epochOf(to));
    const lastRun = log.runs.at(-1);
    if (lastRun !== undefined && epochOf(last) === epochOf(to)) {
      const isEpochReused = history !== undefined && history.sinceMs > lastRun.writtenMs;
      return isEpochReused
        ? withRuns(log, [...log.runs, { first: zxid(last + 1n), last: to, writtenMs }])
        : withRuns(log, log.runs.with(-1, { ...lastRun, last: to, writtenMs }));
    }
    if (history === undefined && !isTxnZxid(to))
      return lastRun === undefined && epochOf(to) > 1n ? { ...log, isComplete: false } : log;
    const start = history ?? { runs: [], isComplete: epochOf(to) <= 1n };
    const added = isTxnZxid(to) ? [{ first: firstOfEpoch(to), last: to, writtenMs }] : [];
    const isConnected = start.isComplete || (start.runs[0]?.first ?? to) <= last;
    const before = isConnected ? [...log.runs, ...sliceRuns(start.runs, last + 1n)] : start.runs;
    const isComplete = start.isComplete && (log.isComplete || lastRun === undefined);
    return withRuns({ ...log, isComplete }, [...before, ...added]);
  }

  /** The server has read its disk, which ends exactly at `to`. */
  #reload(log: ServerLog, to: Zxid, timeMs: number): ServerLog {
    if (to < 0n) return log;
    const lost = sliceRuns(log.runs, to + 1n);
    const kept: ServerLog = {
      runs: sliceRuns(log.runs, 0n, to),
      isComplete: log.isComplete || to === NO_ZXID,
      hasUpTo: to,
      lacksAfter: to,
      earlier: log.earlier < to ? log.earlier : to,
      committed: log.committed < to ? log.committed : to,
      snapshot: log.snapshot < to ? log.snapshot : to,
      ...this.#remove(log, lost),
      isServing: false,
    };
    return withoutRegained(this.#extend(kept, to, timeMs));
  }

  /** A snapshot from the leader replaces the server's whole history. */
  #install(log: ServerLog, to: Zxid, timeMs: number): ServerLog {
    // The leader's log is the best source, because it also covers an epoch whose start was not reported.
    const source = [...this.#logs.values()].find(
      (other) => other.isServing && findRun(other.runs, to) !== undefined,
    );
    const { runs, isComplete } =
      source === undefined
        ? this.#extend(UNKNOWN_LOG, to, timeMs)
        : { runs: sliceRuns(source.runs, 0n, to), isComplete: source.isComplete };
    const comparable = isComplete ? log.runs : sliceRuns(log.runs, runs[0]?.first ?? to);
    const lost = subtractRuns(comparable, runs);
    const removal = this.#remove(log, lost);
    const committed = lost.length > 0 ? NO_ZXID : log.committed;
    return withoutRegained(
      endHere({ ...log, runs, isComplete, committed, hasUpTo: to, snapshot: to, ...removal }),
    );
  }

  #remove(log: ServerLog, lost: Runs): Pick<ServerLog, 'removed' | 'removedAfter'> {
    if (lost.length === 0) return { removed: log.removed, removedAfter: log.removedAfter };
    const ends = [...this.#logs.values()].map(({ hasUpTo }) => hasUpTo);
    return { removed: lost, removedAfter: ends.reduce(maxZxid, NO_ZXID) };
  }

  #rememberHistory(epoch: Epoch, { runs, isComplete }: History, sinceMs: number): void {
    this.#histories.delete(epoch);
    // While a server's clock offset is unknown, its report can be ordered before older events. The log may then already
    // contain transactions of this epoch, so leave those out.
    const before = this.#starts.hasReports
      ? runs.filter(({ first }) => epochOf(first) < epoch)
      : runs;
    this.#histories.set(epoch, { runs: before, isComplete, sinceMs });
    const [oldest] = this.#histories.keys();
    if (this.#histories.size > MAX_HISTORY_COUNT && oldest !== undefined) {
      this.#histories.delete(oldest);
    }
  }
}

/** Whether the server is known to lack that transaction. */
export const lacksTxn = ({ lacksAfter }: LogEnd, txn: bigint): boolean =>
  lacksAfter !== null && txn > lacksAfter;

/** Whether the log proves that the transaction is committed. A leader commits its whole log before its first proposal. */
export const showsCommit = ({ runs, committed }: ServerLog, txn: Zxid): boolean =>
  (txn <= committed || epochOf(txn) < epochOf(lastZxid(runs))) && findRun(runs, txn) !== undefined;

/** Marks the log as ending at `hasUpTo`. Use it when the server itself has just shown where its log ends. */
const endHere = (log: ServerLog): ServerLog => ({ ...log, lacksAfter: log.hasUpTo });

const commit = (log: ServerLog, to: Zxid): ServerLog =>
  to > log.committed ? { ...log, committed: to } : log;

const serve = (log: ServerLog, committed: Zxid): ServerLog => ({
  ...commit(log, committed),
  isServing: true,
});

const stop = (log: ServerLog): ServerLog => ({ ...log, isServing: false });

const withoutRegained = (log: ServerLog): ServerLog =>
  log.removed.length === 0 ? log : { ...log, removed: subtractRuns(log.removed, log.runs) };

const withRuns = (log: ServerLog, runs: Runs): ServerLog =>
  withoutRegained({
    ...log,
    runs: runs.slice(-MAX_RUN_COUNT),
    isComplete: log.isComplete && runs.length <= MAX_RUN_COUNT,
  });
