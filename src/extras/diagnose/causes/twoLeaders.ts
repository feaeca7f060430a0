/**
 * Finds leaders that each kept a separate quorum for longer than `syncLimit`. A deposed, frozen or
 * crashed leader cannot do so, because any two quorums of one ensemble share a server. Pure.
 */

import { majorityOf } from '../../../events/recording/index.ts';
import type { LogEventType } from '../logEvent.ts';
import type { MergedLog, Occurrence, OccurrenceOf } from './mergedLog.ts';
import { between, findLastAtOrBefore, firstBetween } from './timeSearch.ts';

/** An idle server logs nothing, so it is taken to run for this long after its last line. */
export const IDLE_MS = 10 * 60_000;
const ENDS_LEADERSHIP: readonly LogEventType[] = [
  'state',
  'leadershipEnded',
  'stopped',
  'shutDown',
];
const ENDS_FOLLOWING: readonly LogEventType[] = ['leaderLost', 'started', 'stopped', 'shutDown'];

type Established = OccurrenceOf<'established'>;

export interface Side {
  readonly established: Established;
  /** The ids of the leader and of the followers that stayed with it. */
  readonly quorum: readonly number[];
  /**
   * The leader's own log shows that it was still running `syncLimit` after the second leader was
   * established.
   */
  readonly isProven: boolean;
}

interface Leadership {
  readonly established: Established;
  /** The time of the server's last log line as the leader. */
  readonly aliveMs: number;
  readonly wasKilled: boolean;
  /** When each voter last connected. */
  readonly joined: ReadonlyMap<number, number>;
  /** The voters that the leader has lost since they last connected. */
  readonly lost: ReadonlySet<number>;
}

export function findTwoLeaders(log: MergedLog): readonly (readonly [Side, Side])[] {
  return log.of('established').flatMap((second) =>
    log.lanes.flatMap((lane) => {
      const first = findLastAtOrBefore(log.of('established', lane), second.atMs);
      if (lane === second.lane || first === undefined) return [];
      // Skip two servers with the same id. `diagnoseDuplicateIds` reports those.
      if (lane.myid !== null && lane.myid === second.lane.myid) return [];
      const atMs = second.atMs + log.syncLimitMs;
      const earlier = readLeadership(first, atMs, log);
      const later = earlier && readLeadership(second, atMs, log);
      if (earlier === null || later === null || !wasAlive(earlier, later)) return [];
      const [one, other] = [sideOf(earlier, later, atMs, log), sideOf(later, earlier, atMs, log)];
      return one === null || other === null ? [] : [[one, other] as const];
    }),
  );
}

/** Returns null if the leadership has ended by `atMs`. */
function readLeadership(established: Established, atMs: number, log: MergedLog): Leadership | null {
  const { lane, event } = established;
  const ends = [...ENDS_LEADERSHIP, 'started' as const].flatMap(
    (type) => firstBetween(log.of(type, lane), established.atMs + 1) ?? [],
  );
  const [end] = ends.sort((one, other) => one.atMs - other.atMs);
  const wasKilled = end?.event.type === 'started';
  const aliveMs = wasKilled
    ? (findLastAtOrBefore(log.entriesOf(lane), end.atMs - 1)?.atMs ?? established.atMs)
    : (end?.atMs ?? log.endOf(lane));
  if (Math.min(end?.atMs ?? Infinity, aliveMs + IDLE_MS) <= atMs) return null;

  const joined = new Map(event.supporters.map((sid) => [Number(sid), established.atMs]));
  const lost = new Set<number>();
  const electedMs = findLastAtOrBefore(log.of('state', lane), established.atMs)?.atMs;
  for (const entry of between(log.entriesOf(lane), electedMs ?? established.atMs, atMs)) {
    const { event: each } = entry;
    if (each.type === 'learnerCame' && (each.role ?? 'voter') === 'voter') {
      joined.set(Number(each.learner), entry.atMs);
      lost.delete(Number(each.learner));
    } else {
      const learner = findLostLearner(entry, log);
      if (learner !== null) lost.add(learner);
    }
  }
  return { established, aliveMs, wasKilled, joined, lost };
}

function findLostLearner(entry: Occurrence, log: MergedLog): number | null {
  if (entry.event.type === 'learnerClosed') return Number(entry.event.learner);
  return entry.event.type === 'learnerLost' ? log.learnerOf(entry) : null;
}

/**
 * Whether the earlier leader was still running when the later leader took over. A leader that logs
 * nothing when its followers move to another leader has probably crashed.
 */
function wasAlive(earlier: Leadership, later: Leadership): boolean {
  if (earlier.aliveMs >= later.established.atMs) return true;
  const moved = [...later.joined.keys()].filter((myid) => earlier.joined.has(myid));
  return moved.length === 0 ? !earlier.wasKilled : moved.every((myid) => earlier.lost.has(myid));
}

/** Returns null if too few voters are left with this leader. */
function sideOf(own: Leadership, rival: Leadership, atMs: number, log: MergedLog): Side | null {
  const { established, joined, lost } = own;
  const { lane: leader, event } = established;
  const hasLeft = (myid: number, joinedMs: number): boolean => {
    if (myid === leader.myid) return false;
    if (lost.has(myid) || myid === rival.established.lane.myid) return true;
    if ((rival.joined.get(myid) ?? -Infinity) > joinedMs) return true;
    const lane = log.laneOf(myid);
    return (
      lane !== null &&
      ENDS_FOLLOWING.some((type) => firstBetween(log.of(type, lane), joinedMs + 1, atMs))
    );
  };
  const isReconfigured = (['configuration', 'reconfigured'] as const).some((type) =>
    firstBetween(log.of(type, leader), established.atMs, atMs),
  );
  const quorum = [...joined].flatMap(([myid, joinedMs]) =>
    hasLeft(myid, joinedMs) || (isReconfigured && log.lacksVote(myid, atMs)) ? [] : myid,
  );
  // A leader establishes its epoch as soon as a quorum has acknowledged it. So the number of
  // servers in that log line is the quorum size, unless the voters have changed.
  const neededCount = isReconfigured ? majorityOf(log.voterCountAt(atMs)) : event.supporters.length;
  if (neededCount === 0 || quorum.length < neededCount) return null;
  return { established, quorum, isProven: own.aliveMs >= atMs };
}
