/** Finds where a tab's knowledge of a room's history becomes complete. Pure. */

import type { Timeline } from '../../events/timeline/timeline.ts';

/** Servers that start within this time of each other count as starting together. */
const MIN_HISTORY_MS = 1_000;

/**
 * When this tab's server started, if the room is older than that. Null otherwise. Of the time before, the tab has only
 * what the servers that are still running remember: no single writes, and nothing from tabs that have closed.
 */
export function findJoinMs({ explained, self, isLab }: Timeline): number | null {
  if (isLab || self === 0) return null;
  const own = explained.find(({ record }) => Number(record.sid) === self);
  const firstMs = explained[0]?.atMs ?? Infinity;
  return own !== undefined && own.atMs - firstMs > MIN_HISTORY_MS ? own.atMs : null;
}
