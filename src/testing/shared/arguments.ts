/** Checks of the arguments that a test can get wrong. Test runners do not check types. */

import { inspect } from 'node:util';
import { isTopic } from '../../events/recording/index.ts';

/** A mistake in a test's call. Over HTTP it is a bad request. */
export class ArgumentError extends TypeError {}

export function wrongArgument(name: string, accepted: string, value: unknown): ArgumentError {
  const found =
    value instanceof Promise ? 'a promise (is an await missing?)' : inspect(value, { depth: -1 });
  return new ArgumentError(`${name} must be ${accepted}, not ${found}`);
}

export function checkOneOf(name: string, accepted: readonly unknown[], value: unknown): void {
  if (!accepted.includes(value)) throw wrongArgument(name, `one of ${accepted.join(', ')}`, value);
}

export function checkOptionNames(
  options: unknown,
  names: readonly string[],
  noun: 'option' | 'setting' = 'option',
): void {
  if (
    typeof options !== 'object' ||
    options === null ||
    options instanceof Promise ||
    Array.isArray(options)
  ) {
    throw wrongArgument(`the ${noun}s`, `an object with ${names.join(', ')}`, options);
  }
  const one = noun === 'option' ? 'an option' : 'a setting';
  for (const name of Object.keys(options)) checkOneOf(one, names, name);
}

export function checkTopics(topics: unknown): void {
  if (Array.isArray(topics) && topics.every(isTopic)) return;
  throw new ArgumentError(
    `topics must be a list such as ['packet', 'txn'], not ${inspect(topics)}`,
  );
}

/** Returns whether a fault on a link applies only from the first server to the second. */
export function readOneWay(options: { readonly oneWay?: boolean | undefined }): boolean {
  checkOptionNames(options, ['oneWay']);
  const { oneWay = false } = options;
  checkOneOf('oneWay', [true, false], oneWay);
  return oneWay;
}
