/**
 * Finds the elections in an event stream, and the servers that joined a leader later. An election
 * starts when a server looks for a leader while no leader serves. It ends when a leader is
 * established. Pure.
 */

import type { ActiveFault, EnsembleCommand } from '../../../core/ports/command.ts';
import type { ProbeEvent } from '../../../core/ports/probe.ts';
import { type Epoch, epochOf, type Sid, sid as toSid, type Zxid } from '../../../core/wire/ids.ts';
import { isSlowed, SLOW_MESSAGE_MS, SLOW_VOTE_MS } from '../../recording/slowMotion.ts';
import { EnsembleFacts } from '../servers/ensembleFacts.ts';
import { readProcessCommand } from '../../recording/recordedFaults.ts';
import type { Election } from './candidates.ts';
import type { Entry } from '../timeline/causalOrder.ts';
import { readDeparture } from '../timeline/departures.ts';
import { select } from '../timeline/select.ts';

export interface ElectionSpan {
  readonly fromMs: number;
  /** Null while the election is in progress. */
  readonly untilMs: number | null;
  readonly leader: number | null;
  /** Null while the election is in progress. */
  readonly epoch: Epoch | null;
}

export interface RecordedElection extends ElectionSpan {
  /** Who voted for whom. Null unless the winner's decision is recorded. */
  readonly result: Election | null;
  /**
   * The `upToDate` events of the learners that caught up as part of this election. A learner that
   * catches up at any other time counts as joining an existing leader (see `JoinSpan`).
   */
  readonly synced: readonly Entry[];
}

/** Both lists are sorted by end time. */
export interface ElectionList {
  readonly elections: readonly RecordedElection[];
  readonly joins: readonly JoinSpan[];
}

/**
 * The single source for when each election started and ended, and which servers belong to it. `explained` must be in
 * chronological order.
 */
export function listElections(explained: readonly Entry[]): ElectionList {
  const results = findResults(explained);
  const joins = findJoinSpans(explained, results);
  const joinEnds = new Set(joins.map(({ untilMs }) => untilMs));
  const syncs = select(explained, 'upToDate').filter(({ atMs }) => !joinEnds.has(atMs));
  const elections = findElectionSpans(explained).map((span, index, spans): RecordedElection => {
    const { epoch, untilMs } = span;
    // An epoch number can be used twice if the ensemble has lost its disks. So collect catch-ups
    // only until the next election with the same epoch.
    const nextMs =
      spans.find((later, at) => at > index && later.epoch === epoch)?.fromMs ?? Infinity;
    return {
      ...span,
      result: (epoch !== null && results.get(epoch)) || null,
      synced: syncs.filter(
        ({ atMs, record }) =>
          record.event.epoch === epoch && atMs > (untilMs ?? Infinity) && atMs < nextMs,
      ),
    };
  });
  return { elections, joins };
}

/** `roundStarted` counts too, because it is all that a text log shows when a server steps down. */
export const startsLooking = (event: ProbeEvent): boolean =>
  event.type === 'roundStarted' ||
  (event.topic === 'peer' && event.type === 'state' && event.state === 'LOOKING');

/**
 * Servers notice the same fault within this time of each other. A server that has been LOOKING for longer had another
 * reason.
 */
export const NOTICE_SPREAD_MS = 3_000;
/** A tab may record a fault this long after its first effect. */
const NEWS_DELAY_MS = 500;

/** The server that stops, freezes or returns with this event. */
function findProcessChange({
  record: { event, sid },
}: Entry): readonly [Sid, 'down' | 'frozen' | 'back'] | null {
  if (event.type === 'stopped') return [sid, 'down'];
  if (event.type === 'presence' && event.state === 'here') return [event.peer, 'back'];
  // Count only a real departure. A server that is silent to one tab may still serve the others.
  if (event.type === 'presence' && readDeparture(event)) return [event.peer, 'down'];
  if (event.type === 'deed' && !event.faults) return null;
  const { verb, servers: [server] = [] } = readProcessCommand(event) ?? {};
  if (server === undefined || verb === 'start') return null;
  return [toSid(server), verb === 'thaw' ? 'back' : verb === 'freeze' ? 'frozen' : 'down'];
}

