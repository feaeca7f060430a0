/** Assigns the servers' protocol events to the elections and joins that they belong to. Pure. */

import type { ProbeEvent } from '../../../core/ports/probe.ts';
import type { Epoch } from '../../../core/wire/ids.ts';
import type { Entry } from '../timeline/causalOrder.ts';
import { type Explained, isExplained } from '../timeline/select.ts';
import type { ElectionList } from './elections.ts';
import { leaderIn } from './candidates.ts';

type Lists<Key> = ReadonlyMap<Key, readonly Explained[]>;

export interface RoleEvents {
  readonly byEpoch: Lists<Epoch>;
  /** The events of each join, keyed by the time at which the join ended. */
  readonly byJoinEnd: Lists<number>;
  /** The events in which a server loses its role outside any election or join. */
  readonly losses: readonly Explained[];
  /** The events of the servers that are not in sync yet, by server. */
  readonly searches: Lists<number>;
}

/** Whether the event is a step by which a server takes or loses a role. */
export const isRoleEvent = (event: ProbeEvent): boolean =>
  event.topic === 'election' ||
  event.topic === 'zab' ||
  event.type === 'state' ||
  (event.type === 'serving' && event.readOnly === undefined);

function listAt<Key>(lists: Map<Key, Explained[]>, key: Key): Explained[] {
  const list = lists.get(key) ?? [];
  lists.set(key, list);
  return list;
}

export function assignRoleEvents(
  notable: readonly Entry[],
  { elections, joins }: ElectionList,
): RoleEvents {
  const joinEnds = new Set(joins.map(({ untilMs }) => untilMs));
  /**
   * Collects each server's events since it was last in sync. They cannot be assigned yet: only the
   * event that ends the server's search shows whether it was an election or a join.
   */
  const searches = new Map<number, Explained[]>();
  const lastGroups = new Map<number, Explained[]>();
  const byEpoch = new Map<Epoch, Explained[]>();
  const byJoinEnd = new Map<number, Explained[]>();
  const losses: Explained[] = [];
  /** When each epoch was first seen in service. */
  const servedMs = new Map<Epoch, number>();

  let lastLeader: number | null = null;

  const isInElection = ({ atMs }: Entry): boolean =>
    elections.some(({ fromMs, untilMs }) => atMs >= fromMs && atMs <= (untilMs ?? Infinity));

  /**
   * Whether the event is a lost role that is reported separately from any election. Either a leader
   * steps down, or a learner loses contact with a leader that continues to serve.
   */
  function isLoss(entry: Entry): boolean {
    const { event } = entry.record;
    if (event.type !== 'state') return false;
    const { cause } = event;
    if (cause.kind !== 'leaderLost') return cause.kind === 'steppedDown';
    if (cause.wasJoining === true || isInElection(entry)) return false;
    return lastLeader === Number(cause.leader);
  }

  /**
   * Whether the server is synchronizing again with the same leader because it was promoted or demoted. The row of the
   * reconfiguration already covers that.
   */
  const isResync = (sid: number, epoch: Epoch): boolean =>
    (searches.get(sid) ?? []).some(
      ({ atMs, record: { event } }) =>
        event.type === 'state' &&
        event.cause.kind === 'reconfigured' &&
        atMs > (servedMs.get(epoch) ?? Infinity),
    );

  function endSearch(sid: number, group: Explained[]): void {
    for (const entry of searches.get(sid) ?? []) group.push(entry);
    searches.delete(sid);
    lastGroups.set(sid, group);
  }

  for (const entry of notable) {
    const { atMs, record } = entry;
    const { event } = record;
    if (!isExplained(entry) || entry.why.weight === 'detail' || !isRoleEvent(event)) continue;
    const sid = Number('learner' in event ? event.learner : record.sid);
    if (isLoss(entry)) losses.push(entry);
    else if (event.type === 'serving' && event.serving) lastGroups.get(sid)?.push(entry);
    else listAt(searches, sid).push(entry);

    if (event.type !== 'established' && event.type !== 'upToDate') continue;
    const { epoch } = event;
    lastLeader = leaderIn(entry);
    if (!servedMs.has(epoch)) servedMs.set(epoch, atMs);
    if (event.type === 'established') {
      for (const each of [sid, ...event.supporters])
        endSearch(Number(each), listAt(byEpoch, epoch));
    } else if (joinEnds.has(atMs)) endSearch(sid, listAt(byJoinEnd, atMs));
    else endSearch(sid, isResync(sid, epoch) ? [] : listAt(byEpoch, epoch));
  }

  return { byEpoch, byJoinEnd, losses, searches };
}
