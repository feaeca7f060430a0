/** Finds where a tab's knowledge of a room's history becomes complete. Pure. */

import { isRoomFault } from '../../recording/recordedFaults.ts';
import type { Timeline } from './timeline.ts';

/** Servers that start within this time of each other count as starting together. */
const MIN_HISTORY_MS = 1_000;

/**
 * When this tab's server started, if the room is older than that. Null otherwise. Of the time before, the tab has only
 * what the servers that are still running remember: no single writes, and nothing from tabs that have closed. A tab that
 * has inherited the room's past knows as much as if it had joined where that past starts.
 */
export function findJoinMs({ explained, self, isLab, inheritance }: Timeline): number | null {
  if (inheritance !== null) return inheritance.joinMs === -Infinity ? null : inheritance.joinMs;
  if (isLab || self === 0) return null;
  // Earlier faults are recorded under this tab's id too.
  const own = explained.find(
    ({ record }) => Number(record.sid) === self && !isRoomFault(record.event),
  );
  const firstMs = explained[0]?.atMs ?? Infinity;
  return own !== undefined && own.atMs - firstMs > MIN_HISTORY_MS ? own.atMs : null;
}
