/** Reads a znode from one particular server, to find servers that are behind. */

import { ZooKeeper } from '../../../../client/zooKeeper.ts';
import type { World } from '../../../../core/ports/world.ts';
import { ErrorCode, KeeperError } from '../../../../core/wire/errorCodes.ts';
import type { Zxid } from '../../../../core/wire/ids.ts';
import { previewText } from '../../../views/znodes/contentViews.ts';

/** A server that takes longer is frozen or has no quorum. */
const REPLY_TIMEOUT_MS = 4_000;

export type ServerCopy =
  | { readonly kind: 'pending' }
  | { readonly kind: 'found'; readonly text: string; readonly version: number; readonly zxid: Zxid }
  | { readonly kind: 'missing' }
  | { readonly kind: 'noReply' }
  | { readonly kind: 'error'; readonly reason: string };

/** With `syncFirst`, the server catches up with the leader before it replies. */
export async function readCopy(
  world: Pick<World, 'clock' | 'network' | 'random'>,
  address: string,
  path: string,
  syncFirst: boolean,
): Promise<ServerCopy> {
  const client = new ZooKeeper(world, { addresses: [address], sessionTimeoutMs: REPLY_TIMEOUT_MS });
  const timeout = new Promise<ServerCopy>((resolve) => {
    world.clock.after(REPLY_TIMEOUT_MS, () => resolve({ kind: 'noReply' }));
  });
  const copy = await Promise.race([read(client, path, syncFirst), timeout]);
  // Closing fails if the client never connected, and then there is no session to close.
  client.close().catch((error: unknown) => {
    if (!(error instanceof KeeperError)) throw error;
  });
  return copy;
}

async function read(client: ZooKeeper, path: string, syncFirst: boolean): Promise<ServerCopy> {
  try {
    if (syncFirst) await client.sync(path);
    const { data, stat } = await client.getData(path);
    return { kind: 'found', text: previewText(data), version: stat.version, zxid: stat.mzxid };
  } catch (error) {
    if (!(error instanceof KeeperError)) throw error;
    if (error.code === ErrorCode.NoNode) return { kind: 'missing' };
    if (error.code === ErrorCode.ConnectionLoss) return { kind: 'noReply' };
    return { kind: 'error', reason: error.message };
  }
}

/**
 * Whether another server has a newer version of the znode, or has a znode that is missing from
 * `copy`.
 */
export function isBehind(copy: ServerCopy, all: readonly ServerCopy[]): boolean {
  return all.some(
    (other) =>
      other.kind === 'found' &&
      (copy.kind === 'missing' || (copy.kind === 'found' && copy.zxid < other.zxid)),
  );
}
