/**
 * Merges the events of several servers into one chronological order and computes the state at any moment. The events
 * can come from a live room, a simulation or a recording. Pure.
 */

import type { RuleId } from '../core/base/ruleSwitches.ts';
import type { ProbeRecord } from '../core/ports/probe.ts';
import type { Membership } from './membership.ts';
import { MembershipTracker } from './membershipTracker.ts';
import type { Sid, Zxid } from '../core/wire/ids.ts';
import { type Entry, MIN_EVENT_GAP_MS, sortCausally } from './causalOrder.ts';
import { Checkpoints } from './checkpoints.ts';
import { ClockOffsets } from './clockOffsets.ts';
import { changesPicture, EnsemblePicture } from './ensemblePicture.ts';
import { EventContext } from './eventContext.ts';
import { MessagePairs } from './messagePairs.ts';
import { type MessageEnd, classifyMessageEvent } from './messages.ts';
import type { Explanation } from './reasons.ts';
import { findBurstBoundaries } from './timelineScale.ts';
import { findIndexAtTime, isMark, type MessageRow, type TimelineRow } from './rows.ts';
import { isRare } from './thinning.ts';
import { KnownTxns, type TxnFacts } from './txnFacts.ts';
import { TxnLabels } from './txnLabels.ts';
import { TxnLogs } from './txnLogs.ts';
import { UndoLog } from './undoLog.ts';

/** A batch of events from one server. */
export interface Batch {
  readonly sid: Sid;
  readonly records: readonly ProbeRecord[];
  readonly missedCount: number;
}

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

export interface TimelineOptions {
  /** The id of the viewing page's own server. Its clock is the reference for all times. */
  readonly self: number;
  /** The membership to assume until a server reports one. Older versions and text logs never do. */
  readonly membership: Membership;
  readonly capacityCount?: number;
  /** A simulation has a single clock, and its events arrive in the order in which they happened. */
  readonly isLab?: boolean;
}

const DEFAULT_CAPACITY_COUNT = 100_000;
/**
 * How far the rows may exceed the capacity before old ones are dropped. Dropping many at once keeps adding rows cheap.
 */
const SLACK_FRACTION = 1 / 2;
/** Extra capacity for old rows of rare events, as a fraction of the total capacity. */
const RARE_FRACTION = 1 / 4;
/** Number of events to store per row. A message has two events, and some events have no row. */
const EVENTS_PER_ROW_COUNT = 3;
/** Maximum number of unordered events. Reading the timeline orders them, but there may be no reader. */
const MAX_PENDING_COUNT = 5_000;
/** If a clock offset changes by more than this, all events are reordered. */
const LARGE_CLOCK_CHANGE_MS = 20;
/** The lower threshold that applies while there are few events and reordering them is cheap. */
const SMALL_CLOCK_CHANGE_MS = 0.5;
const FEW_EVENTS_COUNT = 20_000;
/** Messages with a longer latency are not drawn in flight. */
const MAX_FLIGHT_MS = 10_000;
/** Number of entries between two saved contexts, and so the most that `truncate` reads again. */
const CONTEXT_INTERVAL_COUNT = 256;

const isDecision = ({ why }: Entry): boolean => why !== null && why.weight !== 'detail';

/** The entries at which each kind of step stops. */
const STEP_STOPS = {
  event: ({ row }: Entry): boolean => row !== null,
  decision: isDecision,
  decisionOrWrite: (entry: Entry): boolean => {
    const { type } = entry.record.event;
    return isDecision(entry) || type === 'proposed' || type === 'committed';
  },
};

