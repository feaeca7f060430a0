/**
 * Names every server that was lost and has not returned. Idle servers log nothing, so logs that end soon after a loss do
 * not show that the others were shut down too. Pure.
 */

import { majorityOf } from '../../../events/recording/index.ts';
import { isRefusalRow } from '../failures.ts';
import type { Cause, CauseKind } from '../incident.ts';
import type { ServerLane } from '../lanes.ts';
import { capitalized, createGeneralClue, createLineClue, formatMyids } from './clues.ts';
import { computeTimeSpan, groupBy } from './grouping.ts';
import { REFUSAL_EFFECT_MS } from './guesses.ts';
import { findLastShutdown, isShutDown, type Maintenance, SHUTDOWN_MS } from './maintenance.ts';
import { isTimeout, type MergedLog, type Occurrence } from './mergedLog.ts';
import { between, findLastAtOrBefore } from './timeSearch.ts';
import { indexEffectPeriods } from './unexplained.ts';

interface LostServer {
  readonly myid: number;
  /** Null if its log is missing. */
  readonly lane: ServerLane | null;
  /** The first entry in which another server lost this server permanently. */
  readonly noticed: Occurrence;
}

const MARGIN_MS = 1_000;
/** These causes already say that their server is out of service. */
const STOPPING_KINDS: readonly CauseKind[] = [
  'fullDisk',
  'failedStart',
  'crashedServer',
  'cannotBind',
  'wrongJava',
  'doubledId',
  'splitEnsemble',
];
const EXIT_REMEDY =
  'Start it again. Look up the exit reason with kubectl describe pod, journalctl or dmesg.';

export const CANNOT_TELL_STOP = 'These logs cannot tell a failure from a planned stop.';

export function diagnoseStoppedServers(
  log: MergedLog,
  maintenance: Maintenance,
  known: readonly Cause[],
): readonly Cause[] {
  const lost = findLostServers(log, maintenance);
  const last = lost.filter(
    ({ noticed }) => noticed.atMs >= log.endMs - SHUTDOWN_MS && !isSilence(noticed),
  );
  const voterCount = log.voterCountAt(log.endMs);
  const leftCount = voterCount - last.filter(({ myid }) => !log.lacksVote(myid, log.endMs)).length;
  return lost.flatMap((server) => {
    const isLast = last.includes(server);
    const wasRequested = server.lane !== null && findLastShutdown(server.lane, log) !== null;
    if ((isLast && wasRequested && isShutDown(log)) || isReported(server, known, log)) return [];
    const logsShutdown = server.lane !== null && writesShutdown(server.lane, log);
    return causeOf(server, isLast && leftCount < majorityOf(voterCount) && !logsShutdown, log);
  });
}

function findLostServers(log: MergedLog, maintenance: Maintenance): readonly LostServer[] {
  const losses = log.all.flatMap((noticed) => {
    const myid = findLostPeer(noticed, log);
    return myid === null || myid === noticed.lane.myid
      ? []
      : { myid, lane: log.laneOf(myid), noticed };
  });
  return groupBy(losses, ({ myid }) => myid).flatMap((own) => {
    const contactMs = maintenance.lastContactMs(own[0].myid);
    // Ignore a peer that has no log and was never heard from. It may never have run: a proxy with
    // no server behind it closes connections too.
    if (own[0].lane === null && contactMs === -Infinity) return [];
    const isFinal = (each: LostServer): boolean =>
      each.noticed.atMs > contactMs &&
      maintenance.blamesPeer(each.noticed) &&
      !mayStillRun(each, log);
    return own.find(isFinal) ?? [];
  });
}

/** A failed dial does not count, because it does not show that the peer ever ran. */
function findLostPeer(each: Occurrence, log: MergedLog): number | null {
  const { event } = each;
  if (event.type === 'learnerLate') return log.lateLearnerOf({ ...each, event });
  return event.type === 'notReached' ? null : log.peerOf(each);
}

const isSilence = (loss: Occurrence): boolean =>
  loss.event.type === 'learnerLate' || isTimeout(loss);

export const writesShutdown = (lane: ServerLane, log: MergedLog): boolean =>
  log.of('started', lane).at(-1)?.event.logsShutdown === true;