function findElectionSpans(explained: readonly Entry[]): readonly ElectionSpan[] {
  const spans: ElectionSpan[] = [];
  const epochs = new Set<Epoch>();
  for (const {
    record: { event },
  } of explained)
    if (event.type === 'established') epochs.add(event.epoch);
  let fromMs: number | null = null;
  let leader: Sid | null = null;
  /**
   * The latest time at which the leader may still have served. A server that was LOOKING earlier did not start the next
   * election.
   */
  let servedMs = -Infinity;
  let faultMs = -Infinity;
  /** Servers that are LOOKING or not yet in sync with their leader. While it is empty, there is no election. */
  const looking = new Set<Sid>();
  const lookedMs = new Map<Sid, number>();
  const away = new Set<Sid>();

  const hasQuorum = ({ why }: Entry): boolean => {
    if (leader === null || why === null || away.has(leader)) return false;
    const voters = why.membership.allVoters.map((voter) => toSid(voter));
    return why.membership.isQuorum(
      voters.filter((voter) => !looking.has(voter) && !away.has(voter)),
    );
  };
  const findStart = (noticedMs: number): number => {
    const earliestMs = Math.max(servedMs, noticedMs - NOTICE_SPREAD_MS);
    const times = [...looking].flatMap((sid) => lookedMs.get(sid) ?? []);
    return Math.min(noticedMs, ...times.filter((atMs) => atMs >= earliestMs));
  };
  /**
   * Returns the time of the server's first event after the last fault. This dates the election if
   * its winner was already LOOKING before that fault.
   */
  const findNextMs = (sid: Sid): number | undefined =>
    explained.find(
      ({ atMs, record }) => atMs > faultMs && record.sid === sid && record.event.topic !== 'room',
    )?.atMs;
  const noteServing = (...sids: readonly Sid[]): void => {
    for (const sid of sids) for (const set of [looking, away]) set.delete(sid);
  };

  for (const entry of explained) {
    const {
      atMs,
      record: { event, sid },
    } = entry;
    const [subject, change] = findProcessChange(entry) ?? [sid, null];
    if (startsLooking(event)) {
      if (event.type === 'state' || !looking.has(sid)) lookedMs.set(sid, atMs);
      // The leader may have been elected before the oldest stored event, so take its id from the first follower that
      // loses it.
      if (
        lookedMs.size === 1 &&
        event.type === 'state' &&
        event.cause.kind === 'leaderLost' &&
        event.cause.wasJoining !== true &&
        fromMs === null
      )
        leader ??= event.cause.leader;
      looking.add(sid);
      if (sid === leader) leader = null;
      if (!hasQuorum(entry)) fromMs ??= findStart(atMs);
    } else if (event.type === 'established') {
      // If the leader was never seen LOOKING, its election started before the oldest stored event.
      const ownMs = lookedMs.get(sid);
      if (ownMs !== undefined && looking.has(sid))
        fromMs ??= findStart(ownMs >= faultMs ? ownMs : (findNextMs(sid) ?? atMs));
      if (ownMs !== undefined && fromMs !== null)
        spans.push({ fromMs, untilMs: atMs, leader: Number(sid), epoch: event.epoch });
      noteServing(sid, ...event.supporters);
      [leader, servedMs, fromMs] = [sid, atMs, null];
    } else if (event.type === 'upToDate') {
      noteServing(sid);
      // This is the first sign of the epoch, so treat it as established. The leader's own events
      // are missing if its tab closed before this one opened.
      if (!epochs.has(event.epoch)) {
        noteServing(event.leader);
        [leader, servedMs, fromMs] = [event.leader, atMs, null];
      } else if (event.leader === leader && hasQuorum(entry)) fromMs = null;
    } else if (event.type === 'serving' && event.serving) noteServing(sid);
    else if (event.type === 'committed' && sid === leader) servedMs = atMs;
    else if (change === 'back') {
      // Only a thaw can end the election here. A restarted server has no role yet, but a thawed
      // server still has the role it had before it was frozen.
      away.delete(subject);
      if (readProcessCommand(event)?.verb === 'thaw' && hasQuorum(entry)) fromMs = null;
    } else if (change !== null || (event.type === 'deed' && isLinkFault(event.parsed))) {
      faultMs = atMs;
      const isExact = entry.source === 'lab';
      servedMs = Math.max(servedMs, isExact ? atMs : atMs - NEWS_DELAY_MS);
      if (change !== null) away.add(subject);
      if (change === 'down') looking.delete(subject);
      if (change === 'down' && subject === leader) leader = null;
    }
    if (looking.size === 0) fromMs = null;
  }
  if (fromMs !== null) spans.push({ fromMs, untilMs: null, leader: null, epoch: null });
  return spans;
}

