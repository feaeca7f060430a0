import { expect, test } from 'vitest';
import {
  findInsideLesson,
  INSIDE_LESSONS,
} from '../../../../../src/ui/views/inside/insideLessons.ts';
import { playRun } from '../../../events/labRun.ts';
import { CHAPTERS } from '../../../extras/lab/lessons/readCourse.ts';

test('every linked lesson is in "Inside ZAB" under that title', () => {
  const lessons = CHAPTERS.find(({ title }) => title === 'Inside ZAB')?.lessons ?? [];
  const titles = Object.fromEntries(lessons.map(({ id, lesson }) => [id, lesson.title]));
  expect(titles).toMatchObject(INSIDE_LESSONS);
});

test('an explanation links to the lesson of its phase, and a user’s action to none', () => {
  const { entries } = playRun(['@400 client Alice 1'], { voterCount: 3, untilMs: 1_000 });
  const lessonOf = (type: string) => {
    const entry = entries.find(({ record }) => record.event.type === type);
    return entry && findInsideLesson(entry.record.event);
  };
  expect(
    ['state', 'voteChanged', 'epochProposed', 'syncChosen', 'committed', 'deed'].map(lessonOf),
  ).toEqual([
    'start-up',
    'rounds-and-votes',
    'epoch-negotiation',
    'synchronisation',
    'request-processors',
    null,
  ]);
});