function mayStillRun({ lane, noticed }: LostServer, log: MergedLog): boolean {
  // A server that timed out and has no log may still be running. `diagnosePeerTimeouts` reports
  // that case.
  if (lane === null) return isSilence(noticed);
  // A shutdown closes the connections before the server logs its last line. So allow `syncLimit`
  // between the lost connection and the end of the log.
  if (findLastShutdown(lane, log) !== null) return log.endOf(lane) > noticed.atMs + log.syncLimitMs;
  if (log.endOf(lane) > noticed.atMs + MARGIN_MS) return true;
  if (wasRefused(noticed, lane, log)) return true;
  // A server that was still running would have logged the same lost connection, or a later start or
  // change of state.
  return between(log.entriesOf(lane), noticed.atMs - MARGIN_MS, Infinity).some(
    (each) =>
      (noticed.lane.myid !== null && findLostPeer(each, log) === noticed.lane.myid) ||
      (each.atMs >= noticed.atMs && (each.event.type === 'started' || each.event.type === 'state')),
  );
}

/**
 * Whether the server `lane` probably closed this election connection because it refused the peer,
 * and not because it stopped. That requires a logged refusal, and no vote from that server.
 */
function wasRefused(loss: Occurrence, lane: ServerLane, log: MergedLog): boolean {
  const { event, atMs } = loss;
  if (event.type !== 'linkBroken') return false;
  const sinceMs = findLastAtOrBefore(log.of('electionStarted', loss.lane), atMs)?.atMs;
  if (sinceMs === undefined) return false;
  const votes = between(log.of('vote', loss.lane), sinceMs, atMs);
  const failures = between(log.of('failure', lane), atMs - REFUSAL_EFFECT_MS, atMs + MARGIN_MS);
  return (
    votes.every((vote) => vote.event.peer !== event.peer) &&
    failures.some((failure) => isRefusalRow(failure.event.id) && !log.isStrayRefusal(failure))
  );
}

function isReported(
  { lane, noticed }: LostServer,
  known: readonly Cause[],
  log: MergedLog,
): boolean {
  const own = known.filter(
    ({ kind, servers, span }) =>
      lane !== null &&
      servers.includes(lane.server) &&
      (STOPPING_KINDS.includes(kind) || (kind === 'overlappingRestarts' && span.toMs >= log.endMs)),
  );
  return indexEffectPeriods(own, log).overlaps(noticed.atMs);
}

function causeOf(server: LostServer, mayBeShutdown: boolean, log: MergedLog): Cause {
  const { myid, lane, noticed } = server;
  const name = formatMyids([myid], log);
  const unknownChange = log.members?.changes.findLast(
    ({ isKnown, atMs }) => !isKnown && atMs < noticed.atMs,
  );
  const against = [
    ...(lane === null ? [createGeneralClue('Its own log is missing, so it may still run.')] : []),
    ...(mayBeShutdown
      ? [
          createGeneralClue(
            'All logs end soon afterwards, as when the whole ensemble is shut down.',
          ),
        ]
      : []),
    ...(unknownChange === undefined
      ? []
      : [
          createGeneralClue(
            'An earlier reconfiguration may have removed it. ZooKeeper does not log the new members, so add the zoo.cfg.dynamic files.',
            lane,
            unknownChange.atMs,
          ),
        ]),
  ];
  return {
    kind: 'stoppedServer',
    certainty: against.length === 0 ? 'likely' : 'possible',
    basis: lane !== null && findLastShutdown(lane, log) !== null ? 'loggedReason' : 'guess',
    title: capitalized(
      lane === null
        ? `${name} was lost and did not come back.`
        : isSilence(noticed)
          ? `${name} stopped answering and did not come back.`
          : `${name} stopped and did not come back.`,
    ),
    ...explain(server, log),
    servers: lane === null ? [] : [lane.server],
    span: computeTimeSpan([noticed]),
    ...(isSilence(noticed) &&
      lane !== null &&
      findLastShutdown(lane, log) === null && { isSilent: true }),
    evidence: [createLineClue(`${noticed.lane.name} loses its connection to ${name}.`, noticed)],
    against,
  };
}

function explain({ lane, noticed }: LostServer, log: MergedLog): Pick<Cause, 'text' | 'remedy'> {
  if (lane === null) {
    return {
      text: `Its connection closed. ${CANNOT_TELL_STOP}`,
      remedy: 'Check that it runs, and add its log.',
    };
  }
  if (findLastShutdown(lane, log) !== null) {
    return {
      text: 'It was stopped on request, and its log ends there.',
      remedy: 'Start it again.',
    };
  }
  if (isSilence(noticed)) {
    return {
      text: 'Its connections timed out and its log ends. Its process is frozen or its machine is down, unless the end of its log is missing.',
      remedy: 'Check its machine and the state of its process, then resume or restart it.',
    };
  }
  return {
    text: writesShutdown(lane, log)
      ? 'Its connections closed, and its log ends without a request to stop, so it failed or was killed.'
      : `Its connections closed and its log ends. ZooKeeper logs nothing when it is shut down or killed. ${CANNOT_TELL_STOP}`,
    remedy: EXIT_REMEDY,
  };
}
