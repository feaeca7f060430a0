/**
 * In slow motion: the step that an election or a rejoin has reached. Each step spans a vote or three other messages, so
 * it lasts long enough to be read. Pure.
 */

import { bestFirst } from '../elections/candidates.ts';
import { isCounted } from '../elections/ballotBox.ts';
import type { SyncChosen } from '../servers/serverFacts.ts';
import type { ClusterSnapshot } from './clusterSnapshot.ts';
import { findFormerLeader } from './handover.ts';
import { endOf, type SnapshotServer } from './servers.ts';

export const STAGES = ['vote', 'epoch', 'sync', 'serve'] as const;
export type Stage = (typeof STAGES)[number];

export type Step = {
  readonly stage: Stage;
  /** The server whose messages the step is about: the candidate, the winner, or the one that rejoins. */
  readonly focus: number;
} & (
  | { readonly kind: 'ownVotes' | 'changedVote'; readonly voters: readonly SnapshotServer[] }
  | { readonly kind: 'won' | 'synchronizing'; readonly leader: SnapshotServer }
  | { readonly kind: 'asking' | 'found'; readonly leader: SnapshotServer }
  | { readonly kind: 'catchingUp'; readonly leader: SnapshotServer; readonly sync: SyncChosen }
);

/** Null outside slow motion, and while the servers wait for a timeout. */
export function findSlowMotionStep(snapshot: ClusterSnapshot): Step | null {
  const { isSlowed, stalledLeader, phase, situation, servers } = snapshot;
  if (!isSlowed || stalledLeader !== null || phase.kind === 'offline') return null;
  // Show no step while an old leader still leads. The step would seem to contradict that leader's card.
  if (servers.filter(({ state }) => state === 'LEADING').length > 1) return null;
  if (situation.kind === 'leading') return findLearnerStep(situation.leader, snapshot);
  if (phase.kind !== 'electing' || findFormerLeader(snapshot) !== null) return null;
  if (situation.kind === 'electing') return findVoteStep(situation.voting);
  if (situation.kind === 'elected') return findLeaderStep(situation.leader);
  if (situation.kind !== 'leaderAway') return null;
  // If the leader's connections have closed, its followers are already voting, although their events have not arrived
  // yet.
  const { leader, followers } = situation;
  const hasClosed = leader.condition === 'down' && endOf(leader) !== 'poweredOff';
  return hasClosed && followers.every(({ serving, facts }) => serving || facts.isSynced)
    ? { kind: 'ownVotes', stage: 'vote', focus: leader.sid, voters: followers }
    : null;
}

function findVoteStep(voters: readonly SnapshotServer[]): Step | null {
  if (voters.every(({ facts }) => facts.cause?.kind === 'reconfigured')) return null;
  // This tab gets no events from a server of which it has only the last known state, so it cannot show that server's
  // votes.
  if (voters.some(({ isLastKnown }) => isLastKnown)) return null;
  // Ignore votes from an earlier election: those of a server that has joined a leader or is in sync, and those from
  // before the server's current epoch.
  const casts = voters.flatMap(({ sid, epoch, facts: { vote, isSynced, cause } }) =>
    vote !== null &&
    isCounted(vote) &&
    !isSynced &&
    cause?.kind !== 'joined' &&
    vote.peerEpoch >= (epoch ?? 0n)
      ? { sid, vote }
      : [],
  );
  const changed = casts.filter(({ sid, vote }) => Number(vote.leader) !== sid);
  const hasChanged = changed.length > 0;
  const [best] = (hasChanged ? changed : casts).map(({ vote }) => vote).sort(bestFirst);
  const focus = Number(best?.leader ?? 0);
  return { kind: hasChanged ? 'changedVote' : 'ownVotes', stage: 'vote', focus, voters };
}

function findLeaderStep(leader: SnapshotServer): Step | null {
  if (leader.facts.cause?.kind === 'reconfigured' || leader.isLastKnown) return null;
  return leader.facts.syncMethods.length > 0
    ? { kind: 'synchronizing', stage: 'sync', focus: leader.sid, leader }
    : { kind: 'won', stage: 'epoch', focus: leader.sid, leader };
}

/**
 * Returns the step of a learner that is not serving yet. The leader already serves, but a learner must wait for
 * UPTODATE.
 */
function findLearnerStep(leader: SnapshotServer, snapshot: ClusterSnapshot): Step | null {
  const { phase, servers, reaches } = snapshot;
  const follows = ({ state, facts }: SnapshotServer): boolean =>
    (state === 'FOLLOWING' || state === 'OBSERVING') && (facts.leader ?? leader.sid) === leader.sid;
  const isFinishing = (one: SnapshotServer): boolean =>
    (one.isSelf || one.kind === 'participant') &&
    !one.serving &&
    follows(one) &&
    reaches(leader.sid, one.sid) &&
    isPartOfElection(one, leader, snapshot);
  if (servers.some(isFinishing))
    return { kind: 'synchronizing', stage: 'serve', focus: leader.sid, leader };

  const joiner = servers.find(({ sid }) => phase.kind === 'joining' && phase.sids.includes(sid));
  if (joiner === undefined) return null;
  const about = { focus: joiner.sid, leader };
  if (joiner.state === 'LOOKING') return { ...about, kind: 'asking', stage: 'vote' };
  if (!follows(joiner)) return null;
  const { sync } = joiner.facts;
  return sync === null
    ? { ...about, kind: 'found', stage: 'epoch' }
    : { ...about, kind: 'catchingUp', stage: 'sync', sync };
}

/** Whether the learner had decided before the leader's epoch began, or is a straggler of that election. */
function isPartOfElection(
  learner: SnapshotServer,
  leader: SnapshotServer,
  { picture }: ClusterSnapshot,
): boolean {
  if (picture.news?.kind === 'election' && learner.picture?.hasJustStarted === false) return true;
  const { roleIndex, establishedIndex, state } = leader.facts;
  const hasDecided = learner.facts.cause !== null && 'vote' in learner.facts.cause;
  if (state === null || !hasDecided || learner.facts.isSynced) return false;
  return (
    state === 'LOOKING' ||
    establishedIndex < roleIndex ||
    learner.facts.roleIndex < establishedIndex
  );
}
