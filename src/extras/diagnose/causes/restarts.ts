/** Diagnoses overlapping restarts and restart loops. Pure. */

import { writesShutdown } from './stoppedServers.ts';
import { isRefusalRow } from '../failures.ts';
import type { Cause, Span } from '../incident.ts';
import { majorityOf } from '../../../events/recording/index.ts';
import type { ServerLane } from '../lanes.ts';
import {
  capitalized,
  createLineClue,
  createGeneralClue,
  formatClueSeconds,
  formatLaneNames,
} from './clues.ts';
import { groupBy, sampleEvenly, computeTimeSpan, splitIntoBursts } from './grouping.ts';
import { type Occurrence, type MergedLog, isTimeout, listSilencesByEnd } from './mergedLog.ts';
import { REFUSAL_EFFECT_MS } from './guesses.ts';
import { findLastShutdown } from './maintenance.ts';
import type { Outage } from './outages.ts';
import { indexEffectPeriods } from './unexplained.ts';
import { between, firstBetween, findLastAtOrBefore, SpanIndex } from './timeSearch.ts';

/** A period in which a server was down. */
export interface Absence {
  readonly lane: ServerLane;
  readonly fromMs: number;
  /** When the server rejoined, or when it started if it did not rejoin. */
  readonly toMs: number;
  /** The entry of the server's next start, or null if it never started again. */
  readonly start: Occurrence | null;
  /** The entry in which another server noticed; null if none did. */
  readonly noticed: Occurrence | null;
  /** The server's own log line about its shutdown, which only Tabkeeper writes. */
  readonly shutDown: Occurrence | null;
}

const REFUSED = /Connection refused|ECONNREFUSED/;
const NOTICE_MARGIN_MS = 1_000;
/** Shorter quorum losses are ignored, since they also occur while an ensemble shuts down. */
const MIN_LOSS_MS = 3_000;
/** Minimum number of starts in quick succession that counts as a restart loop. */
const MIN_LOOP_COUNT = 4;
/** Kubernetes waits up to five minutes before it restarts a container. */
const LOOP_GAP_MS = 6 * 60_000;

export function findAbsences(log: MergedLog): readonly Absence[] {
  const byPeer = new Map(
    groupBy(log.all, (each) => log.peerOf(each)).map((own) => [log.peerOf(own[0]), own]),
  );
  byPeer.delete(null);
  return log.lanes.flatMap((lane) =>
    absencesOf(lane, withoutRefused(byPeer.get(lane.myid) ?? [], lane, log), log),
  );
}

export function diagnoseOverlappingRestarts(
  log: MergedLog,
  absences: readonly Absence[],
  outages: readonly Outage[],
): readonly Cause[] {
  const causes: Cause[] = [];
  const outagesByLane = groupBy(outages, ({ lane }) => lane).map((own) => ({
    lane: own[0].lane,
    spans: new SpanIndex(own),
  }));
  // Keep one absence per server. A server must count only once, even if several of its absences
  // overlap, as in a crash loop.
  const lastToEnd = new Map<ServerLane, Absence>();
  let coveredMs = -Infinity;
  const sorted = [...absences].sort((one, other) => one.fromMs - other.fromMs);
  for (const [at, latest] of sorted.entries()) {
    if (latest.toMs > (lastToEnd.get(latest.lane)?.toMs ?? -Infinity))
      lastToEnd.set(latest.lane, latest);
    const together = log.lanes
      .flatMap((lane) => lastToEnd.get(lane) ?? [])
      .filter(({ lane, toMs }) => toMs > latest.fromMs && !log.lacksVote(lane.myid, latest.fromMs));
    const voterCount = log.voterCountAt(latest.fromMs);
    const mostAbsent = voterCount - majorityOf(voterCount);
    if (together.length < 2 || together.length <= mostAbsent || latest.fromMs < coveredMs) continue;
    const toMs = Math.min(...together.map((each) => each.toMs));
    if (toMs - latest.fromMs < MIN_LOSS_MS) continue;
    coveredMs = toMs;
    const causedOutage = outagesByLane.some(
      ({ lane, spans }) =>
        together.every((each) => each.lane !== lane) && spans.overlaps(latest.fromMs, toMs),
    );
    // Servers that stop after the quorum is lost belong to the same outage.
    for (let next = at + 1; ; next++) {
      const later = sorted[next];
      if (later === undefined || later.fromMs >= toMs) break;
      if (hasKnownStop(later) && together.every(({ lane }) => lane !== later.lane))
        together.push(later);
    }
    together.sort((one, other) => one.lane.server - other.lane.server);
    causes.push(causeOf(together, { fromMs: latest.fromMs, toMs }, causedOutage, log));
  }
  return causes;
}

