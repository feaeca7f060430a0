/** Binary searches by time, which keep the analysis from scanning a whole log for each entry. Pure. */

import { countLeading } from '../../../core/base/binarySearch.ts';
import type { Span } from '../incident.ts';

interface Timed {
  /** Whole milliseconds. */
  readonly atMs: number;
}

/**
 * Returns the index of the first item for which `isPast` is true. It must be true for all later
 * items too.
 */
function firstIndex<Item>(all: readonly Item[], isPast: (item: Item) => boolean): number {
  return countLeading(all, (item) => !isPast(item));
}

/** Returns the items from `fromMs` to `toMs`, inclusive. `all` must be sorted by time. */
export const between = <Item extends Timed>(
  all: readonly Item[],
  fromMs: number,
  toMs: number,
): readonly Item[] =>
  all.slice(
    firstIndex(all, ({ atMs }) => atMs >= fromMs),
    firstIndex(all, ({ atMs }) => atMs > toMs),
  );

/** Returns the first item from `fromMs` to `toMs`, inclusive. `all` must be sorted by time. */
export function firstBetween<Item extends Timed>(
  all: readonly Item[],
  fromMs: number,
  toMs = Infinity,
): Item | undefined {
  const first = all[firstIndex(all, ({ atMs }) => atMs >= fromMs)];
  return first !== undefined && first.atMs <= toMs ? first : undefined;
}

/** Returns the last item at or before `toMs`. `all` must be sorted by time. */
export const findLastAtOrBefore = <Item extends Timed>(
  all: readonly Item[],
  toMs: number,
): Item | undefined => all[firstIndex(all, ({ atMs }) => atMs > toMs) - 1];

/** An index for finding the spans that overlap a period. The spans may overlap each other. */
export class SpanIndex<Item extends Span = Span> {
  /**
   * Sorted by both start and end. Spans contained in an earlier span are dropped, since no query
   * would return them.
   */
  readonly #spans: Item[] = [];

  constructor(spans: readonly Item[]) {
    for (const span of [...spans].sort((one, other) => one.fromMs - other.fromMs)) {
      if (span.toMs > (this.#spans.at(-1)?.toMs ?? -Infinity)) this.#spans.push(span);
    }
  }

  /** The earliest span that ends at or after `fromMs` and starts at or before `toMs`. */
  find(fromMs: number, toMs = fromMs): Item | undefined {
    const first = this.#spans[firstIndex(this.#spans, (span) => span.toMs >= fromMs)];
    return first !== undefined && first.fromMs <= toMs ? first : undefined;
  }

  overlaps(fromMs: number, toMs = fromMs): boolean {
    return this.find(fromMs, toMs) !== undefined;
  }

  /** The earliest span that contains the whole period. */
  covering(fromMs: number, toMs: number): Item | undefined {
    return this.find(toMs, fromMs);
  }
}
