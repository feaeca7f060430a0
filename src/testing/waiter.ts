/** Waits for a condition of an ensemble, and checks it again after each event. */

import { clearTimeout, setImmediate, setTimeout } from '../platform/node/realTimers.ts';
import { ClosedError } from './shared/closedError.ts';
import { type Wait, withStackOf } from './shared/waits.ts';

export interface EnsembleSummary {
  /** Whether a server has exited by itself, and not because of an injected fault. If so, pending waits fail immediately. */
  hasFailedServer(): boolean;
  /** If so, pending waits fail immediately too. */
  isClosed(): boolean;
  /** The state of the servers, for error messages. */
  describe(): string;
}

export class Waiter {
  readonly #timeoutMs: number;
  readonly #summary: EnsembleSummary;
  readonly #checks = new Set<() => void>();
  #isCheckScheduled = false;

  constructor(timeoutMs: number, summary: EnsembleSummary) {
    this.#timeoutMs = timeoutMs;
    this.#summary = summary;
  }

  /**
   * Schedules a check of all pending waits. It is deferred because servers emit events in the middle of a state change.
   */
  checkSoon(): void {
    if (this.#isCheckScheduled || this.#checks.size === 0) return;
    this.#isCheckScheduled = true;
    setImmediate(() => {
      this.#isCheckScheduled = false;
      for (const check of [...this.#checks]) check();
    });
  }

  /** Resolves with the first non-null result of `find`. Rejects on timeout or if a server exits unexpectedly. */
  until<T>({ what, timeoutMs = this.#timeoutMs, explain }: Wait, find: () => T | null): Promise<T> {
    const site = new Error();
    return new Promise((resolve, reject) => {
      const settle = (finish: () => void): void => {
        clearTimeout(timeout);
        this.#checks.delete(check);
        finish();
      };
      const fail = (why: string, more?: string): void => {
        const first = `${why} while waiting for ${what}${this.#summary.describe()}`;
        const message = more === undefined ? first : `${first}\n${more}`;
        const error = this.#summary.isClosed() ? new ClosedError(message) : new Error(message);
        settle(() => reject(withStackOf(site, error)));
      };
      const check = (): void => {
        try {
          const value = find();
          if (value !== null) settle(() => resolve(value));
          else if (this.#summary.isClosed()) fail('the ensemble was closed');
          else if (this.#summary.hasFailedServer()) fail('a server exited unexpectedly');
        } catch (error) {
          settle(() => reject(error));
        }
      };
      const timeout = setTimeout(
        () => fail(`timed out after ${timeoutMs} ms`, explain?.()),
        timeoutMs,
      );
      this.#checks.add(check);
      check();
    });
  }
}
