/** The actions behind the timeline's buttons and keys, for a live room, a finished recording and a limited range. */

import type { ClusterState } from '../../state/clusterState.svelte.ts';
import type { Playhead } from '../../state/playhead.svelte.ts';
import { findSlowMotionStep } from '../../../events/model/index.ts';

export interface TimeControls {
  /** The time at the right end of the timeline. */
  readonly seenMs: number;
  /** The time of a run's next command, which may not have been simulated yet. */
  readonly nextCommandMs?: number | undefined;
  /** The shown moment is in a slowed election, which has its own speed. */
  readonly isSlowed?: boolean;
  /** Pauses at that time. */
  show(atMs: number): void;
  /** Advances playback by `elapsedMs` of real time. */
  frame(elapsedMs: number): void;
  toStart(): void;
  /** Pauses at the nearest event or decision in that direction. */
  step(way: 'next' | 'back', by: 'event' | 'decision'): void;
  /** Plays or pauses. */
  toggle(): void;
}

export interface TimeRange {
  readonly fromMs: number;
  readonly toMs: number;
}

/** A room, whose right end is the present. */
export class LiveControls implements TimeControls {
  readonly #cluster: ClusterState;
  /** How far the user has played or stepped forward since the live view was paused. */
  #resumedMs: number | null = null;

  constructor(cluster: ClusterState) {
    this.#cluster = cluster;
  }

  get seenMs(): number {
    const { version, timeline, liveMs } = this.#cluster;
    return version >= 0 ? Math.max(timeline.span?.toMs ?? 0, liveMs) : 0;
  }

  /** A slowed election or rejoin is already slow enough to follow. */
  get isSlowed(): boolean {
    const { snapshot } = this.#cluster;
    return (
      snapshot.isSlowed &&
      (snapshot.phase.kind !== 'settled' || findSlowMotionStep(snapshot) !== null)
    );
  }

  /**
   * Whether Play should return to the live view. That is so if the user had paused the live view,
   * because slow playback would never catch up with it. An election in slow motion is first played
   * to its end.
   */
  get #isResuming(): boolean {
    const { playhead, livePause } = this.#cluster;
    return livePause.isHeld || playhead.momentMs === this.#resumedMs;
  }

  show(atMs: number): void {
    this.#cluster.playhead.show(atMs);
  }

  frame(elapsedMs: number): void {
    const { playhead } = this.#cluster;
    if (!playhead.isPlaying) return;
    const isResuming = this.#isResuming;
    if (isResuming && !this.isSlowed) return playhead.live();
    playhead.frame(elapsedMs, this.isSlowed);
    if (isResuming) this.#resumedMs = playhead.momentMs;
  }

  toStart(): void {
    this.show(this.#cluster.timeline.span?.fromMs ?? this.seenMs);
  }

  step(way: 'next' | 'back', by: 'event' | 'decision'): void {
    const { playhead } = this.#cluster;
    const isResuming = way === 'next' && this.#isResuming;
    playhead.step(way, by);
    this.#resumedMs = isResuming ? playhead.momentMs : null;
  }

  toggle(): void {
    const { playhead, livePause } = this.#cluster;
    if (playhead.isLive) livePause.hold(this.seenMs);
    else if (playhead.isPlaying) playhead.pause();
    else if (this.#isResuming && !this.isSlowed) playhead.live();
    else playhead.play();
  }
}

/**
 * Keeps other controls within a range. Playback stops at the end of the range, and Play then
 * restarts from its beginning.
 */
export class RangeControls implements TimeControls {
  readonly #playhead: Playhead;
  readonly #inner: Pick<TimeControls, 'show' | 'frame'>;
  readonly #range: TimeRange;

  constructor(
    playhead: Playhead,
    range: TimeRange,
    inner: Pick<TimeControls, 'show' | 'frame'> = playhead,
  ) {
    this.#playhead = playhead;
    this.#range = range;
    this.#inner = inner;
  }

  get seenMs(): number {
    return this.#range.toMs;
  }

  show(atMs: number): void {
    this.#inner.show(Math.max(this.#range.fromMs, Math.min(atMs, this.#range.toMs)));
  }

  frame(elapsedMs: number): void {
    this.#inner.frame(elapsedMs);
    if (this.#playhead.atMs >= this.seenMs) this.show(this.seenMs);
  }

  toStart(): void {
    this.show(this.#range.fromMs);
  }

  step(way: 'next' | 'back', by: 'event' | 'decision'): void {
    this.show(this.#playhead.findStep(way, by) ?? (way === 'next' ? Infinity : -Infinity));
  }

  toggle(): void {
    const playhead = this.#playhead;
    if (playhead.isPlaying) playhead.pause();
    else playhead.play(playhead.atMs >= this.seenMs ? this.#range.fromMs : playhead.atMs);
  }
}

/** A finished recording, such as a film or an incident. */
export class RecordingControls extends RangeControls {
  constructor(playhead: Playhead, fromMs: number, toMs: number) {
    super(playhead, { fromMs, toMs });
  }
}
