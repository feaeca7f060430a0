/** Finds out whether a TRUNC or SNAP could cost a write, for disks on which keeping a history is expensive. */

import type { DataTree } from '../tree/dataTree.ts';
import { childPath, CONFIG_NODE } from '../tree/paths.ts';
import { epochOf, type Zxid } from '../wire/ids.ts';
import { OpCode } from '../wire/opCodes.ts';
import { decodeTxn, writtenPaths } from '../wire/txns.ts';
import { type DataDirectory, logsFrom } from './dataDirectory.ts';
import type { StorageContext } from './storageContext.ts';
import { readTxnLogs } from './txnLogReader.ts';

interface Search {
  /** The last zxid of the history. */
  readonly from: Zxid;
  /** The leader's zxid. The search starts at the newest snapshot that is not beyond it. */
  readonly to: Zxid;
  readonly scratchPath: string;
}

/**
 * Passes on a zxid after which the history has no write that matters: only sessions, failed writes, and writes at or below
 * `scratchPath`. If the logs cannot show that, it is the history's last zxid.
 */
export function findLastWrite(
  { disk, clock }: StorageContext,
  { snapshots, logs }: DataDirectory,
  { from, to, scratchPath }: Search,
  done: (zxid: Zxid) => void,
): void {
  const base = snapshots.find(({ zxid }) => zxid <= to)?.zxid;
  if (base === undefined) return done(from);
  let [lastWrite, lastRead] = [base, base];
  const matters = (path: string): boolean => !`${path}/`.startsWith(`${scratchPath}/`);
  readTxnLogs(
    disk,
    clock,
    logsFrom(logs, base),
    ({ zxid, payload }) => {
      if (zxid <= base) return { ok: true, value: 'continue' };
      const { txn } = decodeTxn(payload);
      // A session that the leader still has will expire there, with its ephemeral znodes.
      if (txn.type !== OpCode.closeSession && writtenPaths(txn).some(matters)) lastWrite = zxid;
      lastRead = zxid;
      return { ok: true, value: 'continue' };
    },
    (scan) => done(scan.ok && lastRead === from ? lastWrite : from),
  );
}

/**
 * Whether the leader's tree, which is at `to`, is known to include this server's transaction `zxid`.
 *
 * Zxids alone cannot show it: servers that were restored from a backup may use an epoch's number again. But a znode that
 * has the same zxid and time in both trees was written by the same leader, so the histories agree up to that zxid. In that
 * epoch, they also agree as far as both reach.
 */
export function isInLeaderTree(zxid: Zxid, own: DataTree, leader: DataTree, to: Zxid): boolean {
  if (zxid <= 0n) return true;
  const epoch = epochOf(zxid);
  const reaches = (other: Zxid): boolean => epochOf(other) === epoch && other >= zxid;
  let hasReached = reaches(to);
  let sharesEpoch = false;
  const paths = ['/'];
  for (let path = paths.pop(); path !== undefined; path = paths.pop()) {
    const { children, stat } = leader.getChildren(path, null);
    for (const child of children) paths.push(childPath(path, child));
    // Each server writes this znode itself, with a fixed time.
    if (path === CONFIG_NODE) continue;
    hasReached ||= [stat.czxid, stat.mzxid, stat.pzxid].some(reaches);
    const node = own.getNode(path);
    const shared = [
      ...(node?.czxid === stat.czxid && node.ctime === stat.ctime ? [stat.czxid] : []),
      ...(node?.mzxid === stat.mzxid && node.mtime === stat.mtime ? [stat.mzxid] : []),
    ];
    sharesEpoch ||= shared.some((other) => other > 0n && epochOf(other) === epoch);
    if (shared.some((other) => other >= zxid) || (sharesEpoch && hasReached)) return true;
  }
  return false;
}
