/** Creates a znode together with its missing parents. */

import { CreateMode } from '../../core/wire/createModes.ts';
import { type ACL, OPEN_ACL_UNSAFE } from '../../core/wire/dataRecords.ts';
import { ErrorCode, hasCode, nullOn } from '../../core/wire/errorCodes.ts';
import type { NodeContent } from '../arguments.ts';
import type { ZooKeeper } from '../zooKeeper.ts';

/** What a recipe stores in the znode that it creates. */
export interface ZnodeOptions {
  /** Default: none. */
  readonly data?: NodeContent | undefined;
  /** Also applies to parents that have to be created. Default: `OPEN_ACL_UNSAFE`. */
  readonly acl?: readonly ACL[] | undefined;
}

/** The path of a child. Throws unless `parent` is absolute, because an empty one would silently mean the root. */
export function childPath(parent: string, name: string): string {
  if (typeof parent !== 'string' || !parent.startsWith('/')) {
    throw new TypeError(`a path must start with "/", but this one is "${parent}"`);
  }
  return parent === '/' ? `/${name}` : `${parent}/${name}`;
}

/** Returns the new znode's path. Parents are containers, as in Curator, so the server deletes them once they are empty. */
export async function createWithParents(
  zk: ZooKeeper,
  path: string,
  mode: CreateMode,
  { data = null, acl = OPEN_ACL_UNSAFE }: ZnodeOptions,
): Promise<string> {
  const parent = path.slice(0, path.lastIndexOf('/'));
  // A loop, because an empty parent can be deleted again before its child is created.
  for (;;) {
    try {
      return await zk.create(path, data, { mode, acl });
    } catch (error) {
      if (!hasCode(error, ErrorCode.NoNode) || parent === '') throw error;
    }
    await createWithParents(zk, parent, CreateMode.CONTAINER, { acl }).catch(
      nullOn(ErrorCode.NodeExists),
    );
  }
}
