/** What the cluster view says about the membership of a running server. Pure. */

import type { Membership } from '../../recording/membership.ts';
import { serverList } from '../words/sentence.ts';
import type { ServerView } from '../../model/servers/serverViews.ts';

interface MemberTexts {
  /** Replaces the state line, unless it is null. */
  readonly line: string | null;
  readonly summary: string;
}

/** `summary` describes the server's role. The result adds a sentence if its membership is unusual. */
export function memberTexts(
  { sid, state, standing, change, knownMembership: known }: ServerView,
  summary: string,
  membership: Membership,
): MemberTexts {
  const add = (line: string | null, sentence: string): MemberTexts => ({
    line,
    summary: `${summary} ${sentence}`,
  });
  // Replace only a learner's state line. The line of a leader or of a server in an election is more informative than
  // these.
  const isLearner = state === 'FOLLOWING' || state === 'OBSERVING';
  if (change === 'gainsVote') {
    return add(isLearner ? 'new voter, pending' : null, 'A change in flight makes it a voter.');
  }
  if (change === 'losesVote') {
    return add(isLearner ? 'old voter, leaving' : null, 'A change in flight takes its vote away.');
  }
  const isBehind = known.version < membership.version && !known.hasSameVoters(membership);
  const outdated = `It does not know the current membership yet, and counts ${serverList(known.voters)} as the voters.`;
  if (standing === 'voter' || standing === 'observer') {
    return isBehind ? add(isLearner ? 'old member list' : null, outdated) : { line: null, summary };
  }
  if (standing === 'removed' && isBehind && known.isVoter(sid)) {
    return add('removed, but unaware', `It has been removed. ${outdated}`);
  }
  return add(
    'not a member',
    standing === 'removed'
      ? 'It has been removed, so it does not count towards a quorum and can be stopped.'
      : 'It is not a member, so it does not count towards a quorum until a reconfiguration adds it.',
  );
}
