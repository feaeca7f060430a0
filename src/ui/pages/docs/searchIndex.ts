/** Full-text search of sections: matching, ranking and excerpts. Pure. */

import MiniSearch, { type SearchOptions, type SearchResult } from 'minisearch';
import type { Passage, Section } from './searchSections.ts';

interface SearchHit extends Pick<Section, 'href' | 'pageTitle' | 'heading'> {
  readonly excerpt: { readonly before: string; readonly match: string; readonly after: string };
}

export type Search = (query: string) => readonly SearchHit[];

const MAX_HIT_COUNT = 20;
const EXCERPT_WORDS = { before: 8, after: 22 };
/** In shorter words, one wrong letter usually gives another word. */
const MIN_FUZZY_LENGTH = 6;
/** A hit must contain most words of the query, so the filler words of a question would hide its answer. */
const STOP_WORDS: ReadonlySet<string> = new Set(
  'a an and are can do does for happens has have how i if in is it mean my of on or s the to what when where which why with'.split(
    ' ',
  ),
);
/** Ranks a term's definition above the many sections that use the term. */
const DEFINITION_BOOST = 4;
/** The share of a query's words that a hit must contain: all of up to three, since only a long question has words to spare. */
const MIN_MATCHED_SHARE = 0.7;

/** Indexes `QuorumVerifier` also under `quorum` and `verifier`. */
function expandName(word: string): string[] {
  const parts = word.split(/(?<=\p{Ll})(?=\p{Lu})/u);
  return (parts.length > 1 ? [word, ...parts] : parts).map((term) => term.toLowerCase());
}

const listTerms = (text: string): readonly string[] => tokenize(text).flatMap(expandName);

/** The first of the passages with the most matching terms. */
function findBestPassage(passages: readonly Passage[], terms: readonly string[]): Passage | null {
  const counts = passages.map(({ text }) => {
    const own = new Set(listTerms(text));
    return terms.filter((term) => own.has(term)).length;
  });
  return passages[counts.indexOf(Math.max(...counts))] ?? null;
}

/** The words around the longest matching term, or the first words if only a title matches. */
function findExcerpt(text: string, terms: readonly string[]): SearchHit['excerpt'] {
  const words = text.trim().split(/\s+/);
  const at = terms
    .toSorted((a, b) => b.length - a.length)
    .map((term) => words.findIndex((word) => listTerms(word).includes(term)))
    .find((index) => index >= 0);
  const from = Math.max(0, (at ?? 0) - EXCERPT_WORDS.before);
  const next = at === undefined ? 0 : at + 1;
  const to = next + EXCERPT_WORDS.after;
  return {
    before: (from > 0 ? '… ' : '') + words.slice(from, at ?? 0).join(' '),
    match: words.slice(at ?? 0, next).join(' '),
    after: words.slice(next, to).join(' ') + (to < words.length ? ' …' : ''),
  };
}

/** MiniSearch's default would keep `key=value` and `<id>` as they are. Most people type Wi-Fi without its hyphen. */
const tokenize = (text: string): string[] =>
  text.replaceAll(/\bwi-fi\b/gi, 'wifi').match(/[\p{L}\p{N}]+/gu) ?? [];

/** A query of only stop words is kept, because it may be the start of a word: `is` for `isro`. */
function dropStopWords(query: string): string {
  const words = tokenize(query.toLowerCase()).filter((word) => !STOP_WORDS.has(word));
  return words.length === 0 ? query : words.join(' ');
}

const allowMistakes =
  (count: number) =>
  (term: string): number | false =>
    term.length >= MIN_FUZZY_LENGTH && count;

export function createSearch(all: readonly Section[]): Search {
  const sections = new Map(all.map((section) => [section.href, section]));
  const index = new MiniSearch({
    idField: 'href',
    fields: ['pageTitle', 'heading', 'text'],
    tokenize,
    processTerm: expandName,
    searchOptions: {
      processTerm: (term) => term.toLowerCase(),
      boost: { pageTitle: 2, heading: 3 },
      boostDocument: (id, term) =>
        (sections.get(String(id))?.boost ?? 1) *
        (id === `#docs/concepts#${term}` ? DEFINITION_BOOST : 1),
      prefix: true,
      fuzzy: allowMistakes(1),
    },
  });
  index.addAll(
    all.map((section) => ({
      ...section,
      text: section.passages.map(({ text }) => text).join(' '),
    })),
  );
  const find = (query: string): SearchResult[] => {
    const minCount = new Set(tokenize(query.toLowerCase())).size * MIN_MATCHED_SHARE;
    const filter: SearchOptions['filter'] = ({ queryTerms }) => queryTerms.length >= minCount;
    const results = index.search(query, { filter });
    // Swapped letters, as in "qourum", count as two mistakes.
    return results.length > 0 ? results : index.search(query, { filter, fuzzy: allowMistakes(2) });
  };
  return (query) =>
    find(dropStopWords(query))
      .slice(0, MAX_HIT_COUNT)
      .flatMap(({ id, terms, match }) => {
        const section = sections.get(String(id));
        if (section === undefined) return [];
        // A lesson that is found by its title opens at its start.
        const rest = terms.filter((term) => match[term]?.includes('heading') !== true);
        const passage = findBestPassage(section.passages, rest);
        if (passage === null) return [];
        const { pageTitle, heading } = section;
        return {
          href: passage.href,
          pageTitle,
          heading,
          excerpt: findExcerpt(passage.text, terms),
        };
      });
}
