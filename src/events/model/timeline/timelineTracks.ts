/**
 * Stores a timeline's entries in order of time, with the lists and checkpoints derived from them, up to a capacity.
 * Pure.
 *
 * Invariants:
 * - `entries`, `rows`, `explained`, `commits` and `gaps` are sorted by `atMs`, so they can be binary searched. To
 *   insert an event at 90 ms, the caller first removes everything from 90 ms on, and then appends it all again.
 * - A message has one row, at the time of its send event if that is known. A PROPOSAL sent at 10 ms and received at 12
 *   ms has two entries, and one row at 10 ms.
 * - Checkpoint counts are positions in `entries`, so every removal also updates the checkpoints. If 100 of the first
 *   256 entries are evicted, the checkpoint at 256 moves to 156.
 */

import type { ProbeRecord } from '../../../core/ports/probe.ts';
import type { Zxid } from '../../../core/wire/ids.ts';
import { type Entry, sortCausally } from './causalOrder.ts';
import { Checkpoints } from './checkpoints.ts';
import type { EnsemblePicture } from '../servers/ensemblePicture.ts';
import { findIndexAtTime, type MessageRow, type TimelineRow } from './rows.ts';
import { isHeartbeat, isRare } from '../../recording/thinning.ts';
import { findBurstBoundaries } from './timelineScale.ts';
import { EpochStarts } from '../writes/epochStarts.ts';
import { TxnLogs } from '../writes/txnLogs.ts';

/** A period in which events of a server are missing. */
export interface Gap {
  readonly sid: number;
  readonly fromMs: number;
  readonly atMs: number;
  readonly count: number;
}

/** The time at which a write first appears in the events. This is usually its proposal, so it may never commit. */
export interface Commit {
  readonly atMs: number;
  readonly zxid: Zxid;
}

interface TracksOwner {
  readonly evictsPingsFirst: boolean;
  clockMs(record: ProbeRecord): number;
  isReused(zxid: Zxid, timeMs: number): boolean;
  messageEvicted(row: MessageRow): void;
  /** Called after an eviction. Before `fromMs`, only rare events such as elections remain. */
  thinnedUntil(fromMs: number): void;
  /** Called when all events before `fromMs` have been dropped. */
  droppedUntil(fromMs: number): void;
}

/**
 * How far the rows may exceed the capacity before old ones are dropped. Dropping many at once keeps adding rows cheap.
 */
const SLACK_FRACTION = 1 / 2;
/** Extra capacity for old rows of rare events, as a fraction of the total capacity. */
const RARE_FRACTION = 1 / 4;
/** The number of newest rows whose pings are not evicted, as a fraction of the capacity. */
const PING_FRACTION = 1 / 4;
/** Number of events to store per row. A message has two events, and some events have no row. */
const EVENTS_PER_ROW_COUNT = 3;
/**
 * The interval at which old quorum checks are kept. Each kept check can keep a checkpoint of the whole state in memory.
 */
const OLD_CHECK_INTERVAL_MS = 60_000;

export class TimelineTracks {
  // These lists are sorted by time.
  entries: Entry[] = [];
  rows: TimelineRow[] = [];
  explained: Entry[] = [];
  commits: Commit[] = [];
  gaps: Gap[] = [];
  readonly pictures: Checkpoints<EnsemblePicture>;
  readonly epochStarts = new EpochStarts();
  readonly logs = new Checkpoints(new TxnLogs(this.epochStarts));
  forgottenCount = 0;
  thinnedUntilMs = -Infinity;
  /** Pings before this time have been evicted. */
  pingsFromMs = -Infinity;
  readonly #capacityCount: number;
  readonly #owner: TracksOwner;

  constructor(initial: EnsemblePicture, capacityCount: number, owner: TracksOwner) {
    this.pictures = new Checkpoints(initial);
    this.#capacityCount = capacityCount;
    this.#owner = owner;
  }

  /** Replaces a message's row. Returns false if its first end has been evicted. */
  replaceMessage(row: MessageRow, replacement: MessageRow): boolean {
    const sent = this.entries[findIndexAtTime(this.entries, row.atMs)];
    const at = findIndexAtTime(this.rows, row.atMs);
    if (sent?.row !== row || this.rows[at] !== row) return false;
    sent.row = this.rows[at] = replacement;
    return true;
  }

