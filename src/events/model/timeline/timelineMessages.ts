/**
 * Builds a timeline's message rows from send and receive events, and uses those events to estimate the servers' clock
 * offsets. Pure.
 *
 * Invariant: no two rows share an id, even after messages are paired again. If new clock offsets split a message into
 * two rows, the first keeps the id and the second gets a new id.
 */

import type { ProbeRecord } from '../../../core/ports/probe.ts';
import type { Entry } from './causalOrder.ts';
import { MessagePairs } from './messagePairs.ts';
import { classifyMessageEvent, type MessageEnd } from './messages.ts';
import type { MessageRow } from './rows.ts';
import { ServerClocks } from '../../recording/clocks/serverClocks.ts';

/** If a clock offset changes by more than this, all events are reordered. */
const LARGE_CLOCK_CHANGE_MS = 20;
/** The lower threshold that applies while there are few events and reordering them is cheap. */
const SMALL_CLOCK_CHANGE_MS = 0.5;
const FEW_EVENTS_COUNT = 20_000;

export class TimelineMessages {
  readonly clocks: ServerClocks;
  readonly #isLab: boolean;
  readonly #pairs = new MessagePairs();
  /** The messages that `takeFresh` has not returned yet. */
  #fresh = new Set<MessageRow>();
  /** The largest change of a clock offset since `takeClockChange`. Infinity forces a new pairing. */
  #clockChangeMs = 0;
  #nextId: number;

  constructor(self: number, isLab: boolean, firstId: number) {
    this.#nextId = firstId;
    this.clocks = new ServerClocks(self);
    this.#isLab = isLab;
  }

  /** The time of an event by the reference clock. */
  readonly clockMs = (record: ProbeRecord): number =>
    record.timeMs + this.clocks.offsetMsOf(record);

  /** Call with every event before its time is used. */
  readClock(record: ProbeRecord): void {
    if (this.#pairs.note(record) && !this.#isLab) this.#clockChangeMs = Infinity;
    if (!this.#isLab) this.#clockChangeMs = Math.max(this.#clockChangeMs, this.clocks.read(record));
  }

  /** An id for a row of any type. */
  newRowId(): number {
    return this.#nextId++;
  }

  /** Returns the row of the message, which the event at its other end may have created already. */
  read(record: ProbeRecord, end: MessageEnd): MessageRow {
    const { row, isPaired, isUnique } = this.#pairs.join(record, end, this.#nextId++, this.clockMs);
    if (!isPaired) this.#fresh.add(row);
    else if (isUnique && !this.#isLab && row.sent !== null && row.received !== null) {
      const changeMs = this.clocks.note(row.sent, row.received);
      this.#clockChangeMs = Math.max(this.#clockChangeMs, changeMs);
    }
    return row;
  }

  /** Whether a clock offset has changed enough since the last call to reorder this many entries. */
  takeClockChange(entryCount: number): boolean {
    const changeMs = this.#clockChangeMs;
    this.#clockChangeMs = 0;
    return (
      changeMs > (entryCount < FEW_EVENTS_COUNT ? SMALL_CLOCK_CHANGE_MS : LARGE_CLOCK_CHANGE_MS)
    );
  }

  /**
   * Applies the new clock offsets and pairs the messages again, since pairing depends on them. Rows keep their ids,
   * because the user may have selected one.
   */
  updateClocks(entries: readonly Entry[]): void {
    this.#pairs.clear();
    const taken = new Set<number>();
    const wereFresh = this.#fresh;
    this.#fresh = new Set();
    for (const entry of entries) {
      entry.clockMs = this.clockMs(entry.record);
      const [before, end] = [entry.row, classifyMessageEvent(entry.record)];
      if (before?.type !== 'message' || end === null) continue;
      const id = taken.has(before.id) ? this.#nextId++ : before.id;
      const { row, isPaired } = this.#pairs.join(entry.record, end, id, this.clockMs);
      entry.row = row;
      taken.add(row.id);
      // A message stays in `#fresh` only if neither of its ends has been returned by `takeFresh`.
      // Otherwise it would be animated twice.
      if (!wereFresh.has(before)) this.#fresh.delete(row);
      else if (!isPaired) this.#fresh.add(row);
    }
  }

  takeFresh(): readonly MessageRow[] {
    const fresh = [...this.#fresh].sort((one, other) => one.atMs - other.atMs);
    this.#fresh.clear();
    return fresh;
  }

  /**
   * Forgets the messages before `fromMs` that `takeFresh` has not returned yet. A hidden page never
   * calls `takeFresh`, so they would otherwise accumulate.
   */
  dropFreshUntil(fromMs: number): void {
    for (const row of this.#fresh) if (row.atMs < fromMs) this.#fresh.delete(row);
  }

  forget(row: MessageRow): void {
    this.#pairs.forget(row);
    this.#fresh.delete(row);
  }

  /** `inFlight` replaces the row of a message whose arrival was undone. */
  putBackInFlight(row: MessageRow, inFlight: MessageRow): void {
    this.#pairs.awaitOtherEnd(inFlight);
    if (this.#fresh.delete(row)) this.#fresh.add(inFlight);
  }
}
