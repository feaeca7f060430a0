/** Full-text search of the manual. The index is built in the browser from the pages, so their text is shipped only once. */

import MiniSearch, { type SearchResult } from 'minisearch';
import { PAGES } from './pages.ts';

/** A heading and the text up to the next one. */
interface Section {
  readonly href: string;
  readonly pageTitle: string;
  /** Empty for the introduction of a page. */
  readonly heading: string;
  text: string;
}

export interface SearchHit extends Omit<Section, 'text'> {
  readonly excerpt: { readonly before: string; readonly match: string; readonly after: string };
}

const MAX_HIT_COUNT = 20;
const EXCERPT_WORDS = { before: 8, after: 22 };
/** In shorter words, one wrong letter usually gives another word. */
const MIN_FUZZY_LENGTH = 6;
/** A hit must contain every word of the query, so the filler words of a question would hide its answer. */
const STOP_WORDS: ReadonlySet<string> = new Set(
  'a an and are can do does for how i in is it mean my of on or s the to what when where which why with'.split(
    ' ',
  ),
);
/** Ranks a term's definition above the many sections that use the term. */
const DEFINITION_BOOST = 4;

function splitIntoSections(page: string, pageTitle: string, html: string): readonly Section[] {
  let section: Section = { href: `#docs/${page}`, pageTitle, heading: '', text: '' };
  const sections = [section];
  for (const element of new DOMParser().parseFromString(html, 'text/html').body.children) {
    if (element.matches('h2, h3')) {
      const href = `#docs/${page}#${element.id}`;
      section = { href, pageTitle, heading: element.textContent, text: '' };
      sections.push(section);
    } else if (!element.matches('h1')) section.text += ` ${element.textContent}`;
  }
  return sections;
}

/** The words around the longest matching term, or the first words if only a title matches. */
function findExcerpt(text: string, terms: readonly string[]): SearchHit['excerpt'] {
  const words = text.trim().split(/\s+/);
  const at = terms
    .toSorted((a, b) => b.length - a.length)
    .map((term) => words.findIndex((word) => tokenize(word.toLowerCase()).includes(term)))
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

/** MiniSearch's default would keep `key=value` and `<id>` as they are. */
const tokenize = (text: string): string[] => text.match(/[\p{L}\p{N}]+/gu) ?? [];

/** A query of only stop words is kept, because it may be the start of a word: `is` for `isro`. */
function dropStopWords(query: string): string {
  const words = tokenize(query.toLowerCase()).filter((word) => !STOP_WORDS.has(word));
  return words.length === 0 ? query : words.join(' ');
}

const allowMistakes =
  (count: number) =>
  (term: string): number | false =>
    term.length >= MIN_FUZZY_LENGTH && count;

export async function loadSearch(): Promise<(query: string) => readonly SearchHit[]> {
  const pages = await Promise.all(
    Array.from(PAGES, async ([name, { title, load }]) =>
      splitIntoSections(name, title, (await load()).html),
    ),
  );
  const sections = new Map(pages.flat().map((section) => [section.href, section]));
  const index = new MiniSearch<Section>({
    idField: 'href',
    fields: ['pageTitle', 'heading', 'text'],
    tokenize,
    searchOptions: {
      boost: { pageTitle: 2, heading: 3 },
      boostDocument: (id, term) => (id === `#docs/concepts#${term}` ? DEFINITION_BOOST : 1),
      combineWith: 'AND',
      prefix: true,
      fuzzy: allowMistakes(1),
    },
  });
  index.addAll([...sections.values()]);
  const find = (query: string): SearchResult[] => {
    const results = index.search(query);
    // Swapped letters, as in "qourum", count as two mistakes.
    return results.length > 0 ? results : index.search(query, { fuzzy: allowMistakes(2) });
  };
  return (query) =>
    find(dropStopWords(query))
      .slice(0, MAX_HIT_COUNT)
      .flatMap(({ id, terms }) => {
        const section = sections.get(String(id));
        return section === undefined
          ? []
          : { ...section, excerpt: findExcerpt(section.text, terms) };
      });
}
