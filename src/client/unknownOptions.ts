/** Warns about options that have no effect, such as misspelt ones. Released programs may pass them, so nothing throws. */

/** Each warning is given once. Beyond this many, the names are probably data. */
const MAX_WARNING_COUNT = 100;
const warned = new Set<string>();

/** The names of all options. It is a record so that the compiler reports a missing one. */
export type OptionNames<Options> = Readonly<Record<keyof Options, true>>;

export function warnOfUnknownOptions<Options extends object>(
  owner: string,
  options: Options,
  known: NoInfer<OptionNames<Options>>,
): void {
  for (const name of Object.keys(options)) {
    if (name in known) continue;
    warnOnce(
      `${owner} ignores the unknown option "${name}". Its options are ${Object.keys(known).join(', ')}.`,
    );
  }
}

/** Warns if the first of `args` was passed but is undefined, as a misspelt constant is. */
export function warnOfUndefinedConstant(
  name: string,
  constants: object,
  fallback: string,
  args: readonly unknown[],
): void {
  if (args.length === 0 || args[0] !== undefined) return;
  warnOnce(
    `${name} is undefined, so ${fallback} is used; the constants are ${Object.keys(constants).join(', ')}.`,
  );
}

/** Warns if `acl` was passed but is undefined, as a misspelt constant is. */
export function warnOfMissingAcl(options: { readonly acl?: unknown }): void {
  const given = { ...options };
  if (!('acl' in given) || (given.acl ?? null) !== null) return;
  warnOnce(
    `acl is ${String(given.acl)}, so anyone can change the znode; the constants are OPEN_ACL_UNSAFE, READ_ACL_UNSAFE, CREATOR_ALL_ACL.`,
  );
}

export function warnOnce(text: string): void {
  if (warned.has(text) || warned.size >= MAX_WARNING_COUNT) return;
  warned.add(text);
  // oxlint-disable-next-line no-console -- the only place that the user will see
  console.warn(`Tabkeeper: ${text}`);
}
