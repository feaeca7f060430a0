/**
 * An adaptive keep-alive timeout. On a busy machine keep-alives arrive with long gaps, and declaring a link dead breaks
 * all its sockets. So a tab that has been late before gets a longer timeout than `LinkPair`'s default, and so do the
 * other tabs of its browser.
 */

/** `LinkPair`'s default timeout: four keep-alive intervals. */
const DEFAULT_TIMEOUT_MS = 2_000;
const PAUSE_COUNT = 4;
/** ZooKeeper's own limit in a room (`syncLimit`). A longer gap is an outage, not lateness. */
const MAX_TIMEOUT_MS = 10_000;
/** The initial estimate is the maximum, because a tab that has just opened is busy. */
const FIRST_PAUSE_MS = MAX_TIMEOUT_MS / PAUSE_COUNT;
/** The factor by which the longest gap decays with each keep-alive. The gap halves after ten keep-alives. */
const DECAY = 0.93;
/** The half-life that corresponds to `DECAY`: ten keep-alive intervals. */
const HALF_LIFE_MS = 5_000;
/** A gap of two keep-alive intervals indicates a busy machine. */
const BUSY_PAUSE_MS = 1_000;
const FORECAST_STEP_MS = 100;

/**
 * Tracks the longest keep-alive gap among this browser's tabs. They share a machine, so a delay in one predicts delays
 * in the others.
 */
export class KeepAliveGapTracker {
  #pauseMs = 0;
  #notedMs = -Infinity;

  note(pauseMs: number, nowMs: number): void {
    this.#pauseMs = Math.max(this.pauseMs(nowMs), pauseMs);
    this.#notedMs = nowMs;
  }

  /** The longest gap, after decay. */
  pauseMs(nowMs: number): number {
    return this.#pauseMs * 0.5 ** ((nowMs - this.#notedMs) / HALF_LIFE_MS);
  }

  isBusy(nowMs: number): boolean {
    return this.pauseMs(nowMs) > BUSY_PAUSE_MS;
  }
}

export class AdaptiveTimeout {
  readonly #leastMs: number;
  #heardMs = -Infinity;
  #longestPauseMs = FIRST_PAUSE_MS;

  /** `leastMs` is the minimum timeout. */
  constructor(leastMs = 0) {
    this.#leastMs = leastMs;
  }

  /** Records a keep-alive or a new link. `shared` is null if the tab is in another browser. */
  heard(nowMs: number, shared: KeepAliveGapTracker | null = null): void {
    const pauseMs = nowMs - this.#heardMs;
    this.#heardMs = nowMs;
    this.#longestPauseMs *= DECAY;
    if (pauseMs >= MAX_TIMEOUT_MS) return;
    this.#longestPauseMs = Math.max(this.#longestPauseMs, pauseMs);
    shared?.note(pauseMs, nowMs);
  }

  /** How long the current silence may last in all. */
  limitMs(shared: KeepAliveGapTracker | null): number {
    // The shared gap decays meanwhile.
    let forgivenMs = 0;
    while (this.forgives(this.#heardMs + forgivenMs, shared)) forgivenMs += FORECAST_STEP_MS;
    return forgivenMs + DEFAULT_TIMEOUT_MS;
  }

  get heardMs(): number {
    return this.#heardMs;
  }

  /** Whether the current silence is still tolerated. If so, `LinkPair` restarts its default timeout. */
  forgives(nowMs: number, shared: KeepAliveGapTracker | null = null): boolean {
    const pauseMs = Math.max(this.#longestPauseMs, shared?.pauseMs(nowMs) ?? 0);
    const lateMs = Math.min(PAUSE_COUNT * pauseMs, MAX_TIMEOUT_MS);
    const limitMs = Math.max(lateMs, this.#leastMs);
    return nowMs - this.#heardMs < limitMs - DEFAULT_TIMEOUT_MS;
  }
}
