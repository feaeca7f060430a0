/** Summarises the newest committed transactions for observers of the event stream that missed their per-write events. */

import type { TxnSummary } from '../../ports/probe.ts';
import type { CommittedProposal } from '../../storage/committedLog.ts';
import type { Zxid } from '../../wire/ids.ts';
import { decodeTxn } from '../../wire/txns.ts';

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
      const path = 'path' in txn && txn.path.length <= MAX_PATH_LENGTH ? txn.path : null;
      return { zxid, txnType: txn.type, path };
    });
}
