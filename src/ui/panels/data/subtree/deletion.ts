/** Deletes a subtree that other clients may be adding to, and remembers over all attempts what Undo must restore. */

import type { ZooKeeper } from '../../../../client/zooKeeper.ts';
import { type LongWork, withoutProgress } from '../../../base/scheduling/longWork.ts';
import { isNotEmpty } from '../../../views/znodes/problemText.ts';
import { deleteSubtree, readSubtree } from './subtree.ts';
import type { Subtree, SubtreeZnode } from './subtreeFile.ts';

/** A client that never pauses can win every round. */
const MAX_ROUND_COUNT = 20;

export class Deletion {
  /** The user has been told of new znodes, so the next attempt also deletes those that arrive while it runs. */
  includesNew = false;
  /** Parents first. */
  #deleted: readonly SubtreeZnode[] = [];
  /** Read but not known to be deleted, parents first. */
  #remaining: readonly SubtreeZnode[] = [];
  #readCount = 0;

  get hasDeleted(): boolean {
    return this.#deleted.length > 0;
  }

  /** All that may have been deleted, parents first. A path that was deleted twice has its newer data. */
  get znodes(): readonly SubtreeZnode[] {
    const all = this.#remaining.concat(this.#deleted);
    if (this.#readCount === 1) return all;
    const paths = new Set<string>();
    return all.filter(({ path }) => !paths.has(path) && paths.add(path));
  }

  async run(client: ZooKeeper, first: Subtree, work: LongWork): Promise<void> {
    const { root } = first;
    this.#remaining = first.znodes;
    this.#readCount++;
    for (let round = 1; this.#remaining.length > 0;) {
      try {
        // A multi fails as a whole. Level by level, a busy parent does not hold up its children, so each round is shorter.
        await this.#deleteFrom(
          round === 1 ? 0 : findLastLevel(this.#remaining),
          client,
          root,
          work,
        );
      } catch (error) {
        if (!isNotEmpty(error)) throw error;
        if (!this.includesNew || ++round > MAX_ROUND_COUNT) {
          this.includesNew = true;
          const message = `New znodes were created under ${root} in the meantime. Delete it again to remove them too.`;
          throw new Error(message, { cause: error });
        }
        const next = await readSubtree(client, root, withoutProgress(work));
        // Another client has deleted the rest.
        if (next === null) return;
        this.#remaining = next.znodes;
        this.#readCount++;
      }
    }
  }

  async #deleteFrom(index: number, client: ZooKeeper, root: string, work: LongWork): Promise<void> {
    const all = this.#remaining;
    let keptCount = all.length;
    const progress = (count: number): void => {
      keptCount = all.length - count;
      work.progress(this.#deleted.length + count, this.#deleted.length + all.length);
    };
    try {
      await deleteSubtree(client, { root, znodes: all.slice(index) }, { ...work, progress });
    } finally {
      this.#deleted = all.slice(keptCount).concat(this.#deleted);
      this.#remaining = all.slice(0, keptCount);
    }
  }
}

const depthOf = (path = '/'): number => (path === '/' ? 0 : path.split('/').length);

/** The index at which the deepest znodes start. */
function findLastLevel(znodes: readonly SubtreeZnode[]): number {
  const depth = depthOf(znodes.at(-1)?.path);
  return znodes.findIndex(({ path }) => depthOf(path) === depth);
}
