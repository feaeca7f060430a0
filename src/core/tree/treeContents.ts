/** The options and internal structures from which a `DataTree` is built. */

import type { RuleSwitches } from '../base/ruleSwitches.ts';
import { ReferenceCountedACLCache } from './aclCache.ts';
import type { DigestMismatch } from './digestLog.ts';
import type { TTLSettings } from './ephemeralType.ts';
import { NodeHashMap } from './nodeHashMap.ts';
import { OwnedNodes } from './ownedNodes.ts';

export interface DataTreeOptions extends TTLSettings {
  /**
   * Keep the tree's digest and compare it with those in transactions (`digest.enabled`). Default
   * true.
   */
  readonly digestEnabled?: boolean;
  /** Called on each digest mismatch, which means this server's data differs from the ensemble's. */
  readonly digestMismatched?: (mismatch: DigestMismatch) => void;
  /** Called when a transaction creates or deletes a TTL znode. */
  readonly ttlNodeChanged?: (change: 'created' | 'deleted') => void;
  readonly switches?: RuleSwitches | undefined;
}

/** The nodes with their access control lists and owners. */
export interface TreeContents {
  readonly nodes: NodeHashMap;
  readonly aclCache: ReferenceCountedACLCache;
  readonly owned: OwnedNodes;
}

export function emptyContents(options: DataTreeOptions): TreeContents {
  return {
    nodes: new NodeHashMap(options.digestEnabled ?? true),
    aclCache: new ReferenceCountedACLCache(),
    owned: new OwnedNodes(options),
  };
}
