/** The actions that the user can undo, and the stored copy of that list that survives a reload. */

import { SvelteSet } from 'svelte/reactivity';
import { errorMessage } from '../../../../core/base/errors.ts';
import type { Change } from '../change/change.ts';
import { type Action, addUndo, type Undo, undoOf } from './undo.ts';
import type { UndoStore } from './undoStore.ts';

export class UndoList {
  /** Newest first. */
  all: readonly Undo[] = $state.raw([]);
  /**
   * Why the stored copy is incomplete. A failure to store does not block the user's change, since
   * that change may be what frees the space.
   */
  problem: string | null = $state(null);
  #store: UndoStore | null = null;
  /** The store is used by one task at a time. */
  #queue = Promise.resolve();
  #lastId = 0;
  readonly #ids = new WeakMap<Action, number>();
  readonly #runningIds = new SvelteSet<number>();

  /** Loads the stored list, and keeps it current from now on. Call it before the first action. */
  keepIn(store: UndoStore): Promise<void> {
    this.#store = store;
    // If the list cannot be read, the new ids must still differ from the stored ones.
    this.#lastId = Date.now();
    return this.#enqueue('The browser could not read the Undo list', async () => {
      this.all = await store.load();
      this.#lastId = Math.max(this.#lastId, this.all[0]?.id ?? 0);
    });
  }

  /**
   * Call before `edits` are sent. Stores their Undo first, so that it survives a reload in the
   * middle of the action.
   */
  async announce(action: Action, edits: Change): Promise<void> {
    await this.#queue;
    const part = undoOf(this.#idOf(action), action, edits, false);
    if (part === null) return;
    this.#runningIds.add(part.id);
    await this.#write((store) => store.append(part));
  }

  /**
   * Replaces the edits that were passed to `announce` with those that the action actually wrote.
   * Resolves with null if there is nothing to undo.
   */
  async finish(action: Action, written: Change, isComplete: boolean): Promise<Undo | null> {
    await this.#queue;
    const id = this.#idOf(action);
    const undo = undoOf(id, action, written, isComplete);
    if (undo !== null) this.all = addUndo(this.all, undo);
    this.#runningIds.delete(id);
    await this.#save();
    return undo;
  }

  of(action: Action): Undo | undefined {
    return this.all.find(({ id }) => id === this.#ids.get(action));
  }

  /** Reduces an Undo to `change`. Removes the Undo if `change` is empty. */
  replace(undo: Undo, change: Change): Promise<void> {
    const left = change.length === 0 ? [] : [{ ...undo, change }];
    this.all = this.all.flatMap((each) => (each === undo ? left : each));
    return this.#save();
  }

  #idOf(action: Action): number {
    const id = this.#ids.get(action) ?? ++this.#lastId;
    this.#ids.set(action, id);
    return id;
  }

  #save(): Promise<void> {
    return this.#write((store) => store.keep(this.all, this.#runningIds));
  }

  async #write(write: (store: UndoStore) => Promise<void>): Promise<void> {
    const store = this.#store;
    if (store === null) return;
    await this.#enqueue('Undo will not survive a reload', async () => {
      await write(store);
      this.problem = null;
    });
  }

  #enqueue(failure: string, task: () => Promise<void>): Promise<void> {
    return (this.#queue = this.#queue.then(task).catch((error: unknown) => {
      this.problem = `${failure}: ${errorMessage(error)}`;
    }));
  }
}
