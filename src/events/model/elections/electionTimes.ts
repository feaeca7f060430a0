/** Determines when an election happened, and whether its duration measures a failover. Pure. */

import { countLeading } from '../../../core/base/binarySearch.ts';
import type { StateCause } from '../../../core/ports/probe.ts';
import { type Epoch, epochOf } from '../../../core/wire/ids.ts';
import type { Explained } from '../timeline/select.ts';
import type { JoinSpan } from './elections.ts';
import { MIN_EVENT_GAP_MS } from '../timeline/causalOrder.ts';
import { readDeparture } from '../timeline/departures.ts';
import type { Timeline } from '../timeline/timeline.ts';

type LeaderLoss = Extract<StateCause, { kind: 'leaderLost' }>;

/**
 * Dates an election whose leader's events are missing. The only evidence is a follower that caught up at `syncedMs`,
 * possibly after the epoch's first writes or joins, so the election is moved before those.
 *
 * Returns null if the election could have happened at any earlier time. That is the case if the first known event of
 * the epoch is a join, or if a fault or departure is recorded earlier and none of `entries` is the loss of a leader.
 */
export function dateBeforeItsEffects(
  { commits, notable }: Timeline,
  epoch: Epoch,
  entries: readonly Explained[],
  syncedMs: number,
  joins: ReadonlyMap<number, JoinSpan>,
): number | null {
  const write = commits[countLeading(commits, ({ zxid }) => epochOf(zxid) < epoch)];
  const sync = notable.find(
    ({ record: { event } }) => event.type === 'upToDate' && event.epoch === epoch,
  );
  if (sync !== undefined && joins.has(sync.atMs)) return null;
  const firstMs = Math.min(write?.atMs ?? Infinity, sync?.atMs ?? Infinity);
  const isAfterFault = notable.some(
    ({ atMs, record: { event } }) =>
      atMs < Math.min(firstMs, syncedMs) &&
      (event.type === 'deed' || readDeparture(event) !== null),
  );
  if (isAfterFault && !entries.some(isLeaderLoss)) return null;
  return firstMs < syncedMs ? firstMs - MIN_EVENT_GAP_MS : syncedMs;
}

const isLeaderLoss = ({ record: { event } }: Explained): boolean =>
  event.type === 'state' && event.cause.kind === 'leaderLost' && event.cause.wasJoining !== true;

/** Lists the events, from `fromMs` on, in which a follower lost a leader other than `winner`. */
export const listLeaderLosses = (
  entries: readonly Explained[],
  fromMs: number,
  winner: number,
): readonly LeaderLoss[] =>
  entries
    .flatMap(({ atMs, record: { event } }) =>
      atMs >= fromMs && event.type === 'state' ? [event.cause] : [],
    )
    .filter((each) => each.kind === 'leaderLost')
    .filter((each) => each.wasJoining !== true && Number(each.leader) !== winner);

/**
 * Whether the time from `fromMs` to `end` measures a failover: a quorum lost its leader, and no heal happened
 * meanwhile. Otherwise that time includes waiting for another server or for the network.
 */
export const isFailover = (
  losses: readonly LeaderLoss[],
  fromMs: number,
  end: Explained,
  healsMs: readonly number[],
): boolean =>
  losses.length >= end.why.membership.quorumSize &&
  !healsMs.some((atMs) => atMs > fromMs && atMs < end.atMs);
