/** Finds where a tab's knowledge of a room's history becomes complete. Pure. */

import { isRoomFault } from '../../recording/recordedFaults.ts';
import type { Timeline } from './timeline.ts';

/**
 * The room counts as older than this tab's server only if it started at least this much earlier.
 */
const MIN_HISTORY_MS = 1_000;

/**
 * Returns when this tab's server started, or null if the room is no older than that server. For earlier times, the tab
 * knows only what the running servers remember: no individual writes, and nothing from tabs that have closed. A tab
 * that has inherited the room's past counts as having joined where that past starts.
 */
export function findJoinMs({ explained, self, isLab, inheritance }: Timeline): number | null {
  if (inheritance !== null) return inheritance.joinMs === -Infinity ? null : inheritance.joinMs;
  if (isLab || self === 0) return null;
  // Skip faults, because faults from before the tab joined are also recorded under this tab's id.
  const own = explained.find(
    ({ record }) => Number(record.sid) === self && !isRoomFault(record.event),
  );
  const firstMs = explained[0]?.atMs ?? Infinity;
  return own !== undefined && own.atMs - firstMs > MIN_HISTORY_MS ? own.atMs : null;
}
