/** Classifies the roles of the voters at one moment: who leads, who follows, and how far an election has come. Pure. */

import { canCommit, type RunningServer } from '../servers/committingLeader.ts';
import type { EnsemblePicture } from '../servers/ensemblePicture.ts';
import type { Membership } from '../../recording/membership.ts';
import { canElect, type Reaches } from './reach.ts';
import { isMute, type LiveReports } from './liveReports.ts';
import { isUp, type Scene, sidsOf, type SnapshotServer as Voter } from './servers.ts';

export interface Leading {
  readonly kind: 'leading';
  readonly leader: Voter;
  readonly followers: readonly Voter[];
  /** The other servers that can reach the leader, but do not follow it yet. */
  readonly joining: readonly Voter[];
  /** The servers that are known not to reach the leader. */
  readonly missing: readonly Voter[];
}

export type Situation =
  /** The leader can commit. */
  | Leading
  /** No server has reported a state. */
  | { readonly kind: 'starting'; readonly starting: readonly Voter[] }
  /** The winner of the election has not synced a quorum yet. */
  | { readonly kind: 'elected'; readonly leader: Voter }
  /** A server still leads, but too few servers follow it. `others` are running and out of its reach. */
  | { readonly kind: 'isolated'; readonly leader: Voter; readonly others: readonly Voter[] }
  /** The followers still follow a leader that is not running, or of which nothing is known. */
  | { readonly kind: 'leaderAway'; readonly leader: Voter; readonly followers: readonly Voter[] }
  | { readonly kind: 'electing'; readonly voting: readonly Voter[] }
  | { readonly kind: 'noQuorum'; readonly up: readonly Voter[] };

interface Cluster {
  readonly scene: Scene;
  readonly membership: Membership;
  readonly picture: EnsemblePicture;
  readonly reaches: Reaches;
  readonly reports: LiveReports | null;
}

/**
 * Returns the membership that defines a quorum for `group`. A reconfiguration in flight applies only if a server in the
 * group knows of it.
 */
export const membershipOf = (
  group: readonly Voter[],
  { membership }: Pick<Cluster, 'membership'>,
): Membership =>
  group.some(({ knownMembership }) => knownMembership.next !== null)
    ? membership
    : membership.withNext(null);

const isQuorum = (group: readonly Voter[], cluster: Cluster): boolean =>
  membershipOf(group, cluster).isQuorum(sidsOf(group));

/** Whether `other` may be able to exchange messages with `server`. */
function mayReach(server: Voter, other: Voter, cluster: Cluster): boolean {
  const { scene, picture, reaches, reports } = cluster;
  if (other === server || (scene === 'logs' && other.condition === 'unknown')) return true;
  if (!reaches(server.sid, other.sid)) return false;
  const link = picture.links.between(server.sid, other.sid)?.state;
  // A server that this page cannot reach may still have a link to another server.
  if (other.condition === 'unreachable')
    return !server.isSelf && (link === 'up' || link === 'silent');
  // A link's state is reported later than a server's role. So a link that still looks down is
  // ignored if `other` already follows `server`, or if either server is about to join.
  const isExpected =
    reports !== null &&
    ((other.facts.leader === server.sid && other.state === 'FOLLOWING') ||
      [server, other].some(({ sid }) => reports.arrivals.has(sid)));
  return isUp(other) && (isExpected || link !== 'down');
}

/** `voters` are the active and the proposed ones. */
export function classify(voters: readonly Voter[], cluster: Cluster): Situation {
  const reachOf = (server: Voter): readonly Voter[] =>
    voters.filter((other) => mayReach(server, other, cluster));

  const leaderships = voters
    .filter(({ state }) => state === 'LEADING')
    .sort((a, b) => Number((b.epoch ?? 0n) - (a.epoch ?? 0n)))
    .map((leader) => classifyLeader(leader, reachOf(leader), voters, cluster));
  const leadership =
    leaderships.find(({ kind }) => kind === 'leading') ??
    leaderships.find(({ kind }) => kind === 'elected') ??
    leaderships[0];
  if (leadership !== undefined) return leadership;

  const up = voters.filter(isUp);
  const running = up.filter(({ condition }) => condition === 'running');
  const hasLeft = ({ condition, halt, presence, facts }: Voter): boolean =>
    halt !== null ||
    condition === 'frozen' ||
    presence === 'closed' ||
    presence === 'crashed' ||
    (condition === 'down' && facts.reason !== null);
  if (running.length === 0 && (up.length > 0 || !voters.some(hasLeft))) {
    return { kind: 'starting', starting: up };
  }

  const side = up.map(reachOf).find((group) => isQuorum(group, cluster));
  const followers = running.filter(({ state }) => state === 'FOLLOWING');
  const away = voters.find(
    (voter) =>
      !isUp(voter) &&
      followers.some(({ facts }) =>
        facts.leader === null ? voter.lastState === 'LEADING' : facts.leader === voter.sid,
      ),
  );
  if (away !== undefined && (side !== undefined || away.condition !== 'down')) {
    const loyal = followers.filter(({ facts }) => (facts.leader ?? away.sid) === away.sid);
    return { kind: 'leaderAway', leader: away, followers: loyal };
  }
  if (side !== undefined) {
    return { kind: 'electing', voting: side.filter(({ condition }) => condition === 'running') };
  }
  const unknown = voters.filter(({ condition }) => condition === 'unknown');
  return isQuorum(unknown, cluster) ? { kind: 'starting', starting: [] } : { kind: 'noQuorum', up };
}

