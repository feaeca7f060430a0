/**
 * Keeps the Undo of a stricter ACL from disclosing what was stored under that ACL. The edit records
 * what the earlier readers could see, and its Undo may show them nothing else. No I/O.
 */

import { _SHA1 as Sha1 } from '@noble/hashes/legacy.js';
import { childPath } from '../../../../core/tree/paths.ts';
import type { Found } from '../subtree/readZnodes.ts';
import { sameBytes } from '../subtree/subtreeFile.ts';

/**
 * A znode's data and children at one moment. Contents recognize a znode that was changed and then
 * restored. Zxids recognize one that this tab may not read. A part that is unknown is missing.
 */
export interface Visible {
  readonly dataHash?: Uint8Array | undefined;
  readonly children?: readonly string[] | undefined;
  readonly mzxid?: bigint | undefined;
  readonly pzxid?: bigint | undefined;
}

export const hashOf = (data: Uint8Array | null): Uint8Array =>
  new Sha1().update(data ?? new Uint8Array()).digest();

export const visibleOf = (found: Found): Visible => ({
  dataHash: found.value === null ? undefined : hashOf(found.value.data),
  children: childrenOf(found),
  mzxid: found.access?.mzxid,
  pzxid: found.access?.pzxid,
});

const childrenOf = ({ value, children }: Found): Visible['children'] =>
  value === null ? undefined : (children ?? []);

interface Disclosure {
  readonly part: 'data' | 'children';
  /** False if the part cannot be compared, because it is unknown now or was unknown then. */
  readonly isCertain: boolean;
}

/**
 * What the znode has now that was not `visible`, or null.
 * @param deleted the paths that the Undo itself deletes
 */
export function findDisclosure(
  path: string,
  visible: Visible,
  found: Found,
  deleted: ReadonlySet<string>,
): Disclosure | null {
  const { value, access } = found;
  const isUntouched = (zxid: 'mzxid' | 'pzxid'): boolean =>
    visible[zxid] !== undefined && visible[zxid] === access?.[zxid];
  if (!isUntouched('mzxid') && (value === null || (value.data?.length ?? 0) > 0)) {
    if (value === null || visible.dataHash === undefined) return { part: 'data', isCertain: false };
    if (!sameBytes(hashOf(value.data), visible.dataHash)) return { part: 'data', isCertain: true };
  }
  if (isUntouched('pzxid') || access?.childCount === 0) return null;
  const known = new Set(visible.children);
  const hasNewer = childrenOf(found)?.some(
    (name) => !known.has(name) && !deleted.has(childPath(path, name)),
  );
  if (hasNewer === false) return null;
  return { part: 'children', isCertain: hasNewer === true && visible.children !== undefined };
}
