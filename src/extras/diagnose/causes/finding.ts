/** Runs every diagnosis, ranks the causes and decides the outcome. Pure. */

import { majorityOf } from '../../../events/recording/index.ts';
import { counted } from '../../../events/narration/index.ts';
import type { Cause, CauseKind, Certainty, Finding, UnexplainedLines } from '../incident.ts';
import type { ServerLane } from '../lanes.ts';
import {
  diagnoseExpiredSessions,
  diagnoseLargeRequests,
  diagnoseConnectionLimits,
} from './clients.ts';
import { diagnoseCrashes } from './crashes.ts';
import { diagnoseFullDisks, diagnoseSlowDisks } from './disks.ts';
import { type Diagnosis, isRefusal, weighGuesses } from './guesses.ts';
import { diagnoseKnownFailures } from './knownFailures.ts';
import { diagnoseLostData } from './lostData.ts';
import { describeRemovals, diagnoseLostWrites, listRemovals } from './lostWrites.ts';
import { isShutDown, Maintenance } from './maintenance.ts';
import { diagnoseDuplicateIds, diagnoseMemberLists } from './members.ts';
import { capitalized, formatLaneNames, formatMyids } from './clues.ts';
import type { MergedLog, Occurrence } from './mergedLog.ts';
import {
  type Availability,
  computeAvailability,
  hasLongLeaderGap,
  isLongOutage,
  isStartUp,
} from './outages.ts';
import { diagnoseLockConflicts } from './owners.ts';
import {
  diagnoseConfigurationLoops,
  diagnoseMissingQuorums,
  diagnoseUnreachablePeers,
} from './quorum.ts';
import { findAbsences, diagnoseOverlappingRestarts, diagnoseRestartLoops } from './restarts.ts';
import { diagnosePeerTimeouts } from './peerTimeouts.ts';
import { diagnoseSplitEnsemble } from './splitEnsemble.ts';
import { addStatusEvidence } from './statuses.ts';
import { CANNOT_TELL_STOP, diagnoseStoppedServers } from './stoppedServers.ts';
import { SpanIndex } from './timeSearch.ts';
import { findUnexplained, groupWarnings } from './unexplained.ts';

const CERTAINTIES: readonly Certainty[] = ['certain', 'likely', 'possible'];
/**
 * Server failures, with causes before their effects. For example, a full disk stops a server, which
 * can break the quorum.
 */
const SERVER_KINDS: readonly CauseKind[] = [
  'splitEnsemble',
  'lostData',
  'fullDisk',
  'doubledId',
  'pause',
  'cutLink',
  'slowDisk',
  'overlappingRestarts',
  'failedStart',
  'cannotBind',
  'wrongJava',
  'wrongMembers',
  'damagedData',
  'zxidRollover',
  'unresolvedHost',
  'restartLoop',
  'unreachablePeer',
  'failedSync',
  'noQuorum',
  'stoppedServer',
  'crashedServer',
];
/** These mostly affect single clients, so they do not account for lost connections between servers. */
const CLIENT_KINDS: readonly CauseKind[] = [
  'noClientPort',
  'largeNode',
  'tooManyConnections',
  'failedTls',
  'failedAuthentication',
  'clientAhead',
  'twoOwners',
  'wrongProtocol',
  'quotaExceeded',
  'malformedQuota',
  'expiredSession',
  'slowClient',
  'wrongSetting',
  'roomProblem',
];
/** Server failures that an ensemble often survives without an outage. */
const SURVIVABLE_KINDS: readonly CauseKind[] = [
  'slowDisk',
  'wrongMembers',
  'unresolvedHost',
  'failedSync',
];
const ORDER = [...SERVER_KINDS, ...CLIENT_KINDS];

const NOBODY_SERVES = 'The logs end with no server serving clients.';
const ALL_LOGS = 'Add the logs of all servers at level INFO, starting an hour before the incident.';
const COLLECT: Readonly<Partial<Record<CauseKind, string>>> = {
  pause:
    'Log garbage collection with -Xlog:gc:file=gc.log:time. With jvm.pause.monitor=true in zoo.cfg, ZooKeeper logs pauses itself.',
  cutLink: 'Keep the logs of all servers, and those of the switches or the cloud network.',
  slowDisk: 'Record disk latency with iostat -x.',
  fullDisk: 'Record the free space of each disk.',
  expiredSession:
    'Keep the client’s log, and add the data directory: its transaction log names the deleted znodes.',
};

