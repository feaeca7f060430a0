/**
 * Finds the servers whose earlier events a tab lacks, because no older tab could pass the events
 * on. Pure.
 */

import type { EnsemblePicture, Timeline } from '../../../events/model/index.ts';

/**
 * Lists the servers that already had data at their first recorded start, and the servers with data
 * that this tab has never met.
 */
export function findUnrecordedServers(
  timeline: Timeline,
  { seats }: EnsemblePicture,
): readonly number[] {
  return [...seats].flatMap(([sid, { presence, disk }]) => {
    // Skip spectators. Their events are never listed, so none can be missing.
    if (timeline.seats.isSpectator(sid, -Infinity)) return [];
    const first = timeline.explained.find(
      ({ record }) => record.event.type === 'loaded' && Number(record.sid) === sid,
    )?.record.event;
    const hasRunBefore =
      first?.type === 'loaded'
        ? first.snapshot !== null
        : presence === 'absent' && (disk === 'here' || disk === 'elsewhere');
    return hasRunBefore ? sid : [];
  });
}
