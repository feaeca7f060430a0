/**
 * What the lab's Worker has reported about a run, besides the servers' events, which are in the cluster's timeline.
 * It also converts between that timeline's times and positions in the run.
 */

import { countLeading } from '../../../../core/base/binarySearch.ts';
import type { ProbeRecord } from '../../../../core/ports/probe.ts';
import type { Timeline } from '../../../../events/model/index.ts';
import type { LabChangeRecord, LabClientRecord, LabRecord, LabReply } from '../../labMessages.ts';
import type { RunPosition } from '../../playback.ts';
import type { ClientViolation } from '../../rules/clientViolation.ts';
import { type ClientMessage, ClientMessageLog } from './clients/clientMessageLog.ts';
import { hasReached, START } from './runPosition.ts';

export type EventBatch = Extract<LabReply, { type: 'events' }>;

export class Recording {
  /** How far the run has been recorded. */
  end = START;
  violations: readonly ClientViolation[] = $state.raw([]);
  changes: readonly LabChangeRecord[] = $state.raw([]);
  /**
   * Modified in place, because a client under load produces tens of thousands of events. `#version` tells Svelte
   * about the changes.
   */
  #clientEvents: LabClientRecord[] = [];
  readonly #messages = new ClientMessageLog();
  #version = $state(0);
  /** The time of each simulator event. */
  readonly #eventTimes: number[] = [];

  get clientEvents(): readonly LabClientRecord[] {
    return this.#version >= 0 ? this.#clientEvents : [];
  }

  messagesAt(position: RunPosition): readonly ClientMessage[] {
    return this.#version >= 0 ? this.#messages.at(position) : [];
  }

  add({ clientEvents, segments, changes, violations, eventTimes, position }: EventBatch): void {
    for (const timeMs of eventTimes) this.#eventTimes.push(timeMs);
    for (const event of clientEvents) this.#clientEvents.push(event);
    this.#messages.add(segments);
    if (changes.length > 0) this.changes = [...this.changes, ...changes];
    if (clientEvents.length > 0 || segments.length > 0) this.#version++;
    if (violations.length > 0 || this.violations.length > 0) this.violations = violations;
    this.end = position;
  }

  /** Forgets everything after `position`. */
  cut(position: RunPosition): void {
    const isEarlier = ({ timeMs }: { timeMs: number }): boolean => timeMs < position.timeMs;
    this.#eventTimes.length = Math.min(this.#eventTimes.length, position.eventCount);
    const keptCount = countLeading(this.#clientEvents, (event) => hasReached(position, event));
    this.#clientEvents = this.#clientEvents.slice(0, keptCount);
    this.#messages.cut(position);
    this.changes = this.changes.filter((change) => hasReached(position, change));
    this.#version++;
    this.violations = this.violations.filter(isEarlier);
    this.end = position;
  }

  /** Converts a time on the timeline to a position, which is exact even if many events share a timestamp. */
  positionAt(timeline: Timeline, atMs: number): RunPosition {
    const position = this.#nearestPosition(timeline, atMs);
    // The timeline draws simultaneous events at slightly different times, so several times can map
    // to one position. Convert once more, from the time at which this position is drawn. Reopening
    // the position then shows the same state.
    const shownMs = timeOfPosition(timeline, position);
    return shownMs === atMs ? position : this.#nearestPosition(timeline, shownMs);
  }

  #nearestPosition(timeline: Timeline, atMs: number): RunPosition {
    const { last, next } = timeline.around(atMs);
    const [before, after] = [asLabRecord(last), asLabRecord(next)];
    // The timeline draws simultaneous events at slightly different times. That offset must not be
    // added to the run's clock.
    const isBetween = next === null || atMs < next.timeMs;
    const timeMs = isBetween ? Math.max(atMs, last?.timeMs ?? 0) : (last?.timeMs ?? 0);
    // Count the simulator's events by their times, because many of them leave no record on the timeline.
    const elapsedCount = isBetween ? countLeading(this.#eventTimes, (each) => each <= timeMs) : 0;
    const commandCount = before?.commandCount ?? 0;
    // A command runs between two events, so its record has the `eventCount` of the event before it.
    // Unlike for an event's record, nothing has to be subtracted.
    const isCommandNext = after !== null && after.commandCount > commandCount;
    const maxCount = after === null ? Infinity : after.eventCount - (isCommandNext ? 0 : 1);
    const eventCount = Math.max(before?.eventCount ?? 0, Math.min(elapsedCount, maxCount));
    return { eventCount, commandCount, timeMs };
  }
}

/** Converts a position to a time on the timeline. */
export function timeOfPosition(timeline: Timeline, position: RunPosition): number {
  const { atMs, nextMs } = timeline.lastOf((record) => {
    const counted = asLabRecord(record);
    return counted === null || hasReached(position, counted);
  });
  return Math.max(atMs, position.timeMs < nextMs ? position.timeMs : atMs);
}

const asLabRecord = (record: ProbeRecord | null): LabRecord | null =>
  record !== null && 'eventCount' in record ? (record as LabRecord) : null;
