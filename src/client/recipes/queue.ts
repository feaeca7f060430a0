/**
 * The queue behind the lock and the election. Each contender creates an ephemeral sequential znode, and the lowest
 * number has its turn. Names and order are Apache Curator's: `_c_<uuid>-<kind><number>`.
 */

import { CreateMode } from '../../core/wire/createModes.ts';
import { ErrorCode, nullOn } from '../../core/wire/errorCodes.ts';
import type { ZooKeeper } from '../zooKeeper.ts';
import { childPath, createWithParents, type ZnodeOptions } from './parents.ts';
import { abortable, type AbortOptions, isInterruption, retry } from './retry.ts';
import { onDisconnect, waitForDeletion, waitWhileConnected } from './waiting.ts';

/** What the holder of a lock, or a leader, is given. */
export interface Lease {
  /** The holder's znode. A transaction that checks it commits only while the lease lasts. */
  readonly path: string;
  /** A fencing token: larger than that of every earlier holder. The protected resource should reject older ones. */
  readonly token: bigint;
  /** Aborts when the lease may be lost, because the connection or the znode is gone, and when it is released. */
  readonly signal: AbortSignal;
}

export interface Queue extends ZnodeOptions, AbortOptions {
  readonly path: string;
  readonly kind: 'lock-' | 'latch-';
  /** Called with the start of the contender's path, before each znode is created. */
  readonly onJoin?: (prefix: string) => void;
}

/** Joins the queue, calls `work` when it is this contender's turn, and leaves the queue. */
export async function takeTurn<T>(
  zk: ZooKeeper,
  queue: Queue,
  work: (lease: Lease) => T | Promise<T>,
): Promise<T> {
  for (;;) {
    queue.signal?.throwIfAborted();
    const joining = join(zk, queue);
    const lease = new AbortController();
    try {
      const znode = await abortable(joining, queue.signal);
      const token = await waitForTurn(zk, queue, znode, lease).catch(nullOn(ErrorCode.NoNode));
      // Someone deleted the znode while it was waiting, so join again.
      if (token === null) continue;
      const stopListening = onDisconnect(zk, () =>
        lease.abort(new Error(`${znode} may be lost: the client is ${zk.state}`)),
      );
      try {
        return await work({ path: znode, token, signal: lease.signal });
      } finally {
        stopListening();
      }
    } finally {
      lease.abort(new Error(`${queue.path} was released`));
      // After an abort the create may still be in flight, and its znode must be deleted too.
      const leaving = joining.then((znode) => leave(zk, znode));
      await waitWhileConnected(zk, leaving);
    }
  }
}

/** The contenders' paths, first in line first. */
export async function listContenders(zk: ZooKeeper, queue: Queue): Promise<string[]> {
  const { children } = await retry(() => zk.getChildren(queue.path), { signal: queue.signal });
  const numberOf = (name: string): string => name.split(queue.kind).at(-1) ?? name;
  return [...children]
    .sort((a, b) => (numberOf(a) < numberOf(b) ? -1 : 1))
    .map((name) => childPath(queue.path, name));
}

/** Creates exactly one znode, however often the connection is lost, and returns its path. */
export async function join(zk: ZooKeeper, queue: Queue): Promise<string> {
  const prefix = childPath(queue.path, `_c_${randomUuid()}-${queue.kind}`);
  queue.onJoin?.(prefix);
  for (;;) {
    try {
      return await createWithParents(zk, prefix, CreateMode.EPHEMERAL_SEQUENTIAL, queue);
    } catch (error) {
      if (!isInterruption(error)) throw error;
    }
    // The create may have succeeded. A second znode would wait behind the first for ever.
    const [created] = await retry(async () => {
      // The new server may not have applied the create yet.
      await zk.sync(queue.path);
      return zk.getEphemerals(prefix);
    });
    if (created !== undefined) return created;
  }
}

/** Returns the fencing token once `znode` is first in line. Rejects with `NoNode` if it was deleted. */
async function waitForTurn(
  zk: ZooKeeper,
  queue: Queue,
  znode: string,
  lease: AbortController,
): Promise<bigint> {
  for (;;) {
    const contenders = await listContenders(zk, queue);
    // Watching only the contender ahead means that a release wakes one client, not all of them.
    const ahead = contenders[contenders.indexOf(znode) - 1];
    if (ahead === undefined) break;
    // That one may give up before its turn, so the queue is read again afterwards.
    await waitForDeletion(zk, ahead, { signal: queue.signal });
  }
  // This read also covers a znode that was missing from the list.
  const revoke = (): void => lease.abort(new Error(`${znode} was deleted or changed`));
  const { stat } = await retry(() => zk.getData(znode, revoke), { signal: queue.signal });
  // The znode's number would not do: it starts again at 0 when the parent is deleted and recreated.
  return stat.czxid;
}

/** `NoNode` means that an interrupted attempt succeeded. An ended session takes its znodes with it. */
export async function leave(zk: ZooKeeper, znode: string): Promise<void> {
  await retry(() => zk.delete(znode)).catch(nullOn(ErrorCode.NoNode, ErrorCode.SessionExpired));
}

/** It only has to be unique within the session. Unlike `crypto`, `Math.random` is repeatable in `simulate()`. */
const randomUuid = (): string =>
  'xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx'.replaceAll('x', () =>
    Math.floor(Math.random() * 16).toString(16),
  );
