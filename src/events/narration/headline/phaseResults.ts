/**
 * Lists the four phases of an election or rejoin in slow motion: vote, epoch, sync and serve. A
 * finished phase shows its result. The results stay on screen until the next notable change in the
 * cluster. Pure.
 */

import { methodOf, type SyncChosen } from '../../model/servers/serverFacts.ts';
import type { ClusterSnapshot } from '../../model/snapshot/clusterSnapshot.ts';
import type { SnapshotServer } from '../../model/snapshot/servers.ts';
import {
  findSlowMotionStep,
  type Stage,
  STAGES,
  type Step,
} from '../../model/snapshot/slowMotionStep.ts';

export interface PhaseResult {
  readonly stage: Stage;
  /** The result once it is known, and otherwise the name of the phase. */
  readonly label: string;
  readonly isCurrent: boolean;
  readonly isDone: boolean;
}

type Labels = Readonly<Record<Stage, string>>;

const ELECTION: Labels = { vote: 'Vote', epoch: 'New epoch', sync: 'Synchronize', serve: 'Serve' };
const REJOIN: Labels = { ...ELECTION, vote: 'Ask', epoch: 'Epoch' };

/**
 * Lists the phases. Returns null outside slow motion, or if the cluster's latest change was not an
 * election or rejoin in slow motion.
 */
export function listPhases(snapshot: ClusterSnapshot): readonly PhaseResult[] | null {
  const step = findSlowMotionStep(snapshot);
  const labels = step === null ? labelNews(snapshot) : labelStep(step);
  const current = step === null ? STAGES.length : STAGES.indexOf(step.stage);
  return (
    labels &&
    STAGES.map((stage, at) => ({
      stage,
      label: labels[stage],
      isCurrent: at === current,
      isDone: at < current,
    }))
  );
}

function labelStep(step: Step): Labels {
  switch (step.kind) {
    case 'ownVotes':
    case 'changedVote':
      return ELECTION;
    case 'won':
    case 'synchronizing':
      return labelElection(step.leader);
    case 'asking':
      return REJOIN;
    case 'found':
      return labelRejoin(step.leader);
    case 'catchingUp':
      return labelRejoin(step.leader, step.sync);
  }
}

function labelNews(snapshot: ClusterSnapshot): Labels | null {
  const { isSlowed, leader, phase, picture, servers } = snapshot;
  const { news } = picture;
  if (!isSlowed || leader === null || phase.kind !== 'settled') return null;
  if (news?.kind === 'election')
    return leader.picture?.role?.wasSlowed === true ? labelElection(leader) : null;
  const sync = leader.facts.catchUp;
  const learner = servers.find(({ sid, serving }) => serving && sid === Number(sync?.learner));
  const isNews = news?.kind === 'healed' || (news?.kind === 'server' && news.sid === learner?.sid);
  return isNews && learner?.picture?.role?.wasSlowed === true ? labelRejoin(leader, sync) : null;
}

function labelElection(leader: SnapshotServer): Labels {
  const { proposedEpoch: epoch, syncMethods: methods } = leader.facts;
  return {
    ...ELECTION,
    vote: `Vote: server ${leader.sid}`,
    ...(epoch !== null && { epoch: `Epoch ${epoch}` }),
    ...(methods.length > 0 && { sync: methods.join(', ') }),
  };
}

const labelRejoin = ({ sid, epoch }: SnapshotServer, sync: SyncChosen | null = null): Labels => ({
  ...REJOIN,
  vote: `Found server ${sid}`,
  ...(epoch !== null && { epoch: `Epoch ${epoch}` }),
  ...(sync !== null && { sync: methodOf(sync) }),
});
