/** Turns the entries that match a row of the failure table into causes. Pure. */

import { isErrorStop } from '../tabkeeperMessages.ts';
import { type FailureId, FAILURES, isRefusalRow } from '../failures.ts';
import { STOPPING_KINDS } from '../logIdentity.ts';
import {
  capitalized,
  createGeneralClue,
  createLineClue,
  formatLaneNames,
  formatMyids,
} from './clues.ts';
import { splitIntoBursts, groupBy, sampleEvenly, computeTimeSpan } from './grouping.ts';
import type { Diagnosis } from './guesses.ts';
import type { MergedLog, Occurrence, OccurrenceOf } from './mergedLog.ts';
import { type Availability, isLongOutage, isStartUp, type Outage } from './outages.ts';
import { findUnrepeated } from './scanners.ts';
import { findLastAtOrBefore, firstBetween, SpanIndex } from './timeSearch.ts';

/** Entries this close together report the same failure. */
const SAME_FAILURE_MS = 5_000;
/** See `KnownFailure.tolerated`. */
const BRIEF_MS = 30_000;
const BURST_GAP_MS = 60_000;
/**
 * Tabkeeper logs the same line at most this many times a minute. So this many copies may stand for
 * many more.
 */
const FREQUENT_COUNT = 5;
/** A server that starts connects to its peers, votes and joins its leader within this time. */
const JOINING_MS = 10_000;
const QUICK_SNAPSHOT_MS = 1_000;

export function diagnoseKnownFailures(
  log: MergedLog,
  availability: Availability,
): readonly Diagnosis[] {
  const all = log
    .of('failure')
    .filter((each) => !isSkippedQuickSnapshot(each, log))
    .map((each) =>
      isLaterExit(each, log)
        ? { ...each, event: { ...each.event, id: 'laterExit' as const } }
        : each,
    );
  const specific = new Map(
    log.lanes.map((lane) => [
      lane,
      log.of('failure', lane).filter(({ event }) => FAILURES[event.id].isFallback !== true),
    ]),
  );
  const reported = groupBy(all, ({ event, lane }) => `${event.id} ${lane.server}`)
    .flatMap((own) => withoutTolerated(own, log, availability))
    .filter(
      ({ event, lane, atMs }) =>
        FAILURES[event.id].isFallback !== true ||
        firstBetween(specific.get(lane) ?? [], atMs - SAME_FAILURE_MS, atMs + SAME_FAILURE_MS) ===
          undefined,
    )
    .sort((one, other) => one.atMs - other.atMs);
  const outages = new Map(
    groupBy(availability.outages, ({ lane }) => lane).map((own) => [
      own[0].lane,
      new SpanIndex(own),
    ]),
  );
  const downtime = new SpanIndex(availability.outages);
  // Each server has its own reason for not starting, or for exiting.
  return groupBy(reported, ({ event, lane }) =>
    FAILURES[event.id].kind === 'failedStart' || event.id === 'laterExit'
      ? `${event.id} ${lane.server}`
      : event.id,
  ).map((group) => {
    const { id, reason } = (group.at(-1) ?? group[0]).event;
    const cause = causeFromTable(id, group, log, reason);
    if (FAILURES[id].needsCorroboration === true && isIsolated(group, downtime)) {
      const against = [
        createGeneralClue('It did not repeat, and no server had an outage at that time.'),
      ];
      return { ...cause, certainty: 'possible', against };
    }
    if (
      !STOPPING_KINDS.includes(cause.kind) ||
      !group.every((each) => hadNoEffect(each, log, outages.get(each.lane)))
    )
      return cause;
    const against = [
      createGeneralClue('Clients were served afterwards, without a restart or an outage.'),
    ];
    return { ...cause, certainty: 'possible', against };
  });
}

/**
 * Whether none of the entries repeats or falls within an outage. The outages of all servers count,
 * because a refused peer's outage appears in another server's log.
 */
const isIsolated = (entries: readonly Occurrence[], downtime: SpanIndex): boolean =>
  findUnrepeated(entries).length === entries.length &&
  !entries.some(({ atMs }) => downtime.overlaps(atMs - SAME_FAILURE_MS, atMs + SAME_FAILURE_MS));

/**
 * Whether an entry that looks like a failed start is actually the exit of a process that had
 * already served clients.
 */
function isLaterExit(
  { event, fact, lane, atMs }: OccurrenceOf<'failure'>,
  log: MergedLog,
): boolean {
  if (FAILURES[event.id].kind !== 'failedStart' || !isErrorStop(fact.original)) return false;
  const startMs = findLastAtOrBefore(log.of('started', lane), atMs)?.atMs;
  return (
    startMs === undefined || firstBetween(log.of('serving', lane), startMs, atMs) !== undefined
  );
}