export function findCauses(log: MergedLog): Finding {
  const { served, outages: all } = computeAvailability(log);
  // A server that has been removed from the ensemble is not expected to serve, so ignore its
  // outage. A server that never joined still counts as having an outage.
  const outages = all.filter(
    ({ lane, end, toMs }) =>
      end === 'serving' || !served.has(lane) || !log.isOutsider(lane.myid, toMs),
  );
  const availability = { served, outages };
  const absences = findAbsences(log);
  const found: Diagnosis[] = [
    ...diagnoseFullDisks(log),
    ...diagnoseDuplicateIds(log),
    ...diagnosePeerTimeouts(log),
    ...diagnoseSlowDisks(log, availability),
    ...diagnoseOverlappingRestarts(log, absences, outages),
    ...diagnoseKnownFailures(log, availability),
    ...diagnoseMemberLists(log),
    ...diagnoseConfigurationLoops(log, outages),
    ...diagnoseSplitEnsemble(log, availability),
    ...diagnoseLargeRequests(log),
    ...diagnoseConnectionLimits(log),
  ];
  // Each of these diagnoses reports only what the earlier causes do not explain.
  const ofServers = (): Cause[] => found.filter(({ kind }) => SERVER_KINDS.includes(kind));
  found.push(
    ...diagnoseRestartLoops(log, ofServers()),
    ...diagnoseStoppedServers(log, new Maintenance(log, outages, []), ofServers()),
  );
  // Rebuild `Maintenance` with the stops found above, because those stops explain their own lost
  // connections.
  const maintenance = new Maintenance(log, outages, found);
  const crashes = diagnoseCrashes(log, absences, found);
  found.push(...diagnoseUnreachablePeers(log, outages, maintenance, [...ofServers(), ...crashes]));
  // A refused login explains why a server has no leader, but not why a server has stopped.
  const explainsOutage = (cause: Diagnosis): boolean =>
    SERVER_KINDS.includes(cause.kind) || (isRefusal(cause) && cause.certainty !== 'possible');
  found.push(...diagnoseMissingQuorums(log, outages, found.filter(explainsOutage)));
  // Add the crashes only at this point. A server may have been killed to end an outage, so its
  // crash does not explain the outage.
  found.push(...crashes);
  const signs = findUnexplained(log, maintenance, found.filter(explainsOutage));
  const unclear = signs
    .filter(({ event }) => event.type !== 'unrecognized')
    .map(({ atMs }) => ({ span: { fromMs: atMs, toMs: atMs } }));
  const removals = listRemovals(log);
  const lostData = diagnoseLostData(log);
  found.push(
    ...lostData,
    ...diagnoseLostWrites(removals, lostData, log),
    ...diagnoseLockConflicts(log),
    ...diagnoseExpiredSessions(log, [...ofServers(), ...unclear]),
  );

  const causes = rank(addStatusEvidence(found, log), log, availability);
  const unexplained = groupWarnings(signs);
  const collect = adviceFor(causes, log);
  const [first] = causes;
  const summarize = (text: string): string =>
    isNobodyServing(log, availability, causes) ? `${NOBODY_SERVES} ${text}` : text;
  if (first !== undefined && first.certainty !== 'possible') {
    return { outcome: 'found', summary: summarize(first.title), causes, unexplained, collect };
  }
  const doubt =
    first === undefined
      ? findDoubt(log, availability, maintenance, signs, unexplained)
      : summarizePossible(first, causes, log);
  return doubt === null
    ? {
        outcome: 'nothingWrong',
        summary: [allClear(log), ...describeRemovals(removals)].join(' '),
        causes,
        unexplained,
        collect,
      }
    : {
        outcome: 'cannotTell',
        summary: summarize(doubt),
        causes,
        unexplained,
        collect: [ALL_LOGS, ...collect],
      };
}

const rank = (found: readonly Diagnosis[], log: MergedLog, availability: Availability): Cause[] =>
  weighGuesses(found, log, availability.outages)
    .sort(byCertaintyAndEffect(log, availability))
    .map(({ peerEntries: _, isOutweighed: __, ...cause }) => ({
      ...cause,
      servers: [...cause.servers].sort((a, b) => a - b),
    }));

/**
 * Whether the ensemble has no quorum when the logs end, because too many voters are down or have no
 * leader.
 */
function isNobodyServing(
  log: MergedLog,
  { outages }: Availability,
  causes: readonly Cause[],
): boolean {
  const staysDown = ({ kind, span }: Cause): boolean =>
    kind === 'stoppedServer' || (kind === 'overlappingRestarts' && span.toMs >= log.endMs);
  const down = log.lanes.filter(
    (lane) =>
      outages.some((each) => each.lane === lane && each.end === 'endOfLog') ||
      log.entriesOf(lane).at(-1)?.event.type === 'stopped' ||
      causes.some((cause) => staysDown(cause) && cause.servers.includes(lane.server)),
  );
  const voters = down.filter(({ myid }) => !log.lacksVote(myid, log.endMs));
  const voterCount = log.voterCountAt(log.endMs);
  const isStandalone = log.of('started').at(-1)?.event.isStandalone === true;
  // A standalone server needs no quorum.
  const runsAlone = (lane: ServerLane): boolean =>
    !down.includes(lane) && log.of('started', lane).at(-1)?.event.isStandalone === true;
  if (log.startedLanes.some(runsAlone)) return false;
  // A count of one voter is unreliable here. With only one member's log, we may simply not know
  // about the others.
  if (voterCount === 1 && !isStandalone) return false;
  const isSplit = causes.some(({ kind }) => kind === 'splitEnsemble' || kind === 'doubledId');
  if (isSplit) return down.length === log.lanes.length;
  return voters.length > 0 && voterCount - voters.length < majorityOf(voterCount);
}