/**
 * Returns a leader that this tab cannot reach, but that the other servers probably can. Two things
 * must hold. A follower that this tab hears must still be serving, with its link to the leader up.
 * And no known fault or departure may rule out a quorum.
 *
 * The follower's `serving` flag alone is not enough, because a partitioned voter keeps reporting it
 * until a timeout.
 */
export function findUnreachedLeader(
  situation: Situation,
  voters: readonly Voter[],
  cluster: Cluster,
): Voter | null {
  if (situation.kind !== 'leaderAway' || situation.leader.condition !== 'unreachable') return null;
  const { leader, followers } = situation;
  const { picture, reaches, membership } = cluster;
  const isWitness = ({ sid, isSelf, serving, isLastKnown }: Voter): boolean =>
    !isSelf && serving && !isLastKnown && picture.links.between(sid, leader.sid)?.state === 'up';
  const possible = voters.filter((one) => isUp(one) || one.condition === 'unreachable');
  const assumed = { sid: leader.sid, state: 'LEADING', serving: true } as const;
  const rules = { reaches, isQuorum: (sids: readonly number[]) => membership.isQuorum(sids) };
  return followers.some(isWitness) && canCommit(assumed, possible.map(toRunning), rules)
    ? leader
    : null;
}

/**
 * Returns the unreachable voters that may still complete the quorum. This applies while this tab's
 * server is frozen or powered off. The tab then has only signalling, so it can lose contact with a
 * voter that the other servers still reach.
 *
 * Such voters count only while some server is serving. If they are really gone, that server soon
 * stops serving.
 */
export function listUnheardVoters(
  situation: Situation,
  servers: readonly Voter[],
  cluster: Pick<Cluster, 'membership' | 'reaches'>,
): readonly number[] {
  const isMuted = servers.some(({ isSelf, halt }) => isSelf && isMute(halt));
  const isInDoubt =
    situation.kind === 'isolated' ||
    (situation.kind === 'leaderAway' && situation.leader.condition === 'unreachable');
  if (!isMuted || !isInDoubt || !servers.some(({ serving }) => serving)) return [];
  const unheard = servers.filter(
    ({ sid, condition }) =>
      condition === 'unreachable' && cluster.membership.allVoters.includes(sid),
  );
  return canElect([...servers.filter(isUp), ...unheard], cluster) ? sidsOf(unheard) : [];
}

/**
 * Converts a voter for `canCommit`. A server that this page does not hear gets only its id, since its state is unknown.
 */
function toRunning(voter: Voter): RunningServer {
  const { sid, state, isSynced, epoch, facts } = voter;
  // Observers have no links to each other, so a newly promoted observer is not heard until it has a link to this tab.
  if (!isUp(voter) || (voter.isLastKnown && state === 'OBSERVING')) return { sid };
  return {
    sid,
    state,
    serving: isSynced,
    leader: state === 'FOLLOWING' ? (facts.leader ?? undefined) : null,
    epoch: isSynced ? (epoch ?? undefined) : undefined,
  };
}

function classifyLeader(
  leader: Voter,
  reach: readonly Voter[],
  voters: readonly Voter[],
  cluster: Cluster,
): Situation {
  const missing = voters.filter((voter) => !reach.includes(voter));
  const visible = reach.filter((voter) => voter !== leader && isUp(voter));
  const followers = visible.filter(
    ({ state, facts }) => state === 'FOLLOWING' && (facts.leader ?? leader.sid) === leader.sid,
  );
  const joining = visible.filter((voter) => !followers.includes(voter));
  const isolated = { kind: 'isolated', leader, others: missing.filter(isUp) } as const;
  if (!isQuorum(reach, cluster)) return isolated;
  if (!leader.isSynced) return { kind: 'elected', leader };
  const hasQuorum = (sids: readonly number[]): boolean =>
    isQuorum(
      reach.filter(({ sid }) => sids.includes(sid)),
      cluster,
    );
  if (
    canCommit(toRunning(leader), reach.map(toRunning), { reaches: () => true, isQuorum: hasQuorum })
  )
    return { kind: 'leading', leader, followers, joining, missing };
  // Also count servers whose events are probably just late. A new leader's report arrives first,
  // then its own events, and only then the events of the servers that joined it.
  const late = joining.filter(
    ({ epoch, facts }) =>
      (epoch ?? 0n) < (leader.epoch ?? 0n) &&
      (!leader.facts.isSynced || facts.supported === leader.sid),
  );
  return isQuorum([leader, ...followers, ...late], cluster)
    ? { kind: 'elected', leader }
    : isolated;
}
