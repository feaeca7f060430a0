/** The shown moment of a timeline: live, or any past one, paused or played at a chosen speed. */

import { classifyMessageEvent, type Timeline } from '../../events/model/index.ts';

/** A room's speeds, as slowdown factors. At the slowest, even the fastest message can be followed. */
export const SPEEDS = [1, 10, 50, 200, 1_000, 5_000] as const;

/** Slow enough to see a message in flight, which takes half a millisecond between two tabs. */
const ROOM_SPEED = 1_000;
/** At this speed an election of simulated servers takes a few seconds. */
const LAB_SPEED = 500;
/** Playback shortens longer idle periods to this duration. */
const MAX_IDLE_MS = 1_200;
/**
 * In the lab, an idle period that ends with a ping is shortened to this duration instead of
 * `MAX_IDLE_MS`, so that an idle ensemble plays faster.
 */
const MAX_PING_IDLE_MS = 250;
/** In a room, playback pauses this long at each decision, so that its sentence can be read. */
const READING_MS = 1_500;
/**
 * The most real time that one frame can count for. A hidden tab gets no frames, so without this
 * limit playback would jump ahead when the tab is shown again.
 */
const MAX_FRAME_MS = 100;
/**
 * Replaces `MAX_FRAME_MS` during a slowed election. That election plays in real time, so it must
 * keep up even with the long frames of a busy machine.
 */
const MAX_REAL_FRAME_MS = 500;
/** At this speed and above, a message arrives within a frame, and a busy cluster changes in every frame. */
const FAST_SLOWDOWN = 10;
/** The interval at which the views follow fast playback, in real time. */
const VIEW_INTERVAL_MS = 100;

/** The speeds of the lab. Values below 1 are faster than real time, so that hours can pass in seconds. */
export const LAB_SPEEDS = [10_000, 1_000, 500, 100, 10, 1, 0.1, 0.01, 0.001] as const;

export interface PlayheadOptions {
  /** The end of a growing recording, such as the lab's. A timeline with this has no live moment. */
  readonly endMs?: () => number;
  /** The present of a room. */
  readonly nowMs?: () => number;
}

export class Playhead {
  /** Null while live. */
  momentMs: number | null = $state(null);
  isPlaying = $state(false);
  /** The slowdown factor: 10 plays at a tenth of real time. */
  slowdown: number = $state(ROOM_SPEED);
  /**
   * Replaces `slowdown` during an election that ran in slow motion, and so needs no further
   * slowing.
   */
  slowMotionSlowdown = $state(1);
  readonly #timelineOf: () => Timeline;
  readonly #endMs: (() => number) | null;
  readonly #nowMs: () => number;
  #readingMs = 0;
  #sampledMs = $state(0);
  #sinceSampleMs = 0;

  constructor(
    timelineOf: () => Timeline,
    { endMs, nowMs = () => -Infinity }: PlayheadOptions = {},
  ) {
    this.#timelineOf = timelineOf;
    this.#endMs = endMs ?? null;
    this.#nowMs = nowMs;
    if (endMs === undefined) return;
    this.momentMs = 0;
    this.slowdown = LAB_SPEED;
  }

  /** Whether there is a live moment to return to. */
  get hasPresent(): boolean {
    return this.#endMs === null;
  }

  get isLive(): boolean {
    return this.momentMs === null;
  }

  /** The shown moment by the timeline's clock; infinity while live. */
  get atMs(): number {
    return this.momentMs ?? Infinity;
  }

  get isPlayingFast(): boolean {
    return this.isPlaying && this.slowdown <= FAST_SLOWDOWN;
  }

  /**
   * The moment whose state the views show. It equals `atMs`, except in fast playback, where it follows ten times a
   * second. Only what moves smoothly, such as the clock and the messages, should read `atMs`.
   */
  get viewMs(): number {
    return this.isPlayingFast ? this.#sampledMs : this.atMs;
  }

