/** A fair, exclusive lock that can be shared with Curator's `InterProcessMutex`. */

import type { ZooKeeper } from '../zooKeeper.ts';
import type { ZnodeOptions } from './parents.ts';
import { type Lease, takeTurn } from './queue.ts';
import { readSignal } from './retry.ts';

/** The options of {@link withLock}. */
export interface LockOptions extends ZnodeOptions {
  /** Gives up waiting, and rejects with the signal's reason. It has no effect once the lock is held. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Waits for the lock at `path`, calls `work`, and releases the lock when that settles. Returns the result of `work`.
 * Rejects with `SessionExpired` if the session ends during the wait. The lock is not reentrant.
 */
export async function withLock<T>(
  zk: ZooKeeper,
  path: string,
  work: (lease: Lease) => T | Promise<T>,
  options: LockOptions = {},
): Promise<T> {
  const signal = readSignal('withLock', options, 'data', 'acl');
  const { data, acl } = options;
  return takeTurn(zk, { path, kind: 'lock-', data, acl, signal }, work);
}
