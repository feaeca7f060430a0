/** Types for the tests that import `systemPackages.mjs`. */
export const REQUIREMENTS: Readonly<Record<'patroni', () => string | undefined>>;

export function preferHeadlessShell(chromiumPath: string): string;
