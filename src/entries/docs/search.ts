/** Loads the manual and the course for the search. The index is built in the browser, so their text is shipped only once. */

import { CHAPTERS } from '../../extras/lab/pages/learn/course.ts';
import { PAGES } from './pages.ts';
import { createSearch, type Search } from './searchIndex.ts';
import { listLessonSections, splitIntoSections } from './searchSections.ts';

export async function loadSearch(): Promise<Search> {
  const pages = await Promise.all(
    Array.from(PAGES, async ([name, { title, load }]) =>
      splitIntoSections(name, title, (await load()).html),
    ),
  );
  return createSearch([...pages.flat(), ...listLessonSections(CHAPTERS)]);
}
