/** Deletes a subtree that other clients may be adding to, and remembers over all attempts what Undo must restore. */

import type { ZooKeeper } from '../../../../client/zooKeeper.ts';
import { type Zxid, zxid } from '../../../../core/wire/ids.ts';
import { type LongWork, withoutProgress } from '../../../base/scheduling/longWork.ts';
import { isNotEmpty } from '../../../views/znodes/problemText.ts';
import { deleteSubtree, readSubtree } from './subtree.ts';
import type { Subtree, SubtreeZnode } from './subtreeFile.ts';

/** A client that never pauses can win every round. */
const MAX_ROUND_COUNT = 50;

export class Deletion {
  /** The user has been told of new znodes, so the next attempt also deletes those that arrive while it runs. */
  includesNew = false;
  /** The last zxid that the client had seen at the first attempt. A znode with a later `czxid` is not one that was read. */
  startZxid: Zxid = zxid(0n);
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
    if (this.#readCount === 0) this.startZxid = client.lastZxid;
    this.#remaining = first.znodes;
    this.#readCount++;
    for (let round = 1; !(await this.#deleteFrom(0, client, root, work)); round++) {
      if (!this.includesNew || round === MAX_ROUND_COUNT) {
        this.includesNew = true;
        throw new Error(
          `New znodes were created under ${root} in the meantime. Delete it again to remove them too.`,
        );
      }
      // A multi fails as a whole. Without its leaves, the next round has less to read, and leaves less time for new znodes.
      await this.#deleteFrom(Math.max(1, findLastLevel(this.#remaining)), client, root, work);
      const next = await readSubtree(client, root, withoutProgress(work));
      // Another client has deleted the rest.
      if (next === null) return;
      this.#remaining = next.znodes;
      this.#readCount++;
    }
  }

  /** Resolves with false if one of the znodes has a new child. */
  async #deleteFrom(
    index: number,
    client: ZooKeeper,
    root: string,
    work: LongWork,
  ): Promise<boolean> {
    const all = this.#remaining;
    let keptCount = all.length;
    const progress = (count: number): void => {
      keptCount = all.length - count;
      work.progress(this.#deleted.length + count, this.#deleted.length + all.length);
    };
    try {
      await deleteSubtree(client, { root, znodes: all.slice(index) }, { ...work, progress });
      return true;
    } catch (error) {
      if (isNotEmpty(error)) return false;
      throw error;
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
