/** Lays out the servers' transaction logs as a grid: chooses the columns that fit and fills in the cells. Pure. */

import { type Zxid, zxid as toZxid } from '../../core/wire/ids.ts';
import {
  countTxns,
  findPrevious,
  findRun,
  lastZxid,
  NO_ZXID,
  type Runs,
  sliceRuns,
} from './logRuns.ts';
import { type ServerLog, showsCommit } from './txnLogs.ts';

/**
 * `sessions`: transactions that open or close one. `extraSessions`: those of them by which alone some logs differ.
 * `unlabelled`: old ones whose content is not known.
 */
export type GroupKind = 'sessions' | 'extraSessions' | 'unlabelled';

/** One transaction, several of little interest, or a collapsed stretch of those between two shown columns. */
export type LogColumn =
  | { readonly kind: 'txn'; readonly zxid: Zxid }
  | { readonly kind: GroupKind; readonly first: Zxid; readonly last: Zxid }
  | { readonly kind: 'collapsed'; readonly after: Zxid; readonly before: Zxid };

/**
 * `logged`: on disk, but not committed. `earlier`: on disk, and this page cannot tell whether it was committed.
 * `unknown`: outside of what is known about this server's log.
 */
export type CellState = 'committed' | 'logged' | 'earlier' | 'snapshot' | 'removed' | 'unknown';

export interface LogCell {
  readonly state: CellState;
  /** The number of transactions in the cell. */
  readonly count: number;
  /** See `Run`. */
  readonly writtenMs: number;
}

export interface ColumnOptions {
  readonly availableWidth: number;
  readonly widthOf: (column: LogColumn) => number;
  /** Transactions to show even if they are old. */
  readonly pinned?: readonly Zxid[];
  /** Null for a transaction that needs a column of its own. */
  readonly kindOf?: (zxid: Zxid) => GroupKind | null;
  /** Such a transaction may need a column of its own, but it must not crowd out the last writes. */
  readonly isSession?: (zxid: Zxid) => boolean;
  /** Gives each session transaction a column of its own. The last writes still come first. */
  readonly showsSessions?: boolean;
}

/** Any number of transactions fit into one column, so the width alone does not limit the work. */
const MAX_SHOWN_COUNT = 40;
/** This many of the newest writes come before session transactions, if they are among the last `MAX_SEARCH_COUNT`. */
const PREFERRED_WRITE_COUNT = 3;
const MAX_SEARCH_COUNT = 300;

/**
 * Chooses the columns, oldest first. The newest transaction is always shown. Next come the pinned ones, the end of each
 * log and of what it has just lost, the last few writes, older losses, the last sessions that mattered, and then as many
 * of the newest as fit. Everything between them is collapsed.
 */
export function chooseColumns(
  logs: readonly ServerLog[],
  {
    availableWidth,
    widthOf,
    pinned = [],
    kindOf = () => null,
    isSession = () => false,
    showsSessions = false,
  }: ColumnOptions,
): readonly LogColumn[] {
  const all = logs.flatMap(({ runs, removed }) => [...runs, ...removed]);
  const [newest, ...ends] = logs
    .flatMap(({ runs, removed }) => [lastZxid(runs), lastZxid(removed)])
    .filter((end) => end !== NO_ZXID)
    .sort(descending);
  if (newest === undefined) return [];
  let shown = [newest];

  const groups = new Map<Zxid, Group | null>();
  /** Transactions share a column only if that hides no difference between the servers. */
  function groupOf(zxid: Zxid): Group | null {
    if (!groups.has(zxid)) {
      const stateIn = (log: ServerLog) => findCell(log, { kind: 'txn', zxid }, logs)?.state;
      const kind = pinned.includes(zxid) ? null : kindOf(zxid);
      const isAlone = kind === null || (kind === 'sessions' && showsSessions);
      groups.set(zxid, isAlone ? null : { kind, states: logs.map(stateIn).join() });
    }
    return groups.get(zxid) ?? null;
  }
  const hasStart =
    logs.some(({ isComplete, runs }) => isComplete && runs.length > 0) ||
    logs.every(({ isComplete }) => isComplete);
  function columnsOf(zxids: readonly Zxid[]): readonly LogColumn[] {
    const columns = mergeGroups(toColumns(zxids, all), groupOf);
    const [first] = columns;
    if (hasStart || first === undefined || first.kind === 'collapsed') return columns;
    // Without this column, the logs would seem to start where this page's knowledge does.
    return [{ kind: 'collapsed', after: NO_ZXID, before: rangeOf(first)[0] }, ...columns];
  }

  function tryToShow(zxid: Zxid): boolean {
    if (shown.includes(zxid)) return true;
    const more = [...shown, zxid];
    const width = columnsOf(more).reduce((sum, column) => sum + widthOf(column), 0);
    if (width <= availableWidth) shown = more;
    return shown === more;
  }

  for (const zxid of pinned) if (findRun(all, zxid) !== undefined) tryToShow(zxid);
  const hasColumn = (zxid: Zxid): boolean => kindOf(zxid) === null;
  const writes = findLast(all, newest, (one) => hasColumn(one) && !isSession(one));
  // One later write can be part of the rollback, as the cause of its SNAP.
  const isOldLoss = (end: Zxid): boolean =>
    end < (writes[1] ?? NO_ZXID) && !logs.some(({ runs }) => lastZxid(runs) === end);
  for (const zxid of [...ends.filter((end) => !isOldLoss(end)), ...writes, ...ends])
    tryToShow(zxid);
  for (const zxid of findLast(all, newest, hasColumn)) tryToShow(zxid);
  let next = findPrevious(all, newest);
  while (next !== null && shown.length < MAX_SHOWN_COUNT && tryToShow(next))
    next = findPrevious(all, next);
  return columnsOf(shown);
}