/**
 * `causedOutage` is true if a running server stopped serving, which shows that the absent servers
 * were voters rather than observers.
 */
function causeOf(
  together: readonly Absence[],
  { fromMs, toMs }: Span,
  causedOutage: boolean,
  log: MergedLog,
): Cause {
  const lost = between(log.of('leadershipEnded'), fromMs - NOTICE_MARGIN_MS, toMs);
  const isBack = together.every(({ start }) => start !== null);
  const names = capitalized(formatLaneNames(together.map(({ lane }) => lane)));
  return {
    kind: 'overlappingRestarts',
    certainty: isBack && causedOutage && together.every(hasKnownStop) ? 'certain' : 'likely',
    basis: together.every(hasKnownStop) ? 'loggedReason' : 'guess',
    title: `${names} were ${isBack ? 'restarted' : 'gone'} at the same time.`,
    text: `For ${formatClueSeconds(toMs - fromMs)}, too few servers ran to form a quorum, so no client could write. ${
      together.every(({ shutDown }) => shutDown !== null)
        ? 'They were stopped on request.'
        : together.every(({ lane }) => writesShutdown(lane, log))
          ? 'Not all of them were stopped on request.'
          : 'The logs do not distinguish a shutdown from a crash.'
    }`,
    remedy: `${isBack ? '' : 'Start the servers that are still down. '}Restart one server at a time, and wait until it follows the leader again.`,
    servers: together.map(({ lane }) => lane.server),
    span: { fromMs, toMs },
    evidence: [
      ...together.flatMap(({ lane, noticed, shutDown, start }) => [
        ...(shutDown === null ? [] : [createLineClue(`${lane.name} is stopped.`, shutDown)]),
        ...(noticed === null
          ? []
          : [
              createLineClue(
                `${noticed.lane.name} notices that ${formatLaneNames([lane])} is gone.`,
                noticed,
              ),
            ]),
        ...(start === null ? [] : [createLineClue(`${lane.name} starts again.`, start)]),
      ]),
      ...lost.map((each) =>
        createLineClue(`${each.lane.name} cannot lead without a quorum.`, each),
      ),
    ].sort((one, other) => (one.atMs ?? 0) - (other.atMs ?? 0)),
    against: together
      .filter((absence) => !hasKnownStop(absence))
      .map(({ lane }) =>
        createGeneralClue(`No line shows when ${formatLaneNames([lane])} stopped.`, lane),
      ),
  };
}

const hasKnownStop = ({ noticed, shutDown }: Absence): boolean =>
  noticed !== null || shutDown !== null;

/**
 * Drops the `leaderLost` entries that a refusal caused. A learner that its leader refuses logs that
 * it has lost the leader, although the leader is still running.
 */
function withoutRefused(
  failures: readonly Occurrence[],
  leader: ServerLane,
  log: MergedLog,
): readonly Occurrence[] {
  const refusals = log
    .of('failure', leader)
    .filter((each) => isRefusalRow(each.event.id) && !log.isStrayRefusal(each));
  return failures.filter(({ event, lane, atMs }) => {
    if (event.type !== 'leaderLost') return true;
    const refusal = firstBetween(refusals, atMs - REFUSAL_EFFECT_MS, atMs + NOTICE_MARGIN_MS);
    const electedMs = findLastAtOrBefore(log.of('electionStarted', lane), atMs - 1)?.atMs;
    if (refusal === undefined || electedMs === undefined) return true;
    return firstBetween(log.of('upToDate', lane), electedMs, atMs) !== undefined;
  });
}

