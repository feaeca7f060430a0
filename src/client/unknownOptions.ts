/** Refuses options that would have no effect, such as misspelt ones. Test runners and JavaScript do not check types. */

/** The names of all options. It is a record so that the compiler reports a missing one. */
export type OptionNames<Options> = Readonly<Record<keyof Options, true>>;

/** Returns the message for the first of these options that `owner` does not have, or null. */
export function describeUnknownOption(
  owner: string,
  options: object,
  known: readonly string[],
): string | null {
  const name = Object.keys(options).find((each) => !known.includes(each));
  if (name === undefined) return null;
  return `${owner} has no option "${name}"; its options are ${known.join(', ')}`;
}

/** @throws TypeError */
export function checkKnownOptions<Options extends object>(
  owner: string,
  options: Options,
  known: NoInfer<OptionNames<Options>>,
): void {
  const message = describeUnknownOption(owner, options, Object.keys(known));
  if (message !== null) throw new TypeError(message);
}

/** Returns the message for an `acl` that was passed but is undefined, as a misspelt constant is, or null. */
export function describeMissingAcl(options: { readonly acl?: unknown }): string | null {
  if (!('acl' in options) || (options.acl ?? null) !== null) return null;
  return `acl is ${String(options.acl)}; pass a list, or one of the constants OPEN_ACL_UNSAFE, READ_ACL_UNSAFE, CREATOR_ALL_ACL`;
}
