/** Reads what an import has to know of the place where its nodes go. */

import type { ZooKeeper } from '../../client/zooKeeper.ts';
import { parentPath } from '../../core/tree/paths.ts';
import { isNoAuth } from '../znodes/problemText.ts';
import { inTurns } from '../scheduling/inTurns.ts';
import { eachOf, type LongWork, withoutProgress } from '../scheduling/longWork.ts';
import { identityOf } from './access.ts';
import type { ExistingNode } from './importObstacles.ts';
import type { ImportMode, ImportPlace } from './importPlan.ts';
import { readSubtree, unlessGone } from './subtree.ts';
import { absolute, isServersOwn, type Subtree } from './subtreeFile.ts';

/** @throws Error for people if no node can be created there */
export async function readPlace(
  client: ZooKeeper,
  imported: Subtree,
  target: string,
  mode: ImportMode,
  work: LongWork,
): Promise<ImportPlace> {
  if (isServersOwn(target)) {
    throw new Error('ZooKeeper keeps its own nodes in /zookeeper: choose another place.');
  }
  const who = await identityOf(client);
  const existing =
    mode === 'replace'
      ? ((await readSubtree(client, target, work))?.nodes ?? [])
      : await readNamed(client, imported, target, work);
  const above = existing.length === 0 ? await readAbove(client, target) : NOTHING_ABOVE;
  return { target, who, existing, ...above };
}

const NOTHING_ABOVE = { missing: [], above: null };

/** @param target a node that does not exist */
async function readAbove(
  client: ZooKeeper,
  target: string,
): Promise<Pick<ImportPlace, 'missing' | 'above'>> {
  const missing: string[] = [];
  for (let at = parentPath(target); ; at = parentPath(at)) {
    const above = await readNode(client, at, at);
    if (above?.ephemeral === true) {
      throw new Error(`${at} is an ephemeral node, and those have no children.`);
    }
    if (above !== null) return { missing, above };
    missing.unshift(at);
  }
}

interface FoundNode extends ExistingNode {
  readonly childCount: number;
}

/** The nodes that exist there and that the file names too. Others may be many, or closed to this tab. */
async function readNamed(
  client: ZooKeeper,
  { nodes }: Subtree,
  target: string,
  work: LongWork,
): Promise<readonly ExistingNode[]> {
  const families = new Map<string, string[]>();
  await inTurns(nodes, withoutProgress(work), ({ path }) => {
    if (path === '/' || isServersOwn(absolute(target, path))) return;
    const parent = parentPath(path);
    const family = families.get(parent);
    if (family === undefined) families.set(parent, [path]);
    else family.push(path);
  });
  const existing: FoundNode[] = [];
  for (let level: readonly string[] = ['/']; level.length > 0;) {
    const doneCount = existing.length;
    const progress = (count: number): void => work.progress(doneCount + count);
    const read = await eachOf(level, { ...work, progress }, (path) =>
      readNode(client, absolute(target, path), path),
    );
    const found = read.filter((node) => node !== null);
    for (const node of found) existing.push(node);
    const below = await eachOf(found, withoutProgress(work), (node) =>
      presentOf(client, absolute(target, node.path), node, families.get(node.path) ?? []),
    );
    level = below.flat();
  }
  return existing;
}

/** Those children in the file that may exist. Asks for the names of all children only if those are fewer. */
async function presentOf(
  client: ZooKeeper,
  path: string,
  { childCount, isClosed }: FoundNode,
  family: readonly string[],
): Promise<readonly string[]> {
  if (childCount === 0) return [];
  if (childCount >= family.length || isClosed === true) return family;
  const listed = await unlessGone(client.getChildren(path));
  const names = new Set(listed?.children);
  return family.filter((each) => names.has(each.slice(each.lastIndexOf('/') + 1)));
}

/** Null if there is no such node. The result has the given `path`. */
async function readNode(client: ZooKeeper, at: string, path: string): Promise<FoundNode | null> {
  const stat = await client.exists(at);
  if (stat === null) return null;
  const found = { path, ephemeral: stat.ephemeralOwner !== 0n, childCount: stat.numChildren };
  try {
    const node = await unlessGone(Promise.all([client.getData(at), client.getACL(at)]));
    if (node === null) return null;
    const [{ data }, { acl }] = node;
    return { ...found, data, acl: acl ?? [] };
  } catch (error) {
    if (!isNoAuth(error)) throw error;
    return { ...found, data: null, acl: [], isClosed: true };
  }
}
