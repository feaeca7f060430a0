/**
 * The probe of a room's server. It forwards events in batches and samples the frequent ones at the rate that pages
 * request.
 */

import type { Clock, Timer } from '../../core/ports/clock.ts';
import type { Probe, ProbeEvent, ProbeRecord, ProbeTopic } from '../../core/ports/probe.ts';
import { EventSampler, isHeartbeat, isRare } from '../../events/recording/index.ts';
import type { Sid } from '../../core/wire/ids.ts';
import { readEventClock } from './eventClock.ts';

/** Maximum delay of a batch. It is shorter than an animation frame, so that views do not visibly lag. */
const BATCH_MS = 15;
/**
 * Maximum delay for per-request events. Each batch wakes threads in every tab, and these events are too fast to follow
 * individually.
 */
const FREQUENT_BATCH_MS = 100;
/**
 * Maximum delay for ping events. They normally leave with the host's next keep-alive, which wakes
 * the same threads, so this limit applies only if the host has stopped.
 */
const HEARTBEAT_BATCH_MS = 600;
/** Maximum queue length. Beyond it the oldest events are dropped and counted. */
const MAX_BATCH_COUNT = 10_000;

export class BatchingProbe implements Probe {
  readonly #sid: Sid;
  readonly #clock: Clock;
  readonly #send: (records: ProbeRecord[], missedCount: number) => void;
  readonly #mark: (record: ProbeRecord) => ProbeRecord;
  #watched: ReadonlySet<ProbeTopic> = new Set();
  #records: ProbeRecord[] = [];
  #missedCount = 0;
  #eventsPerSecondCount = 0;
  #thinning = new EventSampler(0);
  #sequence = 0;
  /** When the queue is next flushed. */
  #flushMs = Infinity;
  #flushing: Timer | null = null;

  /** `mark` completes each record that is not sampled away, while the server is still emitting its event. */
  constructor(
    sid: Sid,
    clock: Clock,
    send: (records: ProbeRecord[], missedCount: number) => void,
    mark = (record: ProbeRecord): ProbeRecord => record,
  ) {
    this.#mark = mark;
    this.#sid = sid;
    this.#clock = clock;
    this.#send = send;
  }

  /** Sets the watched topics, and samples per-request events down to about `eventsPerSecondCount` per second. */
  watch(topics: readonly ProbeTopic[], eventsPerSecondCount: number): void {
    this.#watched = new Set(topics);
    if (eventsPerSecondCount === this.#eventsPerSecondCount) return;
    this.#eventsPerSecondCount = eventsPerSecondCount;
    this.#thinning = new EventSampler(eventsPerSecondCount);
  }

  /**
   * Always true for the `packet` topic. The packets that establish a new epoch are reported even if
   * nobody has subscribed.
   */
  watches(topic: ProbeTopic): boolean {
    return topic === 'packet' || this.#watched.has(topic);
  }

  emit(event: ProbeEvent): void {
    const isRareRecord = isRare(event);
    if (!isRareRecord && !this.#watched.has(event.topic)) return;
    const nowMs = this.#clock.now();
    if (!this.#thinning.keeps(event, nowMs)) {
      this.#sequence++;
      this.#missedCount++;
      return;
    }
    if (this.#records.length >= MAX_BATCH_COUNT) {
      this.#records.shift();
      this.#missedCount++;
    }
    this.#records.push(
      this.#mark({
        sid: this.#sid,
        timeMs: readEventClock(this.#clock),
        wallTimeMs: this.#clock.wallTime(),
        sequence: ++this.#sequence,
        event,
      }),
    );
    const delayMs = isRareRecord ? BATCH_MS : FREQUENT_BATCH_MS;
    this.#flushWithin(isHeartbeat(event) ? HEARTBEAT_BATCH_MS : delayMs, nowMs);
  }

  #flushWithin(delayMs: number, nowMs: number): void {
    if (nowMs + delayMs >= this.#flushMs) return;
    this.#flushing?.cancel();
    this.#flushMs = nowMs + delayMs;
    this.#flushing = this.#clock.after(delayMs, () => this.flush());
  }

  flush(): void {
    this.#flushing?.cancel();
    this.#flushing = null;
    this.#flushMs = Infinity;
    if (this.#records.length === 0) return;
    this.#send(this.#records, this.#missedCount);
    this.#records = [];
    this.#missedCount = 0;
  }
}
