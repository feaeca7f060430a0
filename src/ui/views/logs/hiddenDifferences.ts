/**
 * Finds the hidden transactions that must be shown, because rows with different last zxids would
 * otherwise look the same. Pure.
 */

import type { Zxid } from '../../../core/wire/ids.ts';
import {
  findPrevious,
  hasTxn,
  lastZxid,
  maxZxid,
  NO_ZXID,
  type ServerLog,
} from '../../../events/model/index.ts';

/**
 * How many transactions to search. Older differences are still visible, as a collapsed column that
 * only some rows have.
 */
const MAX_SEARCH_COUNT = 300;

export interface ComparedLog {
  readonly log: ServerLog;
  readonly isInSync: boolean;
}

/**
 * Returns the hidden transactions that only some logs have. Leaves a transaction out if visible
 * ones already show the same difference. Servers that are in sync report at different times, so
 * they are compared only up to the zxid `due`.
 */
export function findHiddenDifferences(
  rows: readonly ComparedLog[],
  due: Zxid,
  isHidden: (zxid: Zxid) => boolean,
): ReadonlySet<Zxid> {
  const all = rows.flatMap(({ log }) => log.runs);
  const newest = rows.map(({ log }) => lastZxid(log.runs)).reduce(maxZxid, NO_ZXID);
  const oldestEnd = rows.reduce((end, { log }) => (log.hasUpTo < end ? log.hasUpTo : end), newest);
  const hidden = new Map<Zxid, readonly boolean[]>();
  const visible = new Map<string, readonly boolean[]>();
  let zxid = newest === NO_ZXID ? null : newest;
  for (let count = 0; zxid !== null && count < MAX_SEARCH_COUNT; count++) {
    const holders = listHolders(rows, zxid, due);
    if (holders.every(Boolean)) {
      // All logs have this transaction, so they also share all earlier ones, and the search can
      // stop.
      if (zxid <= oldestEnd) break;
    } else if (isHidden(zxid)) hidden.set(zxid, holders);
    else visible.set(holders.join(), holders);
    zxid = findPrevious(all, zxid);
  }
  const looks = rows.map((_, index) =>
    [...visible.values()].map((holders) => holders[index]).join(),
  );
  const distinguishes = (holders: readonly boolean[]): boolean =>
    looks.some((look, one) =>
      looks.some((other, at) => look === other && holders[one] !== holders[at]),
    );
  return new Set([...hidden].flatMap(([each, holders]) => (distinguishes(holders) ? [each] : [])));
}

/** For each row, whether it has the transaction or is about to report it. */
function listHolders(rows: readonly ComparedLog[], zxid: Zxid, due: Zxid): readonly boolean[] {
  const isSpreading = zxid > due && rows.some(({ log, isInSync }) => isInSync && hasTxn(log, zxid));
  return rows.map(({ log, isInSync }) => hasTxn(log, zxid) || (isInSync && isSpreading));
}
