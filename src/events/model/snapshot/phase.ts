/** Whether a cluster has settled, and if not, what it is waiting for. Pure. */

import type { ClusterSnapshot } from './clusterSnapshot.ts';
import { canElect } from './reach.ts';
import type { LiveReports } from './liveReports.ts';
import { type Condition, isUp, sidsOf, type SnapshotServer } from './servers.ts';

export type Phase =
  /**
   * Nothing will change by itself. Either a leader serves every server that it can reach, or a
   * majority is missing, or a fault makes every election fail.
   */
  | { readonly kind: 'settled' }
  /** This tab has lost contact with the room. */
  | { readonly kind: 'offline' }
  /** A quorum runs, but has no leader that can commit. This includes the wait for a timeout. */
  | { readonly kind: 'electing' }
  | { readonly kind: 'starting' | 'joining' | 'reconnecting'; readonly sids: readonly number[] };

type Cluster = Pick<
  ClusterSnapshot,
  'servers' | 'membership' | 'situation' | 'hasQuorum' | 'reaches' | 'picture'
>;

/**
 * Whether a reconfiguration has given the server a new role or leader. Such a server reconnects, although it never lost
 * contact.
 */
export const isChangingRole = ({ state, kind, facts }: SnapshotServer): boolean =>
  (state === 'OBSERVING' && kind === 'participant') ||
  (state === 'FOLLOWING' && facts.cause?.kind === 'reconfigured');

export function findPhase(cluster: Cluster, reports: LiveReports | null): Phase {
  const { servers, membership, situation, hasQuorum, reaches, picture } = cluster;
  const self = servers.find(({ isSelf }) => isSelf);
  // Other observers come and go without changing anything for this tab.
  const relevant = servers.filter((one) => one === self || membership.allVoters.includes(one.sid));
  const inCondition = (wanted: Condition): readonly number[] =>
    sidsOf(relevant.filter(({ condition }) => condition === wanted));
  const [starting, reconnecting] = [inCondition('starting'), inCondition('reconnecting')];

  if (reports?.isOffline === true) return { kind: 'offline' };
  // Wait for this tab's server to load, because the advice depends on what its disk holds.
  if (self?.condition === 'starting') return { kind: 'starting', sids: [self.sid] };
  if (self && relevant.some(({ sid }) => reports?.arrivals.get(sid)?.awaits === 'ownLink'))
    return { kind: 'reconnecting', sids: [self.sid] };
  if (!hasQuorum) {
    // While this tab's server is serving, a silent server may only be slow. So the cluster is not
    // settled if the silent servers would complete a quorum.
    const possible = relevant.filter((one) => isUp(one) || one.condition === 'unreachable');
    return { kind: self?.serving === true && canElect(possible, cluster) ? 'electing' : 'settled' };
  }
  if (reconnecting.length > 0) return { kind: 'reconnecting', sids: reconnecting };
  if (situation.kind !== 'leading') {
    const running = relevant.filter(({ condition }) => condition === 'running');
    return starting.length > 0 && !canElect(running, cluster)
      ? { kind: 'starting', sids: starting }
      : { kind: 'electing' };
  }
  if (starting.length > 0) return { kind: 'starting', sids: starting };
  const { leader, followers, missing } = situation;
  // A LOOKING server joins a leader only when a majority of the voters confirm that leader. The server's own vote does
  // not count towards that majority, because it is for another candidate.
  const canFindLeader = (one: SnapshotServer): boolean =>
    one.state !== 'LOOKING' ||
    membership.isQuorum(sidsOf([leader, ...followers]).filter((sid) => reaches(sid, one.sid)));
  // Treat the leader as new until a quorum is known to be in sync. Its report can arrive before its
  // events, and before its first followers report that they serve.
  const synced = sidsOf([leader, ...followers].filter(({ isSynced }) => isSynced));
  const isNewLeader =
    picture.news?.kind === 'election' || (!leader.facts.isSynced && !membership.isQuorum(synced));
  const joining = relevant.filter(
    (one) =>
      one.condition === 'running' &&
      one.state !== 'LEADING' &&
      reaches(leader.sid, one.sid) &&
      canFindLeader(one) &&
      (one === self || !missing.includes(one)) &&
      (!one.isSynced || situation.joining.includes(one)) &&
      !isChangingRole(one) &&
      // The leader serves once a quorum is in sync. The remaining followers are finishing the same election, not
      // joining.
      !(isNewLeader && followers.includes(one)),
  );
  return joining.length > 0 ? { kind: 'joining', sids: sidsOf(joining) } : { kind: 'settled' };
}
