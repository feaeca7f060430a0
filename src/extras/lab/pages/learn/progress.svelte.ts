/** The lessons finished, and the challenges and code exercises solved, in this browser. */

import { storedText, type StoredValue } from '../../../../ui/base/util/siteData.ts';

/**
 * A set of strings in local storage, separated by spaces. Other tabs may add to it too, so every update merges with
 * the stored entries.
 */
class StoredSet {
  entries: readonly string[];
  readonly #stored: StoredValue<string>;

  constructor(key: string) {
    this.#stored = storedText(key);
    this.entries = $state.raw(merge([], this.#stored.read()));
    this.#stored.follow(() => (this.entries = merge(this.entries, this.#stored.read())));
  }

  add(entry: string): void {
    if (this.entries.includes(entry)) return;
    this.entries = [...this.entries, entry];
    this.#stored.update((text) => merge(this.entries, text).join(' '));
  }
}

const merge = (known: readonly string[], text: string | null): readonly string[] =>
  [...(text?.split(' ') ?? []), ...known].filter(
    (each, index, all) => each !== '' && all.indexOf(each) === index,
  );

class Progress {
  readonly #lessons = new StoredSet('tabkeeper.lessons');
  /** The solved challenges, each stored as `<challenge id>:<number of faults used>`. */
  readonly #challenges = new StoredSet('tabkeeper.challenges');
  /** Ids of the Code page's exercises. */
  readonly #exercises = new StoredSet('tabkeeper.code.1.solved');

  isFinished(lessonId: string): boolean {
    return this.#lessons.entries.includes(lessonId);
  }

  /** The fewest faults with which the challenge was solved, or null. */
  getScore(challengeId: string): number | null {
    const counts = this.#challenges.entries
      .filter((entry) => entry.startsWith(`${challengeId}:`))
      .map((entry) => Number(entry.slice(challengeId.length + 1)))
      .filter(Number.isInteger);
    return counts.length === 0 ? null : Math.min(...counts);
  }

  isSolved(exerciseId: string): boolean {
    return this.#exercises.entries.includes(exerciseId);
  }

  solveExercise(id: string): void {
    this.#exercises.add(id);
  }

  finishLesson(id: string): void {
    this.#lessons.add(id);
  }

  solveChallenge(id: string, faultCount: number): void {
    if ((this.getScore(id) ?? Infinity) <= faultCount) return;
    this.#challenges.add(`${id}:${faultCount}`);
  }
}

export const progress = new Progress();

export const formatFaults = (count: number): string =>
  count === 1 ? '1 fault' : `${count} faults`;
