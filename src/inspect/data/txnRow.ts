/** Converts a transaction to a table row: time, session, type and paths. */

import { keeperError } from '../../core/wire/errorMeanings.ts';
import { sessionIdToString, zxidToString } from '../../core/wire/ids.ts';
import { JuteError } from '../../core/wire/jute.ts';
import { OpCode, opName } from '../../core/wire/opCodes.ts';
import { decodeTxn, type Txn, type TxnLogEntry, txnPaths } from '../../core/wire/txns.ts';
import { formatCount } from '../../core/base/formatCount.ts';
import type { TxnLocation } from './txnIndex.ts';

export interface TxnRow {
  /** Zero-based index among all of the directory's transactions. */
  readonly index: number;
  readonly zxid: string;
  /** The leader's wall clock, in milliseconds. */
  readonly time: number;
  readonly session: string;
  readonly type: string;
  /** The paths of all znodes named in the transaction. */
  readonly paths: readonly string[];
  /** A short description of the details beyond type and path. */
  readonly summary: string;
  readonly file: string;
  readonly offset: number;
  readonly sizeBytes: number;
}

/** Decodes a transaction. Returns null if the record has a valid checksum but cannot be decoded. */
export function decodeTxnAt(place: TxnLocation): TxnLogEntry | null {
  try {
    return decodeTxn(place.payload);
  } catch (error) {
    if (!(error instanceof JuteError)) throw error;
    return null;
  }
}

export function txnRow(place: TxnLocation, index: number): TxnRow {
  const entry = decodeTxnAt(place);
  const where = { file: place.file, offset: place.offset, sizeBytes: place.payload.length };
  const zxid = zxidToString(place.zxid);
  if (entry === null) {
    const what = { time: 0, session: '', type: 'unreadable', paths: [] };
    return { index, zxid, ...what, summary: 'not a valid transaction', ...where };
  }
  const { header, txn } = entry;
  return {
    index,
    zxid,
    time: header.time,
    session: sessionIdToString(header.clientId),
    type: opName(header.type),
    paths: txnPaths(txn),
    summary: summaryOf(txn),
    ...where,
  };
}

function summaryOf(txn: Txn): string {
  switch (txn.type) {
    case OpCode.create:
    case OpCode.create2:
      return `${bytes(txn.data)}${txn.ephemeral ? ', ephemeral' : ''}`;
    case OpCode.createContainer:
      return `${bytes(txn.data)}, container`;
    case OpCode.createTTL:
      return `${bytes(txn.data)}, TTL ${txn.ttl} ms`;
    case OpCode.delete:
      return '';
    case OpCode.deleteContainer:
      return 'by the leader: empty container or expired TTL';
    case OpCode.setData:
      return `${bytes(txn.data)}, version ${txn.version}`;
    case OpCode.reconfig:
      return `new configuration, ${bytes(txn.data)}`;
    case OpCode.setACL:
      return `aversion ${txn.version}`;
    case OpCode.check:
      // ZooKeeper stores the requested version plus one.
      return `version ${txn.version - 1}`;
    case OpCode.createSession:
      return `timeout ${txn.timeOut} ms`;
    case OpCode.closeSession:
      return `${formatCount(txn.paths2Delete?.length ?? 0, 'ephemeral znode')} deleted`;
    case OpCode.error:
      return `refused: ${keeperError(txn.err).message}`;
    case OpCode.multi:
      return `${formatCount(txn.txns.length, 'operation')}: ${txn.txns.map(({ type }) => opName(type)).join(', ')}`;
  }
}

const bytes = (data: Uint8Array | null): string =>
  data === null ? 'no data' : formatCount(data.length, 'byte');
