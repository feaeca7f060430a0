/** Turns events into a timeline's entries as they arrive: each with its row, its explanation and the gap before it. Pure. */

import type { ProbeRecord } from '../../../core/ports/probe.ts';
import type { Entry } from './causalOrder.ts';
import { FailedAttempts } from './departures.ts';
import { changesPicture } from '../servers/ensemblePicture.ts';
import type { EventContext } from './eventContext.ts';
import type { Membership } from '../../recording/membership.ts';
import { classifyMessageEvent, type MessageEnd } from './messages.ts';
import type { Explanation } from './explainer.ts';
import { isRoomFault } from '../../recording/recordedFaults.ts';
import { isMark, type TimelineRow } from './rows.ts';
import type { TimelineMessages } from './timelineMessages.ts';
import { TxnLabels } from '../writes/txnLabels.ts';
import { UndoLog } from './undoLog.ts';

/** Number of entries between two saved contexts. `rewindTo` rereads at most this many entries. */
const CONTEXT_INTERVAL_COUNT = 256;

export class EntryReader {
  readonly labels: TxnLabels;
  /** Every server that has a row. */
  readonly sids = new Set<number>();
  /** The number of missing events of each server. */
  readonly missed = new Map<number, number>();
  readonly failedAttempts = new FailedAttempts();
  readonly #isLab: boolean;
  readonly #messages: TimelineMessages;
  /** The number of events missing since each server's last known event. */
  readonly #missedSinceLastEvent = new Map<number, number>();
  readonly #lastEvents = new Map<number, ProbeRecord>();
  /**
   * The entries of expired sessions, by explanation id. Sessions that expire soon afterwards are
   * added to the same explanation.
   */
  readonly #expiries = new Map<number, Entry>();
  readonly #initialContext: EventContext;
  #context: EventContext;
  #arrivalCount = 0;
  /**
   * Saved contexts and the undo log are filled only for a simulation, because no other timeline is ever truncated. Each
   * saved context is the state after the entry that is its key.
   */
  readonly #savedContexts = new WeakMap<Entry, EventContext>();
  readonly #undoLog: UndoLog | null;

  constructor(context: EventContext, messages: TimelineMessages, isLab: boolean) {
    this.#isLab = isLab;
    this.#messages = messages;
    this.#initialContext = context;
    this.#context = this.#initialContext.copy();
    this.#undoLog = isLab ? new UndoLog() : null;
    this.labels = new TxnLabels(this.#undoLog);
  }

  get membership(): Membership {
    return this.#context.membership;
  }

  noteMissed(sid: number, count: number): void {
    for (const missed of [this.missed, this.#missedSinceLastEvent]) {
      missed.set(sid, (missed.get(sid) ?? 0) + count);
    }
  }

  /** Undoes what a simulation's event added. Call it for the newest event first, and then {@link rewindTo}. */
  undo(record: ProbeRecord): void {
    this.#undoLog?.undo(record);
  }

  forgetUntil(fromMs: number): void {
    for (const [id, { atMs }] of this.#expiries) if (atMs < fromMs) this.#expiries.delete(id);
  }

  /** Returns the event's entry, or null if no view needs the event. `count` is the number of earlier entries. */
  read(record: ProbeRecord, count: number): Entry | null {
    this.#messages.readClock(record);
    this.failedAttempts.read(record);
    this.labels.read(record);
    const why = this.#context.read(record);
    const end = classifyMessageEvent(record);
    const row = end === null ? this.#markOf(record, why) : this.#messageOf(record, end);
    if (row === null && why === null && !changesPicture(record)) return null;
    const entry: Entry = {
      record,
      arrival: this.#arrivalCount++,
      source: this.#sourceOf(record),
      clockMs: this.#messages.clockMs(record),
      atMs: NaN,
      row,
      end: end?.end ?? null,
      missed: this.#missedBefore(record),
      why,
    };
    if (why !== null && record.event.type === 'expired') this.#explainTogether(entry, why);
    if (this.#isLab && (count + 1) % CONTEXT_INTERVAL_COUNT === 0) {
      this.#savedContexts.set(entry, this.#context.copy());
    }
    return entry;
  }

  /** Restores the context to its state after the last of `entries`, by rereading them from the newest saved context. */
  rewindTo(entries: readonly Entry[]): void {
    const at = entries.findLastIndex((entry) => this.#savedContexts.has(entry));
    const entry = entries[at];
    const context =
      (entry && this.#savedContexts.get(entry)?.copy()) ?? this.#initialContext.copy();
    for (const { record } of entries.slice(at + 1)) context.read(record);
    this.#context = context;
  }

  /**
   * Returns the event's source. Events from one source arrive in order. Seats are a separate source, because a view
   * reports the current seats before it receives past events. A tab's presence reports about each other tab are also a
   * separate source, because `backdateDepartures` may move them.
   */
  #sourceOf({ sid, event, timeMs }: ProbeRecord): string {
    // A room's faults are ordered by time alone, because a tab learns of earlier faults only after it has joined.
    if (isRoomFault(event)) return `fault ${timeMs}`;
    const isNews = event.type === 'presence' && event.byHand === undefined && sid !== 0n;
    if (isNews || event.type === 'seat') return `${sid} ${event.type} ${event.peer}`;
    if (this.#isLab) return 'lab';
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

  #noteServer(sid: number, record: ProbeRecord): void {
    if (this.sids.has(sid)) return;
    this.sids.add(sid);
    this.#undoLog?.add(record, () => this.sids.delete(sid));
  }

  #missedBefore(record: ProbeRecord): Entry['missed'] {
    const { sid: of, event } = record;
    // Seat and fault events are not part of the server's own event stream, so they are ignored when
    // looking for missing events.
    if (event.type === 'seat' || isRoomFault(event)) return null;
    const sid = Number(of);
    const since = this.#lastEvents.get(sid) ?? record;
    this.#lastEvents.set(sid, record);
    const count = this.#missedSinceLastEvent.get(sid) ?? 0;
    this.#missedSinceLastEvent.delete(sid);
    return count === 0 ? null : { count, since };
  }

  #markOf(record: ProbeRecord, why: Explanation | null): TimelineRow | null {
    const { event } = record;
    const sid = Number(record.sid);
    const leads = event.topic === 'txn' && this.#context.leaderOf(event.zxid) === sid;
    if (!isMark(record, leads)) return null;
    this.#noteServer(sid, record);
    // The steps of a write are the main content of the message sequence, so they never count as details.
    const isDetail = event.topic !== 'txn' && why?.weight !== 'turn' && why?.weight !== 'step';
    return { type: 'mark', id: this.#messages.newRowId(), atMs: NaN, sid, record, isDetail };
  }

  #messageOf(record: ProbeRecord, end: MessageEnd): TimelineRow {
    this.#noteServer(end.from, record);
    this.#noteServer(end.to, record);
    return this.#messages.read(record, end);
  }
}
