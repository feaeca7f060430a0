/** The rows for guests that came or left. Pure. */

import { counted } from '../words/sentence.ts';
import { type Explained, isExplained } from '../../model/timeline/select.ts';
import { findIndexAtTime } from '../../model/timeline/rows.ts';
import type { Timeline } from '../../model/timeline/timeline.ts';
import { witnessOf } from '../../recording/past/witness.ts';
import { type EventGroup, isMain, summarize, toLines } from './eventGroup.ts';

/** Builds the rows for viewers that came or left. All those between two consecutive rows of `others` share one row. */
export function groupViewers(
  { seats }: Timeline,
  untilMs: number,
  others: readonly EventGroup[],
): readonly EventGroup[] {
  const runs = new Map<
    number,
    (typeof seats.viewerChanges)[number] & { came: number; left: number }
  >();
  for (const each of seats.viewerChanges.filter(({ atMs }) => atMs <= untilMs)) {
    const key = findIndexAtTime(others, each.atMs);
    const run = runs.get(key) ?? { ...each, came: 0, left: 0 };
    runs.set(key, run);
    run[each.change > 0 ? 'came' : 'left'] += Math.abs(each.change);
  }
  return [...runs.values()].map(({ atMs, record, came, left }) => ({
    id: `viewers ${record.timeMs}`,
    kind: 'guests',
    subject: { kind: 'events' },
    text: guestsText(came, left),
    detail: '',
    deciding: null,
    sids: [],
    lines: [],
    atMs,
    record,
  }));
}

/** The same for the spectators of an older recording. */
export function groupGuests(
  { explained, seats, self }: Timeline,
  untilMs: number,
  others: readonly EventGroup[],
): readonly EventGroup[] {
  if (!seats.hasHadSpectators) return [];
  const present = new Set<number>();
  const runs = new Map<number, { first: Explained; entries: Explained[]; cameCount: number }>();
  for (const entry of explained) {
    const { atMs, record } = entry;
    const { event } = record;
    if (atMs > untilMs) break;
    if (!isExplained(entry) || (event.type !== 'learnerRegistered' && event.type !== 'presence'))
      continue;
    const isRegistration = event.type === 'learnerRegistered';
    const hasCome = isRegistration || event.state === 'here';
    if (!hasCome && !isMain(entry.why)) continue;
    const sid = Number(isRegistration ? event.learner : event.peer);
    if (
      sid === witnessOf(record, self) ||
      !seats.isSpectator(sid, atMs) ||
      (hasCome && present.has(sid))
    )
      continue;
    if (hasCome) present.add(sid);
    else present.delete(sid);
    // A guest that has already accepted an epoch arrived under an earlier leader, whose events this tab lacks. It is
    // not a new arrival.
    if (isRegistration && event.acceptedEpoch > 0n) continue;
    const key = findIndexAtTime(others, atMs);
    const run = runs.get(key) ?? { first: entry, entries: [], cameCount: 0 };
    runs.set(key, run);
    run.entries.push(entry);
    run.cameCount += Number(hasCome);
  }
  return [...runs.values()].map(({ first, entries, cameCount }) => ({
    ...summarize(first, entries),
    kind: 'guests',
    text: guestsText(cameCount, entries.length - cameCount),
    lines: toLines(entries),
  }));
}

function guestsText(cameCount: number, leftCount: number): string {
  if (cameCount === 0) return `${counted(leftCount, 'viewer')} left`;
  return leftCount === 0
    ? `${counted(cameCount, 'viewer')} came`
    : `${counted(cameCount, 'viewer')} came, and ${leftCount} left`;
}
