/** Diagnoses servers that could not reach their peers or found no leader. Pure. */

import { majorityOf } from '../../../events/recording/index.ts';
import { type FailureId, findFailure } from '../failures.ts';
import type { Cause } from '../incident.ts';
import type { LogEventType } from '../logEvent.ts';
import { causeFromTable } from './knownFailures.ts';
import type { Maintenance } from './maintenance.ts';
import { createGeneralClue, formatClueSeconds } from './clues.ts';
import { groupBy } from './grouping.ts';
import type { Diagnosis } from './guesses.ts';
import type { MergedLog, Occurrence } from './mergedLog.ts';
import { isLongOutage, isStartUp, type Outage } from './outages.ts';
import { indexEffectPeriods } from './unexplained.ts';
import { between, SpanIndex } from './timeSearch.ts';

/**
 * Minimum number of repetitions to report. A single closed connection or snapshot is normal in an
 * election.
 */
const MIN_REPEAT_COUNT = 3;
/**
 * This many election restarts count as a loop. A healthy server restarts its election once for each
 * reconfiguration that it has missed, and seldom misses this many.
 */
const MIN_LOOP_COUNT = 10;
/**
 * How long an outage can continue after its cause has ended. It exceeds a minute, because servers
 * wait up to a minute between votes.
 */
const RECOVERY_MS = 90_000;
/** Servers that have both been looking for a leader for this long have dialled each other several times. */
const REDIAL_MS = 3_000;
const SIGNS_OF_NO_LEADER: ReadonlySet<LogEventType> = new Set([
  'state',
  'nobodyAnswered',
  'clientRefused',
]);

/**
 * Reports failed connections to peers that neither maintenance nor the `known` server failures
 * explain.
 */
export function diagnoseUnreachablePeers(
  log: MergedLog,
  outages: readonly Outage[],
  maintenance: Maintenance,
  known: readonly Cause[],
): readonly Diagnosis[] {
  const aftermaths = new Map(
    [null, ...log.lanes].map((peer) => {
      const ofPeer = known.filter(
        ({ kind, servers }) =>
          kind === 'doubledId' || (peer !== null && servers.includes(peer.server)),
      );
      return [peer, indexEffectPeriods(ofPeer, log)];
    }),
  );
  const failed = log.of('notReached').flatMap((each) => {
    const { warning } = each.fact;
    const id = findFailure(`${warning?.message ?? ''}\n${warning?.exception ?? each.event.reason}`);
    const aftermath = aftermaths.get(log.laneOf(Number(each.event.peer)));
    return id === null || !maintenance.blamesPeer(each) || aftermath?.overlaps(each.atMs) === true
      ? []
      : [{ ...each, id }];
  });
  return groupBy(failed, ({ id }) => id).map((group) => {
    const [{ id, fact, event }] = group;
    const cause = causeFromTable(id, group, log, fact.original ?? event.reason);
    const during = (outage: Outage): readonly Occurrence[] =>
      between(group, outage.fromMs, outage.toMs).filter(({ lane }) => lane === outage.lane);
    const early = outages.filter((each) => isStartUp(each) && !isLongOutage(each));
    const mayBeStarting =
      early.flatMap(during).length === group.length &&
      !group.some((each) => ranTogether(each, log));
    const long = outages.filter((each) => isLongOutage(each) && during(each).length > 0);
    // Tabkeeper logs a failed dial only once, however long it keeps failing. So if a start-up never
    // finished, extend the cause's time span to the end of that outage.
    const lasting = long.filter(
      (each) =>
        isStartUp(each) &&
        each.end === 'endOfLog' &&
        during(each).some((dial) => ranTogether(dial, log)),
    );
    return {
      ...cause,
      span: { ...cause.span, toMs: Math.max(cause.span.toMs, ...lasting.map(({ toMs }) => toMs)) },
      certainty: mayBeStarting && group[0].id === 'peerRefused' ? 'possible' : cause.certainty,
      evidence: [...cause.evidence, ...long.map(outageRemark)],
      against: mayBeStarting
        ? [
            createGeneralClue(
              'It happened only during start-up, when the other servers may not have been running yet.',
            ),
          ]
        : [],
    };
  });
}

/**
 * Whether both ends of a failed dial kept running, which rules out that the peer simply had not
 * started yet.
 */
function ranTogether(dial: Occurrence, log: MergedLog): boolean {
  const peer = log.lanes.find(({ myid }) => myid === log.peerOf(dial));
  if (peer === undefined) return false;
  const upMs = log.of('electionStarted', peer).at(-1)?.atMs ?? Infinity;
  return Math.min(log.endOf(peer), log.endOf(dial.lane)) - Math.max(dial.atMs, upMs) >= REDIAL_MS;
}

