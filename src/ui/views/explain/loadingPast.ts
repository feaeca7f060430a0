/** Leaves the past out of Events while it is loading. A tab has only fragments of it until then, which can mislead. Pure. */

import type { ProbeRecord } from '../../../core/ports/probe.ts';
import type { Timeline } from '../../../events/model/index.ts';
import type { EventGroup } from '../../../events/narration/index.ts';

/** `loadingUntilMs` is null if no past is loading. */
export const isOfLoadingPast = (
  record: ProbeRecord,
  { clocks }: Timeline,
  loadingUntilMs: number | null,
): boolean => loadingUntilMs !== null && record.timeMs + clocks.offsetMsOf(record) < loadingUntilMs;

/** Such an election is known only from a server that has caught up, which may have been long after it. */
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
