/** The headline for each step of slow motion: a few words, with the reasons under "Why?". Pure. */

import { describeSync, explainLooking } from '../replay/stepWords.ts';
import { compareCandidates } from '../../model/elections/candidates.ts';
import { isCounted } from '../../model/elections/ballotBox.ts';
import { methodOf } from '../../model/servers/serverFacts.ts';
import type { ClusterSnapshot } from '../../model/snapshot/clusterSnapshot.ts';
import { sidsOf, type SnapshotServer } from '../../model/snapshot/servers.ts';
import { type Caption, reasonsOf } from './caption.ts';
import { explainVoting, explainWinning } from './describeCluster.ts';
import { WHY_JOINING } from './leaderCaption.ts';
import { findSlowMotionStep, type Step } from '../../model/snapshot/slowMotionStep.ts';

export function describeSlowStep(snapshot: ClusterSnapshot): Caption | null {
  const step = findSlowMotionStep(snapshot);
  if (step === null) return null;
  const { servers } = snapshot;
  if ('voters' in step) {
    return {
      topic: 'electing',
      ...(step.kind === 'ownVotes'
        ? describeOwnVotes(step.voters, snapshot)
        : describeChangedVote(step.voters, step.focus)),
      comparison: compareCandidates(step.voters),
      reasons: reasonsOf(step.voters),
    };
  }
  return {
    topic: snapshot.leader === null ? 'electing' : 'joining',
    leader: step.leader.sid,
    ...(step.focus !== step.leader.sid && { sids: [step.focus] }),
    reasons: reasonsOf(servers.filter(({ sid }) => sid === step.focus)),
    ...describeWithLeader(step, snapshot),
  };
}

type Words = Pick<Caption, 'title' | 'why' | 'comparison'>;

function describeOwnVotes(voters: readonly SnapshotServer[], snapshot: ClusterSnapshot): Words {
  const hasLostDisk = voters.some((voter) => {
    const { vote } = voter.facts;
    return vote !== null && !isCounted(vote);
  });
  const causes = new Set(
    voters.map(({ facts }) => explainLooking(facts.cause ?? undefined, sidsOf(voters))),
  );
  const [cause] = causes.size === 1 ? causes : [explainLooking(undefined, [])];
  return {
    title: hasLostDisk
      ? 'Each server with data votes for itself.'
      : 'The servers vote for themselves.',
    why: `${cause} ${explainVoting(voters, snapshot)}`,
  };
}

function describeChangedVote(voters: readonly SnapshotServer[], candidate: number): Words {
  const [other, ...more] = voters.filter(({ sid }) => sid !== candidate);
  return {
    title:
      other !== undefined && more.length === 0
        ? `Server ${other.sid} now votes for server ${candidate}.`
        : `The votes are moving to server ${candidate}.`,
    why: 'A server changes its vote when it hears of a better candidate: one with a later epoch, then a newer log, then a higher id. It decides once it has counted a majority itself, so it can be a follower while its leader is still looking.',
  };
}

function describeWithLeader(
  step: Extract<Step, { leader: SnapshotServer }>,
  snapshot: ClusterSnapshot,
): Words {
  const { focus, leader } = step;
  switch (step.kind) {
    case 'won':
      return {
        title: `Server ${focus} wins: a new epoch begins.`,
        why: `${explainWinning(leader, snapshot)} A server that accepts the epoch (LEADERINFO) refuses any earlier leader.`,
        comparison: leader.facts.election,
      };
    case 'synchronizing':
      return {
        title: `Server ${focus} synchronizes the logs.`,
        why: 'The leader makes each follower’s log equal to its own, by DIFF, TRUNC or SNAP. Once a quorum has stored that log (NEWLEADER, ACK), it tells them to serve clients (UPTODATE).',
      };
    case 'asking':
      return {
        title: `Server ${focus} asks who leads.`,
        why: 'A server without a leader asks by sending its vote, as in any election. Servers that have a leader answer with its id, so no new election starts. A new connection can also repeat a vote of the last election.',
      };
    case 'found':
      return { title: `Server ${focus} finds the leader.`, why: WHY_JOINING };
    case 'catchingUp': {
      const { title, detail } = describeSync(step.sync, leader.sid, [focus]);
      return {
        title: `Server ${focus} catches up by ${methodOf(step.sync)}.`,
        why: `${title}. ${detail}`,
      };
    }
  }
}