const isLinkFault = (command: EnsembleCommand | undefined): boolean =>
  ['partition', 'hold', 'slow', 'break'].includes(command?.verb ?? '');

/** The election of the latest leader. Null if that election is not recorded, even though earlier ones are. */
export function findLastElection(
  { elections }: ElectionList,
  explained: readonly Entry[],
): RecordedElection | null {
  const end = select(explained, 'established').at(-1);
  if (end === undefined) return null;
  const isOutdated = select(explained, 'upToDate').some(
    ({ atMs, record }) => atMs > end.atMs && record.event.epoch > end.record.event.epoch,
  );
  return isOutdated ? null : (elections.find(({ untilMs }) => untilMs === end.atMs) ?? null);
}

/** The events that say who voted for whom, and which epoch came of it. */
const VOTING_EVENTS: ReadonlySet<ProbeEvent['type']> = new Set([
  'state',
  'roundStarted',
  'voteChanged',
  'established',
  'upToDate',
] as const);

/**
 * Maps each epoch to the election that led to it. An epoch is left out if the winner's decision was
 * not recorded.
 */
function findResults(explained: readonly Entry[]): ReadonlyMap<Epoch, Election> {
  const facts = new EnsembleFacts();
  const elections = new Map<Epoch, Election>();
  for (const { why, record } of explained) {
    if (why === null || !VOTING_EVENTS.has(record.event.type)) continue;
    facts.read(why, why.membership);
    const { election } = facts.of(facts.of(why.sid).leader ?? why.sid);
    if (election?.epoch) elections.set(election.epoch, election);
  }
  return elections;
}

/**
 * A join: a server finds a leader that was elected without it. The span starts when the server
 * enters LOOKING, and ends when it is in sync with that leader.
 */
export interface JoinSpan {
  readonly sid: number;
  readonly fromMs: number;
  readonly untilMs: number;
  /** Whether the server had followed or led before. */
  readonly isReturn: boolean;
}

/**
 * How long after an election a server may catch up and still count as part of that election. This
 * applies to a server that was LOOKING during the election, but learned only its result.
 */
const lateLearnerMs = (wasSlowed: boolean): number =>
  1_000 + (wasSlowed ? SLOW_VOTE_MS + 6 * SLOW_MESSAGE_MS : 0);

/**
 * Like `lateLearnerMs`, for an observer that lost the old leader. An observer is often in a guest's tab, on a slower
 * link.
 */
const LATE_OBSERVER_MS = 15_000;

/** Whether the fault stops all messages between the two servers, in at least one direction. */
const separates = (fault: ActiveFault, sids: readonly Sid[]): boolean =>
  (fault.kind === 'partition' || (fault.kind === 'delay' && fault.delayMs === Infinity)) &&
  [fault.server, fault.from].every((end) => sids.includes(toSid(end)));

