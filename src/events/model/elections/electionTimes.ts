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
 * Estimates the time of an election when the leader's own events are missing. The only evidence is
 * a follower that caught up at `syncedMs`. If the epoch had a write or a catch-up before then, the
 * election is placed just before that event.
 *
 * Returns null if the election may have happened much earlier. There are two such cases. In one,
 * the epoch's first known catch-up is a server joining a leader that already served. In the other,
 * a fault or departure was recorded earlier, but no event in `entries` shows a lost leader.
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
 * Whether the time from `fromMs` to `end` can be reported as the duration of a failover. A quorum
 * must have lost its leader, and no link may have been healed meanwhile. Otherwise the duration
 * would include time spent waiting for another server or for the network.
 */
export const isFailover = (
  losses: readonly LeaderLoss[],
  fromMs: number,
  end: Explained,
  healsMs: readonly number[],
): boolean =>
  losses.length >= end.why.membership.quorumSize &&
  !healsMs.some((atMs) => atMs > fromMs && atMs < end.atMs);
