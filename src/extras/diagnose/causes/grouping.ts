/** Groups and samples log entries. Pure. */

import type { Span } from '../incident.ts';

/** Picks evenly spaced items, including the first and the last. */
export function sampleEvenly<Each>(all: readonly Each[], count = 5): readonly Each[] {
  if (all.length <= count) return all;
  return Array.from(
    { length: count },
    (_, at) => all[Math.round((at * (all.length - 1)) / (count - 1))],
  ).filter((each) => each !== undefined);
}

export const computeTimeSpan = (all: readonly { readonly atMs: number }[]): Span =>
  all.reduce(
    ({ fromMs, toMs }, { atMs }) => ({
      fromMs: Math.min(fromMs, atMs),
      toMs: Math.max(toMs, atMs),
    }),
    { fromMs: Infinity, toMs: -Infinity },
  );

/** Groups items by key. Both the groups and their items keep the order of `all`. */
export function groupBy<Item>(
  all: readonly Item[],
  keyOf: (item: Item) => unknown,
): readonly (readonly [Item, ...Item[]])[] {
  const groups = new Map<unknown, [Item, ...Item[]]>();
  for (const item of all) {
    const key = keyOf(item);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [item]);
    else group.push(item);
  }
  return [...groups.values()];
}

/** Splits entries wherever more than `gapMs` passes between two. */
export function splitIntoBursts<Each extends { readonly atMs: number }>(
  all: readonly Each[],
  gapMs: number,
): readonly (readonly Each[])[] {
  const bursts: Each[][] = [];
  for (const each of all) {
    const last = bursts.at(-1);
    if (last !== undefined && each.atMs - (last.at(-1)?.atMs ?? 0) <= gapMs) last.push(each);
    else bursts.push([each]);
  }
  return bursts;
}