  /** Removes and returns all entries at or after `fromMs`. */
  removeFrom(fromMs: number): readonly Entry[] {
    const later = this.entries.splice(findIndexAtTime(this.entries, fromMs));
    for (const checkpoints of [this.pictures, this.logs]) checkpoints.cut(this.entries.length);
    for (const { row, end } of later) {
      if (row?.type !== 'message') continue;
      if (end === 'sent') row.sentMs = null;
      else row.receivedMs = null;
    }
    for (const track of [this.rows, this.explained, this.commits, this.gaps]) {
      track.splice(findIndexAtTime(track, fromMs));
    }
    return later;
  }

  /**
   * Call after removing the entries after `atMs`, if `atMs` lies in the period whose frequent
   * events have been evicted.
   */
  endThinnedAt(atMs: number): void {
    this.thinnedUntilMs = atMs;
    for (const checkpoints of [this.pictures, this.logs])
      checkpoints.cutThinned(this.entries.length);
  }

  /** Adds entries that are not earlier than the stored ones. */
  append(entries: readonly Entry[]): void {
    for (const entry of sortCausally(entries, this.entries.at(-1)?.atMs ?? -Infinity)) {
      this.entries.push(entry);
      this.#indexEntry(entry);
    }
    this.#evictOldEvents();
  }

  #indexEntry(entry: Entry): void {
    const { row, end, atMs, why, missed, record } = entry;
    const isRowStart = row?.type !== 'message' || end === 'sent' || row.sent === null;
    if (row !== null && isRowStart) {
      row.atMs = atMs;
      this.rows.push(row);
    }
    if (why !== null) this.explained.push(entry);
    if (missed !== null) {
      const sid = Number(record.sid);
      const fromMs = Math.min(atMs, this.#owner.clockMs(missed.since));
      this.gaps.push({ sid, fromMs, atMs, count: missed.count });
    }
    const { event } = record;
    if (event.topic !== 'txn' || event.type === 'flushed') return;
    const isReuse = event.type === 'proposed' && this.#owner.isReused(event.zxid, record.timeMs);
    if (isReuse || event.zxid > (this.commits.at(-1)?.zxid ?? 0n)) {
      this.commits.push({ atMs, zxid: event.zxid });
    }
  }

  /**
   * Enforces the capacity. Evicts pings first, so that an idle room keeps its writes. Then evicts per-write events, so
   * that a busy room keeps its elections.
   */
  #evictOldEvents(): void {
    const rowCount = this.rows.length;
    const capacity = this.#capacityCount;
    const entryCapacity = EVENTS_PER_ROW_COUNT * capacity;
    const isFull = rowCount > capacity * (1 + SLACK_FRACTION);
    if (!isFull && this.entries.length <= 2 * entryCapacity) return;
    if (this.#owner.evictsPingsFirst) this.#evictPings();
    const oldest = isFull ? this.rows.at(-capacity) : this.entries.at(-entryCapacity);
    if (oldest !== undefined) this.#thinUntil(oldest.atMs);
    this.forgottenCount += rowCount - this.rows.length;
  }

