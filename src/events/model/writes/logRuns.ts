/**
 * A transaction log as runs of consecutive zxids. Within an epoch the counter has no gaps, so a few runs describe a log
 * of any length. Pure.
 */

import { counterOf, epochOf, makeZxid, type Zxid, zxid } from '../../../core/wire/ids.ts';

/** The zxids from `first` to `last` inclusive, all of one epoch. */
export interface Run {
  readonly first: Zxid;
  readonly last: Zxid;
  /** When the run last grew. This time distinguishes two transactions if a faulty ensemble has used a zxid twice. */
  readonly writtenMs: number;
}

/** Ascending and without overlap. */
export type Runs = readonly Run[];

export const NO_ZXID = zxid(0n);

export const maxZxid = (one: Zxid, other: Zxid): Zxid => (one > other ? one : other);

export const lastZxid = (runs: Runs): Zxid => runs.at(-1)?.last ?? NO_ZXID;

export const firstOfEpoch = (of: Zxid): Zxid => makeZxid(epochOf(of), 1n);

/** False for 0, -1 and the start of an epoch, which servers report in place of a transaction. */
export const isTxnZxid = (value: Zxid): boolean => value > 0n && counterOf(value) > 0n;

export const findRun = (runs: Runs, value: Zxid): Run | undefined =>
  runs.findLast(({ first, last }) => first <= value && value <= last);

/** The part of `runs` from `from` to `to` inclusive. Null means no upper limit. */
export const sliceRuns = (runs: Runs, from: bigint, to: bigint | null = null): Runs =>
  runs
    .map((run) => ({
      ...run,
      first: run.first < from ? zxid(from) : run.first,
      last: to !== null && run.last > to ? zxid(to) : run.last,
    }))
    .filter(({ first, last }) => first <= last);

export const countTxns = (runs: Runs): number =>
  runs.reduce((count, { first, last }) => count + Number(last - first) + 1, 0);

/** The part of `runs` that is not in `others`. */
export const subtractRuns = (runs: Runs, others: Runs): Runs =>
  others.reduce<Runs>(
    (rest, { first, last }) => [...sliceRuns(rest, 0n, first - 1n), ...sliceRuns(rest, last + 1n)],
    runs,
  );

/** The highest zxid below `before` in any of the runs, which need not be sorted. Null if there is none. */
export function findPrevious(runs: Runs, before: Zxid): Zxid | null {
  let found = NO_ZXID;
  for (const { first, last } of runs) {
    const candidate = last < before ? last : zxid(before - 1n);
    if (candidate >= first && candidate > found) found = candidate;
  }
  return found === NO_ZXID ? null : found;
}
