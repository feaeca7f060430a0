/** Full-text search of sections: matching, ranking and excerpts. Pure. */

import MiniSearch, { type SearchOptions, type SearchResult } from 'minisearch';
import { stemmer } from 'stemmer';
import type { Passage, Section } from './searchSections.ts';

interface SearchHit extends Pick<Section, 'href' | 'pageTitle' | 'heading'> {
  readonly excerpt: { readonly before: string; readonly match: string; readonly after: string };
}

export type Search = (query: string) => readonly SearchHit[];

const MAX_HIT_COUNT = 20;
const EXCERPT_WORDS = { before: 8, after: 22 };
/** In shorter words, one wrong letter usually gives another word. */
const MIN_FUZZY_LENGTH = 6;
/** The filler words of a question would otherwise count as matches, and hide its answer. */
const STOP_WORDS: ReadonlySet<string> = new Set(
  `a about am an and any are as at be been between but by can could did do does doesn don explain for from happen happens has have how i if
  in into is isn it its just me mean my of on or our really s should so somebody someone t than that the their them there they this to was we
  what when where whether which who why will with would you your`.split(/\s+/),
);
/** Stems that mean the same: other words for the manual's terms, and irregular forms that the stemmer misses. */
const SYNONYMS: ReadonlyMap<string, string> = new Map([
  ['cluster', 'ensembl'],
  ['master', 'leader'],
  ['slave', 'follow'],
  ['watcher', 'watch'],
  ['expiri', 'expir'],
  ['die', 'crash'],
  ['di', 'crash'],
  ['lost', 'lose'],
  ['chosen', 'choos'],
  ['written', 'write'],
  ['children', 'child'],
]);
/** Ranks a term's definition above the many sections that use the term. */
const DEFINITION_BOOST = 4;
/** A query of up to this many words is a list of keywords, and hits that contain them all come first. A longer query is a question. */
const MAX_KEYWORD_COUNT = 3;
/** The share of a question's words that a hit must contain. An answer seldom repeats most of them. */
const MIN_MATCHED_SHARE = 0.3;
/** In a question, these words would match the lessons' server ids and titles, whatever it is about. */
const VAGUE_WORD = /^(?:zookeepers?|zk|\d)$/;

/** Beginners say "node" for a znode, but the manual mostly means Node.js. */
const TREE_NODE = /(?<!\b(?:in|from|with) )\bnodes?\b(?![.:-]\w)/g;

function stem(word: string): string {
  const base = stemmer(word);
  return SYNONYMS.get(base) ?? base;
}

/**
 * Indexes `QuorumVerifier` also under `quorum` and `verifier`, and each word also under its stem. The whole word stays, because
 * a half-typed `electi` is no prefix of the stem `elect`.
 */
function expandName(word: string): string[] {
  const parts = word.split(/(?<=\p{Ll})(?=\p{Lu})/u);
  return (parts.length > 1 ? [word, ...parts] : parts).flatMap((term) => [
    ...new Set([term.toLowerCase(), stem(term)]),
  ]);
}

const listTerms = (text: string): readonly string[] => tokenize(text).flatMap(expandName);

