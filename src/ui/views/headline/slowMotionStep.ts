/** In slow motion: the step that an election or a join has reached, in the words of a replay. Pure. */

import type { ProbeEvent, StateCause } from '../../../core/ports/probe.ts';
import {
  describeAsking,
  describeEpoch,
  describeFound,
  describeOwnVotes,
  describeSync,
  describeWinner,
  explainComparison,
  nameSwitch,
  type StepWords,
  SWITCH_REASONS,
} from '../../../events/replay/stepWords.ts';
import { isCounted } from '../../../events/state/ballotBox.ts';
import { votesForNobody } from '../../../events/text/sentence.ts';
import type { ClusterSnapshot } from '../../snapshot/clusterSnapshot.ts';
import { sidsOf, type SnapshotServer } from '../../snapshot/servers.ts';

export const STAGES = ['vote', 'epoch', 'sync', 'serve'] as const;
export type Stage = (typeof STAGES)[number];

export interface Step {
  readonly stage: Stage;
  /** Null if the outcome says it better. */
  readonly words: StepWords | null;
  /** The server whose messages the step is about. */
  readonly focus: number;
}

type EventOf<Type> = Extract<ProbeEvent, { type: Type }>;

/** The events of this type since the server last began to look for a leader, oldest first. */
function listSinceLooking<Type extends ProbeEvent['type']>(
  { sid, picture }: SnapshotServer,
  type: Type,
  { explanations }: ClusterSnapshot,
): readonly EventOf<Type>[] {
  // Its report is ahead of its events, which are of an earlier role.
  if (!picture?.state) return [];
  const own = explanations.flatMap((each) => (each.sid === sid ? each.record.event : []));
  const start = own.findLastIndex((event) => event.type === 'state' && event.state === 'LOOKING');
  return own
    .slice(Math.max(0, start))
    .filter((event): event is EventOf<Type> => event.type === type);
}

/** Null outside slow motion, and while the servers wait for a timeout. */
export function findSlowMotionStep(snapshot: ClusterSnapshot): Step | null {
  const { room, phase, situation, servers } = snapshot;
  if (room?.isSlowed !== true || room.stalledLeader !== null) return null;
  if (situation.kind === 'leading') {
    const { leader, followers } = situation;
    const joiner =
      phase.kind === 'joining' ? servers.find(({ sid }) => phase.sids.includes(sid)) : undefined;
    if (joiner !== undefined) return findJoinStep(joiner, leader, snapshot);
    const isFinishing = phase.kind === 'settled' && followers.some(({ serving }) => !serving);
    return isFinishing ? { stage: 'serve', words: null, focus: leader.sid } : null;
  }
  if (phase.kind !== 'electing') return null;
  if (situation.kind === 'electing') return findVoteStep(situation.voting, snapshot);
  const isOnlyLeader = servers.filter(({ state }) => state === 'LEADING').length === 1;
  return situation.kind === 'elected' && isOnlyLeader
    ? findLeaderStep(situation.leader, snapshot)
    : null;
}

function findVoteStep(voters: readonly SnapshotServer[], snapshot: ClusterSnapshot): Step | null {
  const switches = voters.flatMap((voter) =>
    listSinceLooking(voter, 'voteChanged', snapshot)
      .slice(-1)
      .map((event) => ({ sid: voter.sid, event })),
  );
  const latest = snapshot.explanations.findLast(({ record }) =>
    switches.some(({ event }) => event === record.event),
  )?.record.event;
  if (latest?.type !== 'voteChanged') return findFirstVotes(voters);
  const { leader } = latest.vote;
  const sids = sidsOf(switches.filter(({ event }) => event.vote.leader === leader));
  // A new connection repeats the last vote that was sent, which compares the logs as they were then.
  const isLeftOver = Number(leader) === snapshot.leader?.sid;
  const detail = isLeftOver
    ? 'It has received a vote left over from the last election.'
    : explainSwitch(latest);
  const words = { title: nameSwitch(leader, sids), detail };
  return { stage: 'vote', words, focus: Number(leader) };
}

function explainSwitch({ vote, oldVote, decidedBy }: EventOf<'voteChanged'>): string {
  if (decidedBy === 'round') return SWITCH_REASONS.round;
  if (!isCounted(oldVote)) return SWITCH_REASONS.noVote;
  return decidedBy === 'sid'
    ? SWITCH_REASONS.tiedLogs
    : explainComparison(vote, oldVote, decidedBy);
}

const isSameLoss = (one: StateCause | undefined, other: StateCause | undefined): boolean =>
  one?.kind === 'leaderLost' &&
  other?.kind === 'leaderLost' &&
  one.leader === other.leader &&
  one.wasJoining === other.wasJoining &&
  one.timeoutMs === other.timeoutMs;

function findFirstVotes(servers: readonly SnapshotServer[]): Step | null {
  const casts = servers.flatMap((server) => {
    const vote = server.state === 'LOOKING' ? server.picture?.vote : null;
    return vote ? { sid: server.sid, vote, cause: server.history.cause ?? undefined } : [];
  });
  const counted = casts.filter(({ vote }) => isCounted(vote));
  const last = counted.at(-1) ?? casts.at(-1);
  if (last === undefined) return null;
  const haveOneCause = counted.every(({ cause }) => isSameLoss(cause, last.cause));
  const words =
    counted.length === 0
      ? describeAsking(votesForNobody(last.vote), sidsOf(casts))
      : describeOwnVotes(haveOneCause ? last.cause : undefined, sidsOf(counted));
  return { stage: 'vote', words, focus: last.sid };
}

function findLeaderStep(leader: SnapshotServer, snapshot: ClusterSnapshot): Step | null {
  const { sid: focus, history } = leader;
  const syncs = listSinceLooking(leader, 'syncChosen', snapshot).filter(({ learner }) =>
    snapshot.membership.isVoter(learner),
  );
  const sync = syncs.at(-1);
  if (sync !== undefined) {
    const alike = syncs.filter(
      (each) => each.sync === sync.sync && each.learnerZxid === sync.learnerZxid,
    );
    const sids = [...new Set(alike.map(({ learner }) => Number(learner)))];
    return { stage: 'sync', words: describeSync(sync, focus, sids), focus };
  }
  const proposal = listSinceLooking(leader, 'epochProposed', snapshot).at(-1);
  if (proposal !== undefined)
    return { stage: 'epoch', words: describeEpoch(focus, proposal.epoch), focus };
  const { cause } = history;
  const words =
    cause?.kind === 'elected' ? describeWinner(focus, cause.supporters, snapshot.membership) : null;
  return { stage: 'epoch', words, focus };
}

function findJoinStep(
  joiner: SnapshotServer,
  leader: SnapshotServer,
  snapshot: ClusterSnapshot,
): Step | null {
  const { sid: focus, state, history } = joiner;
  if (state === 'LOOKING') return findVoteStep([joiner], snapshot);
  const { cause, reason } = history;
  const event = reason?.record.event;
  if (event?.type === 'syncChosen')
    return { stage: 'sync', words: describeSync(event, leader.sid, [focus]), focus };
  if (cause === null || !('vote' in cause) || Number(cause.vote.leader) !== leader.sid) return null;
  const words = describeFound(cause.vote.leader, cause.supporters.map(Number), [focus]);
  return { stage: 'epoch', words, focus };
}
