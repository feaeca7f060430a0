/** Chooses the columns of the transaction logs that fit into a given width. Pure. */

import { type Zxid, zxid as toZxid } from '../../../core/wire/ids.ts';
import { findCell, type GroupKind, hasTxn, type LogColumn, rangeOf } from './logGrid.ts';
import {
  findPrevious,
  findRun,
  firstOfEpoch,
  maxZxid,
  NO_ZXID,
  type Runs,
  sliceRuns,
  subtractRuns,
} from './logRuns.ts';
import { type ServerLog, showsCommit } from './txnLogs.ts';

/** A `write` needs a column of its own. A `hidden` transaction, such as most sessions, gets none. */
export type TxnKind = 'write' | 'hidden' | GroupKind;

export interface ColumnOptions {
  readonly availableWidth: number;
  readonly widthOf: (column: LogColumn) => number;
  /** Transactions to show even if they are old or hidden. */
  readonly pinned?: readonly Zxid[];
  readonly kindOf?: (zxid: Zxid) => TxnKind;
  /**
   * Whether the transaction opens or closes a session. A closed session can be shown as a write,
   * but clients' writes have priority for the columns.
   */
  readonly isSession?: (zxid: Zxid) => boolean;
  /** Gives each hidden transaction a column of its own. The latest writes still have priority. */
  readonly showsHidden?: boolean;
}

/**
 * Maximum number of transactions to show. One column can hold any number of them, so the width alone does not limit the
 * work.
 */
const MAX_SHOWN_COUNT = 40;
/**
 * This many of the newest writes have priority over other transactions, if they are among the last `MAX_SEARCH_COUNT`.
 */
const PREFERRED_WRITE_COUNT = 3;
const MAX_SEARCH_COUNT = 300;

type TxnTest = (zxid: Zxid) => boolean;

/**
 * Returns the columns, oldest first. The available width is filled in this order: pinned
 * transactions, the latest write, one write for each difference between the logs, and then the
 * newest transactions. The first of these is shown even if it does not fit. Writes between two
 * shown columns are collapsed into one column.
 */
export function chooseColumns(
  logs: readonly ServerLog[],
  options: ColumnOptions,
): readonly LogColumn[] {
  const { availableWidth, widthOf, pinned = [], isSession = () => false } = options;
  const txns = new VisibleTxns(logs, options);
  let shown: readonly Zxid[] = [];
  function tryToShow(zxid: Zxid): boolean {
    if (shown.includes(zxid)) return true;
    const more = [...shown, zxid];
    const width = txns.toColumns(more).reduce((sum, column) => sum + widthOf(column), 0);
    if (width <= availableWidth || shown.length === 0) shown = more;
    return shown === more;
  }

  const isWrite: TxnTest = (zxid) => txns.kindOf(zxid) === 'write';
  const isClientWrite: TxnTest = (zxid) => isWrite(zxid) && !isSession(zxid);
  // A cut-off leader logs the expiry of its sessions after the user's write. Such an uncommitted expiry must not count
  // as the latest write.
  const isNews: TxnTest = (zxid) =>
    isWrite(zxid) && (!isSession(zxid) || logs.some((log) => showsCommit(log, zxid)));
  const newest = [...findLast(txns.all, isNews, 1), ...findLast(txns.all, isClientWrite)];
  const [latest, ...recent] = withRollbacks([...new Set(newest)], logs, isClientWrite);
  const preferred = [
    ...pinned.filter((zxid) => findRun(txns.all, zxid) !== undefined),
    ...(latest === undefined ? [] : [latest]),
    ...findDifferences(logs, [isClientWrite, (zxid) => txns.kindOf(zxid) !== 'hidden']),
    ...recent,
    ...findLast(txns.all, isWrite),
  ];
  for (const zxid of preferred) tryToShow(zxid);
  let next = txns.findBefore(txns.end);
  while (next !== null && txns.has(next) && shown.length < MAX_SHOWN_COUNT && tryToShow(next))
    next = txns.findBefore(next);
  return txns.toColumns(shown);
}

