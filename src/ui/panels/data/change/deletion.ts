/** Previews the deletion of a subtree, and deletes one that other clients keep changing. */

import type { ZooKeeper } from '../../../../client/zooKeeper.ts';
import { parentPath } from '../../../../core/tree/paths.ts';
import { pathText } from '../../../../events/narration/index.ts';
import { batchesOf, type LongWork, withoutProgress } from '../../../base/scheduling/longWork.ts';
import { identityOf } from '../subtree/permissions.ts';
import { checkFound, readTree, readZnodes, type Znodes } from '../subtree/readZnodes.ts';
import { type WriteAhead, writePlan } from './applyChange.ts';
import { type Change, deletionOf, type Edit } from './change.ts';
import { isConflict } from './obstacles.ts';
import { planChange, type Preview, previewChange } from './planChange.ts';

async function readWithParent(client: ZooKeeper, root: string, work: LongWork) {
  const parent = await readZnodes(client, new Set([parentPath(root)]), work);
  const tree = await readTree(client, root, work);
  return { tree, znodes: new Map([...parent, ...tree]) };
}

/** @throws Error if the subtree does not exist, or cannot be read */
export async function previewDeletion(
  client: ZooKeeper,
  root: string,
  work: LongWork,
): Promise<Preview> {
  const [identity, zxid] = [await identityOf(client), client.lastZxid];
  const { tree, znodes } = await readWithParent(client, root, work);
  checkFound(tree, root);
  return { ...(await previewChange(deletionOf(tree), znodes, identity, work)), zxid };
}

/** Limits the retries, because a client that keeps writing can cause a conflict in every round. */
const MAX_ROUND_COUNT = 50;

/** Reads and deletes in rounds. `written` gets each znode as it was when it was deleted. */
export async function deleteAnyway(
  client: ZooKeeper,
  root: string,
  work: LongWork,
  written: Edit[],
  writeAhead?: WriteAhead,
): Promise<void> {
  const identity = await identityOf(client);
  const quiet = withoutProgress(work);
  /** Resolves with false after a conflict. */
  const tryToWrite = async (change: Change, znodes: Znodes): Promise<boolean> => {
    try {
      const plan = await planChange(change, znodes, identity, quiet);
      await writePlan(client, plan, work, written, writeAhead);
      return true;
    } catch (error) {
      if (!isConflict(error)) throw error;
      return false;
    }
  };
  for (let round = 0; round < MAX_ROUND_COUNT; round++) {
    const { tree, znodes } = await readWithParent(client, root, quiet);
    if (await tryToWrite(deletionOf(tree), znodes)) return;
    // A `multi` fails as a whole, so delete the leaves in separate batches. The next round then has
    // less to read, which gives other clients less time to cause a conflict.
    for (const batch of batchesOf([...tree.keys()].slice(1).reverse())) {
      const found = await readZnodes(client, new Set(batch), quiet, tree);
      const leaves = [...found].filter(([, { access }]) => access?.childCount === 0);
      await tryToWrite(deletionOf(leaves), found);
    }
  }
  throw new Error(`${pathText(root)} keeps changing. Stop its writers, then delete it again.`);
}
