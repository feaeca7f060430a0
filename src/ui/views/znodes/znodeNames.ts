/** Finds and sorts znode names. */

import { countLeading } from '../../../core/base/binarySearch.ts';
import { parentPath } from '../../../core/tree/paths.ts';
import { inSlices } from '../../base/scheduling/inSlices.ts';
import { type LongWork, withoutProgress } from '../../base/scheduling/longWork.ts';

/** From the root down. */
export function ancestorsOf(path: string): readonly string[] {
  const ancestors: string[] = [];
  for (let at = path; at !== '/'; at = parentPath(at)) ancestors.unshift(parentPath(at));
  return ancestors;
}

export const nameOf = (path: string): string =>
  path === '/' ? '/' : path.slice(path.lastIndexOf('/') + 1);

/** The index of `name` in the sorted `names`, or the one where it would be inserted. */
export function lowerBound(names: readonly string[], name: string): number {
  return countLeading(names, (each) => each < name);
}

/** Names sorted per time slice, which takes a millisecond or two. */
const BUCKET_SIZE = 1_000;

/**
 * Sorts in the same order as `sort()`, which would block the page for hundreds of thousands of
 * names. A sample of the names divides all names into buckets, which are sorted one by one.
 */
export async function sortedInSlices(
  names: readonly string[],
  work: LongWork,
): Promise<readonly string[]> {
  const bounds = names.filter((_, at) => at % BUCKET_SIZE === 0).sort();
  const buckets: string[][] = [[], ...bounds.map(() => [])];
  await inSlices(names, withoutProgress(work), (name) =>
    buckets[lowerBound(bounds, name)]?.push(name),
  );
  const sorted: string[] = [];
  await inSlices(buckets, withoutProgress(work), (bucket) => {
    for (const name of bucket.sort()) sorted.push(name);
  });
  return sorted;
}