function findJoinSpans(
  explained: readonly Entry[],
  results: ReadonlyMap<Epoch, Election>,
): readonly JoinSpan[] {
  const spans: JoinSpan[] = [];
  const searches = new Map<
    Sid,
    {
      fromMs: number;
      /** Null until the server's first vote shows whether it started with data. */
      isReturn: boolean | null;
      isElector: boolean;
      /**
       * The epoch in the server's deciding vote. An election starts a later epoch, so a server that syncs to this same
       * epoch has joined an existing leader.
       */
      votedEpoch?: Epoch;
      isObserver?: boolean;
      /** The leader's last committed transaction when it chose how to synchronize this server. */
      committed?: Zxid;
      lost: Sid | null;
    }
  >();
  const epochStarts = new Map<
    Epoch,
    { atMs: number; faults: readonly ActiveFault[]; supporters: readonly Sid[] }
  >();

  let faults: readonly ActiveFault[] = [];
  for (const { record, atMs } of explained) {
    const { event, sid } = record;
    const search = searches.get(sid);
    if (event.type === 'established') {
      epochStarts.set(event.epoch, { atMs, faults, supporters: event.supporters });
      if (search !== undefined) search.isReturn = true;
    } else if (event.type === 'syncChosen') {
      const own = searches.get(event.learner);
      if (own !== undefined) own.committed = event.maxCommittedLog;
    } else if (event.type === 'deed') faults = event.faults ?? faults;
    else if (event.type === 'state' && event.state === 'LOOKING') {
      searches.set(sid, {
        fromMs: atMs,
        // A first attempt to join can fail. The second attempt is then still a first join, not a return.
        isReturn: event.cause.kind === 'started' ? null : (search?.isReturn ?? true),
        isElector: false,
        lost: event.cause.kind === 'leaderLost' ? event.cause.leader : null,
      });
    } else if (search === undefined) continue;
    else if (event.type === 'roundStarted') search.isReturn ??= event.vote.peerEpoch > 0n;
    else if (event.type === 'state') {
      search.isObserver = event.state === 'OBSERVING';
      search.isElector = event.cause.kind !== 'joined' && event.state !== 'OBSERVING';
      if ('vote' in event.cause) search.votedEpoch = event.cause.vote.peerEpoch;
    } else if (event.type === 'upToDate') {
      searches.delete(sid);
      const { fromMs, isReturn, isElector, isObserver, lost, committed } = search;
      const start = epochStarts.get(event.epoch);
      const electedMs = start?.atMs;
      // A server that was cut off from the winner took no part in the election, however soon the partition was healed.
      const wasCutOff =
        start?.faults.some((fault) => separates(fault, [sid, event.leader])) === true;
      const late = results.get(event.epoch)?.latecomers.find((each) => each.sid === Number(sid));
      // Not every latecomer is a join. In most failovers, one follower merely learns the result
      // last, and it still belongs to the election. A latecomer joins only if it started later or
      // was the better candidate.
      const hasMissedVote =
        (late?.hasStartedSince === true || late?.wasBetter === true) &&
        start?.supporters.includes(sid) === false;
      const followsFailover = isObserver === true && lost !== null && lost !== event.leader;
      // A starting server can also choose its leader from votes left over from an old election. It
      // then seems to have elected that leader. But if the leader has already committed a
      // transaction in this epoch, it was serving before, so this is a join.
      const hadServed = committed !== undefined && epochOf(committed) === event.epoch;
      const hasVoted = results.get(event.epoch)?.voters.includes(Number(sid)) === true;
      const isJoin =
        electedMs === undefined
          ? !isElector || search.votedEpoch === event.epoch || (lost === null && hadServed)
          : followsFailover
            ? atMs > electedMs + LATE_OBSERVER_MS
            : fromMs > electedMs ||
              (!hasVoted && atMs > electedMs + lateLearnerMs(isSlowed(event)));
      if (isJoin || wasCutOff || hasMissedVote)
        spans.push({ sid: Number(sid), fromMs, untilMs: atMs, isReturn: isReturn === true });
    }
  }
  return spans;
}