  /** Goes to the live moment, or to the end of a recording. */
  live(): void {
    this.momentMs = this.#endMs?.() ?? null;
    this.isPlaying = false;
  }

  /** Shows this moment and stops playing. */
  show(atMs: number): void {
    this.isPlaying = false;
    this.#moveTo(atMs);
  }

  /** The time of the nearest event or decision in that direction. Proposing and committing a write are decisions too. */
  findStep(way: 'next' | 'back', by: 'event' | 'decision'): number | null {
    const fromMs = this.momentMs ?? this.#timeline.span?.toMs ?? 0;
    return this.#timeline.step(fromMs, way, by === 'event' ? by : 'decisionOrWrite');
  }

  step(way: 'next' | 'back', by: 'event' | 'decision'): void {
    const atMs = this.findStep(way, by);
    if (atMs !== null) this.show(atMs);
    else if (way === 'next') this.live();
  }

  /** Plays from `fromMs`, or from the shown moment. */
  play(fromMs: number | null = this.momentMs): void {
    if (fromMs === null) return;
    this.#readingMs = 0;
    this.#moveTo(fromMs);
    this.#sample();
    this.isPlaying = true;
  }

  pause(): void {
    this.isPlaying = false;
  }

  /**
   * Advances playback by `elapsedMs` of real time. During a slowed election (`isSlowed`), playback
   * neither skips idle periods nor pauses at decisions.
   */
  frame(elapsedMs: number, isSlowed = false): void {
    if (!this.isPlaying) return;
    if (isSlowed)
      this.#moveTo(this.atMs + Math.min(elapsedMs, MAX_REAL_FRAME_MS) / this.slowMotionSlowdown);
    else this.#advance(Math.min(elapsedMs, MAX_FRAME_MS));
    this.#sinceSampleMs += elapsedMs;
    if (!this.isPlayingFast || this.#sinceSampleMs >= VIEW_INTERVAL_MS) this.#sample();
  }

  #sample(): void {
    this.#sampledMs = this.atMs;
    this.#sinceSampleMs = 0;
  }

  #advance(watchedMs: number): void {
    if (this.momentMs === null) return;
    if (this.#readingMs > 0) {
      this.#readingMs -= watchedMs;
      return;
    }
    const endMs = this.#endMs?.() ?? null;
    const nextMs = this.#timeline.step(this.momentMs, 'next', 'event') ?? endMs;
    if (nextMs === null) {
      this.live();
      return;
    }
    const idleMs = this.#maxIdleMs(nextMs) / this.slowdown;
    const toMs = Math.max(this.momentMs, nextMs - idleMs) + watchedMs / this.slowdown;
    if (endMs !== null) {
      this.#moveTo(toMs);
      return;
    }
    const decisionMs = this.#timeline.step(this.momentMs, 'next', 'decision');
    if (decisionMs !== null && decisionMs <= toMs) {
      this.#readingMs = READING_MS;
      this.#moveTo(decisionMs);
    } else this.#moveTo(toMs);
  }

  #maxIdleMs(nextMs: number): number {
    if (this.hasPresent) return MAX_IDLE_MS;
    const { last } = this.#timeline.around(nextMs);
    const isPing = last !== null && classifyMessageEvent(last)?.kind === 'ping';
    return isPing ? MAX_PING_IDLE_MS : MAX_IDLE_MS;
  }

  get #timeline(): Timeline {
    return this.#timelineOf();
  }

  #moveTo(atMs: number): void {
    if (this.#endMs !== null) {
      this.momentMs = Math.max(0, Math.min(atMs, this.#endMs()));
      return;
    }
    const { fromMs, toMs } = this.#timeline.span ?? { fromMs: atMs, toMs: atMs };
    // In slow motion, allow moments after the last event, because a delayed message is still
    // travelling then.
    const lastMs = this.#timeline.seats.isSlowed(atMs) ? Math.max(toMs, this.#nowMs()) : toMs;
    this.momentMs = Math.max(fromMs, Math.min(atMs, lastMs));
  }
}
