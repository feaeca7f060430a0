/** Checks of the arguments that a test can get wrong. Test runners do not check types. */

import { inspect } from 'node:util';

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
  if (typeof options !== 'object' || options === null) {
    throw wrongArgument(`the ${noun}s`, `an object with ${names.join(', ')}`, options);
  }
  const one = noun === 'option' ? 'an option' : 'a setting';
  for (const name of Object.keys(options)) checkOneOf(one, names, name);
}
