/**
 * Periodic snapshots of a state that is computed from events, so that a lookup replays only the events since the
 * nearest one. Pure.
 *
 * Invariants:
 * - The first checkpoint is at count 0, so every lookup has a starting point. When the oldest 300 events are dropped,
 *   the state after them becomes the checkpoint at 0.
 * - A stored state is never modified. A lookup at count 300 copies the checkpoint at 256, and applies 44 events to the
 *   copy.
 * - A checkpoint keeps the effects of evicted events. If a write's events are evicted, later checkpoints still include
 *   that write.
 */

import type { ProbeRecord } from '../../../core/ports/probe.ts';
import type { Explanation } from './explainer.ts';

/** Number of events between two checkpoints. */
const INTERVAL_COUNT = 256;

interface StoredEvent {
  readonly record: ProbeRecord;
  readonly why: Explanation | null;
  /** Non-null if events from the same server are missing before this one. */
  readonly missed: unknown;
}

interface Replayable<State> {
  copy(): State;
  read(record: ProbeRecord, why: Explanation | null): void;
  /** Called before an event if earlier ones from the same server were lost. */
  missed?(sid: number): void;
}

export class Checkpoints<State extends Replayable<State>> {
  /** The checkpoints in order, each with the number of events applied to it. The first is always at count 0. */
  #stored: { readonly count: number; readonly state: State }[];
  readonly #initial: State;

  constructor(initial: State) {
    this.#initial = initial;
    this.#stored = [{ count: 0, state: initial }];
  }

  get size(): number {
    return this.#stored.length;
  }

  /** Returns the state after the first `count` events. */
  stateAfter(events: readonly StoredEvent[], count: number): State {
    const from = this.#stored.findLast((stored) => stored.count <= count);
    if (from === undefined) throw new Error('The initial checkpoint is missing');
    const state = from.state.copy();
    for (let at = from.count; at < count; at++) {
      const event = events[at];
      if (event === undefined) break;
      if (event.missed !== null) state.missed?.(Number(event.record.sid));
      state.read(event.record, event.why);
      const readCount = at + 1;
      if (readCount % INTERVAL_COUNT === 0 && readCount > (this.#stored.at(-1)?.count ?? 0)) {
        this.#stored.push({ count: readCount, state: state.copy() });
      }
    }
    return state;
  }

  /** Drops the checkpoints beyond the first `count` events. Call it when the later events change. */
  cut(count: number): void {
    this.#stored = this.#stored.filter((stored) => stored.count <= count);
  }

  /**
   * Like {@link cut}, but also drops the checkpoint at `count`. Use it where events have been
   * evicted, because that checkpoint may include the effects of later, evicted events.
   */
  cutThinned(count: number): void {
    if (count > 0) this.cut(count - 1);
    else this.#stored = [{ count: 0, state: this.#initial }];
  }

  /**
   * Adjusts the checkpoints' event counts. Call it before removing the events for which `stays` is false. The
   * checkpoints still include the effects of those events.
   */
  thin<Event extends StoredEvent>(
    events: readonly Event[],
    stays: (event: Event) => boolean,
  ): void {
    let at = 0;
    let leftCount = 0;
    const adjusted = this.#stored.map(({ count, state }) => {
      for (; at < count; at++) {
        const event = events[at];
        if (event !== undefined && stays(event)) leftCount++;
      }
      return { count: leftCount, state };
    });
    // Of several checkpoints at the same count, only the last can be found again.
    this.#stored = adjusted.filter(({ count }, index) => count !== adjusted[index + 1]?.count);
  }

  /** Makes the state after the first `count` events the initial checkpoint. Call it before removing those events. */
  forget(events: readonly StoredEvent[], count: number): void {
    const state = this.stateAfter(events, count);
    const later = this.#stored.filter((stored) => stored.count > count);
    this.#stored = [
      { count: 0, state },
      ...later.map((stored) => ({ ...stored, count: stored.count - count })),
    ];
  }
}