export class Timeline {
  /** The rule or bug fix that is switched off. The lab sets it for each run, since no event reports it. */
  disabledRule: RuleId | null = null;
  readonly self: number;
  readonly isLab: boolean;
  readonly labels: TxnLabels;
  readonly initialMembership: Membership;
  readonly #capacityCount: number;
  readonly #txns: KnownTxns;
  readonly #pictures: Checkpoints<EnsemblePicture>;
  readonly #logs = new Checkpoints(new TxnLogs());
  readonly #clocks: ClockOffsets;
  readonly #sids = new Set<number>();
  /** The number of missing events of each server. */
  readonly #missed = new Map<number, number>();
  /** The number of events missing since each server's last known event. */
  readonly #missedSinceLastEvent = new Map<number, number>();
  /** The time of each server's last event, by its own clock. */
  readonly #lastEventMs = new Map<number, number>();
  /** Entries with an explanation that later expiries may extend, by the explanation's id. */
  readonly #expiries = new Map<number, Entry>();
  /** Reads the events as they arrive. The pictures have the membership of each moment. */
  #context: EventContext;
  /** Only a simulation is ever truncated, so only it fills these two. The context is the one after its entry. */
  readonly #savedContexts = new WeakMap<Entry, EventContext>();
  readonly #undoLog: UndoLog | null;
  #pairs = new MessagePairs();
  #pending: Entry[] = [];
  /** The messages that `takeFresh` has not returned yet. */
  #fresh = new Set<MessageRow>();
  #haveClocksChanged = false;
  // The following lists are sorted by time.
  #entries: Entry[] = [];
  #rows: TimelineRow[] = [];
  #explained: Entry[] = [];
  #commits: Commit[] = [];
  #gaps: Gap[] = [];
  #nextId = 1;
  #version = 0;
  #forgottenCount = 0;
  #thinnedUntilMs = -Infinity;

