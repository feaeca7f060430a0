/** The lessons finished, and the challenges and code exercises solved, in this browser. */

import { mayKeepData, tryToKeep } from '../../../../ui/base/util/siteData.ts';

/** Lesson ids, separated by spaces. */
const LESSONS_KEY = 'tabkeeper.lessons';
/** `id:faults` pairs, separated by spaces. */
const CHALLENGES_KEY = 'tabkeeper.challenges';
/** Ids of the Code page's exercises, separated by spaces. */
const EXERCISES_KEY = 'tabkeeper.code.1.solved';

class Progress {
  #lessons: readonly string[] = $state.raw(load(LESSONS_KEY));
  #challenges: readonly string[] = $state.raw(load(CHALLENGES_KEY));
  #exercises: readonly string[] = $state.raw(load(EXERCISES_KEY));

  isFinished(lessonId: string): boolean {
    return this.#lessons.includes(lessonId);
  }

  /** The fewest faults with which the challenge was solved, or null. */
  getScore(challengeId: string): number | null {
    const counts = this.#challenges
      .filter((entry) => entry.startsWith(`${challengeId}:`))
      .map((entry) => Number(entry.slice(challengeId.length + 1)))
      .filter(Number.isInteger);
    return counts.length === 0 ? null : Math.min(...counts);
  }

  isSolved(exerciseId: string): boolean {
    return this.#exercises.includes(exerciseId);
  }

  solveExercise(id: string): void {
    if (!this.isSolved(id)) this.#exercises = add(EXERCISES_KEY, this.#exercises, id);
  }

  finishLesson(id: string): void {
    if (!this.isFinished(id)) this.#lessons = add(LESSONS_KEY, this.#lessons, id);
  }

  solveChallenge(id: string, faultCount: number): void {
    if ((this.getScore(id) ?? Infinity) <= faultCount) return;
    this.#challenges = add(CHALLENGES_KEY, this.#challenges, `${id}:${faultCount}`);
  }
}

function load(key: string): readonly string[] {
  const stored = mayKeepData() ? localStorage.getItem(key) : null;
  return stored?.split(' ').filter((entry) => entry !== '') ?? [];
}

/** Reads the stored entries again, because another tab may have added some. */
function add(key: string, known: readonly string[], entry: string): readonly string[] {
  const entries = [...load(key), ...known, entry].filter(
    (each, index, all) => all.indexOf(each) === index,
  );
  tryToKeep(key, entries.join(' '));
  return entries;
}

export const progress = new Progress();

export const formatFaults = (count: number): string =>
  count === 1 ? '1 fault' : `${count} faults`;
