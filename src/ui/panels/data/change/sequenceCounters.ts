/**
 * Restores the counter that names sequential znodes.
 *
 * A new parent numbers its sequential children from zero. Suppose `job-0000000007` is restored
 * under such a parent. Later jobs would get lower numbers and jump the queue, and creates would
 * fail permanently once the counter reaches 7.
 *
 * No client can set the counter, but each create raises it by one. So Import and Undo create and
 * delete a placeholder znode until the counter is high enough.
 */

import { parentPath } from '../../../../core/tree/paths.ts';
import { type ACL, Perms } from '../../../../core/wire/dataRecords.ts';
import { inSlices } from '../../../base/scheduling/inSlices.ts';
import { type LongWork, withoutProgress } from '../../../base/scheduling/longWork.ts';
import { type Identity, mayAllow } from '../subtree/permissions.ts';
import type { Found, Znodes } from '../subtree/readZnodes.ts';

/**
 * The limit for each parent. A larger number in a name is probably a timestamp, not a sequence
 * number.
 */
const MAX_PLACEHOLDER_COUNT = 100_000;
/** The approximate rate in a room of three tabs. */
const PLACEHOLDERS_PER_MINUTE = 100_000;
/** Fewer placeholders than this take only a few seconds. */
const SLOW_PLACEHOLDER_COUNT = 10_000;
/** The counter is a signed 32-bit integer. */
const MAX_SEQUENCE_NUMBER = 2 ** 31 - 1;
export const PLACEHOLDER_NAME = 'tabkeeper-placeholder';

export interface CounterPlan {
  /** The number of placeholders that each parent needs. */
  readonly placeholders: ReadonlyMap<string, number>;
  readonly placeholderCount: number;
  /** For each parent whose counter stays too low, says why. */
  readonly warnings: ReadonlyMap<string, string>;
}

/**
 * @param created each new path, with its parent as it is at that moment
 * @param result the znodes after the change
 */
export async function planCounters(
  created: ReadonlyMap<string, Found | undefined>,
  result: Znodes,
  identity: Identity,
  work: LongWork,
): Promise<CounterPlan> {
  const queues = new Map<string, { acl: readonly ACL[]; numbers: number[] }>();
  await inSlices(created, withoutProgress(work), ([path, parent]) => {
    const number = Number(/\d{10}$/.exec(path)?.[0] ?? Infinity);
    if (number > MAX_SEQUENCE_NUMBER || !parent?.access) return;
    const queue = queues.get(parentPath(path)) ?? { acl: parent.access.acl, numbers: [] };
    queue.numbers.push(number);
    queues.set(parentPath(path), queue);
  });
  const placeholders = new Map<string, number>();
  const warnings = new Map<string, string>();
  for (const [parent, { acl, numbers }] of queues) {
    const reached = result.get(parent)?.access?.nextNumber ?? 0;
    const mayDelete = identity.mayDelete && mayAllow(acl, Perms.DELETE, identity);
    const limit = mayDelete ? MAX_PLACEHOLDER_COUNT : 0;
    const gaps = numbers.map((number) => number + 1 - reached);
    const count = gaps.reduce((most, gap) => (gap > most && gap <= limit ? gap : most), 0);
    if (count > 0) placeholders.set(parent, count);
    if (gaps.some((gap) => gap > limit))
      warnings.set(parent, describeLowCounter(parent, mayDelete));
  }
  const placeholderCount = [...placeholders.values()].reduce((sum, count) => sum + count, 0);
  return { placeholders, placeholderCount, warnings };
}

const describeLowCounter = (parent: string, mayDelete: boolean): string =>
  mayDelete
    ? `New sequential znodes under ${parent} would get lower numbers than the old ones, because its counter can be raised by at most ${MAX_PLACEHOLDER_COUNT.toLocaleString('en')}.`
    : `New sequential znodes under ${parent} would get lower numbers than the old ones, because raising its counter needs the delete permission.`;

/** Null if the placeholders take no noticeable time. */
export function describeDelay({ placeholderCount }: CounterPlan): string | null {
  if (placeholderCount < SLOW_PLACEHOLDER_COUNT) return null;
  const count = placeholderCount.toLocaleString('en');
  const minutes = Math.ceil(placeholderCount / PLACEHOLDERS_PER_MINUTE);
  return `Raising the sequence counters creates and deletes ${count} placeholders, which can take ${minutes} min.`;
}
