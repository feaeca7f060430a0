/** The cluster just before an event, as the diagram shows it. Rows take the leader and the quorum from here. Pure. */

import type { Entry } from '../timeline/causalOrder.ts';
import { findIndexAtTime } from '../timeline/rows.ts';
import { findJoinMs } from '../timeline/joinTime.ts';
import type { Timeline } from '../timeline/timeline.ts';
import { witnessOf } from '../../recording/past/witness.ts';
import { buildSnapshot, type ClusterSnapshot } from './clusterSnapshot.ts';
import { sceneOf } from './servers.ts';

/**
 * A departure also empties the server's seat and ends its fault. A tab may record those side effects this long before
 * the departure.
 */
const SIDE_EFFECTS_MS = 50;

/** Caches the snapshots, because the rows are regrouped for each new event and a snapshot reads hundreds of events. */
const snapshots = new WeakMap<Entry, { eventCount: number; snapshot: ClusterSnapshot }>();

export function snapshotBefore(timeline: Timeline, entry: Entry): ClusterSnapshot {
  const { explained } = timeline;
  const fromMs = entry.atMs - SIDE_EFFECTS_MS;
  const previous = explained
    .slice(findIndexAtTime(explained, fromMs), findIndexAtTime(explained, entry.atMs))
    .findLast(({ why }) => why?.weight !== 'detail');
  const atMs = previous?.atMs ?? fromMs;
  const eventCount = timeline.countAt(atMs);
  const known = snapshots.get(entry);
  const isEvicted = atMs < timeline.thinnedUntilMs && eventCount < (known?.eventCount ?? 0);
  if (known !== undefined && (eventCount === known.eventCount || isEvicted)) return known.snapshot;
  const snapshot = buildSnapshot(timeline, {
    scene: sceneOf(timeline),
    atMs,
    self: witnessOf(entry.record, timeline.self),
    isBeforeJoining: atMs < (findJoinMs(timeline) ?? -Infinity),
  });
  snapshots.set(entry, { eventCount, snapshot });
  return snapshot;
}
