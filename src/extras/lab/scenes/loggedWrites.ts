/**
 * Reads the writes in the durable part of a simulated transaction log. Znodes that exist only in a snapshot from the
 * leader are omitted. The result is never stale, because installing such a snapshot replaces the log.
 */

import { DiskHistory } from '../../../platform/sim/diskHistory.ts';
import type { SimEnsemble } from '../../../platform/sim/ensemble.ts';
import type { Sid, Zxid } from '../../../core/wire/ids.ts';
import { OpCode } from '../../../core/wire/opCodes.ts';
import { decodeSubTxn, decodeTxn, type Txn } from '../../../core/wire/txns.ts';

export interface LoggedWrite {
  readonly zxid: Zxid;
  readonly path: string;
  /** Null if the write deletes the znode. */
  readonly data: string | null;
}

const decoder = new TextDecoder();

/** Returns the writes in zxid order. */
export function readLoggedWrites(ensemble: SimEnsemble, sid: Sid): readonly LoggedWrite[] {
  const writes: LoggedWrite[] = [];
  const history = new DiskHistory(ensemble.machine(sid).disk, (zxid, transaction) => {
    writes.push(...listWrites(zxid, decodeTxn(transaction).txn));
  });
  history.update({ kind: 'crashed' });
  return writes.sort((one, other) => Number(one.zxid - other.zxid));
}

export const findLastWrite = (
  writes: readonly LoggedWrite[],
  path: string,
): LoggedWrite | undefined => writes.findLast((write) => write.path === path);

function listWrites(zxid: Zxid, txn: Txn): readonly LoggedWrite[] {
  if (txn.type === OpCode.multi) {
    return txn.txns.flatMap((part) => listWrites(zxid, decodeSubTxn(part)));
  }
  if (txn.type === OpCode.closeSession) {
    return (txn.paths2Delete ?? []).map((path) => ({ zxid, path, data: null }));
  }
  if (txn.type === OpCode.delete || txn.type === OpCode.deleteContainer) {
    return [{ zxid, path: txn.path, data: null }];
  }
  // Scenes leave out ZooKeeper's own znodes, such as the configuration.
  if (!('data' in txn) || txn.type === OpCode.reconfig) return [];
  return [{ zxid, path: txn.path, data: decoder.decode(txn.data ?? new Uint8Array()) }];
}
