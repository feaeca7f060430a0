/** The exercises of the Code page that practise what a lesson teaches. */

import { EXERCISE_TITLES, type ExerciseId } from '../../lessons/exerciseTitles.ts';
import { exerciseUrl } from '../../../../ui/base/util/codeLinks.ts';

/** Exercise ids by lesson id. */
const PRACTICE: Readonly<Record<string, readonly ExerciseId[]>> = {
  'was-it-written': ['counter', 'lock'],
  'half-sent': ['work-queue'],
  'one-call': ['config-watch', 'herd'],
  'signs-of-life': ['membership'],
  'two-owners': ['fencing', 'election'],
};

export interface CodeExerciseLink {
  readonly id: string;
  readonly title: string;
  readonly href: string;
}

export function findCodeExercises(lessons: readonly { id: string }[]): readonly CodeExerciseLink[] {
  const ids = lessons.flatMap(({ id }) => PRACTICE[id] ?? []);
  return Object.entries(EXERCISE_TITLES)
    .filter(([id]) => ids.some((each) => each === id))
    .map(([id, title]) => ({
      id,
      title,
      href: exerciseUrl(id),
    }));
}