function summarizePossible(
  { kind, servers }: Cause,
  all: readonly Cause[],
  log: MergedLog,
): string {
  if (kind === 'stoppedServer') {
    const titles = all.flatMap((cause) => (cause.kind === kind ? cause.title : []));
    return [...titles, CANNOT_TELL_STOP].join(' ');
  }
  if (kind !== 'noQuorum')
    return 'These files do not establish a cause, but they fit the ones listed.';
  const names = formatLaneNames(log.lanes.filter(({ server }) => servers.includes(server)));
  return capitalized(`${names} had no quorum, and these files do not show why.`);
}

/**
 * Explains why the logs cannot be declared healthy although no cause was found. Returns null if
 * they can.
 */
function findDoubt(
  log: MergedLog,
  { served, outages }: Availability,
  maintenance: Maintenance,
  signs: readonly Occurrence[],
  unexplained: readonly UnexplainedLines[],
): string | null {
  if (log.lanes.length === 0) return 'There is no log of a ZooKeeper server in these files.';
  const steppedDown = signs.find(({ event }) => event.type === 'leadershipEnded');
  if (steppedDown !== undefined) {
    return `${steppedDown.lane.name} stopped leading, and these files do not show why.`;
  }
  const count = unexplained.reduce((sum, group) => sum + group.count, 0);
  if (count > 0) {
    return `No known cause accounts for ${counted(count, 'warning or error', 'warnings or errors')} in these logs.`;
  }
  const unproven = log.lanes.filter((lane) => !served.has(lane));
  if (unproven.length > 0) {
    return `Nothing in these files shows that ${formatLaneNames(unproven)} served clients.`;
  }
  const down = outages.filter(
    (each) =>
      isLongOutage(each) ||
      (each.end === 'endOfLog' &&
        !(isShutDown(log) && maintenance.isLastToStop(each.lane, each.toMs))),
  );
  if (down.length === 0) {
    return hasLongLeaderGap(log)
      ? 'The ensemble may have had no leader for more than 30 seconds, and these files do not show why.'
      : null;
  }
  const names = formatLaneNames([...new Set(down.map(({ lane }) => lane))]);
  return capitalized(`${names} stopped serving clients, and these files do not show why.`);
}

function allClear(log: MergedLog): string {
  const names = formatLaneNames(log.lanes);
  const voterLanes = log.lanes.filter(({ myid }) => !log.lacksVote(myid, log.endMs));
  const verdict =
    voterLanes.length < log.voterCountAt(log.endMs)
      ? `No trouble found: ${names} served clients and logged nothing unexplained, but the logs of the other servers are missing.`
      : `No trouble found: ${names} served clients and logged nothing unexplained.`;
  const changes = log.members?.changes ?? [];
  const last = changes.at(-1);
  if (last === undefined) return verdict;
  const count = counted(changes.length, 'reconfiguration');
  return changes.every(({ isKnown }) => isKnown)
    ? `${verdict} After ${count}, the voters were ${formatMyids(last.membership.voters, log)}.`
    : `${verdict} The logs show ${count}, but not all of the new members.`;
}

function adviceFor(causes: readonly Cause[], log: MergedLog): readonly string[] {
  const hasCollectorLog = log.supportFiles.some(({ parsed }) => parsed.kind === 'collector');
  const kinds = new Set(causes.map(({ kind }) => kind));
  if (hasCollectorLog) kinds.delete('pause');
  return [...kinds].flatMap((kind) => COLLECT[kind] ?? []);
}

/**
 * Orders the causes. A likely cause ranks above a certain cause only if the likely cause took a
 * server out of service and the certain cause did not.
 */
function byCertaintyAndEffect(
  log: MergedLog,
  { outages }: Availability,
): (one: Diagnosis, other: Diagnosis) => number {
  const downtime = new SpanIndex(
    outages.filter((each) => !isStartUp(each) || each.end !== 'serving' || isLongOutage(each)),
  );
  const isMinor = (cause: Diagnosis): boolean => {
    const { kind, certainty, span } = cause;
    const hasDowntime = downtime.overlaps(span.fromMs, span.toMs + log.syncLimitMs);
    if (SURVIVABLE_KINDS.includes(kind)) return certainty !== 'certain' && !hasDowntime;
    if (isRefusal(cause)) return !hasDowntime;
    return CLIENT_KINDS.includes(kind) && kind !== 'noClientPort';
  };
  const isWeakGuess = ({ certainty, basis }: Diagnosis): boolean =>
    certainty === 'possible' && basis === 'guess';
  return (one, other) =>
    Number(one.isRecovered === true) - Number(other.isRecovered === true) ||
    Number(one.certainty === 'possible') - Number(other.certainty === 'possible') ||
    Number(one.isOutweighed === true) - Number(other.isOutweighed === true) ||
    Number(isMinor(one)) - Number(isMinor(other)) ||
    CERTAINTIES.indexOf(one.certainty) - CERTAINTIES.indexOf(other.certainty) ||
    Number(isWeakGuess(one)) - Number(isWeakGuess(other)) ||
    ORDER.indexOf(one.kind) - ORDER.indexOf(other.kind) ||
    one.span.fromMs - other.span.fromMs;
}