/**
 * Finds servers that restart their election endlessly. ZooKeeper 3.8 restarts it whenever it hears
 * of a newer configuration, even if it cannot adopt that configuration.
 */
export function diagnoseConfigurationLoops(
  log: MergedLog,
  outages: readonly Outage[],
): readonly Diagnosis[] {
  const restarts = outages
    .map(({ entries }) => entries.filter(({ event }) => event.type === 'reconfigRestart'))
    .flatMap((own) => (own.length >= MIN_LOOP_COUNT ? own : []))
    .sort((one, other) => one.atMs - other.atMs);
  return restarts.length === 0 ? [] : [causeFromTable('configurationLoop', restarts, log)];
}

/** Reports outages that none of the `known` failures explains. */
export function diagnoseMissingQuorums(
  log: MergedLog,
  outages: readonly Outage[],
  known: readonly Cause[],
): readonly Diagnosis[] {
  const explained = new SpanIndex(known.map(({ span }) => span));
  // A stopped server does not explain why a majority of running servers fails to elect a leader.
  const explainedDespiteMajority = new SpanIndex(
    known.flatMap(({ kind, span }) => (kind === 'stoppedServer' ? [] : span)),
  );
  const stuck = findStuckMajority(log, outages);
  const unexplained = outages.flatMap((outage) => {
    const { toMs, end, entries } = outage;
    const refusesClients =
      end === 'endOfLog' && entries.some(({ event }) => event.type === 'clientRefused');
    const isStuck = stuck.includes(outage);
    const causes = isStuck ? explainedDespiteMajority : explained;
    const isExplained = causes.overlaps(toMs - RECOVERY_MS, toMs);
    if (isExplained || !(isLongOutage(outage) || refusesClients)) return [];
    const [id, signs] = diagnose(outage, isStuck ? 'endlessElection' : 'noQuorum');
    return signs.length === 0 ? [] : [{ id, signs, outage }];
  });
  return groupBy(unexplained, ({ id }) => id).map((group) => {
    const signs = group.flatMap((each) => each.signs).sort((one, other) => one.atMs - other.atMs);
    const cause = causeFromTable(group[0].id, signs, log);
    return {
      ...cause,
      evidence: [...cause.evidence, ...group.map(({ outage }) => outageRemark(outage))],
    };
  });
}

/**
 * Finds a majority of voters that are all stuck in one long election when their logs end, and
 * returns their outages. Empty if there is no such majority.
 */
function findStuckMajority(log: MergedLog, outages: readonly Outage[]): readonly Outage[] {
  const looking = outages.filter(({ end, lane, entries }) => {
    const state = entries.findLast(({ event }) => event.type === 'state')?.event;
    const isLooking = state?.type === 'state' && state.state === 'LOOKING';
    return end === 'endOfLog' && isLooking && !log.lacksVote(lane.myid, log.endMs);
  });
  const fromMs = Math.max(...looking.map((outage) => outage.fromMs));
  const together = looking.filter(
    (outage) => isLongOutage({ ...outage, fromMs }) && outage.toMs > fromMs,
  );
  return together.length >= Math.max(2, majorityOf(log.voterCountAt(log.endMs))) ? together : [];
}

/** The row of the failure table that fits best, and the entries that show it. */
function diagnose(
  { entries, lane }: Outage,
  otherwise: FailureId,
): readonly [FailureId, readonly Occurrence[]] {
  const voters = new Set(
    entries.flatMap(({ event }) =>
      event.type === 'vote' && Number(event.peer) !== lane.myid ? event.peer : [],
    ),
  );
  const fromSilentPeers = (type: 'linkBroken' | 'awaitsCallback'): readonly Occurrence[] =>
    entries.filter(({ event }) => event.type === type && !voters.has(event.peer));
  const snapshots = entries.filter(
    ({ event }) => event.type === 'syncReceived' && event.sync === 'SNAP',
  );
  const candidates = [
    ['endlessSync', snapshots],
    ['peerCloses', fromSilentPeers('linkBroken')],
    ['noCallback', fromSilentPeers('awaitsCallback')],
  ] as const;
  return (
    candidates.find(([, signs]) => signs.length >= MIN_REPEAT_COUNT) ?? [
      otherwise,
      entries.filter(({ event }) => SIGNS_OF_NO_LEADER.has(event.type)),
    ]
  );
}

function outageRemark({ lane, fromMs, toMs, end }: Outage): Cause['evidence'][number] {
  const text =
    end === 'endOfLog'
      ? `${lane.name} served no clients in the last ${formatClueSeconds(toMs - fromMs)} of its log.`
      : `${lane.name} served no clients for ${formatClueSeconds(toMs - fromMs)}.`;
  return createGeneralClue(text, lane, fromMs);
}
