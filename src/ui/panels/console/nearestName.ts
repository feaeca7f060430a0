/** Finds the command that a typo stands for. Pure. */

const MAX_EDIT_COUNT = 2;

/** Null if every name differs in more than two letters, or in most of them. Letter case does not count. */
export function findNearestName(typed: string, names: readonly string[]): string | null {
  const [nearest] = names
    .filter((name) => Math.abs(name.length - typed.length) <= MAX_EDIT_COUNT)
    .map((name) => ({ name, count: countEdits(typed.toLowerCase(), name.toLowerCase()) }))
    .filter(({ name, count }) => count <= Math.min(MAX_EDIT_COUNT, name.length / 2))
    .sort((one, other) => one.count - other.count);
  return nearest?.name ?? null;
}

/** Like the Levenshtein distance, except that swapping two neighbours is one edit, as in `sl` for `ls`. */
function countEdits(from: string, to: string, limit = MAX_EDIT_COUNT): number {
  if (from === to) return 0;
  if (from[0] === to[0]) return countEdits(from.slice(1), to.slice(1), limit);
  if (limit === 0) return Infinity;
  const skipping = (fromCount: number, toCount: number): number =>
    1 + countEdits(from.slice(fromCount), to.slice(toCount), limit - 1);
  const isSwap = from[0] === to[1] && from[1] === to[0];
  return Math.min(
    skipping(1, 0),
    skipping(0, 1),
    skipping(1, 1),
    isSwap ? skipping(2, 2) : Infinity,
  );
}
