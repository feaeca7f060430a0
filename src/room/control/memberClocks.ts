/** Converts other members' wall clock times to ours, so that a delayed message still says when something happened. */

import type { TabId } from '../membership/signalling/messages.ts';

/**
 * A smaller clock offset is treated as zero, because it may be only the latency of the fastest
 * message so far.
 */
export const MIN_CLOCK_OFFSET_MS = 2_000;

export class MemberClocks {
  /**
   * For each tab, the smallest observed difference between a message's arrival time and its send
   * time.
   */
  readonly #offsets = new Map<TabId, number>();

  observe(tab: TabId, sentAtMs: number, nowMs: number): void {
    this.#offsets.set(tab, Math.min(nowMs - sentAtMs, this.#offsets.get(tab) ?? Infinity));
  }

  /** Returns null if the member has not yet reported its time. */
  toLocalMs(tab: TabId, theirMs: number): number | null {
    const offsetMs = this.#offsets.get(tab);
    if (offsetMs === undefined) return null;
    return Math.abs(offsetMs) < MIN_CLOCK_OFFSET_MS ? theirMs : theirMs + offsetMs;
  }

  membersChanged(present: ReadonlySet<TabId>): void {
    for (const tab of this.#offsets.keys()) if (!present.has(tab)) this.#offsets.delete(tab);
  }
}
