/** Summarises the newest committed transactions for observers of the event stream that missed their per-write events. */

import type { TxnSummary } from '../../ports/probe.ts';
import type { CommittedProposal } from '../../storage/committedLog.ts';
import type { Zxid } from '../../wire/ids.ts';
import { OpCode } from '../../wire/opCodes.ts';
import { decodeSubTxn, decodeTxn, peekTxnType, type SubTxn, type Txn } from '../../wire/txns.ts';

/** About as many as a wide screen shows. */
const MAX_WRITE_COUNT = 16;
/** Sessions have their own limit, so that a few reloads do not crowd out the user's writes. */
const MAX_SESSION_TXN_COUNT = 32;
/** Longer paths are left out, to keep the event small. */
const MAX_PATH_LENGTH = 200;

/** The last transactions of `committedLog` that come after `afterZxid`, oldest first. */
export function summarizeRecentTxns(
  committedLog: readonly CommittedProposal[],
  afterZxid: Zxid | null = null,
): readonly TxnSummary[] {
  const summaries: TxnSummary[] = [];
  const left = { writes: MAX_WRITE_COUNT, sessions: MAX_SESSION_TXN_COUNT };
  for (let at = committedLog.length - 1; left.writes > 0; at--) {
    const proposal = committedLog[at];
    if (proposal === undefined || (afterZxid !== null && proposal.zxid <= afterZxid)) break;
    const type = peekTxnType(proposal.bytes);
    const isSession = type === OpCode.createSession || type === OpCode.closeSession;
    if (left[isSession ? 'sessions' : 'writes']-- > 0) summaries.push(summarize(proposal));
  }
  return summaries.reverse();
}

function summarize({ zxid, bytes }: CommittedProposal): TxnSummary {
  const { txn } = decodeTxn(bytes);
  const write = txn.type === OpCode.multi ? findFirstWrite(txn.txns) : undefined;
  return write === undefined
    ? { zxid, txnType: txn.type, path: findPath(txn) }
    : { zxid, txnType: txn.type, path: findPath(decodeSubTxn(write)), writeType: write.type };
}

/** A failed multi still contains the operations before the error, but writes nothing. */
const findFirstWrite = (txns: readonly SubTxn[]): SubTxn | undefined =>
  txns.find(({ type }) => type === OpCode.error) ?? txns.find(({ type }) => type !== OpCode.check);

/** The end of a session has the path of the first ephemeral znode that it deletes. */
function findPath(txn: Txn): string | null {
  const deleted = txn.type === OpCode.closeSession ? txn.paths2Delete?.[0] : undefined;
  const path = 'path' in txn ? txn.path : deleted;
  return path !== undefined && path.length <= MAX_PATH_LENGTH ? path : null;
}