function findLast(all: Runs, newest: Zxid, isWanted: (zxid: Zxid) => boolean): readonly Zxid[] {
  const writes: Zxid[] = [];
  let zxid: Zxid | null = newest;
  for (let count = 0; zxid !== null && count < MAX_SEARCH_COUNT; count++) {
    if (isWanted(zxid)) writes.push(zxid);
    if (writes.length === PREFERRED_WRITE_COUNT) break;
    zxid = findPrevious(all, zxid);
  }
  return writes;
}

const descending = (one: Zxid, other: Zxid): number => Number(other - one);

/** A single transaction is never collapsed, since that would save no space. */
function toColumns(zxids: readonly Zxid[], all: Runs): readonly LogColumn[] {
  const ascending = zxids.toSorted(descending).reverse();
  return ascending.flatMap((zxid, index): readonly LogColumn[] => {
    const column = { kind: 'txn', zxid } as const;
    const after = ascending[index - 1] ?? NO_ZXID;
    const previous = findPrevious(all, zxid) ?? NO_ZXID;
    if (previous === after) return [column];
    return (findPrevious(all, previous) ?? NO_ZXID) === after
      ? [{ kind: 'txn', zxid: previous }, column]
      : [{ kind: 'collapsed', after, before: zxid }, column];
  });
}

interface Group {
  readonly kind: GroupKind;
  /** The transaction's state in each log. */
  readonly states: string;
}

/** Merges consecutive zxids of the same group. Unlabelled ones merge across epochs, which have nothing else to show. */
function mergeGroups(
  columns: readonly LogColumn[],
  groupOf: (zxid: Zxid) => Group | null,
): readonly LogColumn[] {
  const merged: LogColumn[] = [];
  for (const column of columns) {
    const previous = merged.at(-1);
    if (column.kind === 'txn' && previous !== undefined && previous.kind !== 'collapsed') {
      const [first, last] = rangeOf(previous);
      const [group, before] = [groupOf(column.zxid), groupOf(last)];
      const isSame = group?.kind === before?.kind && group?.states === before?.states;
      if (group !== null && isSame && (column.zxid === last + 1n || group.kind === 'unlabelled')) {
        merged[merged.length - 1] = { kind: group.kind, first, last: column.zxid };
        continue;
      }
    }
    merged.push(column);
  }
  return merged;
}

/** The first and last zxid that a column covers. */
export function rangeOf(column: LogColumn): readonly [Zxid, Zxid] {
  if (column.kind === 'txn') return [column.zxid, column.zxid];
  if (column.kind !== 'collapsed') return [column.first, column.last];
  return [toZxid(column.after + 1n), toZxid(column.before - 1n)];
}

/** The cell of `log` in that column, or null if the server has nothing there. `logs` are those of all servers. */
export function findCell(
  log: ServerLog,
  column: LogColumn,
  logs: readonly ServerLog[],
): LogCell | null {
  const [from, to] = rangeOf(column);
  const present = sliceRuns(log.runs, from, to);
  if (present.length === 0 && !log.isComplete && to < (log.runs[0]?.first ?? log.hasUpTo)) {
    // A log of a later epoch has everything that was committed before.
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

/** Whether another server has a transaction in that range which `log` is known neither to have nor to lack. */
const mayHave = (log: ServerLog, from: Zxid, to: Zxid, logs: readonly ServerLog[]): boolean =>
  log.lacksAfter !== log.hasUpTo &&
  logs.some(
    ({ runs }) => sliceRuns(sliceRuns(runs, from, to), log.hasUpTo + 1n, log.lacksAfter).length > 0,
  );

/**
 * A serving server learns of a commit by a message, so its cell fills only then. A server that is down or electing
 * does not keep track, so what the other servers know counts.
 */
function isCommitted(log: ServerLog, zxid: Zxid, logs: readonly ServerLog[]): boolean {
  return (log.isServing ? [log] : logs).some((each) => showsCommit(each, zxid));
}
