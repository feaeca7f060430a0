/** The rows of the logs as they are drawn, without the contradictions that late reports would cause. Pure. */

import type { PageSnapshot } from '../../snapshot/roomSnapshot.ts';
import { holdEarlyWrites } from './holdEarlyWrites.ts';
import { chooseRows, commitLeaderFirst, holdCommits, type LogRow } from './logRows.ts';

export function chooseShownRows(
  { servers, txnLogs, leader, membership, room }: PageSnapshot,
  maxOtherRowCount?: number,
): readonly LogRow[] {
  const rows = commitLeaderFirst(chooseRows(servers, txnLogs.logs, maxOtherRowCount), leader);
  if (room === null) return rows;
  return holdCommits(holdEarlyWrites(rows, room.earlyWrites.shownUpTo), membership);
}
