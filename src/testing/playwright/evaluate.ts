/** Calls into a tab without a step in the test's report and trace, where our polls would bury the test's own steps. */

import type { Frame, Page } from '@playwright/test';

/** Playwright's own way to hide a call. It is private, so a version without it shows the steps again. */
interface WithInternalCalls {
  _wrapApiCall?<T>(call: () => Promise<T>, options: { internal: true }): Promise<T>;
}

/** Newer versions name the outermost call in the message, and older ones no call at all. */
const CALL_NAME = /^(?:\w+\._wrapApiCall: )?/;

/** Like `tab.evaluate`. */
export function evaluate<Result>(tab: Page | Frame, run: () => Result): Promise<Awaited<Result>>;
export function evaluate<Result, Arg>(
  tab: Page | Frame,
  run: (arg: Arg) => Result,
  arg: Arg,
): Promise<Awaited<Result>>;
export async function evaluate(
  tab: (Page | Frame) & WithInternalCalls,
  run: (arg: unknown) => unknown,
  arg?: unknown,
): Promise<unknown> {
  if (tab._wrapApiCall === undefined) return tab.evaluate(run, arg);
  try {
    return await tab._wrapApiCall(() => tab.evaluate(run, arg), { internal: true });
  } catch (error) {
    if (error instanceof Error) error.message = error.message.replace(CALL_NAME, 'page.evaluate: ');
    throw error;
  }
}
