/**
 * Makes a paused room keep showing what was on screen when the user paused. On a slow link or a
 * busy machine, the picture lags behind the servers, so events from before the pause may not have
 * been drawn yet. Drawing them would change the paused picture, so the playhead moves back to just
 * before them.
 */

import { untrack } from 'svelte';
import type { ProbeRecord } from '../../core/ports/probe.ts';
import { isHeartbeat } from '../../events/recording/index.ts';
import { MIN_EVENT_GAP_MS, type Timeline } from '../../events/model/index.ts';
import type { Playhead } from './playhead.svelte.ts';

export class LivePause {
  readonly #playhead: Playhead;
  readonly #timelineOf: () => Timeline;
  /** The events that have arrived since the live view was last drawn. */
  #unseen = new WeakSet<ProbeRecord>();
  #heldMs: number | null = null;

  constructor(playhead: Playhead, timelineOf: () => Timeline) {
    this.#playhead = playhead;
    this.#timelineOf = timelineOf;
  }

  /** Whether the playhead is still where the live view was paused. */
  get isHeld(): boolean {
    return this.#playhead.atMs === this.#heldMs;
  }

  noteArrival(records: readonly ProbeRecord[]): void {
    if (untrack(() => this.#playhead.isLive || this.isHeld))
      for (const record of records) this.#unseen.add(record);
  }

  /** Call whenever the page is about to show the timeline's new events. */
  beforeDrawing(): void {
    untrack(() => {
      const { isLive, isPlaying, atMs } = this.#playhead;
      if (isLive) {
        this.#unseen = new WeakSet();
        this.#heldMs = null;
      } else if (this.isHeld && !isPlaying) this.hold(atMs);
    });
  }

  /** Pauses at `untilMs`, or earlier if the last events before it were never on screen. */
  hold(untilMs: number): void {
    const timeline = this.#timelineOf();
    const { entries } = timeline;
    let atMs = untilMs;
    for (let index = timeline.countAt(untilMs) - 1; index >= 0; index--) {
      const entry = entries[index];
      if (entry === undefined || isHeartbeat(entry.record.event)) continue;
      if (!this.#unseen.has(entry.record)) break;
      atMs = entry.atMs - MIN_EVENT_GAP_MS;
    }
    this.#playhead.show(atMs);
    this.#heldMs = this.#playhead.momentMs;
  }
}
