/** Reads what already exists at an import's destination. */

import type { ZooKeeper } from '../../../../client/zooKeeper.ts';
import { parentPath } from '../../../../core/tree/paths.ts';
import { isNoAuth } from '../../../views/znodes/problemText.ts';
import { inSlices } from '../../../base/scheduling/inSlices.ts';
import { eachOf, type LongWork, withoutProgress } from '../../../base/scheduling/longWork.ts';
import { identityOf } from '../subtree/permissions.ts';
import type { ExistingZnode } from './importBlockers.ts';
import type { ImportMode, ImportDestination } from './importPlan.ts';
import { readSubtree, nullIfMissing } from '../subtree/subtree.ts';
import { absolutePath, isReservedPath, type Subtree } from '../subtree/subtreeFile.ts';

/** @throws Error if no znode can be created at `target` */
export async function readDestination(
  client: ZooKeeper,
  imported: Subtree,
  target: string,
  mode: ImportMode,
  work: LongWork,
): Promise<ImportDestination> {
  if (isReservedPath(target)) {
    throw new Error('/zookeeper is reserved for ZooKeeper. Choose another path.');
  }
  const identity = await identityOf(client);
  const existing =
    mode === 'replace'
      ? await readAll(client, target, work)
      : await readListed(client, imported, target, work);
  const ancestor = existing.length === 0 ? await readAncestors(client, target) : NO_ANCESTORS;
  return { target, identity, existing, ...ancestor };
}

async function readAll(
  client: ZooKeeper,
  target: string,
  work: LongWork,
): Promise<readonly ExistingZnode[]> {
  const existing: ExistingZnode[] = [];
  await readSubtree(client, target, work, (znode, stat) => existing.push({ ...znode, stat }));
  return existing;
}

const NO_ANCESTORS = { missing: [], ancestor: null };

/** @param target a znode that does not exist */
async function readAncestors(
  client: ZooKeeper,
  target: string,
): Promise<Pick<ImportDestination, 'missing' | 'ancestor'>> {
  const missing: string[] = [];
  for (let at = parentPath(target); ; at = parentPath(at)) {
    const ancestor = await readZnode(client, at, at);
    if (ancestor?.ephemeral === true) {
      throw new Error(`${at} is ephemeral, so it cannot have children.`);
    }
    if (ancestor !== null) return { missing, ancestor };
    missing.unshift(at);
  }
}

interface FoundZnode extends ExistingZnode {
  readonly childCount: number;
}

/** Reads only the existing znodes that are also in the file. The others may be many, or unreadable. */
async function readListed(
  client: ZooKeeper,
  { znodes }: Subtree,
  target: string,
  work: LongWork,
): Promise<readonly ExistingZnode[]> {
  const childrenByParent = new Map<string, string[]>();
  await inSlices(znodes, withoutProgress(work), ({ path }) => {
    if (path === '/' || isReservedPath(absolutePath(target, path))) return;
    const parent = parentPath(path);
    const childPaths = childrenByParent.get(parent);
    if (childPaths === undefined) childrenByParent.set(parent, [path]);
    else childPaths.push(path);
  });
  const existing: FoundZnode[] = [];
  for (let level: readonly string[] = ['/']; level.length > 0;) {
    const doneCount = existing.length;
    const progress = (count: number): void => work.progress(doneCount + count);
    const read = await eachOf(level, { ...work, progress }, (path) =>
      readZnode(client, absolutePath(target, path), path),
    );
    const found = read.filter((znode) => znode !== null);
    for (const znode of found) existing.push(znode);
    const below = await eachOf(found, withoutProgress(work), (znode) =>
      filterExisting(
        client,
        absolutePath(target, znode.path),
        znode,
        childrenByParent.get(znode.path) ?? [],
      ),
    );
    level = below.flat();
  }
  return existing;
}

/** The children in the file that may exist. Lists the actual children only if there are fewer of those. */
async function filterExisting(
  client: ZooKeeper,
  path: string,
  { childCount }: FoundZnode,
  childPaths: readonly string[],
): Promise<readonly string[]> {
  if (childCount === 0) return [];
  if (childCount >= childPaths.length) return childPaths;
  const listed = await nullIfMissing(client.getChildren(path));
  const names = new Set(listed?.children);
  return childPaths.filter((each) => names.has(each.slice(each.lastIndexOf('/') + 1)));
}

/** Null if there is no such znode. The result has the given `path`. */
async function readZnode(client: ZooKeeper, at: string, path: string): Promise<FoundZnode | null> {
  try {
    const znode = await nullIfMissing(Promise.all([client.getData(at), client.getACL(at)]));
    if (znode === null) return null;
    const [{ data, stat }, { acl }] = znode;
    const ephemeral = stat.ephemeralOwner !== 0n;
    return { path, ephemeral, childCount: stat.numChildren, data, acl: acl ?? [], stat };
  } catch (error) {
    if (!isNoAuth(error)) throw error;
    // Even its stat is hidden, so it may have any children.
    return {
      path,
      ephemeral: false,
      childCount: Infinity,
      data: null,
      acl: [],
      isUnreadable: true,
    };
  }
}
