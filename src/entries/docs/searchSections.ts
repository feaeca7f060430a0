/** Turns the manual's pages and the course's lessons into the sections that the search finds. Pure. */

import type { Chapter } from '../../extras/lab/lessons/course.ts';
import { learnUrl, lessonFragment } from '../../ui/base/util/learnLinks.ts';

/** A text with its own address. */
export interface Passage {
  readonly href: string;
  readonly text: string;
}

/** A heading and the text up to the next one, or a whole lesson. */
export interface Section {
  readonly href: string;
  readonly pageTitle: string;
  /** Empty for the introduction of a page. */
  readonly heading: string;
  /** A lesson has one for each step. */
  readonly passages: readonly Passage[];
  /** Multiplies the section's score. */
  readonly boost: number;
  /** It is written for Tabkeeper's developers, and not for its users. */
  readonly isInternal: boolean;
}

/** Text that teaches ranks above the rest, and listings, internals and notes on compatibility below it. */
const CONCEPTS_BOOST = 2.5;
const TEACHING_BOOST = 2;
const LISTING_BOOST = 0.6;
const COMPATIBILITY_BOOST = 0.3;
const PAGE_BOOSTS: ReadonlyMap<string, number> = new Map([
  ['guide', TEACHING_BOOST],
  ['concepts', CONCEPTS_BOOST],
  ['api', LISTING_BOOST],
  // In a question, "host" usually means a machine, yet it matches this page's title and so all its sections.
  ['hosting', LISTING_BOOST],
  ['all-events', LISTING_BOOST],
  ['formats', LISTING_BOOST],
  ['fidelity', COMPATIBILITY_BOOST],
  ['upgrading', COMPATIBILITY_BOOST],
  ['changelog', COMPATIBILITY_BOOST],
]);

/** An answer in Concepts is short, so it matches fewer of a question's words than a whole lesson does. */
const ANSWER_BOOST = 3.5;

const ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"' };

/** Enough for the manual's own HTML, in which every `<` of the text is escaped. */
const stripHtml = (html: string): string =>
  html
    .replaceAll(/<\/(?:pre|h\d)>/g, ' ')
    .replaceAll(/<[^>]*>/g, '')
    .replaceAll(/&(#?)(\w+);/g, (entity, hash: string, name: string) =>
      hash === '' ? (ENTITIES[name] ?? entity) : String.fromCodePoint(Number(name)),
    );

export function splitIntoSections(
  page: string,
  pageTitle: string,
  html: string,
): readonly Section[] {
  const isInternal = page.startsWith('internals/') || page === 'contributing';
  const pageBoost = isInternal ? COMPATIBILITY_BOOST : (PAGE_BOOSTS.get(page) ?? 1);
  return html.split(/(?=<h[23] )/).map((part) => {
    const [headingHtml = '', level, id] = /^<h([123]) id="(.*?)">.*?<\/h\1>/s.exec(part) ?? [];
    const isIntroduction = level === undefined || level === '1';
    const href = isIntroduction ? `#docs/${page}` : `#docs/${page}#${id}`;
    const heading = isIntroduction ? '' : stripHtml(headingHtml).trim();
    const text = stripHtml(part.slice(headingHtml.length));
    const boost = page === 'concepts' && heading.endsWith('?') ? ANSWER_BOOST : pageBoost;
    return { href, pageTitle, heading, passages: [{ href, text }], boost, isInternal };
  });
}

const joinParagraphs = (paragraphs: readonly string[]): string =>
  paragraphs.join(' ').replaceAll(/\*\*|`/g, '');

/** Leaves out answers and quizzes: an excerpt must neither state a wrong answer nor reveal the right one. */
export const listLessonSections = (chapters: readonly Chapter[]): readonly Section[] =>
  chapters
    .flatMap(({ lessons }) => lessons)
    .map(({ id, lesson: { title, description, steps, summary } }) => {
      const href = learnUrl(lessonFragment(id));
      const passages = [
        { href, text: joinParagraphs([description, ...summary]) },
        ...steps.map(({ text, question, javaNames }, index) => ({
          href: `${href}&step=${index + 1}`,
          text: joinParagraphs([...text, question?.text ?? '', ...javaNames]),
        })),
      ];
      return {
        href,
        pageTitle: 'Lesson',
        heading: title,
        passages,
        boost: TEACHING_BOOST,
        isInternal: false,
      };
    });
