/**
 * Hides a room's earlier events from the Events tab while this tab is still copying them from
 * another tab. Until that ends, it has only fragments, which can mislead. Pure.
 */

import type { ProbeRecord } from '../../../core/ports/probe.ts';
import type { Timeline } from '../../../events/model/index.ts';
import type { EventGroup } from '../../../events/narration/index.ts';

/** `loadingUntilMs` is null if no past is loading. */
export const isOfLoadingPast = (
  record: ProbeRecord,
  { clocks }: Timeline,
  loadingUntilMs: number | null,
): boolean => loadingUntilMs !== null && record.timeMs + clocks.offsetMsOf(record) < loadingUntilMs;

/**
 * Whether an election is known only from a server that caught up with its leader, which may have
 * been long after the election.
 */
const isUndated = ({ kind, record }: EventGroup): boolean =>
  kind === 'election' && record.event.type === 'upToDate';

export function withoutLoadingPast(
  groups: readonly EventGroup[],
  timeline: Timeline,
  loadingUntilMs: number | null,
): readonly EventGroup[] {
  if (loadingUntilMs === null) return groups;
  return groups.filter(
    (group) => !isUndated(group) && !isOfLoadingPast(group.record, timeline, loadingUntilMs),
  );
}
