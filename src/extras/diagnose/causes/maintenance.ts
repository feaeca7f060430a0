/**
 * Recognizes connection losses caused by normal operation: starting an ensemble, a rolling restart,
 * a reconfiguration or a shutdown. ZooKeeper logs nothing when it is stopped, so a crash followed by a restart looks
 * the same. Pure.
 */

import type { Cause, Span } from '../incident.ts';
import { majorityOf } from '../../../events/recording/index.ts';
import type { ServerLane } from '../lanes.ts';
import type { LogEventType, MemberRole } from '../logEvent.ts';
import { findLastContacts } from './contacts.ts';
import { groupBy, splitIntoBursts } from './grouping.ts';
import { roleIn } from './memberHistory.ts';
import { isTimeout, type MergedLog, type Occurrence, type OccurrenceOf } from './mergedLog.ts';
import { isLongOutage, isStartUp, type Outage } from './outages.ts';
import { firstBetween, findLastAtOrBefore, SpanIndex } from './timeSearch.ts';

/** A server that is absent for longer is considered down rather than restarting. */
export const MAX_RESTART_MS = 10 * 60_000;
/** Time for connections to settle after a server starts. They are replaced a few times at first. */
const SETTLE_MS = 20_000;
/** When an ensemble is shut down, all its servers stop within this time. */
export const SHUTDOWN_MS = 30_000;
/** Servers resend their votes at least this often. */
const MAX_VOTE_INTERVAL_MS = 60_000;
const MARGIN_MS = 1_000;
/** The events around which servers replace their connections because of a new configuration. */
const RECONFIG_EVENTS = ['reconfigured', 'reconfigRestart', 'configuration'] as const;
const RECONFIG_MS = 5_000;
const CLOSED_PORT = /EOF|Connection re(?:set|fused)|ECONNRE(?:SET|FUSED)/;

const LOSSES: ReadonlySet<LogEventType> = new Set([
  'notReached',
  'linkBroken',
  'leaderLost',
  'learnerLost',
  'leadershipEnded',
]);

/**
 * Whether the server is not a member at `atMs`, or is removed soon afterwards. Operators often stop
 * a server before they remove it.
 */
const isRetired = (myid: number | null, atMs: number, log: MergedLog): boolean =>
  log.isOutsider(myid, atMs) || log.isOutsider(myid, atMs + MAX_RESTART_MS);

/** Returns the log's last entry if it reports a requested shutdown, and otherwise null. */
export function findLastShutdown(lane: ServerLane, log: MergedLog): Occurrence | null {
  const last = log.entriesOf(lane).at(-1);
  return last?.event.type === 'shutDown' ? last : null;
}

/**
 * Whether every server logged a requested shutdown. Without that line, a killed server and a
 * stopped server leave the same log.
 */
export const isShutDown = (log: MergedLog): boolean =>
  log.lanes.every((lane) => findLastShutdown(lane, log) !== null);

export class Maintenance {
  /**
   * The servers that are known to have stopped. Those are the servers whose stop is reported as a
   * cause, or all servers if each logged a shutdown.
   */
  readonly #stopped: ReadonlySet<ServerLane>;
  readonly #log: MergedLog;
  readonly #contacts: ReadonlyMap<number | null, number>;
  /** The role with which each learner last joined a leader. */
  readonly #roles: ReadonlyMap<number, MemberRole | undefined>;
  /** The servers that are known to be voters. Any other server may be an observer. */
  readonly #knownVoters: ReadonlySet<number>;
  /** When each server was restarting, by `myid`. */
  readonly #restarts: ReadonlyMap<number, SpanIndex>;
  readonly #reconfigs: SpanIndex;
  readonly #normalStarts: ReadonlyMap<ServerLane, SpanIndex>;
  /** Received votes, by `pairKey` of the receiver and the sender. */
  readonly #votes: ReadonlyMap<string, readonly Occurrence[]>;
  /** When a server last lost or failed to reach a peer, by `pairKey`. */
  readonly #lastLossMs = new Map<string, number>();
  /** Like `#lastLossMs`, but ignores timeouts. */
  readonly #lastCloseMs = new Map<string, number>();

