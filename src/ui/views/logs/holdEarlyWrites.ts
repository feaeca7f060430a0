/**
 * Hides the writes that a follower has reported before its leader, by cutting each row off at the
 * zxid that `trackEarlyWrites` has chosen. Pure.
 */

import type { Zxid } from '../../../core/wire/ids.ts';
import { lastZxid, sliceRuns } from '../../../events/model/index.ts';
import type { LogRow } from './logRows.ts';

export function holdEarlyWrites(
  rows: readonly LogRow[],
  shownUpTo: Zxid | null,
): readonly LogRow[] {
  return rows.map((row) => {
    const { log } = row;
    if (shownUpTo === null || log === null || log.hasUpTo <= shownUpTo) return row;
    const runs = sliceRuns(log.runs, 0n, shownUpTo);
    const hasUpTo = lastZxid(runs);
    const lacksAfter = log.lacksAfter === log.hasUpTo ? hasUpTo : log.lacksAfter;
    const committed = log.committed < hasUpTo ? log.committed : hasUpTo;
    return { ...row, log: { ...log, runs, hasUpTo, lacksAfter, committed } };
  });
}
