/** Previews a new ACL for a znode or a subtree. */

import type { ZooKeeper } from '../../../../client/zooKeeper.ts';
import type { ACL } from '../../../../core/wire/dataRecords.ts';
import { pathText } from '../../../../events/narration/index.ts';
import type { LongWork } from '../../../base/scheduling/longWork.ts';
import { identityOf } from '../subtree/permissions.ts';
import { checkFound, contentOf, readTree, readZnodes } from '../subtree/readZnodes.ts';
import type { Change, Edit } from './change.ts';
import { aclListText } from './obstacles.ts';
import { type Preview, previewChange } from './planChange.ts';

interface AclRequest {
  readonly root: string;
  /**
   * The root's ACL as the form showed it. If null, the user sees the root's ACL in the preview,
   * like the ACLs of its descendants.
   */
  readonly seen: readonly ACL[] | null;
  readonly acl: readonly ACL[];
  readonly isRecursive: boolean;
}

export async function previewAcl(
  client: ZooKeeper,
  { root, seen, acl, isRecursive }: AclRequest,
  work: LongWork,
): Promise<Preview> {
  const znodes = await (isRecursive
    ? readTree(client, root, work)
    : readZnodes(client, new Set([root]), work));
  checkFound(znodes, root);
  const change = Array.from(znodes, ([path, found]): Edit => {
    const before = (path === root ? seen : null) ?? contentOf(found).acl;
    return { kind: 'setAcl', path, before, after: acl, isOptional: path !== root };
  });
  return previewChange(change, znodes, await identityOf(client), work);
}

/** One line for each ACL that the change replaces. */
export function listReplacedAcls(change: Change): readonly string[] {
  const uses = new Map<string, { readonly path: string; readonly count: number }>();
  for (const { kind, path, before } of change) {
    if (kind !== 'setAcl') continue;
    const text = aclListText(before);
    const use = uses.get(text) ?? { path: pathText(path), count: 0 };
    uses.set(text, { ...use, count: use.count + 1 });
  }
  return Array.from(uses, ([text, { path, count }]) =>
    count === 1 ? `${path}: ${text}` : `${path} and ${count - 1} more: ${text}`,
  );
}
