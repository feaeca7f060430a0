import { expect, it } from 'vitest';
import { CHALLENGES } from '../../../../../src/extras/lab/challenges/challenges.ts';
import { buildCourse, sumCourseMinutes } from '../../../../../src/extras/lab/lessons/course.ts';
import { parseLesson } from '../../../../../src/extras/lab/lessons/lessonText.ts';
import { findFaultPrompt } from '../../../../../src/extras/lab/lessons/prompts.ts';
import {
  estimateLessonMs,
  MAX_ANIMATION_MS,
  paceAnimation,
} from '../../../../../src/extras/lab/lessons/timing.ts';
import { CHAPTERS, LESSONS } from './readCourse.ts';

const IDS = LESSONS.map(({ id }) => id);
const QUESTIONS = LESSONS.flatMap(({ lesson }) =>
  lesson.steps.flatMap(({ question }) => question ?? []),
);

it('leaves a newcomer time to find and finish the Basics in ten minutes', () => {
  const { title, minutes, lessons = [] } = CHAPTERS[0] ?? {};
  const totalMs = lessons.reduce((sum, { lesson }) => sum + estimateLessonMs(lesson), 0);
  expect(totalMs).toBeLessThanOrEqual(555_000);
  expect([title, minutes]).toEqual(['Basics', 9]);
});

it('states the duration of all lessons and the quiz to within two minutes', () => {
  const totalMs = LESSONS.reduce((sum, { lesson }) => sum + estimateLessonMs(lesson), 0);
  expect(Math.abs(sumCourseMinutes(CHAPTERS) - totalMs / 60_000)).toBeLessThan(2);
});

it('counts 200 words a minute, 4 s a click, each headline and animation, and a third of the wrong answers', () => {
  const words = (count: number): string => Array.from({ length: count }, () => 'word').join(' ');
  const head = 'tabkeeper lesson 2\n# Title\n# Not shown.\n> ensemble 1\n> start 1';
  const question = `? Who?\n* Me\n  ${words(9)}\n- You\n  > start 1\n  ${words(28)}`;
  const lesson = parseLesson(`${head}\n${words(96)}\n> crash 1\n${question}`);
  // With its verdict, the right answer has 10 words and the wrong one has 30.
  const feedbackMs = 3_000 + (4_000 + 9_000 + MAX_ANIMATION_MS) / 3;
  expect(estimateLessonMs(lesson)).toBeCloseTo(
    30_000 + 3 * 4_000 + 2 * 1_500 + MAX_ANIMATION_MS + feedbackMs,
  );
});

it('plays any scene forwards within the time that the estimate allows', () => {
  const busy = Array.from({ length: 500 }, (_, index) => 100 + index);
  const timeAt = paceAnimation([...busy, 60_000]);
  expect(timeAt(0)).toBe(100);
  // The idle minute at the end gets no more time than one busy millisecond.
  expect(timeAt(MAX_ANIMATION_MS / 2)).toBeCloseTo(350);
  expect(timeAt(MAX_ANIMATION_MS + 1)).toBeNull();
  expect(paceAnimation([5, 5])(0)).toBeNull();
});

it('has a lesson for every released id, and no id twice', () => {
  const released =
    'leader-crashes when-done half-sent four-servers partition stale-read was-it-written signs-of-life ' +
    'one-call two-owners slow-disk restarts empty-disks catching-up ten-questions';
  expect(IDS).toEqual(expect.arrayContaining(released.split(' ')));
  expect(new Set(IDS).size).toBe(IDS.length);
});

it('lists every challenge in exactly one chapter', () => {
  const listed = CHAPTERS.flatMap(({ challenges }) => challenges.map(({ id }) => id));
  expect(listed.toSorted()).toEqual(CHALLENGES.map(({ id }) => id).toSorted());
});

it('names an existing lesson for each scored question', () => {
  const named = QUESTIONS.flatMap(({ taughtBy }) => taughtBy ?? []);
  expect(named.length).toBeGreaterThanOrEqual(10);
  expect(IDS).toEqual(expect.arrayContaining(named));
});

it('refers only to lessons of the Basics in their quiz', () => {
  const { lessons = [], quizzes = [] } = CHAPTERS[0] ?? {};
  const named = quizzes.flatMap(({ lesson }) =>
    lesson.steps.flatMap(({ question }) => question?.taughtBy ?? []),
  );
  expect(named).toHaveLength(10);
  expect(lessons.map(({ id }) => id)).toEqual(expect.arrayContaining(named));
});

it('does not reveal the right answer by its position', () => {
  for (const position of [0, -1]) {
    const rightHere = QUESTIONS.filter(({ answers }) => answers.at(position)?.isRight);
    expect(rightHere.length / QUESTIONS.length).toBeLessThan(0.5);
  }
  const scored = QUESTIONS.filter(({ taughtBy }) => taughtBy !== null);
  for (const position of [0, 1, 2]) {
    const rightHere = scored.filter(({ answers }) => answers[position]?.isRight);
    expect(rightHere.length).toBeGreaterThanOrEqual(3);
  }
});

it.each(CHAPTERS)(
  'gains little from always choosing the same position in $title',
  ({ lessons }) => {
    const positions = lessons
      .flatMap(({ lesson }) => lesson.steps)
      .flatMap(({ question }) => question?.answers.findIndex(({ isRight }) => isRight) ?? []);
    for (const position of new Set(positions)) {
      const count = positions.filter((each) => each === position).length;
      expect(count / positions.length).toBeLessThanOrEqual(0.6);
    }
  },
);

it('has at most one fault of a server in a step of the Basics, which the reader injects', () => {
  const steps = CHAPTERS[0]?.lessons.flatMap(({ lesson }) => lesson.steps) ?? [];
  const labels = steps
    .filter(({ restart }) => restart === null)
    .flatMap((step) =>
      step.scene
        .filter(({ text }) => /^(crash|start|freeze|thaw|partition) \d/.test(text))
        .map((line) => {
          expect(line).toBe(step.scene[0]);
          return findFaultPrompt(step)?.label;
        }),
    );
  expect(labels).toEqual([
    'Crash server 2',
    'Crash server 3',
    'Start server 2',
    'Crash server 3',
    'Start server 3',
    'Cut off server 3',
    'Freeze server 2',
    'Resume server 2',
  ]);
});

it('names the file of a built-in lesson that has a mistake', () => {
  const chapters = { 'a/chapter.json': { title: 'A', description: '', challenges: [] } };
  expect(() => buildCourse(chapters, { 'a/01-bad.txt': 'Hello' })).toThrow('a/01-bad.txt: Line 1');
});
