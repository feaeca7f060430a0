/** Reads the built-in course from disk, as the page does with `import.meta.glob`. */

import { readdirSync, readFileSync } from 'node:fs';
import { buildCourse, type ChapterInfo } from '../../../../../src/extras/lab/lessons/course.ts';

const FOLDER = new URL('../../../../../src/extras/lab/lessons/chapters/', import.meta.url);

const readFiles = (extension: string): [string, string][] =>
  readdirSync(FOLDER, { recursive: true, encoding: 'utf8' })
    .map((path) => path.replaceAll('\\', '/'))
    .filter((path) => path.endsWith(extension))
    .map((path) => [path, readFileSync(new URL(path, FOLDER), 'utf8')]);

export const CHAPTERS = buildCourse(
  Object.fromEntries(
    readFiles('.json').map(([path, text]) => [path, JSON.parse(text) as ChapterInfo]),
  ),
  Object.fromEntries(readFiles('.txt')),
);

/** In the order of the overview. */
export const LESSONS = CHAPTERS.flatMap(({ lessons, quizzes }) => [...lessons, ...quizzes]);
