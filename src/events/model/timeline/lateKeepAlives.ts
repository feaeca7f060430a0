/** Tells a busy tab from a lost one. A second without a keep-alive is reported as silence, but proves nothing. Pure. */

import type { Entry } from './causalOrder.ts';

/** The reports of a silent tab after which its peer link was not given up, or not yet. */
export function findLateKeepAlives(entries: readonly Entry[]): ReadonlySet<Entry> {
  const late = new Set<Entry>();
  /** The open report of each `viewer peer` pair. */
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
