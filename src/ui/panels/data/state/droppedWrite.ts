/** Finds out whether a write whose connection broke before the reply was dropped. */

import type { ZooKeeper } from '../../../../client/zooKeeper.ts';
import { parentPath } from '../../../../core/tree/paths.ts';

export interface UnansweredWrite {
  readonly op: 'create' | 'setData' | 'delete';
  readonly path: string;
  /** The last zxid that the client had seen. If the write was committed, its zxid is higher. */
  readonly seenZxid: bigint;
}

/**
 * True only if the write was certainly dropped. False if it was committed, or if another client has
 * changed the same znode. Call this after reconnecting, because the leader then refuses any
 * remaining requests from the session's old connection.
 */
export async function wasDropped(
  client: Pick<ZooKeeper, 'sync' | 'exists'>,
  { op, path, seenZxid }: UnansweredWrite,
): Promise<boolean> {
  await client.sync(path);
  // For a create, check the parent's `pzxid`. A missing znode would prove nothing, because it may
  // have been created and deleted again.
  const stat = await client.exists(op === 'create' ? parentPath(path) : path);
  if (stat === null) return false;
  return { create: stat.pzxid, setData: stat.mzxid, delete: stat.czxid }[op] <= seenZxid;
}