/** The last `count` transactions that pass the test, newest first. `runs` need not be sorted. */
export function findLast(
  runs: Runs,
  isWanted: TxnTest,
  count = PREFERRED_WRITE_COUNT,
): readonly Zxid[] {
  const found: Zxid[] = [];
  let zxid = findPrevious(runs, findEnd(runs));
  for (let step = 0; zxid !== null && step < MAX_SEARCH_COUNT && found.length < count; step++) {
    if (isWanted(zxid)) found.push(zxid);
    zxid = findPrevious(runs, zxid);
  }
  return found;
}

/** The zxid after the newest one. */
const findEnd = (runs: Runs): Zxid =>
  toZxid(runs.map(({ last }) => last).reduce(maxZxid, NO_ZXID) + 1n);

const descending = (one: Zxid, other: Zxid): number => Number(other - one);

/** Merges the rolled-back writes into the newest `writes`. A rolled-back write is ranked by when it was rolled back. */
function withRollbacks(
  writes: readonly Zxid[],
  logs: readonly ServerLog[],
  isWrite: TxnTest,
): readonly Zxid[] {
  // A write counts as rolled back only if no log has it as committed. A wiped disk also loses
  // writes, but those remain in the other logs.
  const isGone: TxnTest = (zxid) => !logs.some((log) => showsCommit(log, zxid));
  const losses = logs.flatMap(({ removed, removedAfter = NO_ZXID }) =>
    findLast(removed, isWrite, 1)
      .filter(isGone)
      .map((zxid) => ({ zxid, rank: maxZxid(zxid, removedAfter) })),
  );
  const oldest = writes[PREFERRED_WRITE_COUNT - 1] ?? NO_ZXID;
  return [...losses, ...writes.map((zxid) => ({ zxid, rank: zxid }))]
    .filter(({ rank }) => rank >= oldest)
    .sort((one, other) => descending(one.rank, other.rank))
    .map(({ zxid }) => zxid);
}

/**
 * Picks the transactions that show how the logs differ. For example, if only servers 1 and 2 have
 * some transactions, one of those is picked. It is the newest that passes `tests[0]`; if none does,
 * `tests[1]` is tried, and so on.
 */
function findDifferences(logs: readonly ServerLog[], tests: readonly TxnTest[]): readonly Zxid[] {
  const all = logs.flatMap(({ runs }) => runs);
  const listHolders = (zxid: Zxid): string => logs.map((log) => hasTxn(log, zxid)).join();
  const ends = all
    .map(({ last }) => last)
    .filter((end) => !logs.every((log) => hasTxn(log, end)))
    .sort(descending);
  return [...new Set(ends.map(listHolders))].flatMap((holders) => {
    const end = ends.find((each) => listHolders(each) === holders) ?? NO_ZXID;
    const others = logs.filter((log) => !hasTxn(log, end)).flatMap(({ runs }) => runs);
    const holder = logs.find(({ runs }) => findRun(runs, end) !== undefined);
    const own = subtractRuns(sliceRuns(holder?.runs ?? [], 0n, end), others);
    for (const test of tests) {
      const found = findLast(own, test, 1);
      if (found.length > 0) return found;
    }
    return [];
  });
}

/** The transactions that a column may show, in any of the logs. */
class VisibleTxns {
  readonly all: Runs;
  readonly end: Zxid;
  readonly #logs: readonly ServerLog[];
  readonly #options: ColumnOptions;
  // These results are cached, because one render tries dozens of layouts.
  readonly #kinds = new Map<Zxid, TxnKind>();
  readonly #previous = new Map<Zxid, Zxid | null>();
  readonly #states = new Map<Zxid, string>();

  constructor(logs: readonly ServerLog[], options: ColumnOptions) {
    this.#logs = logs;
    this.#options = options;
    this.all = logs.flatMap(({ runs, removed }) => [...runs, ...removed]);
    this.end = findEnd(this.all);
  }

  kindOf(zxid: Zxid): TxnKind {
    const kind = this.#kinds.get(zxid) ?? this.#options.kindOf?.(zxid) ?? 'write';
    this.#kinds.set(zxid, kind);
    return kind;
  }

  has(zxid: Zxid): boolean {
    const { showsHidden = false, pinned = [] } = this.#options;
    return showsHidden || this.kindOf(zxid) !== 'hidden' || pinned.includes(zxid);
  }

