/** Group membership: one ephemeral znode per member, which is created again whenever it disappears. */

import { CreateMode } from '../../core/wire/createModes.ts';
import { ErrorCode, nullOn } from '../../core/wire/errorCodes.ts';
import { childPath, createWithParents, type ZnodeOptions } from './parents.ts';
import { readSignal, retry } from './retry.ts';
import { type Connect, keepSession } from './session.ts';
import { waitForDeletion } from './waiting.ts';

/** The options of {@link joinGroup}. */
export interface GroupOptions extends ZnodeOptions {
  /** Leaves the group. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Keeps the ephemeral znode `path/id` in place, across lost connections and expired sessions, until the signal aborts.
 * If another session has that znode, waits for it to go. Resolves once the member has left.
 */
export async function joinGroup(
  connect: Connect,
  path: string,
  id: string,
  options: GroupOptions = {},
): Promise<void> {
  if (typeof id !== 'string' || id === '' || id.includes('/')) {
    throw new TypeError('a member\'s id must be a non-empty string without "/"');
  }
  const znode = childPath(path, id);
  const signal = readSignal('joinGroup', options, 'data', 'acl');
  await keepSession(connect, signal, async (zk) => {
    const create = () => createWithParents(zk, znode, CreateMode.EPHEMERAL, options);
    for (;;) {
      // An existing znode is either this session's, after a lost reply, or that of an earlier process with this id,
      // which goes when that session expires. In both cases the next step is the same.
      await retry(create, { signal }).catch(nullOn(ErrorCode.NodeExists));
      await waitForDeletion(zk, znode, { signal });
    }
  });
}
