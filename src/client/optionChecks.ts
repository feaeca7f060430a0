/** The checks of the options of clients, ensembles and simulations. Test runners and JavaScript do not check types. */

import { excerpt } from '../core/base/userText.ts';

const MAX_ITEM_COUNT = 20;

/** A mistake in a program's call. Over HTTP it is a bad request. */
export class ArgumentError extends TypeError {}

/** The names of all options. It is a record so that the compiler reports a missing one. */
export type OptionNames<Options> = Readonly<Record<keyof Options, true>>;

function describe(value: unknown, isItem = false): string {
  if (typeof value === 'string') return `'${excerpt(value)}'`;
  if (typeof value === 'function') return 'a function';
  if (typeof value !== 'object' || value === null) return String(value);
  if (Array.isArray(value) && !isItem && value.length <= MAX_ITEM_COUNT)
    return `[${value.map((item) => describe(item, true)).join(', ')}]`;
  return 'then' in value ? 'a promise (is an await missing?)' : 'an object';
}

export const wrongArgument = (name: string, accepted: string, value: unknown): ArgumentError =>
  new ArgumentError(`${name} must be ${accepted}, not ${describe(value)}`);

export function checkOneOf(name: string, accepted: readonly unknown[], value: unknown): void {
  if (!accepted.includes(value)) throw wrongArgument(name, `one of ${accepted.join(', ')}`, value);
}

export function checkWholeNumber(name: string, value: number, min: number, max: number): void {
  if (Number.isInteger(value) && value >= min && value <= max) return;
  throw wrongArgument(name, `a whole number from ${min} to ${max}`, value);
}

/** Returns the message for the first of these options that `owner` does not have, or null. A request rejects with it. */
export function describeUnknownOption(
  owner: string,
  options: object,
  known: readonly string[],
): string | null {
  const name = Object.keys(options).find((each) => !known.includes(each));
  if (name === undefined) return null;
  const similar = known.filter((each) => each.toLowerCase().startsWith(name.toLowerCase()));
  const advice =
    similar.length > 0 ? `try ${similar.join(', ')}` : `its options are ${known.join(', ')}`;
  return `${owner} has no option "${excerpt(name)}"; ${advice}`;
}

/** Refuses options that would have no effect, such as misspelt ones. */
export function checkOptionNames(owner: string, options: unknown, known: readonly string[]): void {
  if (
    typeof options !== 'object' ||
    options === null ||
    'then' in options ||
    Array.isArray(options)
  )
    throw wrongArgument(`the options of ${owner}`, `an object with ${known.join(', ')}`, options);
  const message = describeUnknownOption(owner, options, known);
  if (message !== null) throw new ArgumentError(message);
}

export const listOptions = <Options>(names: OptionNames<Options>): readonly string[] =>
  Object.keys(names);

/** Returns the message for an `acl` that was passed but is undefined, as a misspelt constant is, or null. */
export function describeMissingAcl(options: { readonly acl?: unknown }): string | null {
  if (!('acl' in options) || (options.acl ?? null) !== null) return null;
  return `acl is ${String(options.acl)}; pass a list, or one of the constants OPEN_ACL_UNSAFE, READ_ACL_UNSAFE, CREATOR_ALL_ACL`;
}
