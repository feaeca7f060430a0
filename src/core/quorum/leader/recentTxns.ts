/** Summarises the newest committed transactions for observers of the event stream that missed their per-write events. */

import type { TxnSummary } from '../../ports/probe.ts';
import type { CommittedProposal } from '../../storage/committedLog.ts';
import type { Zxid } from '../../wire/ids.ts';
import { OpCode } from '../../wire/opCodes.ts';
import { decodeSubTxn, decodeTxn, type SubTxn, type Txn } from '../../wire/txns.ts';

/** About as many as a wide screen shows. */
const MAX_SUMMARY_COUNT = 16;
/** Longer paths are left out, to keep the event small. */
const MAX_PATH_LENGTH = 200;

/** The last transactions of `committedLog` that come after `afterZxid`, oldest first. */
export function summarizeRecentTxns(
  committedLog: readonly CommittedProposal[],
  afterZxid: Zxid | null = null,
): readonly TxnSummary[] {
  return committedLog
    .slice(-MAX_SUMMARY_COUNT)
    .filter(({ zxid }) => afterZxid === null || zxid > afterZxid)
    .map(({ zxid, bytes }) => {
      const { txn } = decodeTxn(bytes);
      const write = txn.type === OpCode.multi ? findFirstWrite(txn.txns) : undefined;
      if (write === undefined) return { zxid, txnType: txn.type, path: findPath(txn) };
      return {
        zxid,
        txnType: txn.type,
        path: findPath(decodeSubTxn(write)),
        writeType: write.type,
      };
    });
}

/** A failed multi still contains the operations before the error, but writes nothing. */
const findFirstWrite = (txns: readonly SubTxn[]): SubTxn | undefined =>
  txns.find(({ type }) => type === OpCode.error) ?? txns.find(({ type }) => type !== OpCode.check);

const findPath = (txn: Txn): string | null =>
  'path' in txn && txn.path.length <= MAX_PATH_LENGTH ? txn.path : null;
