/**
 * An adaptive keep-alive timeout. On a busy machine keep-alives arrive with long gaps, and declaring a link dead breaks
 * all its sockets. So a tab that has been late before gets a longer timeout, and so do the other tabs
 * of its browser.
 */

/** The timeout is this many times the longest recent gap. */
const PAUSE_COUNT = 4;
/** ZooKeeper's own limit in a room (`syncLimit`). A longer gap is an outage, not lateness. */
export const MAX_TIMEOUT_MS = 10_000;
/** The initial estimate is the maximum, because a tab that has just opened is busy. */
const FIRST_PAUSE_MS = MAX_TIMEOUT_MS / PAUSE_COUNT;
/** The factor by which the longest gap decays with each keep-alive. The gap halves after ten keep-alives. */
const DECAY = 0.93;
/** The half-life that corresponds to `DECAY`: ten keep-alive intervals. */
const HALF_LIFE_MS = 5_000;
/** A gap of two keep-alive intervals indicates a busy machine. */
const BUSY_PAUSE_MS = 1_000;
/** A link counts as late at least this long before its deadline. */
export const WARNING_MS = 1_000;
/**
 * A normally punctual tab counts as late after this long, even if its link has a longer timeout.
 * Pages and commands need to learn of the silence early.
 */
const LATE_MS = 4_000;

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
  readonly #leastMs: () => number;
  #heardMs = -Infinity;
  #longestPauseMs = FIRST_PAUSE_MS;
  /**
   * The longest keep-alive gap among this browser's tabs, as of this link's last keep-alive. That
   * gap decays over time, so without this stored value the deadline would move closer during a
   * silence.
   */
  #sharedPauseMs = 0;

  /** `leastMs` returns the minimum timeout. */
  constructor(leastMs: () => number) {
    this.#leastMs = leastMs;
  }

  /** Records a keep-alive or a new link. `shared` is null if the tab is in another browser. */
  heard(nowMs: number, shared: KeepAliveGapTracker | null = null): void {
    const pauseMs = nowMs - this.#heardMs;
    this.#heardMs = nowMs;
    this.#longestPauseMs *= DECAY;
    if (pauseMs < MAX_TIMEOUT_MS) {
      this.#longestPauseMs = Math.max(this.#longestPauseMs, pauseMs);
      shared?.note(pauseMs, nowMs);
    }
    this.#sharedPauseMs = shared?.pauseMs(nowMs) ?? 0;
  }

  get heardMs(): number {
    return this.#heardMs;
  }

  /** The maximum total duration of the current silence. */
  limitMs(nowMs: number, shared: KeepAliveGapTracker | null = null): number {
    return Math.max(this.#leastMs(), this.#adaptedMs(nowMs, shared));
  }

  /** After how much silence the link counts as late. */
  lateMs(nowMs: number, shared: KeepAliveGapTracker | null): number {
    const punctualMs = Math.min(LATE_MS, this.#leastMs() - WARNING_MS);
    return Math.max(punctualMs, this.#adaptedMs(nowMs, shared) - WARNING_MS);
  }

  #adaptedMs(nowMs: number, shared: KeepAliveGapTracker | null): number {
    const pauseMs = Math.max(
      this.#longestPauseMs,
      this.#sharedPauseMs,
      shared?.pauseMs(nowMs) ?? 0,
    );
    return Math.min(PAUSE_COUNT * pauseMs, MAX_TIMEOUT_MS);
  }
}