/** The first of the passages with the most matching terms. */
function findBestPassage(passages: readonly Passage[], terms: readonly string[]): Passage | null {
  const counts = passages.map(({ text }) => {
    const own = new Set(listTerms(text));
    return new Set(terms.filter((term) => own.has(term)).map(stem)).size;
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

/** A query of only such words is kept, because it may be the start of a word: `is` for `isro`. */
function dropWords(
  words: readonly string[],
  isFiller: (word: string) => boolean,
): readonly string[] {
  return words.every(isFiller) ? words : words.filter((word) => !isFiller(word));
}

/** For each word that matters, the terms that match it. */
function listQueryTerms(words: readonly string[], isQuestion: boolean): readonly string[][] {
  const keywords = dropWords([...new Set(words)], (word) => STOP_WORDS.has(word));
  if (isQuestion)
    return dropWords(keywords, (word) => VAGUE_WORD.test(word)).map((word) => [stem(word)]);
  return keywords.map((word) => {
    if (stem(word) === 'node') return ['node', 'znode'];
    // The stem of `key` is `kei`, which would not find `keystore`.
    return word.startsWith(stem(word)) ? [stem(word)] : [stem(word), word];
  });
}

interface Match {
  readonly result: SearchResult;
  readonly isInternal: boolean;
  /** How many of the query's words it matches. */
  readonly wordCount: number;
  /** How many different words match in its heading or its page's title. */
  readonly titleCount: number;
}

/** Moves each internal section below the last user's section that matches as well. A boost cannot, since scores vary too much. */
function demoteInternals(matches: readonly Match[]): SearchResult[] {
  const findRank = (own: Match, index: number): number => {
    if (!own.isInternal) return index;
    const lastRival = matches.findLastIndex(
      ({ isInternal, wordCount, titleCount }) =>
        !isInternal && wordCount >= own.wordCount && titleCount >= own.titleCount,
    );
    return Math.max(index, lastRival + 0.5);
  };
  return matches
    .map((match, index) => ({ result: match.result, rank: findRank(match, index) }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ result }) => result);
}

function countTitleMatches({ match }: SearchResult): number {
  const terms = Object.keys(match).filter((term) => match[term]?.some((field) => field !== 'text'));
  return new Set(terms.map(stem)).size;
}

export function createSearch(all: readonly Section[]): Search {
  const sections = new Map(all.map((section) => [section.href, section]));
  const index = new MiniSearch({
    idField: 'href',
    fields: ['pageTitle', 'heading', 'text'],
    tokenize,
    processTerm: expandName,
    searchOptions: {
      processTerm: (term) => term,
      boost: { pageTitle: 2, heading: 3 },
    },
  });
  index.addAll(
    all.map((section) => ({
      ...section,
      text: section.passages.map(({ text }) => text).join(' '),
    })),
  );
  const allowMistakes =
    (count: number) =>
    (term: string): number | false =>
      term.length >= MIN_FUZZY_LENGTH && index.search(term).length === 0 && count;
  const find = (query: string): SearchResult[] => {
    const isQuestion = tokenize(query).length > MAX_KEYWORD_COUNT;
    const words = tokenize(
      (isQuestion ? query.replaceAll(TREE_NODE, 'znode') : query).toLowerCase(),
    );
    const termsByWord = listQueryTerms(words, isQuestion);
    const terms = termsByWord.flat();
    const minCount = termsByWord.length * (isQuestion ? MIN_MATCHED_SHARE : 1);
    // A longer question that mentions a term does not ask for its definition.
    const asksForDefinition = !isQuestion || terms.length === 1;
    const countWords = ({ queryTerms }: SearchResult): number =>
      termsByWord.filter((own) => own.some((term) => queryTerms.includes(term))).length;
    const hasEnough = (result: SearchResult): boolean => countWords(result) >= minCount;
    const options: SearchOptions = {
      // Of a question, only the last word can be half typed.
      prefix: (_, at) => !isQuestion || (at === terms.length - 1 && !query.endsWith('?')),
      boostDocument: (id, term) =>
        (sections.get(String(id))?.boost ?? 1) *
        (asksForDefinition && id === `#docs/concepts#${term}` ? DEFINITION_BOOST : 1),
    };
    const search = (mistakeCount: number): SearchResult[] =>
      index.search(terms.join(' '), { ...options, fuzzy: allowMistakes(mistakeCount) });
    const close = search(1);
    // Swapped letters, as in "qourum", count as two mistakes.
    const results = close.some(hasEnough) ? close : search(2);
    // A single letter is the prefix of some word in almost every section.
    const partial = isQuestion
      ? []
      : results.filter(
          (result) => !hasEnough(result) && result.queryTerms.some(({ length }) => length > 1),
        );
    // A name of several words, such as "stop sharing", means its own section, however common its words are.
    const isNamed = ({ id }: SearchResult): number =>
      Number(
        words.length > 1 &&
          tokenize(sections.get(String(id))?.heading?.toLowerCase() ?? '').join() === words.join(),
      );
    const ranked = [
      ...results.filter(hasEnough).sort((a, b) => isNamed(b) - isNamed(a)),
      ...partial,
    ];
    return demoteInternals(
      ranked.map((result) => ({
        result,
        isInternal: sections.get(String(result.id))?.isInternal === true,
        wordCount: countWords(result),
        titleCount: countTitleMatches(result),
      })),
    );
  };
  return (query) =>
    find(query)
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
