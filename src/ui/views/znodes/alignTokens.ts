/**
 * Aligns the tokens of an edited text with the original's, anchored on unique tokens. An exact diff is too slow for long
 * texts.
 */

import { countLeading } from '../../../core/base/binarySearch.ts';

interface Span {
  readonly from: number;
  readonly to: number;
}

/**
 * For each token in `now`, returns its index in `before`, or null if the token is new. A token that
 * replaces another gets the index of the replaced token.
 */
export function alignTokens(
  before: readonly string[],
  now: readonly string[],
): readonly (number | null)[] {
  const indexes: (number | null)[] = now.map(() => null);
  const assign = (edited: Span, old: number): void => {
    for (let at = edited.from; at < edited.to; at++) indexes[at] = at - edited.from + old;
  };
  const pending: Part[] = [
    { old: { from: 0, to: before.length }, edited: { from: 0, to: now.length } },
  ];
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    const { old, edited } = trimCommonEnds(before, now, next);
    assign({ from: next.edited.from, to: edited.from }, next.old.from);
    assign({ from: edited.to, to: next.edited.to }, old.to);
    if (old.from === old.to || edited.from === edited.to) continue;
    const anchors = anchorsIn(before, now, { old, edited });
    if (anchors.length > 0) pending.push(...between(anchors, { old, edited }));
    else if (old.to - old.from === edited.to - edited.from) assign(edited, old.from);
  }
  return indexes;
}

/** A part of the old text, and the part of the new one that corresponds to it. */
interface Part {
  readonly old: Span;
  readonly edited: Span;
}

/** Trims the common prefix and suffix. */
function trimCommonEnds(
  before: readonly string[],
  now: readonly string[],
  { old, edited }: Part,
): Part {
  const shorter = Math.min(old.to - old.from, edited.to - edited.from);
  let startCount = 0;
  while (startCount < shorter && before[old.from + startCount] === now[edited.from + startCount]) {
    startCount += 1;
  }
  let endCount = 0;
  while (
    endCount < shorter - startCount &&
    before[old.to - 1 - endCount] === now[edited.to - 1 - endCount]
  ) {
    endCount += 1;
  }
  return {
    old: { from: old.from + startCount, to: old.to - endCount },
    edited: { from: edited.from + startCount, to: edited.to - endCount },
  };
}

function* between(anchors: readonly Anchor[], { old, edited }: Part): Generator<Part> {
  let last: Anchor = { old: old.from, edited: edited.from };
  for (const anchor of [...anchors, { old: old.to, edited: edited.to }]) {
    yield {
      old: { from: last.old, to: anchor.old },
      edited: { from: last.edited, to: anchor.edited },
    };
    last = anchor;
  }
}

interface Anchor {
  readonly old: number;
  readonly edited: number;
}

/** The longest sequence of tokens that occur exactly once in both texts, in the same order. */
function anchorsIn(
  before: readonly string[],
  now: readonly string[],
  { old, edited }: Part,
): readonly Anchor[] {
  const oldIndexes = uniqueIndexes(before, old);
  const anchors: Anchor[] = [];
  for (const [token, at] of uniqueIndexes(now, edited)) {
    const oldIndex = oldIndexes.get(token) ?? null;
    if (at !== null && oldIndex !== null) anchors.push({ old: oldIndex, edited: at });
  }
  return longestIncreasing(anchors.sort((left, right) => left.edited - right.edited));
}

/** The index of each token, or null if it is repeated. */
function uniqueIndexes(
  tokens: readonly string[],
  { from, to }: Span,
): ReadonlyMap<string, number | null> {
  const indexes = new Map<string, number | null>();
  for (let at = from; at < to; at++) {
    const token = tokens[at] ?? '';
    indexes.set(token, indexes.has(token) ? null : at);
  }
  return indexes;
}

/** The longest subsequence with ascending `old`. */
function longestIncreasing(anchors: readonly Anchor[]): readonly Anchor[] {
  /** For each length, the subsequence with the lowest end. */
  const ends: Chain[] = [];
  for (const anchor of anchors) {
    const length = countLeading(ends, (end) => end.anchor.old < anchor.old);
    ends[length] = { anchor, before: ends[length - 1] ?? null };
  }
  const increasing: Anchor[] = [];
  for (let chain = ends.at(-1) ?? null; chain !== null; chain = chain.before) {
    increasing.push(chain.anchor);
  }
  return increasing.reverse();
}

interface Chain {
  readonly anchor: Anchor;
  readonly before: Chain | null;
}
