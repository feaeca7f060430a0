/** Stores changes to a room's record and retries with exponential backoff, since storage may be full for a while. */

import type { Clock } from '../../../core/ports/clock.ts';
import type { RoomRecord } from './bindings.ts';
import type { RoomMemory } from './memory.ts';

/** Delay before the first retry. It doubles after each retry. */
const INITIAL_BACKOFF_MS = 1_000;
const MAX_BACKOFF_MS = 60_000;

export class RetryingMemory {
  readonly #memory: RoomMemory;
  readonly #clock: Clock;
  readonly #failed: (error: unknown) => void;
  #isFailing = false;

  /** `failed` is called only for the first failure in a series. */
  constructor(memory: RoomMemory, clock: Clock, failed: (error: unknown) => void) {
    this.#memory = memory;
    this.#clock = clock;
    this.#failed = failed;
  }

  get record(): RoomRecord {
    return this.#memory.record;
  }

  /** Rejects instead of retrying. */
  async updateOnce(change: (record: RoomRecord) => RoomRecord): Promise<void> {
    await this.#memory.update(change);
  }

  /** Resolves once the change is stored, or if `isNeeded` returns false before a retry. */
  async update(
    change: (record: RoomRecord) => RoomRecord,
    isNeeded: () => boolean = () => true,
  ): Promise<void> {
    for (
      let backoffMs = INITIAL_BACKOFF_MS;
      ;
      backoffMs = Math.min(2 * backoffMs, MAX_BACKOFF_MS)
    ) {
      try {
        await this.#memory.update(change);
        this.#isFailing = false;
        return;
      } catch (error) {
        if (!this.#isFailing) this.#failed(error);
        this.#isFailing = true;
      }
      await new Promise<void>((resolve) => this.#clock.after(backoffMs, resolve));
      if (!isNeeded()) return;
    }
  }
}