  constructor({
    self,
    membership,
    capacityCount = DEFAULT_CAPACITY_COUNT,
    isLab = false,
  }: TimelineOptions) {
    this.self = self;
    this.isLab = isLab;
    this.initialMembership = membership;
    this.#context = new EventContext(new MembershipTracker(self, membership));
    this.#undoLog = isLab ? new UndoLog() : null;
    this.labels = new TxnLabels(this.#undoLog);
    this.#txns = new KnownTxns(this.#undoLog);
    this.#capacityCount = capacityCount;
    this.#pictures = new Checkpoints(new EnsemblePicture(self, isLab, membership));
    this.#clocks = new ClockOffsets(self);
  }

  /** The membership after the newest event. For any other moment, use {@link pictureAt}. */
  get membership(): Membership {
    return this.#context.membership;
  }

  /** A counter that increases whenever the timeline changes. */
  get version(): number {
    return this.#version;
  }

  /** The rows of the message sequence: messages between servers, and events inside a server. */
  get rows(): readonly TimelineRow[] {
    this.#orderPending();
    return this.#rows;
  }

  /** Every server that occurs in the events. */
  get sids(): readonly number[] {
    return [...this.#sids].sort((a, b) => a - b);
  }

  /** The number of rows that were evicted to make room for newer ones. */
  get forgottenCount(): number {
    this.#orderPending();
    return this.#forgottenCount;
  }

  /** History before this time has been thinned to rare events and the first and last write of each burst. */
  get thinnedUntilMs(): number {
    this.#orderPending();
    return this.#thinnedUntilMs;
  }

  /** The number of missing events of each server. */
  get missed(): ReadonlyMap<number, number> {
    return this.#missed;
  }

  get gaps(): readonly Gap[] {
    this.#orderPending();
    return this.#gaps;
  }

  get commits(): readonly Commit[] {
    this.#orderPending();
    return this.#commits;
  }

  /** The entries with an explanation. */
  get explained(): readonly Entry[] {
    this.#orderPending();
    return this.#explained;
  }

  /** The time range from the oldest stored event to the newest, or null if there are no events. */
  get span(): { readonly fromMs: number; readonly toMs: number } | null {
    this.#orderPending();
    const [first, last] = [this.#entries[0], this.#entries.at(-1)];
    return first === undefined || last === undefined
      ? null
      : { fromMs: first.atMs, toMs: last.atMs };
  }

  txn(zxid: Zxid): TxnFacts | null {
    return this.#txns.of(zxid);
  }

  add(batch: Batch): void {
    this.#version++;
    const sid = Number(batch.sid);
    if (batch.missedCount > 0) {
      for (const missed of [this.#missed, this.#missedSinceLastEvent]) {
        missed.set(sid, (missed.get(sid) ?? 0) + batch.missedCount);
      }
    }
    for (const record of batch.records) this.#read(record);
    if (this.#pending.length > MAX_PENDING_COUNT) this.#orderPending();
  }

  /** Returns the messages added since the last call, in chronological order. */
  takeFresh(): readonly MessageRow[] {
    this.#orderPending();
    const fresh = [...this.#fresh].sort((one, other) => one.atMs - other.atMs);
    this.#fresh.clear();
    return fresh;
  }

  /** Returns the last event at or before `atMs` and the first event after it. */
  around(atMs: number): { readonly last: ProbeRecord | null; readonly next: ProbeRecord | null } {
    const next = this.countAt(atMs);
    return {
      last: this.#entries[next - 1]?.record ?? null,
      next: this.#entries[next]?.record ?? null,
    };
  }

  /** Counts the events at or before `atMs`. Between two times with the same count, only messages in flight change. */
  countAt(atMs: number): number {
    this.#orderPending();
    return findIndexAtTime(this.#entries, atMs + MIN_EVENT_GAP_MS / 2);
  }

  /**
   * Returns the times of the last record that satisfies `had` and of the record after it. This is a binary search, so
   * `had` must also hold for all earlier records.
   */
  lastOf(had: (record: ProbeRecord) => boolean): {
    readonly atMs: number;
    readonly nextMs: number;
  } {
    this.#orderPending();
    let low = 0;
    let high = this.#entries.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      const entry = this.#entries[middle];
      if (entry !== undefined && had(entry.record)) low = middle + 1;
      else high = middle;
    }
    return {
      atMs: this.#entries[low - 1]?.atMs ?? -Infinity,
      nextMs: this.#entries[low]?.atMs ?? Infinity,
    };
  }

  /** Removes a simulation's events after `atMs`. The cost depends on how many are removed, not on how many stay. */
  truncate(atMs: number): void {
    const undoLog = this.#undoLog;
    if (undoLog === null) throw new Error('Only the timeline of a simulation can be truncated');
    this.#orderPending();
    this.#version++;
    const fromMs = atMs + MIN_EVENT_GAP_MS / 2;
    for (const { record, row, end } of this.#removeFrom(fromMs).toReversed()) {
      undoLog.undo(record);
      if (row?.type !== 'message') continue;
      if (row.atMs < fromMs && end === 'received') this.#putBackInFlight(row);
      else {
        this.#pairs.forget(row);
        this.#fresh.delete(row);
      }
    }
    this.#context = this.#restoreContext();
    this.#thinnedUntilMs = Math.min(this.#thinnedUntilMs, atMs);
  }

  /** Returns the ensemble's state at `atMs`. */
  pictureAt(atMs: number): EnsemblePicture {
    this.#orderPending();
    return this.#pictures.stateAfter(this.#entries, this.countAt(atMs));
  }

  /** Returns the servers' transaction logs at `atMs`. */
  logsAt(atMs: number): TxnLogs {
    this.#orderPending();
    return this.#logs.stateAfter(this.#entries, this.countAt(atMs));
  }

  /** Returns the messages in flight at `atMs`. Messages with an unknown send or receive time are left out. */
  inFlightAt(atMs: number): readonly MessageRow[] {
    this.#orderPending();
    const until = findIndexAtTime(this.#rows, atMs + MIN_EVENT_GAP_MS / 2);
    const from = findIndexAtTime(this.#rows, atMs - MAX_FLIGHT_MS);
    return this.#rows
      .slice(from, until)
      .filter((row) => row.type === 'message')
      .filter(({ sentMs, receivedMs }) => sentMs !== null && (receivedMs ?? -Infinity) > atMs);
  }

  /** Returns the messages queued on the lab's held links, oldest first. `picture` must be the state at `atMs`. */
  waitingAt(atMs: number, picture: EnsemblePicture): readonly MessageRow[] {
    const { firstHeldMs } = picture;
    if (firstHeldMs === null) return [];
    const from = findIndexAtTime(this.rows, firstHeldMs);
    return this.#rows
      .slice(from, findIndexAtTime(this.#rows, atMs + MIN_EVENT_GAP_MS / 2))
      .filter((row) => row.type === 'message')
      .filter((row) => {
        const sinceMs = picture.heldSinceMs(row.from, row.to);
        const isSent = sinceMs !== null && row.sentMs !== null && row.sentMs >= sinceMs;
        return isSent && (row.receivedMs ?? Infinity) > atMs;
      });
  }

  /**
   * Returns the latest explanations up to `atMs`, oldest first: at most `count` important ones and `detailCount`
   * details.
   */
  reasonsUntil(atMs: number, count = Infinity, detailCount = 0): readonly Explanation[] {
    const reasons: Explanation[] = [];
    const left = { important: count, details: detailCount };
    for (let at = findIndexAtTime(this.explained, atMs + MIN_EVENT_GAP_MS / 2) - 1; at >= 0; at--) {
      const why = this.#explained[at]?.why ?? null;
      if (why === null) continue;
      const kind = why.weight === 'detail' ? 'details' : 'important';
      if (left[kind]-- > 0) reasons.push(why);
      if (left.important <= 0 && left.details <= 0) break;
    }
    return reasons.reverse();
  }

  /** The time of the next event or decision in that direction; null if there is none. */
  step(atMs: number, way: 'next' | 'back', by: keyof typeof STEP_STOPS): number | null {
    this.#orderPending();
    const shows = STEP_STOPS[by];
    const among = by === 'decision' ? this.#explained : this.#entries;
    const found =
      way === 'next'
        ? firstFrom(among, findIndexAtTime(among, atMs + MIN_EVENT_GAP_MS / 2), 1, shows)
        : firstFrom(among, findIndexAtTime(among, atMs - MIN_EVENT_GAP_MS / 2) - 1, -1, shows);
    return found?.atMs ?? null;
  }

  #read(record: ProbeRecord): void {
    this.#txns.read(record);
    this.labels.read(record);
    const why = this.#context.read(record);
    const end = classifyMessageEvent(record);
    const row = end === null ? this.#markOf(record, why) : this.#messageOf(record, end);
    if (row === null && why === null && !changesPicture(record)) return;
    const entry: Entry = {
      record,
      source: this.#sourceOf(record),
      clockMs: this.#clockMs(record),
      atMs: NaN,
      row,
      end: end?.end ?? null,
      missed: this.#missedBefore(record),
      why,
    };
    this.#pending.push(entry);
    if (why !== null && record.event.type === 'expired') this.#explainTogether(entry, why);
    const count = this.#entries.length + this.#pending.length;
    if (this.isLab && count % CONTEXT_INTERVAL_COUNT === 0) {
      this.#savedContexts.set(entry, this.#context.copy());
    }
  }

  /** Computes the context after the last entry, from the newest saved one. */
  #restoreContext(): EventContext {
    const at = this.#entries.findLastIndex((entry) => this.#savedContexts.has(entry));
    const entry = this.#entries[at];
    const context =
      (entry && this.#savedContexts.get(entry)?.copy()) ??
      new EventContext(new MembershipTracker(this.self, this.initialMembership));
    for (const { record } of this.#entries.slice(at + 1)) context.read(record);
    return context;
  }

  /** Forgets that a message arrived. It gets a new row, so that the views draw it again. */
  #putBackInFlight(row: MessageRow): void {
    const inFlight = { ...row, received: null };
    const sent = this.#entries[findIndexAtTime(this.#entries, row.atMs)];
    const at = findIndexAtTime(this.#rows, row.atMs);
    // Its first end may have been evicted.
    if (sent?.row !== row || this.#rows[at] !== row) return;
    sent.row = this.#rows[at] = inFlight;
    this.#pairs.awaitOtherEnd(inFlight);
    if (this.#fresh.delete(row)) this.#fresh.add(inFlight);
  }

  /**
   * Events from one source arrive in order. Seats are a separate source, because a view reports the current seats
   * before it receives past events.
   */
  #sourceOf({ sid, event }: ProbeRecord): string {
    if (this.isLab) return 'lab';
    if (event.type === 'seat') return `${sid} seats`;
    return `${sid} ${event.topic === 'room' ? 'room' : 'server'}`;
  }

  /** Sessions that expire together share one explanation, which is updated with each of them. */
  #explainTogether(entry: Entry, why: Explanation): void {
    const first = this.#expiries.get(why.id);
    if (first === undefined) {
      this.#undoLog?.saveEntry(entry.record, this.#expiries, why.id);
      this.#expiries.set(why.id, entry);
    } else {
      const before = first.why;
      this.#undoLog?.add(entry.record, () => (first.why = before));
      first.why = why;
      entry.why = null;
    }
  }

  readonly #clockMs = ({ sid, timeMs }: ProbeRecord): number =>
    timeMs + this.#clocks.of(Number(sid));

  #noteServer(sid: number, record: ProbeRecord): void {
    if (this.#sids.has(sid)) return;
    this.#sids.add(sid);
    this.#undoLog?.add(record, () => this.#sids.delete(sid));
  }

  #missedBefore({ sid: of, timeMs, event }: ProbeRecord): Entry['missed'] {
    // Seat events are not part of the server's own stream, so they neither start nor end a gap.
    if (event.type === 'seat') return null;
    const sid = Number(of);
    const sinceMs = this.#lastEventMs.get(sid) ?? timeMs;
    this.#lastEventMs.set(sid, timeMs);
    const count = this.#missedSinceLastEvent.get(sid) ?? 0;
    this.#missedSinceLastEvent.delete(sid);
    return count === 0 ? null : { count, sinceMs };
  }

  #markOf(record: ProbeRecord, why: Explanation | null): TimelineRow | null {
    const { event } = record;
    const sid = Number(record.sid);
    const leads = event.topic === 'txn' && this.#context.leaderOf(event.zxid) === sid;
    if (!isMark(record, leads)) return null;
    this.#noteServer(sid, record);
    // The steps of a write are the main content of the message sequence, so they never count as details.
    const isDetail = event.topic !== 'txn' && why?.weight !== 'turn' && why?.weight !== 'step';
    return { type: 'mark', id: this.#nextId++, atMs: NaN, sid, record, isDetail };
  }

  #messageOf(record: ProbeRecord, end: MessageEnd): TimelineRow {
    const { row, isPaired, isUnique } = this.#pairs.join(
      record,
      end,
      this.#nextId++,
      this.#clockMs,
    );
    if (!isPaired) {
      this.#noteServer(end.from, record);
      this.#noteServer(end.to, record);
      this.#fresh.add(row);
    } else if (isUnique && !this.isLab && row.sent !== null && row.received !== null) {
      const changeMs = this.#clocks.note(row.from, row.sent.timeMs, row.to, row.received.timeMs);
      const hasFew = this.#entries.length < FEW_EVENTS_COUNT;
      const limitMs = hasFew ? SMALL_CLOCK_CHANGE_MS : LARGE_CLOCK_CHANGE_MS;
      if (changeMs > limitMs) this.#haveClocksChanged = true;
    }
    return row;
  }

  /** Orders the pending events. They arrive slightly late, so stored events from the same period are reordered too. */
  #orderPending(): void {
    if (this.#pending.length === 0) return;
    const fresh = this.#pending;
    this.#pending = [];
    if (this.#haveClocksChanged) {
      this.#haveClocksChanged = false;
      const all = [...this.#removeFrom(-Infinity), ...fresh];
      this.#updateClocks(all);
      this.#append(all);
      return;
    }
    let fromMs = Infinity;
    for (const { clockMs, row, end } of fresh) {
      const receivedMs = end === 'sent' && row?.type === 'message' ? row.receivedMs : null;
      fromMs = Math.min(fromMs, clockMs, receivedMs ?? Infinity);
    }
    this.#append([...this.#removeFrom(fromMs), ...fresh]);
  }

  /**
   * Applies the new clock offsets and pairs the messages again, since pairing depends on them. Rows keep their ids,
   * because the user may have selected one.
   */
  #updateClocks(entries: readonly Entry[]): void {
    this.#pairs = new MessagePairs();
    const taken = new Set<number>();
    const wereFresh = this.#fresh;
    this.#fresh = new Set();
    for (const entry of entries) {
      entry.clockMs = this.#clockMs(entry.record);
      const [before, end] = [entry.row, classifyMessageEvent(entry.record)];
      if (before?.type !== 'message' || end === null) continue;
      const id = taken.has(before.id) ? this.#nextId++ : before.id;
      const { row, isPaired } = this.#pairs.join(entry.record, end, id, this.#clockMs);
      entry.row = row;
      taken.add(row.id);
      // A message is fresh only if both of its ends are, so that it is not drawn twice.
      if (!wereFresh.has(before)) this.#fresh.delete(row);
      else if (!isPaired) this.#fresh.add(row);
    }
  }

  /** Removes and returns all entries at or after `fromMs`. */
  #removeFrom(fromMs: number): readonly Entry[] {
    const later = this.#entries.splice(findIndexAtTime(this.#entries, fromMs));
    for (const checkpoints of [this.#pictures, this.#logs]) checkpoints.cut(this.#entries.length);
    for (const { row, end } of later) {
      if (row?.type !== 'message') continue;
      if (end === 'sent') row.sentMs = null;
      else row.receivedMs = null;
    }
    for (const track of [this.#rows, this.#explained, this.#commits, this.#gaps]) {
      track.splice(findIndexAtTime(track, fromMs));
    }
    return later;
  }

  #append(entries: readonly Entry[]): void {
    for (const entry of sortCausally(entries, this.#entries.at(-1)?.atMs ?? -Infinity)) {
      this.#entries.push(entry);
      this.#indexEntry(entry);
    }
    this.#evictOldEvents();
  }

  #indexEntry(entry: Entry): void {
    const { row, end, atMs, why, missed, record } = entry;
    const isBeginning = row?.type !== 'message' || end === 'sent' || row.sent === null;
    if (row !== null && isBeginning) {
      row.atMs = atMs;
      this.#rows.push(row);
    }
    if (why !== null) this.#explained.push(entry);
    if (missed !== null) {
      const sid = Number(record.sid);
      const fromMs = Math.min(atMs, missed.sinceMs + this.#clocks.of(sid));
      this.#gaps.push({ sid, fromMs, atMs, count: missed.count });
    }
    const { event } = record;
    if (event.topic !== 'txn' || event.type === 'flushed') return;
    if (event.zxid > (this.#commits.at(-1)?.zxid ?? 0n)) {
      this.#commits.push({ atMs, zxid: event.zxid });
    }
  }

  /** Enforces the capacity. Evicts per-write events first, so that a burst of writes does not push out an election. */
  #evictOldEvents(): void {
    const [rowCount, entryCount] = [this.#rows.length, this.#entries.length];
    const capacity = this.#capacityCount;
    const isFull = rowCount > capacity * (1 + SLACK_FRACTION);
    if (!isFull && entryCount <= 2 * EVENTS_PER_ROW_COUNT * capacity) return;
    const oldest = isFull
      ? this.#rows.at(-capacity)
      : this.#entries.at(-EVENTS_PER_ROW_COUNT * capacity);
    const fromMs = oldest?.atMs ?? Infinity;
    this.#thinnedUntilMs = fromMs;
    this.#rows = this.#rows.filter((row) => {
      const record = row.type === 'mark' ? row.record : (row.sent ?? row.received);
      const stays = row.atMs >= fromMs || (record !== null && isRare(record.event));
      if (!stays && row.type === 'message') this.#pairs.forget(row);
      return stays;
    });
    const stays = ({ atMs, record }: Entry): boolean => atMs >= fromMs || isRare(record.event);
    for (const checkpoints of [this.#pictures, this.#logs]) {
      // Replays the events that are about to go, in case no view has asked for them.
      checkpoints.stateAfter(this.#entries, findIndexAtTime(this.#entries, fromMs));
      checkpoints.thin(this.#entries, stays);
    }
    this.#entries = this.#entries.filter(stays);
    this.#explained = this.#explained.filter(stays);
    this.#gaps = since(this.#gaps, fromMs);
    const marks = new Set(findBurstBoundaries(this.#commits));
    this.#commits = this.#commits
      .filter((commit) => commit.atMs >= fromMs || marks.has(commit))
      .slice(-EVENTS_PER_ROW_COUNT * capacity);
    const excessCount = this.#rows.length - capacity;
    if (excessCount > capacity * RARE_FRACTION) {
      this.#dropUntil(this.#rows[Math.floor(excessCount / 2)]?.atMs ?? fromMs);
    }
    // Some rare events have no row, such as the leader's periodic quorum check.
    const oldCount = findIndexAtTime(this.#entries, fromMs);
    if (oldCount > capacity) this.#dropUntil(this.#entries[oldCount >> 1]?.atMs ?? fromMs);
    this.#forgottenCount += rowCount - this.#rows.length;
    // A hidden page never calls `takeFresh`.
    for (const row of this.#fresh) if (row.atMs < fromMs) this.#fresh.delete(row);
  }

  #dropUntil(fromMs: number): void {
    const count = findIndexAtTime(this.#entries, fromMs);
    for (const checkpoints of [this.#pictures, this.#logs])
      checkpoints.forget(this.#entries, count);
    for (const row of this.#rows) {
      if (row.atMs >= fromMs) break;
      if (row.type === 'message') this.#pairs.forget(row);
    }
    this.#entries = since(this.#entries, fromMs);
    this.#rows = since(this.#rows, fromMs);
    this.#explained = since(this.#explained, fromMs);
    this.#commits = since(this.#commits, fromMs);
    this.#gaps = since(this.#gaps, fromMs);
    for (const [id, { atMs }] of this.#expiries) if (atMs < fromMs) this.#expiries.delete(id);
  }
}

const since = <Each extends { readonly atMs: number }>(track: Each[], fromMs: number): Each[] =>
  track.slice(findIndexAtTime(track, fromMs));

function firstFrom(
  entries: readonly Entry[],
  from: number,
  direction: 1 | -1,
  shows: (entry: Entry) => boolean,
): Entry | null {
  for (let at = from; at >= 0 && at < entries.length; at += direction) {
    const entry = entries[at];
    if (entry !== undefined && shows(entry)) return entry;
  }
  return null;
}
