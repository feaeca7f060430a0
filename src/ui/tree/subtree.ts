/** Operations of the client on whole subtrees: listing, reading, deleting and setting access lists. */

import { childPath } from '../../core/tree/paths.ts';
import type { ZooKeeper } from '../../client/zooKeeper.ts';
import type { ACL } from '../../core/wire/dataRecords.ts';
import { KeeperError } from '../../core/wire/errorCodes.ts';
import type { MultiOp } from '../../core/wire/multiRecords.ts';
import { inTurns } from '../scheduling/inTurns.ts';
import { batchesOf, eachOf, type LongWork, withoutProgress } from '../scheduling/longWork.ts';
import { isNoAuth, isNoNode } from '../znodes/problemText.ts';
import type { ImportStep } from './importStep.ts';
import { inMultis } from './multis.ts';
import { absolute, isServersOwn, type Subtree, type SubtreeNode } from './subtreeFile.ts';

/** Paths computed in one piece, since a node can have hundreds of thousands of children. */
const PATH_BATCH = 1_000;

export interface Walk {
  found?(paths: readonly string[]): void;
  /** Called for a node whose children may not be listed. Without this function such a node is an error. */
  closed?(path: string): void;
}

/** Lists `root` and all nodes below it, level by level. Skips ZooKeeper's own nodes unless `root` is one of them. */
export async function pathsBelow(
  client: ZooKeeper,
  root: string,
  work: LongWork,
  walk: Walk = {},
): Promise<readonly string[]> {
  const all = [root];
  walk.found?.(all);
  for (let level: readonly string[] = [root]; level.length > 0;) {
    level = await levelBelow(client, root, level, work, {
      ...walk,
      found: (paths) => {
        for (const path of paths) all.push(path);
        walk.found?.(paths);
        work.progress(all.length);
      },
    });
  }
  return all;
}

/** Lists the children of all `parents`, which are `root` or below it. */
async function levelBelow(
  client: ZooKeeper,
  root: string,
  parents: readonly string[],
  work: LongWork,
  walk: Walk = {},
): Promise<readonly string[]> {
  const level: string[] = [];
  const take = (paths: readonly string[]): void => {
    const below = paths.filter((path) => isServersOwn(root) || !isServersOwn(path));
    for (const path of below) level.push(path);
    if (below.length > 0) walk.found?.(below);
  };
  for (const batch of batchesOf(parents)) {
    work.signal.throwIfAborted();
    const families = batch.map(async (parent) => ({
      parent,
      names: await childrenOf(client, parent, walk),
    }));
    await inTurns(pathsIn(await Promise.all(families)), withoutProgress(work), take);
  }
  return level;
}

interface Family {
  readonly parent: string;
  readonly names: readonly string[];
}

function* pathsIn(families: readonly Family[]): Generator<readonly string[]> {
  for (const { parent, names } of families) {
    for (let at = 0; at < names.length; at += PATH_BATCH) {
      yield names.slice(at, at + PATH_BATCH).map((name) => childPath(parent, name));
    }
  }
}

/** Empty if the node no longer exists. */
async function childrenOf(client: ZooKeeper, path: string, walk: Walk): Promise<readonly string[]> {
  try {
    return (await unlessGone(client.getChildren(path)))?.children ?? [];
  } catch (error) {
    if (walk.closed === undefined || !isNoAuth(error)) throw error;
    walk.closed(path);
    return [];
  }
}

/** Null if the node does not exist. */
export async function readSubtree(
  client: ZooKeeper,
  root: string,
  work: LongWork,
): Promise<Subtree | null> {
  const nodes: SubtreeNode[] = [];
  for (let level: readonly string[] = [root]; level.length > 0;) {
    const parents: string[] = [];
    const doneCount = nodes.length;
    const progress = (count: number): void => work.progress(doneCount + count);
    const read = await eachOf(level, { ...work, progress }, async (path) => {
      const node = await unlessGone(Promise.all([client.getData(path), client.getACL(path)]));
      if (node === null) return null;
      const [{ data, stat }, { acl }] = node;
      // Most nodes are leaves, which saves the requests for their children.
      if (stat.numChildren > 0) parents.push(path);
      const below = path === root ? '/' : path.slice(root === '/' ? 0 : root.length);
      return { path: below, data, acl: acl ?? [], ephemeral: stat.ephemeralOwner !== 0n };
    });
    for (const node of read) if (node !== null) nodes.push(node);
    level = await levelBelow(client, root, parents, work);
  }
  // Cancelling during the last read must also stop the caller's next step.
  work.signal.throwIfAborted();
  return nodes.length === 0 ? null : { root, nodes };
}

/** Deletes the nodes that were read, from the leaves up. Newer nodes stay, since they could not be restored. */
export async function deleteSubtree(
  client: ZooKeeper,
  { root, nodes }: Subtree,
  work: LongWork,
): Promise<void> {
  const pathAt = (at: number): string | undefined => {
    const node = nodes[at];
    return node && absolute(root, node.path);
  };
  await inMultis(deletionsOf(nodes.length, pathAt), work, (ops) => deleteExisting(client, ops));
}

/** Deletes all of these nodes or none. Ignores those that no longer exist, such as ephemeral ones. */
async function deleteExisting(client: ZooKeeper, ops: readonly MultiOp[]): Promise<void> {
  try {
    if (ops.length > 0) await client.multi(ops);
  } catch (error) {
    const left = ops.filter(({ path }) => !(error instanceof KeeperError && error.path === path));
    if (!isNoNode(error) || left.length === ops.length) throw error;
    await deleteExisting(client, left);
  }
}

/**
 * Deletes nodes from the leaves up, in batches that succeed or fail as a whole. A failed batch does not stop the others, as
 * in zkCli. Resolves with whether all succeeded.
 *
 * @param paths in the order of {@link pathsBelow}
 */
export async function deletePaths(
  client: ZooKeeper,
  paths: readonly string[],
  work: LongWork,
  batchSize: number,
): Promise<boolean> {
  let isComplete = true;
  const send = async (ops: readonly MultiOp[]): Promise<void> => {
    try {
      await client.multi(ops);
    } catch (error) {
      if (!(error instanceof KeeperError)) throw error;
      isComplete = false;
    }
  };
  await inMultis(
    deletionsOf(paths.length, (at) => paths[at]),
    work,
    send,
    batchSize,
  );
  return isComplete;
}

/** Yields the deletions from the last node to the first. A generator, since an array of all would block the page. */
function* deletionsOf(
  count: number,
  pathAt: (index: number) => string | undefined,
): Generator<ImportStep> {
  for (let at = count - 1; at >= 0; at--) {
    const path = pathAt(at);
    if (path !== undefined) yield { kind: 'delete', path };
  }
}

export async function setAccess(
  client: ZooKeeper,
  paths: readonly string[],
  acl: readonly ACL[],
  work: LongWork,
): Promise<void> {
  await eachOf(paths, work, (path) => unlessGone(client.setACL(path, acl)));
}

/** Resolves with null if the node does not exist, for example because somebody has just deleted it. */
export async function unlessGone<T>(reading: Promise<T>): Promise<T | null> {
  try {
    return await reading;
  } catch (error) {
    if (isNoNode(error)) return null;
    throw error;
  }
}
