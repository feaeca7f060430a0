/** The grid of the servers' transaction logs: its columns, and the state of a transaction on each disk. Pure. */

import { type Zxid, zxid as toZxid } from '../../../core/wire/ids.ts';
import { countTxns, findRun, sliceRuns } from './logRuns.ts';
import { type ServerLog, showsCommit } from './txnLogs.ts';

/**
 * `extraSessions`: session transactions that are the only difference between some logs. `unlabelled`: old transactions
 * whose content is unknown.
 */
export type GroupKind = 'extraSessions' | 'unlabelled';

/** A column shows one transaction, a group of minor transactions, or a collapsed range between two shown columns. */
export type LogColumn =
  | { readonly kind: 'txn'; readonly zxid: Zxid }
  | { readonly kind: GroupKind; readonly first: Zxid; readonly last: Zxid }
  | { readonly kind: 'collapsed'; readonly after: Zxid; readonly before: Zxid };

/**
 * The state of a transaction on one server's disk. For the outcome of the write as a whole, see `findFate`.
 *
 * - `logged`: on disk, and this server knows of no commit.
 * - `earlier`: on disk, and this page cannot tell whether it was committed.
 * - `unknown`: outside the known part of this server's log.
 */
export type CellState = 'committed' | 'logged' | 'earlier' | 'snapshot' | 'removed' | 'unknown';

export interface LogCell {
  readonly state: CellState;
  /** The number of transactions in the cell. */
  readonly count: number;
  /** See `Run`. */
  readonly writtenMs: number;
}

/** The first and last zxid that a column covers. */
export function rangeOf(column: LogColumn): readonly [Zxid, Zxid] {
  if (column.kind === 'txn') return [column.zxid, column.zxid];
  if (column.kind !== 'collapsed') return [column.first, column.last];
  return [toZxid(column.after + 1n), toZxid(column.before - 1n)];
}

/**
 * Whether the log has the transaction. A zxid in the unknown start of a log counts as present, since no difference is
 * known.
 */
export const hasTxn = ({ runs, isComplete, hasUpTo }: ServerLog, zxid: Zxid): boolean =>
  findRun(runs, zxid) !== undefined || (!isComplete && zxid < (runs[0]?.first ?? hasUpTo));

/** The cell of `log` in that column, or null if the server has nothing there. `logs` are those of all servers. */
export function findCell(
  log: ServerLog,
  column: LogColumn,
  logs: readonly ServerLog[],
): LogCell | null {
  const [from, to] = rangeOf(column);
  const present = sliceRuns(log.runs, from, to);
  if (present.length === 0 && !log.isComplete && to < (log.runs[0]?.first ?? log.hasUpTo)) {
    // The zxid is in the unknown start of this log. A log that reaches a later epoch contains everything committed
    // before that epoch, so use another server's log as evidence.
    const witness = logs.find(
      ({ runs, committed }) => to <= committed && findRun(runs, to) !== undefined,
    );
    const count = countTxns(sliceRuns(witness?.runs ?? [], from, to));
    return { state: witness === undefined ? 'unknown' : 'committed', count, writtenMs: Infinity };
  }
  const runs = present.length > 0 ? present : sliceRuns(log.removed, from, to);
  const last = runs.at(-1);
  if (present.length === 0 && mayHave(log, from, to, logs))
    return { state: 'unknown', count: 0, writtenMs: Infinity };
  if (last === undefined) return null;
  const cell = { count: countTxns(runs), writtenMs: last.writtenMs };
  if (present.length === 0) return { ...cell, state: 'removed' };
  if (last.last <= log.snapshot) return { ...cell, state: 'snapshot' };
  if (isCommitted(log, last.last, logs)) return { ...cell, state: 'committed' };
  const isUnseen = ({ earlier, runs: own }: ServerLog): boolean =>
    last.last <= earlier && findRun(own, last.last) !== undefined;
  return { ...cell, state: !log.isServing && logs.some(isUnseen) ? 'earlier' : 'logged' };
}

/**
 * Whether it is unknown if `log` has a transaction that another server has between `from` and `to`.
 * That is so for zxids after `log.hasUpTo`, up to `log.lacksAfter`.
 */
const mayHave = (log: ServerLog, from: Zxid, to: Zxid, logs: readonly ServerLog[]): boolean =>
  log.lacksAfter !== log.hasUpTo &&
  logs.some(
    ({ runs }) => sliceRuns(sliceRuns(runs, from, to), log.hasUpTo + 1n, log.lacksAfter).length > 0,
  );

/**
 * Whether to show the transaction as committed in `log`. For a serving server, only its own
 * knowledge counts, because it must wait for the leader's COMMIT. A server that is down or electing
 * does not track commits, so the other servers' knowledge counts too.
 */
function isCommitted(log: ServerLog, zxid: Zxid, logs: readonly ServerLog[]): boolean {
  return (log.isServing ? [log] : logs).some((each) => showsCommit(each, zxid));
}
