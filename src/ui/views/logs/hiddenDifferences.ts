/** Finds the hidden transactions without which rows with different last zxids would look the same. Pure. */

import type { Zxid } from '../../../core/wire/ids.ts';
import { findPrevious, findRun, lastZxid, maxZxid, NO_ZXID } from '../../../events/txns/logRuns.ts';
import type { ServerLog } from '../../../events/txns/txnLogs.ts';

/** Older differences lie in a collapsed column, which only some rows have. */
const MAX_SEARCH_COUNT = 300;

export interface ComparedLog {
  readonly log: ServerLog;
  readonly isInSync: boolean;
}

/**
 * Returns the hidden transactions that only some logs have, unless a visible one sets the same logs apart. Servers that
 * are in sync report at different times, so among them only transactions up to `due` count.
 */
export function findHiddenDifferences(
  rows: readonly ComparedLog[],
  due: Zxid,
  isHidden: (zxid: Zxid) => boolean,
): ReadonlySet<Zxid> {
  const all = rows.flatMap(({ log }) => log.runs);
  const newest = rows.map(({ log }) => lastZxid(log.runs)).reduce(maxZxid, NO_ZXID);
  const oldestEnd = rows.reduce((end, { log }) => (log.hasUpTo < end ? log.hasUpTo : end), newest);
  const hidden = new Map<Zxid, string>();
  const visible = new Set<string>();
  let zxid = newest === NO_ZXID ? null : newest;
  for (let count = 0; zxid !== null && count < MAX_SEARCH_COUNT; count++) {
    const holders = listHolders(rows, zxid, due);
    if (holders.every(Boolean)) {
      // Logs that share a transaction also share all earlier ones.
      if (zxid <= oldestEnd) break;
    } else if (isHidden(zxid)) hidden.set(zxid, holders.join());
    else visible.add(holders.join());
    zxid = findPrevious(all, zxid);
  }
  return new Set([...hidden].flatMap(([each, holders]) => (visible.has(holders) ? [] : [each])));
}

/** For each row, whether it has the transaction or is about to report it. */
function listHolders(rows: readonly ComparedLog[], zxid: Zxid, due: Zxid): readonly boolean[] {
  const has = ({ runs, isComplete, hasUpTo }: ServerLog): boolean =>
    findRun(runs, zxid) !== undefined || (!isComplete && zxid < (runs[0]?.first ?? hasUpTo));
  const isSpreading = zxid > due && rows.some(({ log, isInSync }) => isInSync && has(log));
  return rows.map(({ log, isInSync }) => has(log) || (isInSync && isSpreading));
}
