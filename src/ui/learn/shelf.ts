/** The lessons that come with the page, in the order of their file names. */

import { type LessonHeader, parseLessonHeader } from '../../lab/lessons/lessonText.ts';

export interface ShelfLesson extends LessonHeader {
  /** Names it in links and in what the browser remembers: `leader-crashes`. */
  readonly id: string;
  readonly text: string;
}

const TEXTS = import.meta.glob<string>('../../lab/lessons/texts/*.txt', {
  query: '?raw',
  import: 'default',
  eager: true,
});

/** `01-leader-crashes.txt`. The number is only its place. */
const idOf = (file: string): string => file.replace(/^.*\/\d+-(.+)\.txt$/, '$1');

export const SHELF: readonly ShelfLesson[] = Object.entries(TEXTS)
  .sort(([one], [other]) => (one < other ? -1 : 1))
  .map(([file, text]) => ({ id: idOf(file), text, ...parseLessonHeader(text) }));
