/**
 * Finds the words of an edited text in the text before the edit. A heuristic, since an exact comparison is too slow for
 * long texts. Pure.
 */

interface Span {
  readonly from: number;
  readonly to: number;
}

/**
 * For each word in `now` its index in `before`, or null for a new word. A replaced word has the index of the old one.
 */
export function matchesOf(
  before: readonly string[],
  now: readonly string[],
): readonly (number | null)[] {
  const places: (number | null)[] = now.map(() => null);
  const place = (fresh: Span, old: number): void => {
    for (let at = fresh.from; at < fresh.to; at++) places[at] = at - fresh.from + old;
  };
  const waiting: Part[] = [
    { old: { from: 0, to: before.length }, fresh: { from: 0, to: now.length } },
  ];
  for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
    const { old, fresh } = withoutCommonEnds(before, now, next);
    place({ from: next.fresh.from, to: fresh.from }, next.old.from);
    place({ from: fresh.to, to: next.fresh.to }, old.to);
    if (old.from === old.to || fresh.from === fresh.to) continue;
    const anchors = anchorsIn(before, now, { old, fresh });
    if (anchors.length > 0) waiting.push(...between(anchors, { old, fresh }));
    else if (old.to - old.from === fresh.to - fresh.from) place(fresh, old.from);
  }
  return places;
}

/** A part of the old text, and the part of the new one that corresponds to it. */
interface Part {
  readonly old: Span;
  readonly fresh: Span;
}

/** The part without the words that both texts share at its start and at its end. */
function withoutCommonEnds(
  before: readonly string[],
  now: readonly string[],
  { old, fresh }: Part,
): Part {
  const shorter = Math.min(old.to - old.from, fresh.to - fresh.from);
  let startCount = 0;
  while (startCount < shorter && before[old.from + startCount] === now[fresh.from + startCount]) {
    startCount += 1;
  }
  let endCount = 0;
  while (
    endCount < shorter - startCount &&
    before[old.to - 1 - endCount] === now[fresh.to - 1 - endCount]
  ) {
    endCount += 1;
  }
  return {
    old: { from: old.from + startCount, to: old.to - endCount },
    fresh: { from: fresh.from + startCount, to: fresh.to - endCount },
  };
}

function* between(anchors: readonly Anchor[], { old, fresh }: Part): Generator<Part> {
  let last: Anchor = { old: old.from, fresh: fresh.from };
  for (const anchor of [...anchors, { old: old.to, fresh: fresh.to }]) {
    yield {
      old: { from: last.old, to: anchor.old },
      fresh: { from: last.fresh, to: anchor.fresh },
    };
    last = anchor;
  }
}

interface Anchor {
  readonly old: number;
  readonly fresh: number;
}

/** Words that occur once in each text, limited to the most that have the same order in both. */
function anchorsIn(
  before: readonly string[],
  now: readonly string[],
  { old, fresh }: Part,
): readonly Anchor[] {
  const oldPlaces = onlyPlaces(before, old);
  const anchors: Anchor[] = [];
  for (const [word, at] of onlyPlaces(now, fresh)) {
    const place = oldPlaces.get(word) ?? null;
    if (at !== null && place !== null) anchors.push({ old: place, fresh: at });
  }
  return longestRising(anchors.sort((left, right) => left.fresh - right.fresh));
}

/** The index of each word; null for a repeated one. */
function onlyPlaces(
  words: readonly string[],
  { from, to }: Span,
): ReadonlyMap<string, number | null> {
  const places = new Map<string, number | null>();
  for (let at = from; at < to; at++) {
    const word = words[at] ?? '';
    places.set(word, places.has(word) ? null : at);
  }
  return places;
}

/** The longest subsequence with ascending `old`. */
function longestRising(anchors: readonly Anchor[]): readonly Anchor[] {
  /** For each length, the subsequence with the lowest end. */
  const ends: Chain[] = [];
  for (const anchor of anchors) {
    let low = 0;
    let high = ends.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((ends[middle]?.anchor.old ?? Infinity) < anchor.old) low = middle + 1;
      else high = middle;
    }
    ends[low] = { anchor, before: ends[low - 1] ?? null };
  }
  const rising: Anchor[] = [];
  for (let chain = ends.at(-1) ?? null; chain !== null; chain = chain.before) {
    rising.push(chain.anchor);
  }
  return rising.reverse();
}

interface Chain {
  readonly anchor: Anchor;
  readonly before: Chain | null;
}
