/** Helpers that keep the child lists of the live tree complete and sorted. */

import type { ZooKeeper } from '../../../../client/zooKeeper.ts';
import { AddWatchMode, EventType } from '../../../../core/wire/watchTypes.ts';
import { unwatched } from '../../../base/scheduling/longWork.ts';
import { sortedInSlices } from '../../../views/znodes/znodeNames.ts';

/**
 * Detects children that were created or deleted without an event. A server sends a znode's events
 * only to clients that may read that znode. But it reports a changed child list to every client
 * that may read the parent. So if the list has changed more often than there were child events, it
 * must be read again.
 */
export class ChildListWatches {
  readonly #client: ZooKeeper;
  readonly #onchange: () => void;
  /**
   * For each watched parent: the number of changes of its child list, minus the number of child
   * events.
   */
  readonly #missedCounts = new Map<string, number>();

  constructor(client: ZooKeeper, onchange: () => void) {
    this.#client = client;
    this.#onchange = onchange;
  }

  /** Adds the watch only once, since the client restores watches on every reconnect. */
  async watch(parent: string): Promise<void> {
    if (this.#missedCounts.has(parent)) return;
    this.#missedCounts.set(parent, 0);
    try {
      await this.#client.addWatch(parent, AddWatchMode.PERSISTENT, ({ type }) => {
        if (type !== EventType.NodeChildrenChanged) return;
        this.#count(parent, 1);
        this.#onchange();
      });
    } catch (error) {
      this.#missedCounts.delete(parent);
      throw error;
    }
    // Start counting again, because child events from before the watch was added have no matching
    // list change.
    this.#missedCounts.set(parent, 0);
  }

  childReported(parent: string): void {
    this.#count(parent, -1);
  }

  /** Call when all lists are read again. */
  reset(): void {
    for (const parent of this.#missedCounts.keys()) this.#missedCounts.set(parent, 0);
  }

  /** Returns the parents whose lists must be read again, and resets their counts. */
  takeOutdated(): readonly string[] {
    const parents = [...this.#missedCounts].filter(([, count]) => count > 0).map(([path]) => path);
    for (const parent of parents) this.#missedCounts.set(parent, 0);
    return parents;
  }

  #count(parent: string, change: 1 | -1): void {
    const count = this.#missedCounts.get(parent);
    if (count !== undefined) this.#missedCounts.set(parent, count + change);
  }
}

/** Tracks the lists that are being sorted, which takes a while for very many children. */
export class PendingSorts {
  readonly #pending = new Map<string, Promise<void>>();

  get isBusy(): boolean {
    return this.#pending.size > 0;
  }

  has(path: string): boolean {
    return this.#pending.has(path);
  }

  /** Calls `onsorted`, unless the sort was cancelled or replaced by a newer one for the same path. */
  sort(
    path: string,
    names: readonly string[],
    onsorted: (sorted: readonly string[]) => void,
  ): Promise<void> {
    const sorting = sortedInSlices(names, unwatched).then((sorted) => {
      if (this.#pending.get(path) !== sorting) return;
      this.#pending.delete(path);
      onsorted(sorted);
    });
    this.#pending.set(path, sorting);
    return sorting;
  }

  cancel(path: string): void {
    this.#pending.delete(path);
  }

  async waitForAll(): Promise<void> {
    while (this.isBusy) await Promise.all(this.#pending.values());
  }
}
