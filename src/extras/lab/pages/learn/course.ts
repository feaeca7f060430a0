/** The course that comes with the page, and the order in which its parts follow each other. */

import {
  buildCourse,
  type Chapter,
  type ChapterInfo,
  type CourseLesson,
} from '../../lessons/course.ts';
import { challengeFragment, lessonFragment } from '../../../../ui/base/util/learnLinks.ts';

export const CHAPTERS = buildCourse(
  import.meta.glob<ChapterInfo>('../../lessons/chapters/*/chapter.json', {
    import: 'default',
    eager: true,
  }),
  import.meta.glob<string>('../../lessons/chapters/*/*.txt', {
    query: '?raw',
    import: 'default',
    eager: true,
  }),
);

export interface CourseLink {
  readonly title: string;
  readonly href: string;
}

export const linkToLesson = ({ id, lesson }: CourseLesson): CourseLink => ({
  title: lesson.title,
  href: lessonFragment(id),
});

/** The chapter's quizzes and challenges. */
export const listExercises = ({ quizzes, challenges }: Chapter): readonly CourseLink[] => [
  ...quizzes.map(linkToLesson),
  ...challenges.map(({ id, name }) => ({ title: name, href: challengeFragment(id) })),
];

export interface LessonInChapter extends CourseLesson {
  readonly chapter: Chapter;
}

export function findLesson(id: string): LessonInChapter | null {
  for (const chapter of CHAPTERS) {
    const entry = [...chapter.lessons, ...chapter.quizzes].find((each) => each.id === id);
    if (entry !== undefined) return { ...entry, chapter };
  }
  return null;
}

/**
 * Returns the link that follows the lesson or exercise at `href`. A lesson leads to the chapter's next lesson, and an
 * exercise to its next exercise. The last of either leads to the next chapter, or to null at the end of the course.
 */
export function findNext(chapter: Chapter, href: string): CourseLink | null {
  const lessons = chapter.lessons.map(linkToLesson);
  const links = lessons.some((link) => link.href === href) ? lessons : listExercises(chapter);
  const next = links[links.findIndex((link) => link.href === href) + 1];
  const first = CHAPTERS[CHAPTERS.indexOf(chapter) + 1]?.lessons[0];
  return next ?? (first === undefined ? null : linkToLesson(first));
}
