/**
 * Keeps a room's ephemeral znodes as they were when its test failed. `afterEach` hooks stop the test's backends before the
 * fixtures can report, so whatever would change the room after a failure first waits for that list.
 */

import { errorMessage } from '../../core/base/errors.ts';
import type { Gate } from '../shared/tappedConnection.ts';
import { hasEndedInFailure } from './report.ts';

export class FailureMoment {
  readonly #describeEphemerals: () => Promise<string>;
  #ephemerals: Promise<string> | null = null;
  readonly #waiting: (() => void)[] = [];
  #timeMs: number | undefined;

  constructor(describeEphemerals: () => Promise<string>) {
    this.#describeEphemerals = describeEphemerals;
  }

  /** When the list was complete. Later writes are cleanup. */
  get timeMs(): number | undefined {
    return this.#timeMs;
  }

  readonly gate: Gate = (call) => {
    const isOpen =
      this.#timeMs !== undefined || (this.#ephemerals === null && !hasEndedInFailure());
    if (isOpen) return call();
    this.#waiting.push(call);
    void this.describeEphemerals();
  };

  /** Await this before changing the room. */
  pass(): Promise<void> {
    return new Promise(this.gate);
  }

  /** The list at the time of the first call. Never rejects. */
  describeEphemerals(): Promise<string> {
    return (this.#ephemerals ??= this.#describeEphemerals()
      .catch((error: unknown) => `Ephemeral znodes: unknown (${errorMessage(error)})`)
      .finally(() => {
        this.#timeMs = Date.now();
        for (const call of this.#waiting.splice(0)) call();
      }));
  }
}
