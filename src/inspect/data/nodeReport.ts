/** A znode's state at one moment, as plain values for display. */

import { ephemeralTypeOf } from '../../core/tree/ephemeralType.ts';
import type { ACL, Stat } from '../../core/wire/dataRecords.ts';
import { aclText } from './aclText.ts';

export interface NodeReport {
  readonly path: string;
  readonly data: Uint8Array | null;
  readonly stat: Stat;
  readonly acl: readonly string[];
  readonly kind: 'persistent' | 'ephemeral' | 'container' | 'ttl';
}

/** What a tree stores about a node. */
export interface NodeState {
  /** Callers must not modify these bytes. */
  readonly data: Uint8Array | null;
  readonly stat: Stat;
  readonly acl: readonly ACL[];
  /** The raw stored value, which also marks container and TTL znodes. */
  readonly ephemeralOwner: bigint;
}

const KINDS = {
  VOID: 'persistent',
  NORMAL: 'ephemeral',
  CONTAINER: 'container',
  TTL: 'ttl',
} as const;

export const nodeKind = (ephemeralOwner: bigint): NodeReport['kind'] =>
  KINDS[ephemeralTypeOf(ephemeralOwner, { extendedTypesEnabled: true })];

export function nodeReport(
  path: string,
  { data, stat, acl, ephemeralOwner }: NodeState,
): NodeReport {
  return {
    path,
    data: data === null ? null : data.slice(),
    stat,
    acl: acl.map(aclText),
    kind: nodeKind(ephemeralOwner),
  };
}
