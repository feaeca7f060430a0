/** Exports a subtree as a file. */

import type { ZooKeeper } from '../../../../client/zooKeeper.ts';
import type { LongWork } from '../../../base/scheduling/longWork.ts';
import { saveFile } from '../../../base/util/saveFile.ts';
import { nameOf } from '../../../views/znodes/znodeNames.ts';
import { findMaskedUser } from './permissions.ts';
import { RefusalError } from './problem.ts';
import { checkFound, contentOf, readTree } from './readZnodes.ts';
import { absolutePath, formatSubtree, type Subtree } from './subtreeFile.ts';

/** @throws Error if it does not exist, or cannot be read */
export async function readSubtree(
  client: ZooKeeper,
  root: string,
  work: LongWork,
): Promise<Subtree> {
  const found = await readTree(client, root, work);
  checkFound(found, root);
  const below = (path: string): string => path.slice(root === '/' ? 0 : root.length) || '/';
  const znodes = [...found].map(([path, znode]) => ({ path: below(path), ...contentOf(znode) }));
  return { root, znodes };
}

/** @throws Error after saving, if an import would skip a part of the file */
export async function exportSubtree(
  client: ZooKeeper,
  root: string,
  work: LongWork,
): Promise<void> {
  const subtree = await readSubtree(client, root, work);
  saveFile(`${root === '/' ? 'tree' : nameOf(root)}.json`, await formatSubtree(subtree, work));
  const masked = subtree.znodes.find(({ acl }) => findMaskedUser(acl) !== null);
  if (masked === undefined) return;
  throw new RefusalError(
    `An import will skip ${absolutePath(root, masked.path)} and any other znode whose password hash the server hid. To include them, sign in as a user with admin permission, then export again.`,
    true,
  );
}
