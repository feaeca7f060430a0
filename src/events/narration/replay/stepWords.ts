/** The words for the steps of an election. A replay shows them, and slow motion puts some under "Why?". Pure. */

import type { ProbeEvent, StateCause, VoteView } from '../../../core/ports/probe.ts';
import { formatTally } from '../words/quorumText.ts';
import type { Membership } from '../../recording/membership.ts';
import { counted, serverList, serverListTitle } from '../words/sentence.ts';
import type { StepText, VoteField } from './replay.ts';
import { durationText, plural } from './stepText.ts';

export type StepWords = Pick<StepText, 'title' | 'detail'>;

export function explainLooking(cause: StateCause | undefined, sids: readonly number[]): string {
  if (cause?.kind !== 'leaderLost') return 'Every voter without a leader begins that way.';
  const { leader, timeoutMs } = cause;
  if (cause.wasJoining === true)
    return plural(
      sids,
      `It could not join server ${leader}.`,
      `They could not join server ${leader}.`,
    );
  if (timeoutMs === undefined) {
    return plural(
      sids,
      `It has lost its leader, server ${leader}.`,
      `They have lost their leader, server ${leader}.`,
    );
  }
  const timeout = durationText(timeoutMs);
  return plural(
    sids,
    `It has heard nothing from its leader, server ${leader}, for ${timeout}.`,
    `They have heard nothing from their leader, server ${leader}, for ${timeout}.`,
  );
}

export const describeOwnVotes = (
  cause: StateCause | undefined,
  sids: readonly number[],
): StepWords => ({
  title: plural(sids, '{Servers} votes for itself', '{Servers} vote for themselves'),
  detail: explainLooking(cause, sids),
});

export const describeAsking = (isObserver: boolean, sids: readonly number[]): StepWords => ({
  title: plural(sids, '{Servers} asks who leads', '{Servers} ask who leads'),
  detail: isObserver
    ? 'Only voters propose a leader.'
    : 'A server that may have lost its data does not vote.',
});

export const nameSwitch = (candidate: bigint, sids: readonly number[]): string =>
  plural(
    sids,
    `{Servers} switches its vote to server ${candidate}`,
    `{Servers} switch their votes to server ${candidate}`,
  );

export const SWITCH_REASONS = {
  round: 'Votes of the earlier round no longer count.',
  noVote: 'Any candidate is better than none.',
  tiedLogs: 'The logs are tied, so the higher id wins.',
  tiedVotes: 'The two votes are tied in epoch and zxid, so the higher id wins.',
} as const;

export function explainComparison(vote: VoteView, oldVote: VoteView, field: VoteField): string {
  if (field === 'peerEpoch')
    return `Server ${vote.leader} has been in a later epoch, which counts first.`;
  return vote.zxid > oldVote.zxid
    ? `Server ${vote.leader} has the newer log, which counts before the id.`
    : 'In this run the older log wins, which ZooKeeper never allows.';
}

export const describeWinner = (
  sid: bigint | number,
  supporters: readonly bigint[],
  membership: Membership,
): StepWords => ({
  title: membership.isQuorum(supporters.map(Number))
    ? `Server ${sid} wins with a majority`
    : `Server ${sid} wins`,
  detail: `It has the votes of ${serverList(supporters.map(Number))}: ${formatTally(membership, supporters.map(Number))}.`,
});

export const describeFound = (
  leader: bigint,
  supporters: readonly number[],
  sids: readonly number[],
): StepWords => ({
  title: `${serverListTitle(sids)} finds the leader, server ${leader}`,
  detail:
    supporters.length === 0
      ? 'The recording does not say who named it.'
      : plural(supporters, '{Servers} names it.', '{Servers} name it.'),
});

export const describeEpoch = (leader: number, epoch: bigint): StepWords => ({
  title: `Server ${leader} proposes epoch ${epoch}`,
  detail: 'A server that accepts this message (LEADERINFO) refuses any earlier leader.',
});

export function describeSync(
  event: Extract<ProbeEvent, { type: 'syncChosen' }>,
  leader: number,
  sids: readonly number[],
): StepWords {
  const { sync, proposalCount, learnerZxid, leaderZxid, cause } = event;
  const [sender, learners] = [`Server ${leader}`, serverList(sids)];
  const missed = counted(proposalCount, 'missing transaction');
  if (sync === 'SNAP') {
    return {
      title: `${sender} sends ${learners} a snapshot`,
      detail:
        cause === 'uncommitted'
          ? 'A copy of the whole tree (SNAP) replaces a log with transactions that the leader lacks.'
          : 'It copies the whole tree (SNAP) instead of single transactions.',
    };
  }
  if (sync !== 'DIFF') {
    return {
      title: `${sender} tells ${learners} to roll back`,
      detail:
        proposalCount === 0
          ? 'Transactions that the leader does not have must go (TRUNC).'
          : `Transactions that the leader does not have must go (TRUNC), and it sends ${missed}.`,
    };
  }
  if (proposalCount > 0) {
    return {
      title: `${sender} brings ${learners} up to date`,
      detail: `It sends ${missed} (DIFF).`,
    };
  }
  return {
    title: plural(
      sids,
      `${sender} checks the log of ${learners}`,
      `${sender} checks the logs of ${learners}`,
    ),
    detail:
      learnerZxid === leaderZxid || cause === 'prefix'
        ? 'Nothing is missing, so the list of changes (DIFF) is empty.'
        : 'It answers with a list of changes (DIFF).',
  };
}
