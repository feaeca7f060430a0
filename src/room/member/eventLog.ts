/** Stores this member's latest server and room events in one sequence, so that views opened later can replay them. */

import type { Clock } from '../../core/ports/clock.ts';
import type { ProbeRecord, RoomEvent, ServerRecord } from '../../core/ports/probe.ts';
import type { Sid } from '../../core/wire/ids.ts';
import { readEventClock } from '../session/eventClock.ts';
import type { EventSubscriptions } from '../session/eventSubscriptions.ts';

/** Beyond this number the oldest events are dropped. */
const EVENTS_KEPT_COUNT = 2_000;

export class EventLog {
  readonly #records: ServerRecord[] = [];
  readonly #listeners = new Set<(records: readonly ProbeRecord[]) => void>();
  /** Receives all events, including those that only other tabs subscribe to. */
  #sharing: ((records: readonly ProbeRecord[], missedCount: number) => void) | null = null;
  readonly subscriptions: EventSubscriptions;
  readonly #clock: Clock;
  #sequence = 0;

  constructor(subscriptions: EventSubscriptions, clock: Clock) {
    this.subscriptions = subscriptions;
    this.#clock = clock;
  }

  /** The time by the events' clock. */
  get nowMs(): number {
    return readEventClock(this.#clock);
  }

  get records(): readonly ServerRecord[] {
    return this.#records;
  }

  /** Adds events from the server; `missedCount` events before them were lost. */
  add(records: readonly ProbeRecord[], missedCount: number): void {
    this.#sequence += missedCount;
    const all = records.map((record) => ({
      ...record,
      server: Number(record.sid),
      sequence: ++this.#sequence,
    }));
    this.#sharing?.(all, missedCount);
    const kept = all.filter(({ event }) => this.subscriptions.isForThisPage(event.topic));
    this.#records.push(...kept);
    if (this.#records.length > EVENTS_KEPT_COUNT) {
      this.#records.splice(0, this.#records.length - EVENTS_KEPT_COUNT);
    }
    for (const listener of this.#listeners) listener(kept);
  }

  addRoomEvent(sid: Sid, event: RoomEvent): void {
    const wallTimeMs = this.#clock.wallTime();
    const record = { sid, timeMs: this.nowMs, wallTimeMs, sequence: 0, event };
    this.add([record], 0);
  }

  /** Forwards all events to `sharing`, starting with the stored ones. */
  shareWith(sharing: (records: readonly ProbeRecord[], missedCount: number) => void): void {
    sharing([...this.#records], 0);
    this.#sharing = sharing;
  }

  /** Delivers the stored events at once, then each new batch. Returns a function that unsubscribes. */
  listen(listener: (records: readonly ProbeRecord[]) => void): () => void {
    if (this.#records.length > 0) listener([...this.#records]);
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }
}
