/**
 * Collects the network, disk and clock faults that have no signed command, because version 1.0.0 or older gave them.
 * Only the reports of the affected servers tell of those.
 */

import type { Clock, Timer } from '../../core/ports/clock.ts';
import { areSameFaults, isOneSided, withoutFaults } from '../../faults/faultChanges.ts';
import type { ActiveFault } from '../../faults/faultState.ts';

/** Each end of a link reports its own direction. This is how long the first report waits for the others. */
const OTHER_END_MS = 1_000;

export class OlderFaultReports {
  readonly #clock: Pick<Clock, 'after'>;
  readonly #changed: (atMs: number) => void;
  #active: readonly ActiveFault[] = [];
  #reported: readonly ActiveFault[] = [];
  /** The faults of signed commands. An older server reports them as its own, also for a moment after their end. */
  #signed: readonly ActiveFault[] = [];
  #waiting: { readonly atMs: number; readonly timer: Timer } | null = null;

  constructor(clock: Pick<Clock, 'after'>, changed: (atMs: number) => void) {
    this.#clock = clock;
    this.#changed = changed;
  }

  get active(): readonly ActiveFault[] {
    return this.#active;
  }

  update(reported: readonly ActiveFault[], signed: readonly ActiveFault[], atMs: number): void {
    const unsigned = withoutFaults(reported, [...signed, ...this.#signed]);
    this.#signed = [...signed, ...withoutFaults(reported, unsigned)];
    this.#reported = unsigned;
    if (isOneSided(this.#active, unsigned)) {
      this.#waiting ??= { atMs, timer: this.#clock.after(OTHER_END_MS, () => this.#settle(atMs)) };
    } else this.#settle(Math.min(atMs, this.#waiting?.atMs ?? atMs));
  }

  #settle(atMs: number): void {
    this.#waiting?.timer.cancel();
    this.#waiting = null;
    if (areSameFaults(this.#active, this.#reported)) return;
    this.#active = this.#reported;
    this.#changed(atMs);
  }
}
