/** Calls watchers and listeners so that an error in one affects neither the others nor the client. */

import { badArgument } from './arguments.ts';

export type ErrorReporter = (error: unknown) => void;

/** Taken early, because a test's fake timers may replace it. */
const { queueMicrotask } = globalThis;

/** Reports the error as an uncaught one. A browser logs it and passes it to `onerror`, and Node exits. */
export const reportAsUncaught: ErrorReporter = (error) =>
  queueMicrotask(() => {
    throw error;
  });

export class Listeners<A extends unknown[]> {
  readonly #listeners = new Set<(...args: A) => void>();
  readonly #report: ErrorReporter;

  constructor(report: ErrorReporter) {
    this.#report = report;
  }

  /** Returns a function that removes the listener. */
  add(listener: (...args: A) => void): () => void {
    if (typeof listener !== 'function') throw badArgument('listener', 'a function', listener);
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  emit(...args: A): void {
    callAll(this.#listeners, this.#report, ...args);
  }
}

/** Calls every listener. Thrown errors and rejected promises are passed to `report`. */
export function callAll<A extends unknown[]>(
  listeners: Iterable<(...args: A) => unknown>,
  report: ErrorReporter,
  ...args: A
): void {
  for (const listener of [...listeners]) {
    try {
      const result = listener(...args);
      if (result instanceof Promise) result.catch(report);
    } catch (error) {
      report(error);
    }
  }
}
