/** Merges the pauses from GC logs into the log entries of the servers they belong to. Pure. */

import { type CollectorPause, JVM_STARTUP_MS } from './collectorLog.ts';
import type { ServerLane, FactWithFile } from './lanes.ts';
import type { OwnedSupportFile } from './supportFiles.ts';
import { MINUTE_MS } from './timestamps.ts';

/**
 * Adds each server's GC pauses to its lane. `zoneMinutes` is the UTC offset to assume for logs
 * without one.
 */
export function withCollectorPauses(
  lanes: readonly ServerLane[],
  supportFiles: readonly OwnedSupportFile[],
  zoneMinutes: number,
): readonly ServerLane[] {
  return lanes.map((lane) => {
    const pauses = supportFiles.flatMap(({ file, owner, parsed }) => {
      if (parsed.kind !== 'collector' || owner.server !== lane.server) return [];
      return parsed.pauses.flatMap((pause): readonly FactWithFile[] => {
        const timeMs = timeOf(pause, lane, zoneMinutes);
        const event = { type: 'pauseSeen', tookMs: pause.tookMs, isCollector: true } as const;
        return timeMs === null
          ? []
          : [
              {
                timeMs,
                line: pause.line,
                text: pause.text,
                event,
                file,
                thread: '',
                warning: null,
                count: 1,
              },
            ];
      });
    });
    if (pauses.length === 0) return lane;
    const facts = [...lane.facts, ...pauses].sort((one, other) => one.timeMs - other.timeMs);
    return { ...lane, facts };
  });
}

/**
 * Returns the end of the pause on the clock of the server's log, or null if it is unknown. If that
 * log has no time zone, the pause is shifted by `zoneMinutes` like the log's entries.
 */
function timeOf(
  { stamp, uptimeMs }: CollectorPause,
  lane: ServerLane,
  zoneMinutes: number,
): number | null {
  if (stamp !== null) {
    const isZoned = lane.parts.some(({ source }) => source.isZoned);
    return stamp.localMs - (isZoned ? (stamp.zoneMinutes ?? 0) : zoneMinutes) * MINUTE_MS;
  }
  if (uptimeMs === null) return null;
  // The pause has only the JVM's uptime, so find the server start that it counts from. Each start
  // opens a new GC log. Use the latest start that puts the pause before the end of the server's
  // log.
  const lastMs = Math.max(...lane.parts.map(({ source }) => source.lastMs));
  const start = lane.facts.findLast(
    ({ event, timeMs }) => event.type === 'started' && timeMs - JVM_STARTUP_MS + uptimeMs <= lastMs,
  );
  return start === undefined ? null : start.timeMs - JVM_STARTUP_MS + uptimeMs;
}
