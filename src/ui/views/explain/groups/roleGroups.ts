/** Assigns the servers' protocol events to the elections and joins that they belong to. Pure. */

import { countLeading } from '../../../../core/base/binarySearch.ts';
import type { ProbeEvent } from '../../../../core/ports/probe.ts';
import { type Epoch, epochOf } from '../../../../core/wire/ids.ts';
import {
  type ElectionSpan,
  type Entry,
  findElections,
  findElectionSpans,
  findIndexAtTime,
  findJoinSpans,
  type JoinSpan,
  MIN_EVENT_GAP_MS,
  NOTICE_SPREAD_MS,
  readDeparture,
  startsLooking,
  type Timeline,
} from '../../../../events/model/index.ts';
import {
  type EventGroup,
  type Explained,
  isExplained,
  headingOf,
  summarize,
} from './eventGroup.ts';
import { snapshotBefore } from './momentBefore.ts';
import { describeElection, describeJoin, describeSearch, isStart } from './roleTexts.ts';
import { wordExplanation } from '../../../../events/narration/index.ts';

/** Whether the event is a step by which a server takes or loses a role. */
export const isRoleEvent = (event: ProbeEvent): boolean =>
  event.topic === 'election' ||
  event.topic === 'zab' ||
  event.type === 'state' ||
  (event.type === 'serving' && event.readOnly === undefined);

function listAt<Key>(lists: Map<Key, Explained[]>, key: Key): Explained[] {
  const list = lists.get(key) ?? [];
  lists.set(key, list);
  return list;
}

export function groupRoleEvents(
  timeline: Timeline,
  notable: readonly Entry[],
): readonly EventGroup[] {
  const elections = findElectionSpans(notable);
  const joins = new Map(findJoinSpans(notable).map((span) => [span.untilMs, span]));
  /** Each server's events since it was last in sync. Only their end shows whether they were an election or a join. */
  const searches = new Map<number, Explained[]>();
  const lastGroups = new Map<number, Explained[]>();
  const byEpoch = new Map<Epoch, Explained[]>();
  const byJoinEnd = new Map<number, Explained[]>();
  const losses: Explained[] = [];
  /** When each epoch was first seen in service. */
  const servedMs = new Map<Epoch, number>();

  const isInElection = ({ atMs }: Entry): boolean =>
    elections.some(({ fromMs, untilMs }) => atMs >= fromMs && atMs <= (untilMs ?? Infinity));

  /** A leader that steps down, or a learner that loses a leader which goes on serving, is news in itself. */
  function isLoss(entry: Entry): boolean {
    const { event } = entry.record;
    if (event.type !== 'state') return false;
    const { cause } = event;
    if (cause.kind !== 'leaderLost') return cause.kind === 'steppedDown';
    if (cause.wasJoining === true || isInElection(entry)) return false;
    return snapshotBefore(timeline, entry).picture.facts.lastLeader === Number(cause.leader);
  }

  /** A server whose vote is given or taken synchronizes again with the same leader. The change of voters has the row for that. */
  const isResync = (sid: number, epoch: Epoch): boolean =>
    (searches.get(sid) ?? []).some(
      ({ atMs, record: { event } }) =>
        event.type === 'state' &&
        event.cause.kind === 'reconfigured' &&
        atMs > (servedMs.get(epoch) ?? Infinity),
    );

  function endSearch(sid: number, group: Explained[]): void {
    for (const entry of searches.get(sid) ?? []) group.push(entry);
    searches.delete(sid);
    lastGroups.set(sid, group);
  }

  for (const entry of notable) {
    const { atMs, record } = entry;
    const { event } = record;
    if (!isExplained(entry) || entry.why.weight === 'detail' || !isRoleEvent(event)) continue;
    const sid = Number('learner' in event ? event.learner : record.sid);
    if (isLoss(entry)) losses.push(entry);
    else if (event.type === 'serving' && event.serving) lastGroups.get(sid)?.push(entry);
    else listAt(searches, sid).push(entry);

    if (event.type !== 'established' && event.type !== 'upToDate') continue;
    const { epoch } = event;
    if (!servedMs.has(epoch)) servedMs.set(epoch, atMs);
    if (event.type === 'established') {
      for (const each of [sid, ...event.supporters])
        endSearch(Number(each), listAt(byEpoch, epoch));
    } else if (joins.has(atMs)) endSearch(sid, listAt(byJoinEnd, atMs));
    else endSearch(sid, isResync(sid, epoch) ? [] : listAt(byEpoch, epoch));
  }

  const unfinished = elections.find(({ untilMs }) => untilMs === null);
  const looking = [...searches.values()].filter((entries) =>
    entries.some(({ record }) => startsLooking(record.event)),
  );
  const voting = looking.filter((entries) =>
    entries.some(({ atMs }) => atMs >= (unfinished?.fromMs ?? Infinity)),
  );
  // The others have a row for their loss, or are about to follow the winner.
  const starting = looking.filter((entries) => !voting.includes(entries) && entries.some(isStart));
  const results = findElections(notable);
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
      const record = { spans: elections, election: results.get(epoch), healsMs };
      return beforeItsEffects(timeline, epoch, describeElection(inOrder(entries), record), joins);
    }),
    ...[...joins].map(([untilMs, span]) => describeJoin(listAt(byJoinEnd, untilMs), span)),
    ...starting.flatMap((entries) => listSearches([entries], notable)),
    ...listSearches(voting, notable, unfinished),
  ].filter((group) => group !== null);
}

/**
 * Dates each server's search by its own start, and not by a later round. Servers share a row if they began together,
 * with no fault or departure in between.
 */
function listSearches(
  searches: readonly (readonly Explained[])[],
  notable: readonly Entry[],
  span?: ElectionSpan,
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

/**
 * Without the leader's events, an election is dated by a follower that has caught up, possibly after the epoch's first writes or joins.
 * If the first that is known of the epoch is a join, its election can be any time ago, and so gets no row.
 */
function beforeItsEffects(
  { commits, notable }: Timeline,
  epoch: Epoch,
  election: EventGroup | null,
  joins: ReadonlyMap<number, JoinSpan>,
): EventGroup | null {
  if (election === null || election.record.event.type !== 'upToDate') return election;
  const write = commits[countLeading(commits, ({ zxid }) => epochOf(zxid) < epoch)];
  const sync = notable.find(
    ({ record: { event } }) => event.type === 'upToDate' && event.epoch === epoch,
  );
  if (sync !== undefined && joins.has(sync.atMs)) return null;
  const firstMs = Math.min(write?.atMs ?? Infinity, sync?.atMs ?? Infinity);
  const atMs = firstMs < election.atMs ? firstMs - MIN_EVENT_GAP_MS : election.atMs;
  return { ...election, atMs, sinceRecordMs: atMs - election.atMs };
}

const inOrder = (entries: readonly Explained[]): readonly Explained[] =>
  entries.toSorted((one, other) => one.atMs - other.atMs);
