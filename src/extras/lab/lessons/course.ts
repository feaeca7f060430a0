/** Builds the course from the files in `chapters/`. `docs/lessons.md` describes that folder. */

import { errorMessage } from '../../../core/base/errors.ts';
import type { Challenge } from '../challenges/challenge.ts';
import { CHALLENGES } from '../challenges/challenges.ts';
import type { Lesson } from './lesson.ts';
import { parseLesson } from './lessonText.ts';
import { estimateLessonMs } from './timing.ts';

/** The contents of a `chapter.json`. */
export interface ChapterInfo {
  readonly title: string;
  readonly description: string;
  /** The ids of the challenges that close the chapter. */
  readonly challenges: readonly string[];
  /**
   * If true, the picture at the end of a step draws only the messages and timeouts that the step's text mentions.
   * Each pair of servers is then joined by a single line.
   */
  readonly hidesLeftovers?: boolean;
}

export interface CourseLesson {
  /** Identifies the lesson in links and in saved progress. */
  readonly id: string;
  readonly lesson: Lesson;
  readonly minutes: number;
}

export interface Chapter extends Omit<ChapterInfo, 'challenges'> {
  readonly lessons: readonly CourseLesson[];
  /** The total duration of `lessons`, without the quizzes. */
  readonly minutes: number;
  /** Lessons with scored questions. Like the challenges, they are optional. */
  readonly quizzes: readonly CourseLesson[];
  readonly challenges: readonly Challenge[];
}

const MINUTE_MS = 60_000;

/**
 * Builds the chapters from the `chapter.json` files and the lessons' texts. Both arguments are keyed by file path,
 * which also determines the order.
 */
export function buildCourse(
  chapters: Readonly<Record<string, ChapterInfo>>,
  texts: Readonly<Record<string, string>>,
): readonly Chapter[] {
  return sortByPath(chapters).map(([path, { challenges, ...info }]) => {
    const folder = path.replace(/[^/]*$/, '');
    const files = sortByPath(texts).filter(([file]) => file.startsWith(folder));
    const all = files.map(([file, text]) => parseFile(file, text));
    const lessons = addMinutes(all.filter(({ lesson }) => !isQuiz(lesson)));
    return {
      ...info,
      lessons,
      minutes: sumMinutes(lessons),
      quizzes: addMinutes(all.filter(({ lesson }) => isQuiz(lesson))),
      challenges: challenges.map(findChallenge),
    };
  });
}

/**
 * The total duration of all lessons and quizzes. Challenges are left out, because their duration cannot be estimated.
 */
export const sumCourseMinutes = (chapters: readonly Chapter[]): number =>
  sumMinutes(chapters.flatMap(({ lessons, quizzes }) => [...lessons, ...quizzes]));

const sumMinutes = (lessons: readonly CourseLesson[]): number =>
  lessons.reduce((sum, { minutes }) => sum + minutes, 0);

const sortByPath = <Value>(files: Readonly<Record<string, Value>>): [string, Value][] =>
  Object.entries(files).sort(([one], [other]) => (one < other ? -1 : 1));

function parseFile(file: string, text: string): Omit<CourseLesson, 'minutes'> {
  try {
    return { id: file.replace(/^.*\/\d+-(.+)\.txt$/, '$1'), lesson: parseLesson(text) };
  } catch (cause) {
    throw new Error(`${file}: ${errorMessage(cause)}`, { cause });
  }
}

const isQuiz = ({ steps }: Lesson): boolean =>
  steps.some(({ question }) => question !== null && question.taughtBy !== null);

/** Carries each rounding error over to the next lesson, so that the minutes add up to the chapter's real duration. */
function addMinutes(lessons: readonly Omit<CourseLesson, 'minutes'>[]): readonly CourseLesson[] {
  let carriedMs = 0;
  return lessons.map((entry) => {
    const durationMs = estimateLessonMs(entry.lesson) + carriedMs;
    const minutes = Math.max(1, Math.round(durationMs / MINUTE_MS));
    carriedMs = durationMs - minutes * MINUTE_MS;
    return { ...entry, minutes };
  });
}

function findChallenge(id: string): Challenge {
  const challenge = CHALLENGES.find((each) => each.id === id);
  if (challenge === undefined) throw new Error(`a chapter lists the unknown challenge "${id}"`);
  return challenge;
}
