/** What the times of an election mean: when it happened, and whether its span was a failover. Pure. */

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
 * Without the leader's events, an election is dated by a follower that has caught up, at `syncedMs`, possibly after the epoch's first
 * writes or joins. Null if that could misplace it, because it can be any time ago: the first that is known of the epoch is a join, or
 * none of its `entries` is the loss of a leader and a fault or departure is recorded earlier.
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

/** The followers' losses of another leader than the `winner`, from `fromMs` on. */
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

/** Otherwise the time from `fromMs` to `end` includes the wait for another server or for the network. */
export const isFailover = (
  losses: readonly LeaderLoss[],
  fromMs: number,
  end: Explained,
  healsMs: readonly number[],
): boolean =>
  losses.length >= end.why.membership.quorumSize &&
  !healsMs.some((atMs) => atMs > fromMs && atMs < end.atMs);
