/**
 * Limits the time that live views spend drawing. The views update together, a few times a second,
 * because every changed frame costs a layout and a paint. When frames are late, the views draw less
 * and less often, since the server in the same tab has priority. All views share one budget, so
 * that one view cannot use up the time that another saves.
 */

import { browserFrames, type Frames } from './browserFrames.ts';

export interface Allowance {
  /** Time between two _beats_. A beat is a moment at which all views update together. */
  readonly beatMs: number;
  /** Maximum number of animated messages. Election messages have a separate limit of the same size. */
  readonly flightCount: number;
  /**
   * Time between two steps of a moving message. If equal to `beatMs`, nothing is drawn between beats.
   */
  readonly flightStepMs: number;
  /** The rate of per-write events to request from each server. */
  readonly eventsPerSecondCount: number;
}

/** From an idle machine to an overloaded one. */
const LEVELS: readonly [Allowance, ...Allowance[]] = [
  { beatMs: 100, flightCount: 40, flightStepMs: 1000 / 30, eventsPerSecondCount: 2_000 },
  { beatMs: 125, flightCount: 20, flightStepMs: 50, eventsPerSecondCount: 1_000 },
  { beatMs: 200, flightCount: 10, flightStepMs: 200, eventsPerSecondCount: 400 },
  { beatMs: 400, flightCount: 5, flightStepMs: 400, eventsPerSecondCount: 200 },
];

/**
 * A frame is late if the wait for it exceeds this. The wait is normally at most 17 ms at 60 frames
 * a second, and 34 ms at 30.
 */
const LATE_MS = 40;
/**
 * A frame also counts as late if drawing it takes longer than this. An idle processor needs less.
 * The frame rate alone is not enough: a busy processor may still reach 30 frames a second, while
 * each frame delays the server.
 */
const LONG_MS = 20;
/** The views draw less when this many of the last frames were late. A single late frame means nothing. */
const WINDOW_COUNT = 8;
const TOO_MANY_COUNT = 3;
/**
 * A single frame that is this slow lowers the allowance, because waiting for more late frames would
 * take seconds.
 */
const STALLED_MS = 120;
/**
 * If nothing was drawn for this long, the load has passed and the views may draw more again.
 * Counting on-time frames would not show that, because an idle room draws too few frames.
 */
const REST_MS = 700;
/**
 * The number of on-time frames before the allowance rises. The number doubles whenever a rise has
 * to be undone.
 */
const CALM_COUNT = 40;
const MAX_CALM_COUNT = 640;

/** The times of a frame in which something was drawn. */
export interface Frame {
  /** From the request to the start of the frame. */
  readonly waitedMs: number;
  /** From the start until everything was drawn. */
  readonly tookMs: number;
  /** From the previous frame to the request. */
  readonly idleMs?: number;
}

/** Chooses the allowance by how late frames come and how long they take. Pure. */
export class Lateness {
  #level = 0;
  #late: boolean[] = [];
  #calmCount = 0;
  #neededCount = CALM_COUNT;
  /** The last change raised the allowance, so a step down now means that the rise was too much. */
  #wasRaised = false;