/**
 * Whether a skipped snapshot is harmless. With a low `snapCount`, the next snapshot is due before
 * even a fast disk has written the previous snapshot.
 */
function isSkippedQuickSnapshot(
  { event, lane, atMs }: OccurrenceOf<'failure'>,
  log: MergedLog,
): boolean {
  if (event.id !== 'slowSnapshots') return false;
  const taken = firstBetween(log.of('snapshotTaken', lane), atMs);
  return taken !== undefined && taken.event.tookMs < QUICK_SNAPSHOT_MS;
}

/** Whether the log shows that the server finished a normal start, or went on opening sessions. */
function hadNoEffect(
  { event, lane, atMs }: OccurrenceOf<'failure'>,
  log: MergedLog,
  outages: SpanIndex<Outage> | undefined,
): boolean {
  if (event.isFatal || firstBetween(log.of('stopped', lane), atMs, atMs + BRIEF_MS) !== undefined)
    return false;
  const outage = outages?.find(atMs);
  if (outage !== undefined)
    return isStartUp(outage) && outage.end === 'serving' && !isLongOutage(outage);
  const session = firstBetween(log.of('sessionOpened', lane), atMs + 1);
  return session !== undefined && outages?.overlaps(atMs, session.atMs) === false;
}

/**
 * Drops the entries that `KnownFailure.tolerated` allows. All of `own` must come from one server
 * and match one row.
 */
function withoutTolerated(
  own: readonly [OccurrenceOf<'failure'>, ...OccurrenceOf<'failure'>[]],
  log: MergedLog,
  { served, outages }: Availability,
): readonly OccurrenceOf<'failure'>[] {
  const [{ event, lane }] = own;
  const { tolerated } = FAILURES[event.id];
  if (tolerated === undefined || !served.has(lane)) return own;
  if (tolerated === 'once') return own.length === 1 ? [] : own;
  if (tolerated === 'whileJoining') {
    const votes = log.of('vote').filter((each) => Number(each.event.peer) !== each.lane.myid);
    const signs: readonly (readonly Occurrence[])[] = [votes, log.of('learnerCame')];
    return own.filter(({ atMs }) =>
      signs.every((all) => firstBetween(all, atMs - JOINING_MS, atMs + JOINING_MS) === undefined),
    );
  }
  const ownOutages = new SpanIndex(outages.filter((each) => each.lane === lane));
  return splitIntoBursts(own, BURST_GAP_MS).flatMap((burst) => {
    const { fromMs, toMs } = computeTimeSpan(burst);
    const outage = ownOutages.find(toMs);
    if (tolerated === 'rarely') {
      const isHarmless =
        outage === undefined || (outage.end === 'serving' && !isLongOutage(outage));
      const byLearner = groupBy(burst, (each) => log.learnerOf(each));
      return isHarmless && byLearner.every(({ length }) => length < FREQUENT_COUNT) ? [] : burst;
    }
    const isOver =
      outage === undefined ? log.endOf(lane) >= toMs + BRIEF_MS : outage.end === 'serving';
    return (isOver || tolerated === 'briefly') && toMs - fromMs < BRIEF_MS ? [] : burst;
  });
}

/** Builds a cause from a row of the failure table. `entries` must be sorted by time. */
export function causeFromTable(
  id: FailureId,
  entries: readonly Occurrence[],
  log: MergedLog,
  reason = '',
): Diagnosis {
  const { kind, certainty, basis = 'loggedReason', title, cause, remedy } = FAILURES[id];
  const lanes = [...new Set(entries.map(({ lane }) => lane))];
  const values: Readonly<Record<string, string>> = {
    servers: formatLaneNames(lanes),
    peers: formatMyids(
      entries.flatMap((each) => log.peerOf(each) ?? []),
      log,
    ),
    reason: reason.replace(/\.$/, ''),
  };
  const peerEntries = entries.filter((each) => !log.isStrayRefusal(each));
  return {
    kind,
    certainty,
    basis,
    title: capitalized(title.replace(/\{(\w+)\}/g, (_, name: string) => values[name] ?? '')),
    text: cause,
    remedy,
    servers: lanes.map(({ server }) => server),
    span: computeTimeSpan(entries),
    evidence: sampleEvenly(entries).map((each) =>
      createLineClue(`${each.lane.name}: ${describe(each)}`, each),
    ),
    against: [],
    ...((basis === 'guess' || isRefusalRow(id)) && peerEntries.length > 0 && { peerEntries }),
  };
}

function describe({ event, fact: { warning, text, original } }: Occurrence): string {
  if (original !== undefined) return original;
  if (warning === null) return 'reason' in event ? event.reason : text;
  return warning.exception === null ? warning.message : `${warning.message} (${warning.exception})`;
}
