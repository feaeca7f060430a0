/** Sorts the children of nodes that were just read. */

import { unwatched } from '../scheduling/longWork.ts';
import { sortedInTurns } from '../znodes/sortedInTurns.ts';

export class SortingLists {
  readonly #sorting = new Map<string, Promise<void>>();

  get isBusy(): boolean {
    return this.#sorting.size > 0;
  }

  has(path: string): boolean {
    return this.#sorting.has(path);
  }

  /** Calls `done` with the result, unless the list was read again or forgotten in the meantime. */
  sort(
    path: string,
    names: readonly string[],
    done: (sorted: readonly string[]) => void,
  ): Promise<void> {
    const sorting = sortedInTurns(names, unwatched).then((sorted) => {
      if (this.#sorting.get(path) !== sorting) return;
      this.#sorting.delete(path);
      done(sorted);
    });
    this.#sorting.set(path, sorting);
    return sorting;
  }

  forget(path: string): void {
    this.#sorting.delete(path);
  }

  /** Resolves when all lists are sorted. */
  async all(): Promise<void> {
    while (this.isBusy) await Promise.all(this.#sorting.values());
  }
}