  #evictPings(): void {
    const recentCount = Math.ceil(this.#capacityCount * PING_FRACTION);
    const fromMs = Math.max(
      this.rows.at(-recentCount)?.atMs ?? -Infinity,
      this.entries.at(-EVENTS_PER_ROW_COUNT * recentCount)?.atMs ?? -Infinity,
    );
    this.pingsFromMs = fromMs;
    const lasting = selectLasting(this.entries, fromMs);
    // Keep a ping that follows missing events, because its entry is the only record of that gap.
    const isIdle = (entry: Entry): boolean =>
      entry.atMs < fromMs &&
      entry.missed === null &&
      isHeartbeat(entry.record.event) &&
      !lasting.has(entry);
    const rows = new Set(this.entries.filter((entry) => !isIdle(entry)).map(({ row }) => row));
    this.#evict(
      fromMs,
      (row) => rows.has(row),
      (entry) => (entry.row === null ? !isIdle(entry) : rows.has(entry.row)),
    );
  }

  /**
   * Evicts the rows and entries that `rowStays` and `stays` reject. The checkpoints keep the effects of the events
   * before `fromMs`.
   */
  #evict(
    fromMs: number,
    rowStays: (row: TimelineRow) => boolean,
    stays: (entry: Entry) => boolean,
  ): void {
    for (const row of this.rows)
      if (row.type === 'message' && !rowStays(row)) this.#owner.messageEvicted(row);
    this.rows = this.rows.filter(rowStays);
    for (const checkpoints of [this.pictures, this.logs]) {
      // Compute the checkpoints now, while the events still exist. Checkpoints are computed on
      // demand, and no view may have asked for them yet.
      checkpoints.stateAfter(this.entries, findIndexAtTime(this.entries, fromMs));
      checkpoints.thin(this.entries, stays);
    }
    this.entries = this.entries.filter(stays);
    this.explained = this.explained.filter(stays);
  }

  #thinUntil(fromMs: number): void {
    const capacity = this.#capacityCount;
    this.thinnedUntilMs = fromMs;
    const lasting = selectLasting(this.entries, fromMs);
    this.#evict(
      fromMs,
      (row) => {
        const record = row.type === 'mark' ? row.record : (row.sent ?? row.received);
        return row.atMs >= fromMs || (record !== null && isRare(record.event));
      },
      (entry) => entry.atMs >= fromMs || lasting.has(entry),
    );
    this.gaps = since(this.gaps, fromMs);
    const marks = new Set(findBurstBoundaries(this.commits));
    this.commits = this.commits
      .filter((commit) => commit.atMs >= fromMs || marks.has(commit))
      .slice(-EVENTS_PER_ROW_COUNT * capacity);
    const excessCount = this.rows.length - capacity;
    if (excessCount > capacity * RARE_FRACTION) {
      this.#dropUntil(this.rows[Math.floor(excessCount / 2)]?.atMs ?? fromMs);
    }
    // Limit the entries separately from the rows, because some rare events have no row, such as the
    // leader's periodic quorum check.
    const oldCount = findIndexAtTime(this.entries, fromMs);
    if (oldCount > capacity) this.#dropUntil(this.entries[oldCount >> 1]?.atMs ?? fromMs);
    this.#owner.thinnedUntil(fromMs);
  }

  #dropUntil(fromMs: number): void {
    const count = findIndexAtTime(this.entries, fromMs);
    for (const checkpoints of [this.pictures, this.logs]) checkpoints.forget(this.entries, count);
    for (const row of this.rows) {
      if (row.atMs >= fromMs) break;
      if (row.type === 'message') this.#owner.messageEvicted(row);
    }
    this.entries = since(this.entries, fromMs);
    this.rows = since(this.rows, fromMs);
    this.explained = since(this.explained, fromMs);
    this.commits = since(this.commits, fromMs);
    this.gaps = since(this.gaps, fromMs);
    this.#owner.droppedUntil(fromMs);
  }
}

/**
 * Returns the entries before `beforeMs` that are not evicted. These are the rare events, such as
 * elections. The leader's periodic quorum checks are sampled: one is kept per minute, plus the
 * first one after any other rare event.
 */
function selectLasting(entries: readonly Entry[], beforeMs: number): ReadonlySet<Entry> {
  let checkedAtMs = -Infinity;
  const lasting = entries
    .slice(0, findIndexAtTime(entries, beforeMs))
    .filter(({ atMs, record: { event } }) => {
      if (!isRare(event)) return false;
      const isCheck = event.type === 'pingCheck';
      if (isCheck && atMs - checkedAtMs < OLD_CHECK_INTERVAL_MS) return false;
      checkedAtMs = isCheck ? atMs : -Infinity;
      return true;
    });
  return new Set(lasting);
}

const since = <Each extends { readonly atMs: number }>(track: Each[], fromMs: number): Each[] =>
  track.slice(findIndexAtTime(track, fromMs));
