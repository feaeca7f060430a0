/**
 * Recognizes connection losses caused by normal operation: starting an ensemble, a rolling restart,
 * a reconfiguration or a shutdown. ZooKeeper logs nothing when it is stopped, so a crash followed by a restart looks
 * the same. Pure.
 */

import { FAILURES } from '../failures.ts';
import type { Cause, Span } from '../incident.ts';
import { majorityOf } from '../../../events/membership.ts';
import type { ServerLane } from '../lanes.ts';
import type { LogEventType } from '../logEvent.ts';
import { groupBy } from './grouping.ts';
import { isTimeout, type MergedLog, type Occurrence, type OccurrenceOf } from './mergedLog.ts';
import { isLongOutage, isStartUp, type Outage } from './outages.ts';
import { firstBetween, findLastAtOrBefore, SpanIndex } from './timeSearch.ts';

/** A server that is absent for longer is considered down rather than restarting. */
const MAX_RESTART_MS = 10 * 60_000;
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

/** Whether the server is not a member at `atMs`, or is removed soon after, as when an operator stops it first. */
export const isRetired = (myid: number | null, atMs: number, log: MergedLog): boolean =>
  log.isOutsider(myid, atMs) || log.isOutsider(myid, atMs + MAX_RESTART_MS);

/** The line with which a log ends if its server was stopped on request. */
export function findLastShutdown(lane: ServerLane, log: MergedLog): Occurrence | null {
  const last = log.entriesOf(lane).at(-1);
  return last?.event.type === 'shutDown' ? last : null;
}

/** Killed servers leave the same lines as stopped ones, unless they log their shutdown. */
export const isShutDown = (log: MergedLog): boolean =>
  log.lanes.every((lane) => findLastShutdown(lane, log) !== null);

/** The last time at which a log shows this server in contact with another one. */
export function findLastContactMs(myid: number, log: MergedLog): number {
  const isContact = ({ lane, event, atMs }: Occurrence): boolean => {
    const isOwn = lane.myid === myid;
    switch (event.type) {
      case 'vote':
        return !isOwn && Number(event.peer) === myid;
      case 'learnerCame':
        return isOwn || Number(event.learner) === myid;
      case 'upToDate':
        return isOwn || log.leaderOf(lane, atMs) === myid;
      case 'established':
        return isOwn;
      // A handshake that fails has reached the server, and is a cause of its own.
      case 'failure':
        return (
          isOwn && (event.id === 'quorumAuthentication' || FAILURES[event.id].kind === 'failedTls')
        );
      default:
        return false;
    }
  };
  return log.all.findLast(isContact)?.atMs ?? -Infinity;
}

export class Maintenance {
  /** The servers whose end is reported as a cause, or is part of a logged shutdown of all. */
  readonly #stopped: ReadonlySet<ServerLane>;
  readonly #log: MergedLog;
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
    const reported = causes.flatMap(({ kind, servers }) =>
      kind === 'stoppedServer' || kind === 'overlappingRestarts' ? servers : [],
    );
    this.#stopped = new Set(
      log.lanes.filter(({ server }) => isShutDown(log) || reported.includes(server)),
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
    const restarts = [...loggedRestarts(starts, log), ...inferredRestarts(log)];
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

  /** Whether a start, a stop or a reconfiguration accounts for this lost or failed connection. */
  explains(loss: Occurrence): boolean {
    const { event, lane, atMs, fact } = loss;
    // This entry represents dropped entries too, and those were never checked.
    if (fact.count > 1) return false;
    const peer = this.#log.peerOf(loss);
    if (this.#isFromReconfig(loss, peer)) return true;
    switch (event.type) {
      case 'notReached':
        // A vote from the peer is not enough: a firewall or DNS may block only the outgoing
        // direction.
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

  /** Whether the ensemble is being shut down, and so many servers have stopped that this one has no quorum. */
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
    if (this.#reconfigs.overlaps(atMs)) return true;
    // Not every layout says which learner was lost.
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
      ([myid, spans]) => isMeant(myid) && spans.overlaps(atMs),
    );
    if (wasRestarting) return true;
    // The end of a log is weak evidence of a shutdown, so also require a closed port.
    if (event.type === 'notReached' && !CLOSED_PORT.test(event.reason)) return false;
    return this.#log.lanes.some(
      (other) => isMeant(other.myid) && this.#hasShutDown(other, lane, atMs),
    );
  }

  /**
   * Whether `lane` had shut down by `atMs`: its log has ended, all logs end soon after, and it did
   * not log losing `witness` as a running server would.
   */
  #hasShutDown(lane: ServerLane, witness: ServerLane, atMs: number): boolean {
    const log = this.#log;
    if (!this.#stopped.has(lane)) return false;
    if (atMs < log.endMs - SHUTDOWN_MS || log.endOf(lane) > atMs + MARGIN_MS) return false;
    return (this.#lastLossMs.get(pairKey(lane, witness.myid)) ?? -Infinity) < atMs - MARGIN_MS;
  }

  #votesBetween(peer: number | null, lane: ServerLane, fromMs: number, lostMs: number): boolean {
    const votes = this.#votes.get(pairKey(lane, peer)) ?? [];
    return firstBetween(votes, fromMs, lostMs + MAX_VOTE_INTERVAL_MS) !== undefined;
  }
}

const pairKey = ({ server }: ServerLane, peer: number | null): string => `${server} ${peer}`;

interface Restart extends Span {
  readonly myid: number;
}

/** A start excuses failed connections to its server only if that server is reached afterwards. */
function loggedRestarts(starts: readonly Outage[], log: MergedLog): readonly Restart[] {
  const contactMs = new Map(
    log.lanes.map(({ myid }) => [myid, myid === null ? -Infinity : findLastContactMs(myid, log)]),
  );
  return starts.flatMap(({ lane, fromMs, toMs, end }) => {
    if (lane.myid === null || (contactMs.get(lane.myid) ?? -Infinity) < fromMs) return [];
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
 * so a server that closes it and later votes has restarted.
 */
function inferredRestarts(log: MergedLog): readonly Restart[] {
  const votes = new Map(
    groupBy(log.of('vote'), ({ event }) => event.peer).map((own) => [own[0].event.peer, own]),
  );
  return [...log.of('linkBroken'), ...log.of('notReached')].flatMap(({ event, atMs }) => {
    const myid = Number(event.peer);
    if (log.laneOf(myid) !== null || !CLOSED_PORT.test(event.reason)) return [];
    const back = firstBetween(votes.get(event.peer) ?? [], atMs, atMs + MAX_RESTART_MS);
    return back === undefined
      ? []
      : { myid, fromMs: atMs - MARGIN_MS, toMs: back.atMs + SETTLE_MS };
  });
}
