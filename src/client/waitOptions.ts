/** Reads the `{ timeout }` of a wait, for the client and the test ensembles. */

import { ErrorCode, KeeperError } from '../core/wire/errorCodes.ts';
import { badArgument } from './arguments.ts';
import { MAX_INT } from './clientOptions.ts';
import { describeUnknownOption } from './optionChecks.ts';

export const isPlainObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  // Jest runs a test in a realm with an `Object.prototype` of its own.
  typeof value === 'object' &&
  value !== null &&
  Object.getPrototypeOf(Object.getPrototypeOf(value) ?? Object.prototype) === null;

/** The delay of the timer for a `timeout`, where 0 means none. A timer with a longer delay would fire at once. */
export const toDelayMs = (timeout: number): number => Math.min(timeout || MAX_INT, MAX_INT);

/** The limit of a client's wait, or undefined for none. Throws `KeeperError` BadArguments. */
export function readLimitMs(owner: string, options: unknown): number | undefined {
  if (!isPlainObject(options))
    throw badArgument('the options', 'an object such as { timeout: 5000 }', options);
  const unknown = describeUnknownOption(owner, options, ['timeout']);
  if (unknown !== null) throw new KeeperError(ErrorCode.BadArguments, null, unknown);
  const { timeout } = options;
  if (timeout === undefined) return undefined;
  if (typeof timeout === 'number' && timeout >= 0) return toDelayMs(timeout);
  throw badArgument('timeout', 'a number of milliseconds', timeout);
}