/** `failures` are the lost and failed connections to this server. */
function absencesOf(
  lane: ServerLane,
  failures: readonly Occurrence[],
  log: MergedLog,
): readonly Absence[] {
  const own = log.entriesOf(lane);
  const silences = listSilencesByEnd(lane, log);
  // Only closed connections show when the server stopped. A timeout may be a network problem, and a
  // failed dial can come long after the stop.
  const losses = failures.filter(
    (each) => each.lane !== lane && !isTimeout(each) && each.event.type !== 'notReached',
  );
  const returns = own.filter(({ event }) => event.type === 'upToDate' || event.type === 'state');
  const refusals = failures.filter(
    ({ event }) => event.type === 'notReached' && REFUSED.test(event.reason),
  );
  const restarts = own.flatMap((start, at): readonly Absence[] => {
    const last = own[at - 1];
    if (start.event.type !== 'started' || last === undefined) return [];
    const before = findLastAtOrBefore(silences, start.atMs);
    const silence = before !== undefined && before.toMs > last.atMs ? before : undefined;
    const lastMs = Math.max(last.atMs, silence?.fromMs ?? 0);
    const shutDown = last.event.type === 'shutDown' ? last : null;
    // If a follower stops together with its leader, no server may log the loss. A refused
    // connection then shows that the follower was down by that time.
    const noticed =
      firstLoss(losses, lastMs, start.atMs) ?? firstBetween(refusals, lastMs, start.atMs) ?? null;
    const back = firstBetween(returns, start.atMs);
    // If no peer noticed the stop, the server may have run until just before its restart.
    const fromMs = shutDown?.atMs ?? noticed?.atMs ?? silence?.toMs ?? start.atMs;
    return [{ lane, fromMs, toMs: back?.atMs ?? start.atMs, start, noticed, shutDown }];
  });
  const noticed = own.length === 0 ? null : firstLoss(losses, log.endOf(lane), Infinity);
  if (noticed === null) return restarts;
  const shutDown = findLastShutdown(lane, log);
  return [
    ...restarts,
    { lane, fromMs: noticed.atMs, toMs: log.endMs, start: null, noticed, shutDown },
  ];
}

const firstLoss = (
  losses: readonly Occurrence[],
  fromMs: number,
  beforeMs: number,
): Occurrence | null => firstBetween(losses, fromMs - NOTICE_MARGIN_MS, beforeMs - 1) ?? null;

/** Reports servers that restart repeatedly for a reason other than the `known` causes. */
export function diagnoseRestartLoops(log: MergedLog, known: readonly Cause[]): readonly Cause[] {
  return log.lanes.flatMap((lane) => {
    const own = known.filter(({ servers }) => servers.includes(lane.server));
    const aftermath = indexEffectPeriods(own, log);
    const starts = log.of('started', lane).filter(({ atMs }) => !aftermath.overlaps(atMs));
    return splitIntoBursts(starts, LOOP_GAP_MS)
      .filter((burst) => burst.length >= MIN_LOOP_COUNT)
      .map((burst): Cause => {
        const span = computeTimeSpan(burst);
        return {
          kind: 'restartLoop',
          certainty: 'likely',
          basis: 'loggedReason',
          title: `${lane.name} started ${burst.length} times in ${formatClueSeconds(span.toMs - span.fromMs)}.`,
          text: 'Its log gives no reason, so it was probably stopped from outside: by a failing liveness probe, a supervisor or the kernel’s OOM killer.',
          remedy:
            'Look up the exit reason with kubectl describe pod, journalctl or dmesg. A probe that sends ruok needs it in 4lw.commands.whitelist.',
          servers: [lane.server],
          span,
          evidence: sampleEvenly(burst).map((each) => createLineClue(`${lane.name} starts.`, each)),
          against: [],
        };
      });
  });
}
