/** What the waits of both ensembles share: their options, and errors that point at the test's line. */

import { isPlainObject, toDelayMs } from '../../client/waitOptions.ts';
import { checkOptionNames, wrongArgument } from '../../client/optionChecks.ts';

export interface WaitOptions {
  /** In milliseconds, or 0 for none (default: the ensemble's `timeoutMs`). */
  readonly timeout?: number;
}

export interface Wait {
  /** Completes "while waiting for". */
  readonly what: string;
  /** Undefined for the ensemble's own. */
  readonly timeoutMs?: number | undefined;
  /** Further lines for the message of a timeout. */
  readonly explain?: () => string;
}

/** An ensemble's way to wait. Resolves with the first non-null result of `find`. */
export type Until = <T>(wait: Wait, find: () => T | null) => Promise<T>;

/** The longest delay of a timer. */
export const MAX_TIMEOUT_MS = 2 ** 31 - 1;

export function readTimeoutMs(options: WaitOptions = {}): number | undefined {
  if (!isPlainObject(options))
    throw wrongArgument('the options', 'an object such as { timeout: 5000 }', options);
  checkOptionNames('a wait', options, ['timeout']);
  const { timeout } = options;
  if (timeout === undefined) return undefined;
  if (typeof timeout !== 'number' || !(timeout >= 0)) {
    throw wrongArgument('timeout', 'a number of milliseconds', timeout);
  }
  return toDelayMs(timeout);
}

/** Gives `error` the frames of `site`. An error that a timer has created would not lead to the test. */
export function withStackOf(site: Error, error: Error): Error {
  const frames = site.stack?.slice(site.stack.search(/\n +at /)) ?? '';
  error.stack = `${error.name}: ${error.message}${frames}`;
  return error;
}
