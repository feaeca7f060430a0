/** Times a member's elections, its synchronizations and the periods in which it cannot serve. */

import type { ServerMetrics } from '../base/serverMetrics.ts';
import type { Clock } from '../ports/clock.ts';
import type { ZabState } from '../ports/probe.ts';
import type { ServerState } from '../wire/serverStates.ts';

export class PhaseTimer {
  readonly #clock: Clock;
  readonly #metrics: ServerMetrics;
  #electionStartMs = 0;
  #syncStartMs = 0;
  /** When the server stopped serving, or began its first election; null while it serves. */
  #unavailableSinceMs: number | null = null;

  constructor(clock: Clock, metrics: ServerMetrics) {
    this.#clock = clock;
    this.#metrics = metrics;
  }

  electionStarted(): void {
    this.#metrics.counters.looking_count += 1;
    this.#electionStartMs = this.#clock.now();
    this.#unavailableSinceMs ??= this.#electionStartMs;
  }

  /** ZooKeeper does not time an observer's search for the leader. */
  electionEnded(state: ServerState): void {
    if (state === 'OBSERVING') return;
    this.#metrics.summaries.election_time.add(this.#clock.now() - this.#electionStartMs);
  }

  zabStateChanged(zabState: ZabState, state: ServerState): void {
    const nowMs = this.#clock.now();
    if (zabState === 'SYNCHRONIZATION') this.#syncStartMs = nowMs;
    this.#unavailableSinceMs ??= nowMs;
    if (zabState !== 'BROADCAST') return;
    const { summaries } = this.#metrics;
    const unavailableMs = nowMs - this.#unavailableSinceMs;
    this.#unavailableSinceMs = null;
    summaries.unavailable_time.add(unavailableMs);
    if (state === 'LEADING') summaries.leader_unavailable_time.add(unavailableMs);
    else if (state === 'FOLLOWING') summaries.follower_sync_time.add(nowMs - this.#syncStartMs);
    else summaries.observer_sync_time.add(nowMs - this.#syncStartMs);
  }
}
