/**
 * Fails the matchers that are still retrying when their test ends. If the test has not awaited one, its rejection is
 * unhandled, which fails that test, as with Playwright's own matchers.
 */

import { setImmediate } from 'node:timers/promises';
import type { TestInfo } from '@playwright/test';

interface Pending {
  readonly controller: AbortController;
  readonly fail: (wasCutShort: boolean) => void;
  /** Set when it is stopped. */
  wasCutShort?: boolean;
}

const pending = new Set<Pending>();

/** Settles as `retry` does, unless the test ends first. Its signal then aborts, and `abandon` gives the result. */
export function untilTestEnds<Result>(
  retry: (signal: AbortSignal) => Promise<Result>,
  abandon: (wasCutShort: boolean) => Result,
): Promise<Result> {
  return new Promise((resolve) => {
    const matcher: Pending = {
      controller: new AbortController(),
      fail: (wasCutShort) => resolve(abandon(wasCutShort)),
    };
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

/**
 * Call before a test's rooms are reset or closed, which could make a matcher pass. Playwright abandons a test's body at a
 * timeout or an uncaught error, so only in a test that has not failed does a waiting matcher prove that it was not awaited.
 */
export function stopMatchers({ status }: TestInfo): void {
  for (const matcher of pending) {
    matcher.wasCutShort ??= status !== 'passed' && status !== 'skipped';
    matcher.controller.abort();
  }
}

/** Call last, because an unhandled rejection interrupts the fixture that is being torn down. */
export async function failStoppedMatchers(testInfo: TestInfo): Promise<void> {
  if (pending.size === 0) return;
  stopMatchers(testInfo);
  for (const { fail, wasCutShort = false } of pending) fail(wasCutShort);
  pending.clear();
  // Node reports an unhandled rejection after the microtasks, and the test must still be running then.
  await setImmediate();
}