  get allowance(): Allowance {
    return LEVELS[this.#level] ?? LEVELS[0];
  }

  /** Whether the views are drawing less than usual because frames have been late. */
  get isShort(): boolean {
    return this.#level > 0;
  }

  drew({ waitedMs, tookMs, idleMs = 0 }: Frame): void {
    const late = waitedMs > LATE_MS || tookMs > LONG_MS;
    this.#late.push(late);
    if (this.#late.length > WINDOW_COUNT) this.#late.shift();
    const isStalled = waitedMs + tookMs > STALLED_MS;
    if (isStalled || this.#late.filter(Boolean).length >= TOO_MANY_COUNT) this.#reduce();
    else if (!late && (++this.#calmCount >= this.#neededCount || idleMs >= REST_MS)) this.#raise();
  }

  #reduce(): void {
    this.#late = [];
    this.#calmCount = 0;
    if (this.#level === LEVELS.length - 1) return;
    this.#level++;
    if (this.#wasRaised) this.#neededCount = Math.min(MAX_CALM_COUNT, 2 * this.#neededCount);
    this.#wasRaised = false;
  }

  #raise(): void {
    this.#calmCount = 0;
    if (this.#level === 0) this.#neededCount = CALM_COUNT;
    else {
      this.#level--;
      this.#wasRaised = true;
    }
  }
}

/** Time in each frame for the live views. Drawings that do not fit wait for the next frame. */
const WORK_MS = 4;
/**
 * Two updates of the views are at least this many frame durations apart, so that slow frames cannot
 * take up all of the page's time.
 */
const FRAMES_PER_BEAT = 5;
const MAX_BEAT_MS = 1_000;

export class FrameBudget {
  readonly #frames: Frames;
  readonly #lateness = new Lateness();
  readonly #changed = new Set<(allowance: Allowance) => void>();
  #drawings = new Set<() => void>();
  #lastBeatMs = -Infinity;
  #lastFrameMs = 0;
  #planned = false;
  #isHeld = false;

  constructor(frames: Frames) {
    this.#frames = frames;
  }

  get allowance(): Allowance {
    return this.#lateness.allowance;
  }

  get isHeld(): boolean {
    return this.#isHeld;
  }

  /** Draws nothing until {@link release}. */
  hold(): void {
    this.#isHeld = true;
  }

  /** Draws what was held in one update, without waiting for a beat or a frame. */
  release(): void {
    this.#isHeld = false;
    const drawings = this.#takeDrawings();
    if (drawings.length === 0) return;
    this.#lastBeatMs = this.#frames.now();
    this.#frames.draw(() => drawings.forEach((drawing) => drawing()));
  }

  get isShort(): boolean {
    return this.#lateness.isShort;
  }

  /**
   * Calls `listener` with the allowance now and after each change. Returns a function that
   * unsubscribes.
   */
  onChange(listener: (allowance: Allowance) => void): () => void {
    listener(this.allowance);
    this.#changed.add(listener);
    return () => void this.#changed.delete(listener);
  }

  /**
   * Runs `drawing` at the next beat, which is the next frame if the last beat was long ago. A
   * drawing that is requested twice runs once.
   */
  draw(drawing: () => void): void {
    this.#drawings.add(drawing);
    if (this.#planned) return;
    this.#planned = true;
    const slowBeatMs = Math.min(MAX_BEAT_MS, FRAMES_PER_BEAT * this.#lastFrameMs);
    const beatMs = Math.max(this.allowance.beatMs, slowBeatMs);
    const waitMs = this.#lastBeatMs + beatMs - this.#frames.now();
    if (waitMs <= 0) this.#nextFrame();
    else this.#frames.after(Math.min(waitMs, beatMs), () => this.#nextFrame());
  }

  #nextFrame(): void {
    const askedMs = this.#frames.now();
    const idleMs = askedMs - this.#lastBeatMs;
    this.#frames.next(() => {
      if (this.#isHeld || !this.#planned) return;
      const cameMs = this.#frames.now();
      this.#frames.drawn(() =>
        this.#recordFrame({
          waitedMs: cameMs - askedMs,
          tookMs: this.#frames.now() - cameMs,
          idleMs,
        }),
      );
      this.#lastBeatMs = cameMs;
      this.#work();
    });
  }

  #recordFrame(frame: Frame): void {
    const before = this.allowance;
    this.#lastFrameMs = frame.waitedMs + frame.tookMs;
    this.#lateness.drew(frame);
    if (this.allowance === before) return;
    for (const listener of this.#changed) listener(this.allowance);
  }

  #takeDrawings(): readonly (() => void)[] {
    const drawings = [...this.#drawings];
    this.#drawings = new Set();
    this.#planned = false;
    return drawings;
  }

  #work(): void {
    if (this.#isHeld) return;
    const drawings = this.#takeDrawings();
    const startMs = this.#frames.now();
    for (const [index, drawing] of drawings.entries()) {
      // Postpone the remaining drawings once this frame's time is used up. Do not postpone on a
      // busy machine, where a second layout and paint cost more than one long frame.
      if (index > 0 && !this.isShort && this.#frames.now() - startMs >= WORK_MS) {
        this.#postpone(drawings.slice(index));
        return;
      }
      this.#frames.draw(drawing);
    }
  }

  #postpone(rest: readonly (() => void)[]): void {
    for (const drawing of this.#drawings) rest = [...rest, drawing];
    this.#drawings = new Set(rest);
    if (this.#planned) return;
    this.#planned = true;
    this.#frames.next(() => this.#work());
  }
}

export const frameBudget = new FrameBudget(browserFrames);
