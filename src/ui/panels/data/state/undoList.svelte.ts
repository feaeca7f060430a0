/** The actions that the user can undo, and the stored copy of that list that survives a reload. */

import { SvelteSet } from 'svelte/reactivity';
import { errorMessage } from '../../../../core/base/errors.ts';
import type { Change } from '../change/change.ts';
import {
  type Action,
  limitUndos,
  MAX_STORED_UNDO_BYTES,
  selectStored,
  sizeOfUndo,
  type Undo,
  undoOf,
} from './undo.ts';
import type { UndoStore } from './undoStore.ts';

/** What the Undo of a planned action would cost. */
interface UndoCost {
  /** The new Undo itself would not survive a reload. */
  readonly isTooLarge: boolean;
  /** The Undos that would leave the list. */
  readonly dropped: readonly Undo[];
  /** The Undos that would stay in the list, but no longer survive a reload. */
  readonly unstored: readonly Undo[];
}

export class UndoList {
  /** Newest first. */
  all: readonly Undo[] = $state.raw([]);
  /** Interrupted actions whose Undo was too large to store. */
  #lost: readonly Undo[] = $state.raw([]);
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

  /** The actions that a reload or a closed tab has interrupted. An empty `change` cannot be undone. */
  get interrupted(): readonly Undo[] {
    return [...this.#lost, ...this.all.filter(({ isInterrupted }) => isInterrupted === true)];
  }

  get maxStoredBytes(): number {
    return this.#store?.maxBytes ?? MAX_STORED_UNDO_BYTES;
  }

  /** @param addedBytes what the action's next attempt adds to its Undo */
  foresee(action: Action, addedBytes: number): UndoCost {
    const [earlier, maxBytes] = [this.of(action), this.maxStoredBytes];
    if (addedBytes === 0) return { isTooLarge: false, dropped: [], unstored: [] };
    const sizeBytes = addedBytes + (earlier === undefined ? 0 : sizeOfUndo(earlier));
    const others = this.all.filter((undo) => undo !== earlier);
    const listed = limitUndos<Action | Undo>([action, ...others]);
    const stored = selectStored(
      listed,
      (each) => ('change' in each ? sizeOfUndo(each) : sizeBytes),
      maxBytes,
    );
    return {
      isTooLarge: sizeBytes > maxBytes,
      dropped: others.filter((undo) => !listed.includes(undo)),
      unstored: selectStored(this.all, sizeOfUndo, maxBytes).filter(
        (undo) => listed.includes(undo) && !stored.includes(undo),
      ),
    };
  }

  /** Loads the stored list, and keeps it current from now on. Call it before the first action. */
  keepIn(store: UndoStore): Promise<void> {
    this.#store = store;
    // If the list cannot be read, the new ids must still differ from the stored ones.
    this.#lastId = Date.now();
    return this.#enqueue('The browser could not read the Undo list', async () => {
      const stored = await store.load();
      this.#lost = stored.filter(({ change }) => change.length === 0);
      this.all = limitUndos(stored.filter(({ change }) => change.length > 0));
      this.#lastId = Math.max(this.#lastId, stored[0]?.id ?? 0);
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
    if (undo !== null) this.all = limitUndos([undo, ...this.all.filter((each) => each.id !== id)]);
    this.#runningIds.delete(id);
    await this.#save();
    return undo;
  }

  of(action: Action): Undo | undefined {
    return this.all.find(({ id }) => id === this.#ids.get(action));
  }

  /** Reduces an Undo to `change`. Removes the Undo if `change` is empty. */
  replace(undo: Undo, change: Change): Promise<void> {
    const left = change.length === 0 ? [] : [{ ...undo, change, isInterrupted: false }];
    this.all = this.all.flatMap((each) => (each.id === undo.id ? left : each));
    return this.#save();
  }

  /** Dismisses the notice of an interrupted action. Its Undo stays in the list. */
  acknowledge(undo: Undo): Promise<void> {
    this.#lost = this.#lost.filter((each) => each !== undo);
    return this.replace(undo, undo.change);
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
      const reason = isOverQuota(error)
        ? 'this site’s storage quota is full.'
        : errorMessage(error);
      this.problem = `${failure}: ${reason}`;
    }));
  }
}

/** Chromium gives this error no message. */
const isOverQuota = (error: unknown): boolean =>
  error instanceof Error && (error.name === 'QuotaExceededError' || isOverQuota(error.cause));
