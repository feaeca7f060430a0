/** Describes a transaction in a sentence, using only information from the log. */

import { pathText, serverList, sessionEndText } from '../../events/narration/index.ts';
import { errorName } from '../../core/wire/errorCodes.ts';
import { sidOfSession } from '../../core/wire/ids.ts';
import { decodeUtf8 } from '../../core/wire/utf8.ts';
import { OpCode, Xid } from '../../core/wire/opCodes.ts';
import { findTxnError, type SubTxn, type TxnLogEntry } from '../../core/wire/txns.ts';
import { unlessTruncated } from '../../events/recording/index.ts';
import { formatCount } from '../../core/base/formatCount.ts';
import { changeKind, changeText } from './nodeChange.ts';
import type { NodeState } from './nodeReport.ts';

/** A summary of a transaction, for the history view. */
export interface TxnSummary {
  /** The number of transactions applied, including this one. */
  readonly moment: number;
  readonly zxid: string;
  /** The leader's wall clock, in milliseconds; null if the transaction is unreadable. */
  readonly time: number | null;
  readonly type: string;
  readonly sentence: string;
  readonly session: string;
  /** The server where the session was opened; null for the leader's own transactions. */
  readonly sid: number | null;
  readonly cxid: number;
  readonly file: string;
  readonly offset: number;
  readonly sizeBytes: number;
}

/** What a transaction did to one znode. */
export interface NodeStep {
  readonly path: string;
  readonly before: NodeState | null;
  readonly after: NodeState | null;
}

/** How many znodes are listed by name; the rest are counted. */
const MAX_LISTED_STEPS = 3;

/**
 * Describes a transaction. `steps` lists every znode it changed, and `entry` is null if it could
 * not be decoded.
 */
export function txnSentence(entry: TxnLogEntry | null, steps: readonly NodeStep[]): string {
  if (entry === null)
    return 'These bytes pass their checksum, but they are not a valid transaction.';
  const { header, txn } = entry;
  const who = whoText(header.clientId);
  const own = steps.filter(({ before, after }) => changeKind(before, after) !== 'children');
  switch (txn.type) {
    case OpCode.createSession:
      return `${openedText(header.clientId)} with a timeout of ${secondsText(txn.timeOut)}.`;
    case OpCode.closeSession:
      return `A session that was opened on server ${sidOfSession(header.clientId)} ${endedText(header.cxid)}${deletedEphemeralsText(own)}.`;
    case OpCode.error:
      return `${who} sent a request that the leader refused with ${errorName(txn.err)}. Nothing changed, and the log has only the error.`;
    case OpCode.check:
      return `${who} checked that ${pathText(txn.path)} has version ${txn.version - 1}. Nothing changed.`;
    case OpCode.deleteContainer:
      return `The leader removed ${pathText(txn.path)}: it was an empty container, or its TTL had expired.`;
    case OpCode.reconfig:
      return reconfigSentence(who, txn.data);
    case OpCode.multi:
      return `${who} ${multiText(txn.txns, own)}.`;
    default:
      return `${who} ${own.length === 0 ? 'changed nothing' : stepsText(own)}.`;
  }
}

/** The leader's own transactions belong to session 0. */
function whoText(session: bigint): string {
  return session === 0n
    ? 'The leader'
    : `A client that first connected to server ${sidOfSession(session)}`;
}

const openedText = (session: bigint): string =>
  `A session was opened on server ${sidOfSession(session)}`;

const endedText = (cxid: number): string => sessionEndText(cxid === Xid.SERVER);

const secondsText = (ms: number): string => formatCount(ms / 1_000, 'second');

function deletedEphemeralsText(own: readonly NodeStep[]): string {
  if (own.length === 0) return '';
  const named = own.slice(0, MAX_LISTED_STEPS).map(({ path }) => pathText(path));
  return `. Its ephemeral znodes were deleted: ${listed(named, own.length)}`;
}

/** The transaction has only the new configuration, and not what it changes. */
function reconfigSentence(who: string, config: Uint8Array | null): string {
  const members = decodeUtf8(config ?? new Uint8Array()).matchAll(/^server\.(\d+)=(.*)$/gm);
  const voters = [...members].flatMap(([, sid, address]) =>
    address?.includes(':observer') === true ? [] : Number(sid),
  );
  return voters.length === 0
    ? `${who} reconfigured the ensemble.`
    : `${who} reconfigured the ensemble, with ${serverList(voters)} voting.`;
}

function multiText(txns: readonly SubTxn[], own: readonly NodeStep[]): string {
  const operations = formatCount(txns.length, 'operation');
  const failedAt = txns.findIndex(({ type }) => type === OpCode.error);
  if (failedAt >= 0) {
    const code = unlessTruncated(() => findTxnError({ type: OpCode.multi, txns }));
    const error = code === null ? 'an unreadable error' : errorName(code);
    return `sent a multi with ${operations}; operation ${failedAt + 1} was refused with ${error}, so none was applied`;
  }
  if (own.length === 0) return `sent a multi with ${operations}, which changed nothing`;
  return `ran a multi with ${operations}: ${stepsText(own)}`;
}

function stepsText(own: readonly NodeStep[]): string {
  const named = own
    .slice(0, MAX_LISTED_STEPS)
    .map(({ path, before, after }) => changeText(path, before, after));
  return listed(named, own.length);
}

function listed(named: readonly string[], count: number): string {
  const rest = count - named.length;
  return rest === 0
    ? named.join('; ')
    : `${named.join('; ')}; and ${rest.toLocaleString('en')} more`;
}
