/** Reads the `{ timeout }` of a wait, for the client and the test ensembles. */

import { MAX_INT } from './clientOptions.ts';
import { warnOfUnknownOptions, warnOnce } from './unknownOptions.ts';

export const isPlainObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  // Jest runs a test in a realm with an `Object.prototype` of its own.
  typeof value === 'object' &&
  value !== null &&
  Object.getPrototypeOf(Object.getPrototypeOf(value) ?? Object.prototype) === null;

/** The delay of the timer for a `timeout`, where 0 means none. A timer with a longer delay would fire at once. */
export const toDelayMs = (timeout: number): number => Math.min(timeout || MAX_INT, MAX_INT);

/**
 * For the waits that had no options up to release 1.3.0. Programs could pass them anything, so a mistake gets a warning
 * and the default timeout instead of an error.
 */
export function readTimeoutMsOrWarn(owner: string, options: unknown = {}): number | undefined {
  if (!isPlainObject(options)) {
    warnOnce(`${owner} ignores an argument that is not an object such as { timeout: 5000 }.`);
    return undefined;
  }
  warnOfUnknownOptions(owner, options, { timeout: true });
  const { timeout } = options;
  if (typeof timeout === 'number' && timeout >= 0) return toDelayMs(timeout);
  if (timeout !== undefined)
    warnOnce(`${owner} ignores a timeout that is not a number of milliseconds.`);
  return undefined;
}
