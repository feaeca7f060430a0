/**
 * Fails the matchers that are still retrying when their test ends. If the test has not awaited one, its rejection is
 * unhandled, which fails that test, as with Playwright's own matchers.
 */

import { setImmediate } from 'node:timers/promises';

interface Pending {
  readonly controller: AbortController;
  readonly fail: () => void;
}

const pending = new Set<Pending>();

/** Settles as `retry` does, unless the test ends first. Its signal then aborts, and the result is `abandoned`. */
export function untilTestEnds<Result>(
  retry: (signal: AbortSignal) => Promise<Result>,
  abandoned: Result,
): Promise<Result> {
  return new Promise((resolve) => {
    const matcher = { controller: new AbortController(), fail: () => resolve(abandoned) };
    const { signal } = matcher.controller;
    pending.add(matcher);
    const result = retry(signal);
    const settle = (): void => {
      if (signal.aborted) return;
      pending.delete(matcher);
      resolve(result);
    };
    result.then(settle, settle);
  });
}

/** Call before a test's rooms are reset or closed, which could make a matcher pass. */
export function stopMatchers(): void {
  for (const { controller } of pending) controller.abort();
}

/** Call last, because an unhandled rejection interrupts the fixture that is being torn down. */
export async function failStoppedMatchers(): Promise<void> {
  if (pending.size === 0) return;
  stopMatchers();
  for (const { fail } of pending) fail();
  pending.clear();
  // Node reports an unhandled rejection after the microtasks, and the test must still be running then.
  await setImmediate();
}
