/** Sorts any number of node names without blocking the page. */

import { inTurns } from '../scheduling/inTurns.ts';
import { type LongWork, withoutProgress } from '../scheduling/longWork.ts';
import { placeOf } from './nodeNames.ts';

/** Names sorted in one piece, which takes a millisecond or two. */
const BUCKET_SIZE = 1_000;

/**
 * Returns the order of `sort()`, which would block the page for hundreds of thousands of names. A sample of the names
 * divides all of them into buckets, which are sorted one by one.
 */
export async function sortedInTurns(
  names: readonly string[],
  work: LongWork,
): Promise<readonly string[]> {
  const bounds = names.filter((_, at) => at % BUCKET_SIZE === 0).sort();
  const buckets: string[][] = [[], ...bounds.map(() => [])];
  await inTurns(names, withoutProgress(work), (name) => buckets[placeOf(bounds, name)]?.push(name));
  const sorted: string[] = [];
  await inTurns(buckets, withoutProgress(work), (bucket) => {
    for (const name of bucket.sort()) sorted.push(name);
  });
  return sorted;
}