  constructor(log: MergedLog, outages: readonly Outage[], causes: readonly Cause[]) {
    this.#log = log;
    this.#contacts = findLastContacts(log);
    this.#roles = new Map(
      log.of('learnerCame').map(({ event }) => [Number(event.learner), event.role]),
    );
    this.#knownVoters = findKnownVoters(log);
    const reported = causes.flatMap(({ kind, servers }) =>
      kind === 'stoppedServer' || kind === 'overlappingRestarts' ? servers : [],
    );
    this.#stopped = new Set(
      isShutDown(log) ? log.lanes : log.lanes.filter(({ server }) => reported.includes(server)),
    );
    this.#reconfigs = new SpanIndex(
      RECONFIG_EVENTS.flatMap((type): readonly Occurrence[] => log.of(type)).map(({ atMs }) => ({
        fromMs: atMs - MARGIN_MS,
        toMs: atMs + RECONFIG_MS,
      })),
    );
    const starts = outages.filter(isStartUp);
    const normal = starts.filter((start) => start.end === 'serving' && !isLongOutage(start));
    this.#normalStarts = new Map(
      groupBy(normal, ({ lane }) => lane).map((own) => [own[0].lane, new SpanIndex(own)]),
    );
    // Connections to a server that is starting are expected to fail. Accept that explanation only
    // if the server is reached afterwards.
    const reached = starts.filter(({ lane, fromMs }) => this.lastContactMs(lane.myid) >= fromMs);
    const restarts = [...loggedRestarts(reached, log), ...inferredRestarts(log)];
    this.#restarts = new Map(
      groupBy(restarts, ({ myid }) => myid).map((own) => [own[0].myid, new SpanIndex(own)]),
    );
    const keyOf = ({ lane, event }: OccurrenceOf<'vote'>): string =>
      pairKey(lane, Number(event.peer));
    this.#votes = new Map(groupBy(log.of('vote'), keyOf).map((own) => [keyOf(own[0]), own]));
    for (const each of log.all) {
      const peer = log.peerOf(each);
      if (peer === null) continue;
      this.#lastLossMs.set(pairKey(each.lane, peer), each.atMs);
      if (!isTimeout(each)) this.#lastCloseMs.set(pairKey(each.lane, peer), each.atMs);
    }
  }

  /** The last time at which a log shows this server in contact with another one. */
  lastContactMs(myid: number | null): number {
    return this.#contacts.get(myid) ?? -Infinity;
  }

  /** Whether a start, a stop or a reconfiguration accounts for this lost or failed connection. */
  explains(loss: Occurrence): boolean {
    const { event, lane, atMs, fact } = loss;
    // A count above 1 means that similar entries were dropped to save memory. Those cannot be
    // checked, so they cannot be called harmless.
    if (fact.count > 1) return false;
    if (event.type === 'learnerLate')
      return isRetired(this.#log.lateLearnerOf({ ...loss, event }), atMs, this.#log);
    const peer = this.#log.peerOf(loss);
    if (this.#isFromReconfig(loss, peer)) return true;
    switch (event.type) {
      case 'notReached':
        // A vote from the peer does not by itself make the failed dial harmless. A firewall or DNS
        // may block only the outgoing direction.
        return (
          this.#wasAway(peer, loss) ||
          ((CLOSED_PORT.test(event.reason) || this.#isStarting(loss)) &&
            this.#votesBetween(peer, lane, atMs, atMs))
        );
      case 'linkBroken':
        // Two servers that dial each other during an election drop one of the connections.
        return this.#wasAway(peer, loss) || this.#votesBetween(peer, lane, atMs - MARGIN_MS, atMs);
      case 'leaderLost':
      case 'learnerLost':
        // Stopping a server closes its connections, so it does not cause timeouts.
        return !isTimeout(loss) && (this.#isStarting(loss) || this.#wasAway(peer, loss));
      case 'leadershipEnded':
        return this.#isStarting(loss) || this.isLastToStop(lane, atMs);
      default:
        return false;
    }
  }

  /**
   * Whether a diagnosis may blame the peer for this lost connection. It may not if normal operation
   * explains the loss, or if the logs are inconclusive. An inconclusive loss is only listed as
   * unexplained.
   */
  blamesPeer(loss: Occurrence): boolean {
    return !this.explains(loss) && !this.#isInconclusive(loss);
  }

  /**
   * Whether the entry fails to prove that the peer is down. This happens if the peer's log is
   * missing, and the other logs would look the same with the peer running.
   */
  #isInconclusive(loss: Occurrence): boolean {
    const log = this.#log;
    const { lane, event, atMs } = loss;
    const peer = log.peerOf(loss);
    if (peer === null || log.laneOf(peer) !== null || !this.#contacts.has(peer)) return false;
    // An observer's log cannot show that a peer came back. A restarted voter does not contact
    // observers, and only the leader logs the return of another observer.
    if (log.of('state', lane).at(-1)?.event.state === 'OBSERVING')
      return event.type !== 'notReached' || CLOSED_PORT.test(event.reason);
    if (event.type !== 'linkBroken') return false;
    if (this.#roles.get(peer) === 'observer') return true;
    const leader = log.leaderOf(lane, atMs);
    if (leader !== peer && leader !== lane.myid) return !this.#knownVoters.has(peer);
    // A leader and its learner also have a quorum connection. If the peer had stopped, the loss of
    // that connection would be logged too.
    const ends: readonly Occurrence[] = log.of(
      leader === peer ? 'leaderLost' : 'learnerLost',
      lane,
    );
    return firstBetween(ends, atMs - log.syncLimitMs) === undefined;
  }

  /**
   * Whether this server lost its quorum only because the whole ensemble is being shut down, and the
   * other servers stopped first.
   */
  isLastToStop(lane: ServerLane, atMs: number): boolean {
    const log = this.#log;
    const stopped = log.lanes.filter(
      (other) =>
        (this.#lastCloseMs.get(pairKey(lane, other.myid)) ?? -Infinity) >= atMs - SHUTDOWN_MS &&
        this.#hasShutDown(other, lane, atMs),
    );
    const voterCount = log.voterCountAt(atMs);
    const lostCount = stopped.filter(({ myid }) => !log.lacksVote(myid, atMs)).length;
    return lostCount > 0 && voterCount - lostCount < majorityOf(voterCount);
  }

  #isFromReconfig(loss: Occurrence, peer: number | null): boolean {
    const { event, atMs } = loss;
    if (!LOSSES.has(event.type)) return false;
    if (isRetired(peer, atMs, this.#log)) return true;
    const isClosed =
      event.type === 'notReached' ? CLOSED_PORT.test(event.reason) : !isTimeout(loss);
    if (!isClosed) return false;
    // A member whose quorum connection was closed by a reconfiguration rejoins. So a
    // reconfiguration does not explain a peer that was never heard from again.
    const isQuorumLink = event.type === 'learnerLost' || event.type === 'leaderLost';
    if (isQuorumLink && peer !== null && this.lastContactMs(peer) < atMs) return false;
    // A peer that closes its connections for a reconfiguration keeps logging, whereas the log of a
    // dead peer has ended.
    const own = peer === null ? null : this.#log.laneOf(peer);
    if (this.#reconfigs.overlaps(atMs))
      return own === null || this.#log.endOf(own) >= atMs - MARGIN_MS;
    // Some log layouts do not say which learner was lost.
    return (
      peer === null &&
      event.type === 'learnerLost' &&
      this.#log.lanes.some(
        (lane) =>
          this.#log.isOutsider(lane.myid, atMs) &&
          this.#log.endOf(lane) <= atMs + MARGIN_MS &&
          this.#log.endOf(lane) >= atMs - MAX_RESTART_MS,
      )
    );
  }

  /**
   * Whether the server was still running after `atMs`. A start alone does not prove that, because a
   * server can die just after starting.
   */
  #runsAfter(myid: number, atMs: number): boolean {
    const lane = this.#log.laneOf(myid);
    return (
      this.lastContactMs(myid) >= atMs ||
      (lane !== null && this.#log.endOf(lane) > atMs + MARGIN_MS)
    );
  }

  #isStarting({ lane, atMs }: Occurrence): boolean {
    return this.#normalStarts.get(lane)?.overlaps(atMs) === true;
  }

  /**
   * Whether `peer` was restarting or had shut down at the time of the entry. If `peer` is null, any
   * other server counts.
   */
  #wasAway(peer: number | null, { lane, atMs, event }: Occurrence): boolean {
    const isMeant = (myid: number | null): boolean =>
      peer === null ? myid !== lane.myid : myid === peer;
    const wasRestarting = [...this.#restarts].some(
      ([myid, spans]) => isMeant(myid) && spans.overlaps(atMs) && this.#runsAfter(myid, atMs),
    );
    if (wasRestarting) return true;
    // The end of a log is weak evidence of a shutdown, so also require a closed port.
    if (event.type === 'notReached' && !CLOSED_PORT.test(event.reason)) return false;
    return this.#log.lanes.some(
      (other) => isMeant(other.myid) && this.#hasShutDown(other, lane, atMs),
    );
  }

  /**
   * Whether the server `lane` had shut down by `atMs`. Its log must have ended by then, and all
   * logs must end soon after. Also, it must not have logged losing its connection to `witness`,
   * which would show that it was still running.
   */
  #hasShutDown(lane: ServerLane, witness: ServerLane, atMs: number): boolean {
    const log = this.#log;
    if (!this.#stopped.has(lane)) return false;
    if (atMs < log.endMs - SHUTDOWN_MS || log.endOf(lane) > atMs + MARGIN_MS) return false;
    if ((findLastShutdown(lane, log)?.atMs ?? Infinity) <= atMs) return true;
    return (this.#lastLossMs.get(pairKey(lane, witness.myid)) ?? -Infinity) < atMs - MARGIN_MS;
  }

  #votesBetween(peer: number | null, lane: ServerLane, fromMs: number, lostMs: number): boolean {
    const votes = this.#votes.get(pairKey(lane, peer)) ?? [];
    return firstBetween(votes, fromMs, lostMs + MAX_VOTE_INTERVAL_MS) !== undefined;
  }
}

const pairKey = ({ server }: ServerLane, peer: number | null): string => `${server} ${peer}`;

/**
 * The servers that a log line or a file shows as voters at some time. A session is no evidence,
 * because observers have clients too.
 */
function findKnownVoters(log: MergedLog): ReadonlySet<number> {
  const voters = [
    ...log
      .of('vote')
      .flatMap(({ event }) => (event.vote.leader < 0n ? [] : [event.peer, event.vote.leader])),
    ...log.of('learnerCame').flatMap(({ event }) => (event.role === 'voter' ? event.learner : [])),
    ...log.of('configuration').flatMap(({ event }) => event.voters),
    ...log.supportFiles
      .flatMap(({ parsed }) => (parsed.kind === 'configuration' ? [...parsed.members] : []))
      .flatMap(([myid, line]) => (roleIn(line) === 'voter' ? myid : [])),
  ];
  return new Set(voters.map(Number));
}

interface Restart extends Span {
  readonly myid: number;
}

function loggedRestarts(starts: readonly Outage[], log: MergedLog): readonly Restart[] {
  return starts.flatMap(({ lane, fromMs, toMs, end }) => {
    if (lane.myid === null) return [];
    const last = findLastAtOrBefore(log.entriesOf(lane), fromMs - MARGIN_MS - 1);
    return {
      myid: lane.myid,
      fromMs: Math.max(fromMs - MAX_RESTART_MS, (last?.atMs ?? -Infinity) - MARGIN_MS),
      toMs: (end === 'serving' ? toMs : fromMs) + SETTLE_MS,
    };
  });
}

/**
 * Infers the restarts of servers that have no log. A running process keeps its election port open,
 * so a server that closes it and later votes or joins has restarted.
 */
function inferredRestarts(log: MergedLog): readonly Restart[] {
  const returns = new Map(groupBy(log.all, findReturner).map((own) => [findReturner(own[0]), own]));
  // A leader can also lose a learner that keeps running. So only a single loss counts as a restart,
  // and repeated losses do not.
  const learners = groupBy(log.of('learnerLost'), (each) => log.peerOf(each))
    .flatMap((own) => splitIntoBursts(own, MAX_RESTART_MS))
    .flatMap((burst) => (burst.length === 1 ? burst : []));
  return [...log.of('linkBroken'), ...log.of('notReached'), ...learners].flatMap((loss) => {
    const { event, atMs } = loss;
    const myid = log.peerOf(loss);
    if (myid === null || log.laneOf(myid) !== null || !CLOSED_PORT.test(event.reason)) return [];
    const back = firstBetween(returns.get(myid) ?? [], atMs, atMs + MAX_RESTART_MS);
    return back === undefined || (event.type === 'learnerLost' && !mayBeNewProcess(back))
      ? []
      : { myid, fromMs: atMs - MARGIN_MS, toMs: back.atMs + SETTLE_MS };
  });
}

function findReturner({ event }: Occurrence): number | null {
  if (event.type === 'vote') return Number(event.peer);
  return event.type === 'learnerCame' ? Number(event.learner) : null;
}

/**
 * Whether the entry may show a restarted server. A new process votes in round 1. An observer's
 * rounds are not logged, so any observer that joins may be new.
 */
const mayBeNewProcess = ({ event }: Occurrence): boolean =>
  event.type === 'vote'
    ? event.round === 1n
    : event.type === 'learnerCame' && event.role === 'observer';
