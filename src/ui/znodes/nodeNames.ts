/** Node names in paths and in sorted lists. */

export const nameOf = (path: string): string =>
  path === '/' ? '/' : path.slice(path.lastIndexOf('/') + 1);

/** The index of `name` in the sorted `names`, or the one where it would be inserted. */
export function placeOf(names: readonly string[], name: string): number {
  let low = 0;
  let high = names.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((names[middle] ?? '') < name) low = middle + 1;
    else high = middle;
  }
  return low;
}
