/** Repeats an operation that a lost connection interrupted, and classifies errors for the other recipes. */

import { ErrorCode, hasCode } from '../../core/wire/errorCodes.ts';
import { describeMissingAcl, describeUnknownOption } from '../optionChecks.ts';

/** The options of a recipe that can be cancelled. */
export interface AbortOptions {
  readonly signal?: AbortSignal | undefined;
}

/** A `Lease` or a `Leadership` is a valid set of options. */
const LEASE_FIELDS = ['path', 'token', 'zk'];

/** Checks a recipe's options, and returns their signal. `names` are its other options. @throws TypeError */
export function readSignal(
  recipe: string,
  options: AbortOptions & { readonly acl?: unknown },
  ...names: readonly string[]
): AbortSignal | undefined {
  const advice = 'To limit a wait, pass { signal: AbortSignal.timeout(5000) }';
  if (typeof options !== 'object' || options === null || 'aborted' in options)
    throw new TypeError(`the options of ${recipe} must be an object. ${advice}`);
  const own = Object.entries(options).filter(
    ([name]) => !('token' in options && LEASE_FIELDS.includes(name)),
  );
  const unknown = describeUnknownOption(recipe, Object.fromEntries(own), [...names, 'signal']);
  if (unknown !== null) throw new TypeError(`${unknown}. ${advice}`);
  const missingAcl = describeMissingAcl(options);
  if (missingAcl !== null) throw new TypeError(missingAcl);
  return options.signal;
}

/**
 * Calls `operation` again each time it fails with `ConnectionLoss` or `SessionMoved`. Rejects with any other error, or
 * with the signal's reason. An interrupted write may have been applied, so the operation must be safe to repeat.
 */
export async function retry<T>(
  operation: () => Promise<T>,
  options: AbortOptions = {},
): Promise<T> {
  const signal = readSignal('retry', options);
  // No backoff is needed: the client holds a request back until it has tried to reconnect.
  for (;;) {
    signal?.throwIfAborted();
    try {
      return await abortable(operation(), signal);
    } catch (error) {
      if (!isInterruption(error)) throw error;
    }
  }
}

/** Settles like `promise`, or rejects as soon as the signal aborts. */
export function abortable<T>(promise: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  if (signal === undefined) return promise;
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(signal.reason);
    if (signal.aborted) abort();
    signal.addEventListener('abort', abort);
    void Promise.resolve(promise)
      .then(resolve, reject)
      .finally(() => signal.removeEventListener('abort', abort));
  });
}

/** Whether the connection failed. A reply that is too large also closes it, but would do so again on every retry. */
export const isInterruption = (error: unknown): boolean =>
  hasCode(error, ErrorCode.ConnectionLoss, ErrorCode.SessionMoved) &&
  fieldOf(error, 'isUnreadable') !== true;

/** Reads a field of a thrown value, which need not be an object. */
export const fieldOf = (error: unknown, name: string): unknown => Reflect.get(Object(error), name);
