/** The time interface used by the core: a monotonic clock, a wall clock and timers. */

export interface Clock {
  /**
   * Monotonic milliseconds from an arbitrary origin, possibly fractional. Use it for all timeouts
   * and intervals.
   */
  now(): number;
  /** The Unix time at which `now` was 0, by the wall clock when the process started. Absent if that is `performance.timeOrigin`. */
  readonly originMs?: number;
  /** Unix time in integer milliseconds. Only for `ctime`, `mtime` and transaction headers. */
  wallTime(): number;
  /** Calls `task` once, after at least `delayMs`. Never calls it synchronously. */
  after(delayMs: number, task: () => void): Timer;
  /** Queues `task` behind the pending events. Used to split up work that takes more than 5 ms. */
  soon(task: () => void): Timer;
}

export interface Timer {
  /** Prevents the task from running. Does nothing if it has run already. */
  cancel(): void;
}
