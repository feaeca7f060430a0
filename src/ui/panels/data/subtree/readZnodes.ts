/** Reads the present state of some paths, or of a whole subtree. */

import { ErrorCode, nullOn } from '../../../../core/wire/errorCodes.ts';
import type { ZooKeeper } from '../../../../client/zooKeeper.ts';
import { parentPath } from '../../../../core/tree/paths.ts';
import type { ACL } from '../../../../core/wire/dataRecords.ts';
import { pathText } from '../../../../events/narration/index.ts';
import { eachOf, type LongWork, withoutProgress } from '../../../base/scheduling/longWork.ts';
import { isNoAuth } from '../../../views/znodes/problemText.ts';
import { listNextLevel } from './subtree.ts';

/**
 * An existing znode. `value` or `access` is null if the ACL hides it from this tab. Each version
 * comes from the same reply as the value that it describes.
 */
export interface Found {
  readonly value: { data: Uint8Array | null; stat: { version: number; mzxid?: bigint } } | null;
  readonly access: Access | null;
  /** Only after {@link withChildren}. */
  readonly children?: readonly string[];
}

interface Access {
  readonly acl: readonly ACL[];
  readonly aversion: number;
  readonly ephemeral: boolean;
  readonly childCount: number;
  /** The sequence number that the znode's next sequential child will get. */
  readonly nextNumber: number;
  /** `czxid` and `ephemeralOwner` are missing if the znode is only planned. */
  readonly czxid?: bigint;
  readonly ephemeralOwner?: bigint;
  /** `mzxid` and `pzxid` are also missing once a planned edit has changed the data or the children. */
  readonly mzxid?: bigint | undefined;
  readonly pzxid?: bigint | undefined;
}

/**
 * Znodes by path, parents first. A path that is missing from the map does not exist, or was not
 * requested.
 */
export type Znodes = ReadonlyMap<string, Found>;

export const NO_ZNODES: Znodes = new Map();

/**
 * Goes level by level, so that nothing is asked below a missing znode.
 * @param known an earlier read, whose data is not fetched again if its `mzxid` is still the same
 */
export async function readZnodes(
  client: ZooKeeper,
  paths: ReadonlySet<string>,
  work: LongWork,
  known = NO_ZNODES,
): Promise<Znodes> {
  const znodes = new Map<string, Found>();
  const mayExist = (path: string): boolean => {
    const parent = znodes.get(parentPath(path));
    return parent ? parent.access?.childCount !== 0 : path === '/' || !paths.has(parentPath(path));
  };
  const levels: string[][] = [];
  for (const path of paths) (levels[path === '/' ? 0 : path.split('/').length] ??= []).push(path);
  for (const level of Object.values(levels)) {
    await eachOf(level.filter(mayExist), withoutProgress(work), async (path) => {
      const found = await readZnode(client, path, known.get(path)?.value ?? null).catch(
        nullOn(ErrorCode.NoNode),
      );
      if (found !== null) znodes.set(path, found);
    });
  }
  return znodes;
}

async function readZnode(client: ZooKeeper, path: string, known: Found['value']): Promise<Found> {
  const reply = await client.getACL(path).catch(nullIfHidden);
  if (reply === null) return { value: null, access: null };
  const isKnown = known?.stat.mzxid === reply.stat.mzxid;
  const value = isKnown ? known : await client.getData(path).catch(nullIfHidden);
  return { value, access: accessOf(reply) };
}

/** Adds the names of their children to the znodes at `paths`. */
export async function withChildren(
  client: ZooKeeper,
  znodes: Znodes,
  paths: readonly string[],
  work: LongWork,
): Promise<Znodes> {
  const parents = paths.filter((path) => (znodes.get(path)?.access?.childCount ?? 0) > 0);
  if (parents.length === 0) return znodes;
  const result = new Map(znodes);
  await eachOf(parents, withoutProgress(work), async (path) => {
    const found = znodes.get(path);
    const reply = await client
      .getChildren(path)
      .catch(nullOn(ErrorCode.NoNode))
      .catch(nullIfHidden);
    if (found === undefined) return;
    result.set(path, reply ? { ...found, children: reply.children } : { ...found, value: null });
  });
  return result;
}

function nullIfHidden(error: unknown): null {
  if (isNoAuth(error)) return null;
  throw error;
}

const accessOf = ({ acl, stat }: Awaited<ReturnType<ZooKeeper['getACL']>>): Access => ({
  acl: acl ?? [],
  aversion: stat.aversion,
  czxid: stat.czxid,
  mzxid: stat.mzxid,
  pzxid: stat.pzxid,
  ephemeralOwner: stat.ephemeralOwner,
  ephemeral: stat.ephemeralOwner !== 0n,
  childCount: stat.numChildren,
  // `cversion` counts creations plus deletions of children, and `numChildren` is their difference.
  // This gives the number of creations.
  nextNumber: (stat.cversion + stat.numChildren) / 2,
});

/**
 * Reads `root` and its descendants, apart from the subtrees at `skipped`. Empty if `root` does not exist.
 * @throws KeeperError NoAuth if this tab may not read one of them
 */
export async function readTree(
  client: ZooKeeper,
  root: string,
  work: LongWork,
  skipped: ReadonlySet<string> = new Set(),
): Promise<Znodes> {
  const znodes = new Map<string, Found>();
  for (let level: readonly string[] = [root]; level.length > 0;) {
    const parents: string[] = [];
    const progress = (): void => work.progress(znodes.size);
    const wanted = level.filter((path) => !skipped.has(path));
    await eachOf(wanted, { ...work, progress }, async (path) => {
      const replies = await Promise.all([client.getData(path), client.getACL(path)]).catch(
        nullOn(ErrorCode.NoNode),
      );
      if (replies === null) return;
      const [value, access] = replies;
      znodes.set(path, { value, access: accessOf(access) });
      // Skip the child lists of leaves. Most znodes are leaves, so this saves many requests.
      if (access.stat.numChildren > 0) parents.push(path);
    });
    level = await listNextLevel(client, root, parents, work);
  }
  // Cancelling during the last read must also stop the caller's next step.
  work.signal.throwIfAborted();
  return znodes;
}

/** @throws Error if `root` is not among them */
export function checkFound(znodes: Znodes, root: string): void {
  if (!znodes.has(root)) throw new Error(`${pathText(root)} no longer exists.`);
}

/** What a client can read of a znode, and write back. */
export interface Content {
  readonly data: Uint8Array | null;
  readonly acl: readonly ACL[];
  readonly ephemeral: boolean;
}

/**
 * The znode's content, with empty values for the parts that its ACL hides. A change that depends on
 * hidden parts is refused.
 */
export const contentOf = ({ value, access }: Found): Content => ({
  data: value?.data ?? null,
  acl: access?.acl ?? [],
  ephemeral: access?.ephemeral ?? false,
});
