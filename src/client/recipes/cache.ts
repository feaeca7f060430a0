/** A local copy of a znode and its descendants, kept up to date by a persistent recursive watch. */

import type { GetDataResponse } from '../../core/wire/clientResponses.ts';
import type { Stat } from '../../core/wire/dataRecords.ts';
import { ErrorCode, nullOn } from '../../core/wire/errorCodes.ts';
import { AddWatchMode } from '../../core/wire/watchTypes.ts';
import type { Watcher, ZooKeeper } from '../zooKeeper.ts';
import { childPath } from './parents.ts';
import { type AbortOptions, readSignal, retry } from './retry.ts';
import { type Connect, keepSession } from './session.ts';
import { Wakeup } from './waiting.ts';

const MAX_CACHED_ZNODES = 100_000;

/** The data and stat of each znode, by its full path. A stat is as of the last time the znode was read. */
export type CachedTree = ReadonlyMap<string, GetDataResponse>;

/**
 * Calls `onChange` with a copy of the znodes at and below `path`: once they are loaded, and after they change. Changes
 * in quick succession may be reported together. Survives lost connections and expired sessions, and resolves after the
 * signal aborts. A descendant that the client may not read is left out, with everything below it.
 */
export async function watchTree(
  connect: Connect,
  path: string,
  onChange: (tree: CachedTree) => void | Promise<void>,
  options: AbortOptions = {},
): Promise<void> {
  const signal = readSignal('watchTree', options);
  const tree = new Map<string, GetDataResponse>();
  let reported: CachedTree | null = null;

  return keepSession(connect, signal, async (zk) => {
    const stale = new Set<string>();
    const wakeup = new Wakeup();
    const invalidate = (znode: string): void => {
      stale.add(znode);
      wakeup.notify();
    };
    const invalidateAll = (): void => [path, ...tree.keys()].forEach(invalidate);
    const watcher: Watcher = (event) => invalidate(event.path);

    // The watch is set before the first read, so that no change falls between the two.
    await retry(() => zk.addWatch(path, AddWatchMode.PERSISTENT_RECURSIVE, watcher), { signal });
    invalidateAll();
    // A persistent watch does not report what changed while the client was disconnected.
    zk.on('state', invalidateAll);

    for (;;) {
      await wakeup.wait(signal);
      // Cleared before the reads, so that a change during them is read in the next round.
      const batch = new Set(stale);
      stale.clear();
      await refresh(zk, path, tree, batch, signal);
      if (reported !== null && isSame(reported, tree)) continue;
      reported = new Map(tree);
      await onChange(reported);
    }
  });
}

/** Reads the znodes in `batch` into `tree`, and any descendants that it does not have yet. */
async function refresh(
  zk: ZooKeeper,
  root: string,
  tree: Map<string, GetDataResponse>,
  batch: Set<string>,
  signal: AbortSignal | undefined,
): Promise<void> {
  for (const path of batch) {
    // An unreadable root is an error, because an empty tree would say that it does not exist.
    const skipped = path === root ? [ErrorCode.NoNode] : [ErrorCode.NoNode, ErrorCode.NoAuth];
    const read = <T>(operation: () => Promise<T>): Promise<T | null> =>
      retry(operation, { signal }).catch(nullOn(...skipped));
    const znode = await read(() => zk.getData(path));
    if (znode === null) tree.delete(path);
    else tree.set(path, znode);
    if (tree.size > MAX_CACHED_ZNODES) {
      throw new RangeError(`the tree has over ${MAX_CACHED_ZNODES} znodes; watch a smaller one`);
    }
    if (znode === null || znode.stat.numChildren === 0) continue;
    const listing = await read(() => zk.getChildren(path));
    for (const name of listing?.children.toSorted() ?? []) {
      const child = childPath(path, name);
      if (!tree.has(child)) batch.add(child);
    }
  }
  // The watch reports changes below an unreadable znode, but its other descendants cannot be listed.
  const isReachable = (path: string): boolean =>
    path === root || (tree.has(path) && isReachable(path.slice(0, path.lastIndexOf('/')) || root));
  for (const path of tree.keys()) if (!isReachable(path)) tree.delete(path);
}

const isSame = (a: CachedTree, b: CachedTree): boolean =>
  a.size === b.size && [...a].every(([path, { stat }]) => isSameWrite(stat, b.get(path)?.stat));

/** A version starts again at 0 when a znode is recreated, and a restored ensemble uses zxids again. */
const isSameWrite = (a: Stat, b: Stat | undefined): boolean =>
  a.mzxid === b?.mzxid && a.mtime === b.mtime;
