/**
 * Finds the writes of one znode, and its version after each. A film's transactions are only a sample under load and have
 * no versions, so versions are counted where no write can be missing. Pure.
 */

import type { Zxid } from '../../core/wire/ids.ts';
import { OpCode } from '../../core/wire/opCodes.ts';
import { hasGaps, type Txn } from './committedTxns.ts';
import { CREATES } from './writeRequests.ts';

/** Part of the znode's current stat. */
export interface ZnodeVersion {
  readonly czxid: bigint;
  readonly mzxid: bigint;
  readonly version: number;
}

interface Write extends Txn {
  /** How many of its operations write the znode. Only a multi can have several. */
  readonly count: number;
  /** Its index among all recorded transactions. */
  readonly at: number;
}

export interface FocusedZnode {
  readonly path: string;
  /** Null if the znode does not exist or cannot be read. */
  readonly stat: ZnodeVersion | null;
}

interface ZnodeTrace {
  readonly writes: readonly Txn[];
  readonly versions: ReadonlyMap<Zxid, number>;
  readonly isComplete: boolean;
}

/** `txns` are in order of zxid. */
export function traceZnode(txns: readonly Txn[], { path, stat }: FocusedZnode): ZnodeTrace {
  const writes = txns.flatMap((txn, at) => {
    const count = txn.paths.filter((each) => each === path).length;
    return count === 0 ? [] : [{ ...txn, count, at }];
  });
  const isComplete = stat === null ? txns.length > 0 && !hasGaps(txns) : addsUp(writes, stat);
  const versions = [...countVersions(writes, stat, isComplete)];
  return {
    writes: txns.filter(({ paths }) => paths.includes(path)),
    versions: new Map(versions.map(([{ zxid }, version]) => [zxid, version])),
    isComplete,
  };
}

/** Whether the writes include the creation of the current znode, and as many changes as its version says. */
function addsUp(writes: readonly Write[], stat: ZnodeVersion): boolean {
  const own = writes.filter(({ zxid }) => zxid >= stat.czxid && zxid <= stat.mzxid);
  const hasCreation = stat.czxid === 0n || own[0]?.zxid === stat.czxid;
  const count = own.reduce((sum, write) => sum + (countChanges(write, stat) ?? 0), 0);
  return hasCreation && count === stat.version;
}

/** By how much the write raises the version. Null if it deletes the znode, or is a multi that may have. */
function countChanges({ txnType, zxid, count }: Write, stat: ZnodeVersion | null): number | null {
  if (txnType === OpCode.setData || txnType === OpCode.reconfig) return 1;
  if (txnType === OpCode.setACL || CREATES.includes(txnType)) return 0;
  if (txnType !== OpCode.multi || stat === null || zxid < stat.czxid || zxid > stat.mzxid)
    return null;
  return zxid === stat.czxid ? count - 1 : count;
}

/** The version after each write, counted forwards from a creation, and in both directions from the stat. */
function countVersions(
  writes: readonly Write[],
  stat: ZnodeVersion | null,
  isComplete: boolean,
): ReadonlyMap<Write, number> {
  const versions = new Map<Write, number>();
  const steps = writes.map((write, index) => {
    const previous = writes[index - 1];
    if (previous === undefined) return { write, previous, change: null };
    const isCovered =
      isComplete && (stat === null || (previous.zxid >= stat.czxid && write.zxid <= stat.mzxid));
    const isAdjacent = isCovered || write.zxid - previous.zxid === BigInt(write.at - previous.at);
    const isCreation = CREATES.includes(write.txnType) || write.zxid === stat?.czxid;
    return {
      write,
      previous,
      change: isAdjacent && !isCreation ? countChanges(write, stat) : null,
    };
  });
  for (const { write, previous, change } of steps) {
    const before = previous && versions.get(previous);
    if (write.zxid === stat?.mzxid) versions.set(write, stat.version);
    else if (CREATES.includes(write.txnType)) versions.set(write, 0);
    else if (before !== undefined && change !== null) versions.set(write, before + change);
  }
  for (const { write, previous, change } of steps.toReversed()) {
    const after = versions.get(write);
    if (previous !== undefined && after !== undefined && change !== null)
      versions.set(previous, after - change);
  }
  return versions;
}
