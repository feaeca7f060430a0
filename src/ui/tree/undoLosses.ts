/** What Undo could not restore if a subtree were deleted. Asked before the deletion. */

import type { ZooKeeper } from '../../client/zooKeeper.ts';
import { aclText } from '../../inspect/data/aclText.ts';
import { parentPath } from '../../core/tree/paths.ts';
import { type ACL, Perms } from '../../core/wire/dataRecords.ts';
import { isNoAuth } from '../znodes/problemText.ts';
import { inTurns } from '../scheduling/inTurns.ts';
import type { LongWork } from '../scheduling/longWork.ts';
import { type Identity, identityOf, isAccepted, mayAllow, userWithoutHash } from './access.ts';
import { absolute, type Subtree } from './subtreeFile.ts';

/** A sentence for each. Ephemeral nodes do not count, since Undo never restores them. */
export async function lossesOf(
  client: ZooKeeper,
  { root, nodes }: Subtree,
  work: LongWork,
): Promise<readonly string[]> {
  if (nodes.every(({ ephemeral }) => ephemeral)) return [];
  const who = await identityOf(client);
  const losses: string[] = [];
  if (!(await mayCreateBelow(client, parentPath(root), who))) {
    losses.push(`The access list of ${parentPath(root)} does not let this tab make ${root} again.`);
  }
  await inTurns(nodes, work, ({ path, acl, ephemeral }) => {
    const loss = ephemeral ? null : lossOfAccess(acl, who);
    if (loss !== null) losses.push(`${absolute(root, path)} ${loss}`);
  });
  return losses;
}

async function mayCreateBelow(client: ZooKeeper, path: string, who: Identity): Promise<boolean> {
  try {
    return mayAllow((await client.getACL(path)).acl ?? [], Perms.CREATE, who);
  } catch (error) {
    // The list may allow it and still not be shown.
    if (isNoAuth(error)) return true;
    throw error;
  }
}

function lossOfAccess(acl: readonly ACL[], who: Identity): string | null {
  const user = userWithoutHash(acl);
  if (user !== null) {
    return `would lock out ${user}, since this tab is not shown the hash of the password. Sign in under Access list as a user who may change it.`;
  }
  const refused = acl.find((entry) => !isAccepted(entry, who));
  return refused === undefined
    ? null
    : `would lose ${aclText(refused)} from its access list, which the servers of this room do not take.`;
}
