/**
 * Distinguishes a busy tab from a lost tab. A tab is reported as silent after one second without a keep-alive, but the
 * keep-alive may only be late. Pure.
 */

import type { Entry } from './causalOrder.ts';

/** Returns the `silent` reports that were not followed by the peer link going down, at least so far. */
export function findLateKeepAlives(entries: readonly Entry[]): ReadonlySet<Entry> {
  const late = new Set<Entry>();
  /** The latest unresolved `silent` report of each `viewer peer` pair. */
  const reports = new Map<string, Entry>();
  for (const entry of entries) {
    const { sid, event } = entry.record;
    if (event.type !== 'presence' && event.type !== 'link') continue;
    const pair = `${sid} ${event.peer}`;
    const report = reports.get(pair);
    if (event.type === 'link') {
      if (report !== undefined && event.state === 'down') late.delete(report);
      if (event.state === 'up') reports.delete(pair);
    } else if (event.state === 'silent' && event.byHand === undefined && sid !== 0n) {
      late.add(entry);
      reports.set(pair, entry);
    } else reports.delete(pair);
  }
  return late;
}
