/** The rows of elections, joins, lost roles and unfinished searches for a leader. Pure. */

import { assignRoleEvents } from '../../model/elections/roleEvents.ts';
import type { Entry } from '../../model/timeline/causalOrder.ts';
import type { Explained } from '../../model/timeline/select.ts';
import { findIndexAtTime } from '../../model/timeline/rows.ts';
import {
  listElections,
  NOTICE_SPREAD_MS,
  type RecordedElection,
  startsLooking,
} from '../../model/elections/elections.ts';
import { readDeparture } from '../../model/timeline/departures.ts';
import type { Timeline } from '../../model/timeline/timeline.ts';
import { type EventGroup, headingOf, summarize } from './eventGroup.ts';

import { describeElection, describeJoin, describeSearch, isStart } from './roleTexts.ts';
import { wordExplanation } from '../sentences/explanationText.ts';
import { dateBeforeItsEffects } from '../../model/elections/electionTimes.ts';

export function groupRoleEvents(
  timeline: Timeline,
  notable: readonly Entry[],
): readonly EventGroup[] {
  const list = listElections(notable);
  const { elections } = list;
  const joins = new Map(list.joins.map((span) => [span.untilMs, span]));
  const { byEpoch, byJoinEnd, losses, searches } = assignRoleEvents(notable, list);

  const unfinished = elections.find(({ untilMs }) => untilMs === null);
  const looking = [...searches.values()].filter((entries) =>
    entries.some(({ record }) => startsLooking(record.event)),
  );
  const voting = looking.filter((entries) =>
    entries.some(({ atMs }) => atMs >= (unfinished?.fromMs ?? Infinity)),
  );
  // Outside a running election, list only servers that have just started. Any other LOOKING server already has a row
  // for losing its role, or is about to follow the winner.
  const starting = looking.filter((entries) => !voting.includes(entries) && entries.some(isStart));

  const healsMs = notable.flatMap(({ atMs, record: { event } }) =>
    event.type === 'deed' && ['heal', 'release'].includes(event.parsed?.verb ?? '') ? atMs : [],
  );
  return [
    ...losses.map((entry): EventGroup => ({
      ...summarize(entry),
      ...headingOf(wordExplanation(entry.why)),
      kind: 'fault',
    })),
    ...[...byEpoch].map(([epoch, entries]) => {
      const election = elections.findLast((each) => each.epoch === epoch)?.result ?? undefined;
      const record = { spans: elections, election, healsMs };
      const row = describeElection(inOrder(entries), record);
      if (row?.record.event.type !== 'upToDate') return row;
      const atMs = dateBeforeItsEffects(timeline, epoch, entries, row.atMs, joins);
      return atMs === null ? null : { ...row, atMs, sinceRecordMs: atMs - row.atMs };
    }),
    ...[...joins].map(([untilMs, span]) => describeJoin(byJoinEnd.get(untilMs) ?? [], span)),
    ...starting.flatMap((entries) => listSearches([entries], notable)),
    ...listSearches(voting, notable, unfinished),
  ].filter((group) => group !== null);
}

/**
 * Builds the rows for servers that are still looking for a leader. A row's time is when the search
 * started, not when a later round did. Servers share a row if they started together, with no fault
 * or departure in between.
 */
function listSearches(
  searches: readonly (readonly Explained[])[],
  notable: readonly Entry[],
  span?: RecordedElection,
): readonly (EventGroup | null)[] {
  const findStart = (entries: readonly Explained[]): Explained | [] =>
    entries.findLast(isStart) ?? entries.find(({ record }) => startsLooking(record.event)) ?? [];
  const areTogether = (earlier: Entry, later: Entry): boolean =>
    later.atMs - earlier.atMs < NOTICE_SPREAD_MS &&
    !notable
      .slice(findIndexAtTime(notable, earlier.atMs), findIndexAtTime(notable, later.atMs))
      .some(({ record: { event } }) => event.type === 'deed' || readDeparture(event) !== null);
  const rows: [Explained, ...Explained[]][] = [];
  for (const start of inOrder(searches.flatMap(findStart))) {
    const row = rows.at(-1);
    if (row !== undefined && areTogether(row[0], start)) row.push(start);
    else rows.push([start]);
  }
  return rows.map((starts) => {
    const own = searches.filter((entries) => starts.some((start) => entries.includes(start)));
    return describeSearch(starts, inOrder(own.flat()), span);
  });
}

const inOrder = (entries: readonly Explained[]): readonly Explained[] =>
  entries.toSorted((one, other) => one.atMs - other.atMs);
