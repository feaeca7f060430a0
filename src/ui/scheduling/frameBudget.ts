/**
 * Limits the time that live views spend drawing. They update together, a few times a second, because every changed
 * frame costs a layout and a paint. When frames are late they draw less and less often, since the server in the same tab
 * has priority. All views share one budget, so that one cannot use up what another saves.
 */

import { flushSync } from 'svelte';

export interface Allowance {
  /** Time between two updates of the views. */
  readonly beatMs: number;
  /** Maximum number of animated messages. Election messages have a separate limit of the same size. */
  readonly flightCount: number;
  /**
   * Time between two steps of a moving message; 0: every frame. If equal to `beatMs`, nothing is drawn between beats.
   */
  readonly flightStepMs: number;
  /** The rate of per-write events to request from each server. */
  readonly eventsPerSecondCount: number;
}

/** From an idle machine to an overloaded one. */
const LEVELS: readonly [Allowance, ...Allowance[]] = [
  { beatMs: 100, flightCount: 40, flightStepMs: 0, eventsPerSecondCount: 2_000 },
  { beatMs: 125, flightCount: 20, flightStepMs: 50, eventsPerSecondCount: 1_000 },
  { beatMs: 200, flightCount: 10, flightStepMs: 200, eventsPerSecondCount: 400 },
  { beatMs: 400, flightCount: 5, flightStepMs: 400, eventsPerSecondCount: 200 },
];

/** A wait for a frame above this is late. It normally takes at most 17 ms at 60 frames a second, and 34 ms at 30. */
const LATE_MS = 40;
/**
 * Drawing a frame for longer than this is too long. A free processor needs less. A busy one may still reach 30 frames a
 * second while each of them delays the server.
 */
const LONG_MS = 20;
/** The views draw less when this many of the last frames were late. A single late frame means nothing. */
const WINDOW_COUNT = 8;
const TOO_MANY_COUNT = 3;
/** Number of on-time frames before the allowance rises. It doubles whenever a rise has to be undone. */
const CALM_COUNT = 40;
const MAX_CALM_COUNT = 640;

/** The times of a frame in which something was drawn. */
export interface Frame {
  /** From the request to the start of the frame. */
  readonly waitedMs: number;
  /** From the start until everything was drawn. */
  readonly tookMs: number;
}

/** Chooses the allowance by how late frames come and how long they take. Pure. */
export class Lateness {
  #level = 0;
  #late: boolean[] = [];
  #calmCount = 0;
  #neededCount = CALM_COUNT;
  /** The last change was a step up, so a step down now means that it was too much. */
  #wasRaised = false;

  get allowance(): Allowance {
    return LEVELS[this.#level] ?? LEVELS[0];
  }

  /** Whether less than usual is drawn. */
  get isShort(): boolean {
    return this.#level > 0;
  }

  drew({ waitedMs, tookMs }: Frame): void {
    const late = waitedMs > LATE_MS || tookMs > LONG_MS;
    this.#late.push(late);
    if (this.#late.length > WINDOW_COUNT) this.#late.shift();
    if (this.#late.filter(Boolean).length >= TOO_MANY_COUNT) this.#reduce();
    else if (!late && ++this.#calmCount >= this.#neededCount) this.#raise();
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

/** The browser's frames and timers. */
export interface Frames {
  now(): number;
  after(delayMs: number, task: () => void): void;
  next(task: () => void): void;
  /** Runs `task` once this frame is completely drawn. */
  drawn(task: () => void): void;
  /** Runs `drawing` and applies all its effects to the page before it returns. */
  draw(drawing: () => void): void;
}

/** Runs tasks right after the current frame. Uses a message, since a timer would fire later. */
class AfterFrame {
  readonly #channel = new MessageChannel();
  #tasks: (() => void)[] = [];

  constructor() {
    this.#channel.port1.onmessage = () => {
      for (const task of this.#tasks.splice(0)) task();
    };
  }

  add(task: () => void): void {
    this.#tasks.push(task);
    this.#channel.port2.postMessage(null);
  }
}

/** Time in each frame for the live views. Drawings that do not fit wait for the next frame. */
const WORK_MS = 4;
/** The longest that the views wait for an election. Most elections are over by then. */
const MAX_YIELD_MS = 500;
const YIELD_STEP_MS = 50;

export class FrameBudget {
  readonly #frames: Frames;
  readonly #lateness = new Lateness();
  readonly #changed = new Set<(allowance: Allowance) => void>();
  #drawings = new Set<() => void>();
  #lastBeatMs = -Infinity;
  #planned = false;
  #mustYield = (): boolean => false;

  constructor(frames: Frames) {
    this.#frames = frames;
  }

  get allowance(): Allowance {
    return this.#lateness.allowance;
  }

  get isShort(): boolean {
    return this.#lateness.isShort;
  }

  /** Calls `listener` with the allowance now and after each change. Returns a function that stops it. */
  onChange(listener: (allowance: Allowance) => void): () => void {
    listener(this.allowance);
    this.#changed.add(listener);
    return () => void this.#changed.delete(listener);
  }

  /** Delays each beat while `condition` holds, by at most {@link MAX_YIELD_MS}. */
  yieldWhile(condition: () => boolean): void {
    this.#mustYield = condition;
  }

  /**
   * Runs `drawing` at the next beat, which is the next frame if the last beat is long ago. Runs it once if asked twice.
   */
  draw(drawing: () => void): void {
    this.#drawings.add(drawing);
    if (this.#planned) return;
    this.#planned = true;
    const { beatMs } = this.allowance;
    const waitMs = this.#lastBeatMs + beatMs - this.#frames.now();
    if (waitMs <= 0) this.#nextFrame();
    else this.#frames.after(Math.min(waitMs, beatMs), () => this.#nextFrame());
  }

  #nextFrame(yieldedMs = 0): void {
    if (yieldedMs < MAX_YIELD_MS && this.#mustYield()) {
      this.#frames.after(YIELD_STEP_MS, () => this.#nextFrame(yieldedMs + YIELD_STEP_MS));
      return;
    }
    const askedMs = this.#frames.now();
    this.#frames.next(() => {
      const cameMs = this.#frames.now();
      this.#frames.drawn(() =>
        this.#recordFrame({ waitedMs: cameMs - askedMs, tookMs: this.#frames.now() - cameMs }),
      );
      this.#lastBeatMs = cameMs;
      this.#work();
    });
  }

  #recordFrame(frame: Frame): void {
    const before = this.allowance;
    this.#lateness.drew(frame);
    if (this.allowance === before) return;
    for (const listener of this.#changed) listener(this.allowance);
  }

  #work(): void {
    const drawings = [...this.#drawings];
    this.#drawings = new Set();
    this.#planned = false;
    const startMs = this.#frames.now();
    for (const [index, drawing] of drawings.entries()) {
      if (index > 0 && this.#frames.now() - startMs >= WORK_MS) {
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

const afterFrame = new AfterFrame();

export const frameBudget = new FrameBudget({
  now: () => performance.now(),
  after: (delayMs, task) => void setTimeout(task, delayMs),
  next: (task) => void requestAnimationFrame(task),
  drawn: (task) => afterFrame.add(task),
  draw: (drawing) => flushSync(drawing),
});
