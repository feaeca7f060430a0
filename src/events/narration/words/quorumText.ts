/** The words for votes, quorums and the winner of an election. Pure. */

import type { VoteView } from '../../../core/ports/probe.ts';
import type { Sid } from '../../../core/wire/ids.ts';
import type { Election } from '../../model/elections/candidates.ts';
import type { Membership } from '../../recording/membership.ts';
import { votesForNobody } from '../../model/elections/ballotBox.ts';
import { zxidText } from './zxidText.ts';

/** `2 of the 3 servers`, or `2 of the 3 old voters and 3 of the 5 new voters`. */
export function formatQuorum({ quorumSize, voterCount, nextVoters: next }: Membership): string {
  return next === null
    ? `${quorumSize} of the ${voterCount} servers`
    : `${quorumSize} of the ${voterCount} old voters and ${next.quorumSize} of the ${next.voterCount} new voters`;
}

/** How many voters are among `sids`: `1 of 3 servers`, or `2 of 3 old voters and 2 of 5 new voters`. */
export function formatTally(membership: Membership, sids: readonly (number | Sid)[]): string {
  const { voterCount, nextVoters: next } = membership;
  const count = membership.countVoters(sids);
  return next === null
    ? `${count} of ${voterCount} servers`
    : `${count} of ${voterCount} old voters and ${next.countVoters(sids)} of ${next.voterCount} new voters`;
}

/** The candidate's sid, or `nobody`. */
export const formatCandidate = (view: VoteView): string =>
  votesForNobody(view) ? 'nobody' : `${view.leader}`;

/** `server 3 (epoch 1, zxid 0x100000002)`, or `nobody`. */
export const voteText = (view: VoteView): string =>
  votesForNobody(view)
    ? 'nobody'
    : `server ${view.leader} (epoch ${view.peerEpoch}, zxid ${zxidText(view.zxid)})`;

/**
 * Says why the winner beat the runner-up. Returns null if there was no runner-up, or if the winner was not the better
 * candidate.
 */
export function victoryText(
  { winner, runnerUp, decidedBy }: Election,
  voters: readonly number[],
): string | null {
  if (runnerUp === null || decidedBy === null) return null;
  switch (decidedBy) {
    case 'peerEpoch':
      return `It had seen a later epoch than server ${runnerUp.leader}.`;
    case 'zxid':
      return `Its log was newer than server ${runnerUp.leader}’s.`;
    case 'leader':
      // Say "the highest id" only if no voter has a higher one. Such a voter may have started too
      // late to take part.
      return winner.zxid === 0n && voters.every((sid) => sid <= winner.leader)
        ? 'The logs were all empty, so the highest id won.'
        : `Its log was as new as server ${runnerUp.leader}’s, and its id is higher.`;
  }
}