  /**
   * Returns the previous visible transaction. After `MAX_SEARCH_COUNT` hidden transactions, gives up and returns the
   * one it reached.
   */
  findBefore(before: Zxid): Zxid | null {
    const known = this.#previous.get(before);
    if (known !== undefined) return known;
    let zxid = findPrevious(this.all, before);
    for (let step = 0; zxid !== null && !this.has(zxid) && step < MAX_SEARCH_COUNT; step++)
      zxid = findPrevious(this.all, zxid);
    this.#previous.set(before, zxid);
    return zxid;
  }

  toColumns(shown: readonly Zxid[]): readonly LogColumn[] {
    const ascending = shown.toSorted(descending).reverse();
    const columns = this.#mergeGroups([
      ...ascending.flatMap((zxid, index): readonly LogColumn[] => [
        ...this.#collapse(ascending[index - 1] ?? NO_ZXID, zxid),
        { kind: 'txn', zxid },
      ]),
      ...this.#collapse(ascending.at(-1) ?? NO_ZXID, this.end),
    ]);
    const [first] = columns;
    const hasStart =
      this.#logs.some(({ isComplete, runs }) => isComplete && runs.length > 0) ||
      this.#logs.every(({ isComplete }) => isComplete);
    if (hasStart || first === undefined || first.kind === 'collapsed') return columns;
    // Add a collapsed column for the unknown start. Otherwise the logs would seem to start at the first transaction
    // that this page knows.
    const before =
      this.all
        .map((run) => run.first)
        .sort(descending)
        .at(-1) ?? NO_ZXID;
    return [{ kind: 'collapsed', after: NO_ZXID, before }, ...columns];
  }

  /**
   * Returns the column for the transactions between two shown columns. Returns none if they are all hidden, because an
   * ellipsis implies that there are writes.
   */
  #collapse(after: Zxid, before: Zxid): readonly LogColumn[] {
    const last = this.findBefore(before) ?? NO_ZXID;
    if (last <= after) return [];
    // If all the collapsed writes are in one epoch, the column belongs under that epoch's bracket.
    const epochStart = toZxid(firstOfEpoch(last) - 1n);
    const isOfOneEpoch = after !== NO_ZXID && (this.findBefore(epochStart) ?? NO_ZXID) <= after;
    const from = isOfOneEpoch ? maxZxid(after, epochStart) : after;
    const collapsed = { kind: 'collapsed', after: from, before: toZxid(last + 1n) } as const;
    if (!this.has(last) || (this.findBefore(last) ?? NO_ZXID) > after) return [collapsed];
    // The range holds a single transaction. Collapse it only if that saves more than half of its
    // width.
    const single = { kind: 'txn', zxid: last } as const;
    const { widthOf } = this.#options;
    return [2 * widthOf(collapsed) < widthOf(single) ? collapsed : single];
  }

  /**
   * Merges consecutive zxids of the same group. Unlabelled transactions also merge across epochs, since such epochs
   * have nothing else to show.
   */
  #mergeGroups(columns: readonly LogColumn[]): readonly LogColumn[] {
    const merged: LogColumn[] = [];
    for (const column of columns) {
      const previous = merged.at(-1);
      const kind = column.kind === 'txn' ? this.#groupOf(column.zxid) : null;
      if (column.kind === 'txn' && kind !== null && previous && previous.kind !== 'collapsed') {
        const [first, last] = rangeOf(previous);
        // Transactions share a column only if that hides no difference between the servers.
        const isSame =
          this.#groupOf(last) === kind && this.#statesOf(last) === this.#statesOf(column.zxid);
        if (isSame && (column.zxid === last + 1n || kind === 'unlabelled')) {
          merged[merged.length - 1] = { kind, first, last: column.zxid };
          continue;
        }
      }
      merged.push(column);
    }
    return merged;
  }

  #groupOf(zxid: Zxid): GroupKind | null {
    const kind = this.kindOf(zxid);
    const isAlone = kind === 'write' || kind === 'hidden' || this.#options.pinned?.includes(zxid);
    return isAlone ? null : kind;
  }

  #statesOf(zxid: Zxid): string {
    const logs = this.#logs;
    const states =
      this.#states.get(zxid) ??
      logs.map((log) => findCell(log, { kind: 'txn', zxid }, logs)?.state).join();
    this.#states.set(zxid, states);
    return states;
  }
}
