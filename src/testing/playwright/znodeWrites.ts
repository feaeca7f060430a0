/**
 * Lists who wrote a znode, for the message of a failed `toHaveZnode`. It reads the events that were recorded for the
 * film. Those are only a sample under load and have no versions, so versions are counted where no write can be missing. Pure.
 */

import type { ProbeRecord } from '../../core/ports/probe.ts';
import {
  counterOf,
  type SessionId,
  type Sid,
  type Zxid,
  zxidToString,
} from '../../core/wire/ids.ts';
import { OpCode, opName } from '../../core/wire/opCodes.ts';

const MAX_LISTED_COUNT = 10;
const CREATES: readonly number[] = [
  OpCode.create,
  OpCode.create2,
  OpCode.createContainer,
  OpCode.createTTL,
];

/** Part of the znode's current stat. */
export interface ZnodeVersion {
  readonly czxid: bigint;
  readonly mzxid: bigint;
  readonly version: number;
}

interface Txn {
  readonly zxid: Zxid;
  readonly sessionId: SessionId;
  readonly txnType: number;
  readonly paths: readonly string[];
}

interface Write extends Txn {
  /** How many of its operations write the znode. Only a multi can have several. */
  readonly count: number;
  /** Its index among all recorded transactions. */
  readonly at: number;
}

/** `records` are in order of time. `stat` is null if the znode does not exist or cannot be read. */
export function describeWrites(
  path: string,
  records: readonly ProbeRecord[],
  stat: ZnodeVersion | null,
  describeOwner: (id: SessionId) => string,
): string {
  const txns = listCommitted(records);
  const writes = txns.flatMap((txn, at) => {
    const count = txn.paths.filter((each) => each === path).length;
    return count === 0 ? [] : [{ ...txn, count, at }];
  });
  const isComplete = stat === null ? !hasGaps(txns) : addsUp(writes, stat);
  const versions = countVersions(writes, stat, isComplete);
  const lines = writes.slice(-MAX_LISTED_COUNT).map((write) => {
    const version = versions.get(write);
    // Nobody's session deletes an empty container or an expired TTL node.
    const owner = write.sessionId === 0n ? 'the leader' : describeOwner(write.sessionId);
    const operation = CREATES.includes(write.txnType) ? 'create' : opName(write.txnType);
    return `\n  ${zxidToString(write.zxid)}  ${operation}${version === undefined ? '' : `, version ${version},`} by ${owner}`;
  });
  const notes = [
    ...(writes.length > lines.length ? [`the last ${lines.length}`] : []),
    ...(isComplete ? [] : ['incomplete, because not every transaction was recorded']),
  ];
  const heading = notes.length === 0 ? '' : ` (${notes.join('; ')})`;
  return `Writes to ${path}${heading}:${lines.join('') || ' none'}`;
}

/** In order of zxid. A server also applies the uncommitted end of its log, which counts only once it serves with it. */
function listCommitted(records: readonly ProbeRecord[]): readonly Txn[] {
  const txns = new Map<Zxid, Txn>();
  const committed = new Set<Zxid>();
  const applied = new Map<Sid, Zxid[]>();
  for (const { sid, event } of records) {
    const own = applied.get(sid) ?? [];
    applied.set(sid, own);
    if (event.type === 'proposed') txns.set(event.zxid, { ...event, paths: event.paths ?? [] });
    else if (event.type === 'committed') committed.add(event.zxid);
    else if (event.type === 'applied') {
      own.push(event.zxid);
      const paths = event.path === null || event.txnType === OpCode.multi ? [] : [event.path];
      if (!txns.has(event.zxid)) txns.set(event.zxid, { ...event, paths });
    } else if (event.type === 'truncated')
      applied.set(
        sid,
        own.filter((zxid) => zxid <= event.zxid),
      );
    else if (event.type === 'snapshotInstalled') applied.delete(sid);
    else if (event.type === 'established' || event.type === 'upToDate')
      for (const zxid of own.splice(0)) committed.add(zxid);
  }
  return [...txns.values()]
    .filter(({ zxid }) => committed.has(zxid))
    .sort((one, other) => (one.zxid < other.zxid ? -1 : 1));
}

const hasGaps = (txns: readonly Txn[]): boolean =>
  txns.length === 0 ||
  txns.some(({ zxid }, at) => counterOf(zxid) !== 1n && txns[at - 1]?.zxid !== zxid - 1n);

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
