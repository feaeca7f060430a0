/** Writes the headline. It describes the state of the cluster at one moment, whichever event came last. Pure. */

import { compareCandidates, findElection } from './candidates.ts';
import { type Caption, type CaptionText, leadsClaim, pastEvent } from './caption.ts';
import { leaderCaption, reasonsOf, sidsOf } from './leaderCaption.ts';
import { formatQuorum, formatTally } from '../membership.ts';
import { END_VERBS } from './outcomeCaption.ts';
import { handoverCaption, twoLeadersCaption, WHY_HANDOVER } from './reconfigCaption.ts';
import { serverList, serverListTitle } from './sentence.ts';
import { isReadOnly } from '../state/serverViews.ts';
import {
  classify,
  describeVoters,
  endOf,
  ignoresMajority,
  membershipOf,
  type Moment,
  type Voter,
} from '../state/situation.ts';

/** While `isPaused`, the caption also mentions steps that pass too quickly to read during playback. */
export function describeCluster(moment: Moment, isPaused: boolean): Caption {
  const caption = describeSituation(moment, isPaused);
  if ((moment.disabledRule ?? null) === null || caption.why === '') return caption;
  return {
    ...caption,
    why: `This run has a rule or a bug fix switched off, so it may not behave as described here. ${caption.why}`,
    // The table ranks the candidates by the usual rule.
    ...(moment.disabledRule === 'history' && { comparison: null }),
  };
}

function describeSituation(moment: Moment, isPaused: boolean): Caption {
  const voters = describeVoters(moment);
  const situation = classify(moment, voters);
  switch (situation.kind) {
    case 'starting':
      return startingCaption(situation.starting, voters, moment);
    case 'leading':
      return (
        twoLeadersCaption(situation.leader, voters, moment) ??
        withReadOnly(leaderCaption(situation, moment, isPaused), voters, moment)
      );
    case 'elected':
      return electedCaption(situation.leader, moment);
    case 'isolated':
      return isolatedCaption(situation.leader, situation.others, voters, moment);
    case 'leaderAway':
      return leaderAwayCaption(situation.leader, situation.followers, voters);
    case 'electing':
      return (
        handoverCaption(situation.voting, moment) ??
        electingCaption(situation.voting, voters, moment, isPaused)
      );
    case 'noQuorum':
      return withReadOnly(noQuorumCaption(situation.up, voters, moment), voters, moment);
  }
}

/** Adds the voters that are in read-only mode, if there are any. */
function withReadOnly(caption: Caption, voters: readonly Voter[], { picture }: Moment): Caption {
  const sids = sidsOf(voters.filter((voter) => isReadOnly(voter, picture)));
  if (sids.length === 0) return caption;
  const names = serverListTitle(sids);
  const text = sids.length === 1 ? `${names} answers only reads.` : `${names} answer only reads.`;
  return {
    ...caption,
    detail: `${caption.detail} ${text}`.trim(),
    claims: [...caption.claims, text],
    why: `${caption.why} Read-only mode is the exception: a server without a leader answers reads from its own data, which may be stale.`,
  };
}

const present = (title: string, detail = ''): CaptionText => ({
  title,
  detail,
  claims: [title, detail],
});

function startingCaption(
  starting: readonly Voter[],
  voters: readonly Voter[],
  moment: Moment,
): Caption {
  const nothing = { why: '', reasons: [] };
  // A standalone server never has a role.
  const serving = voters.find(({ picture }) => picture?.serving === true);
  if (serving !== undefined) {
    return { ...present(`Server ${serving.sid} is serving clients.`), ...nothing };
  }
  if (starting.length > 0) return { ...present('The cluster is starting.'), ...nothing };
  const title =
    moment.explanations.length === 0 ? 'Nothing has happened yet.' : 'No server has a role yet.';
  return { ...present(title), ...nothing };
}

function electedCaption(leader: Voter, moment: Moment): Caption {
  const { explanations } = moment;
  const isSuccessor = leader.history.cause?.kind === 'reconfigured';
  const title = isSuccessor
    ? `Server ${leader.sid} took over without an election.`
    : `Server ${leader.sid} won the election.`;
  const election = findElection(explanations, leader.sid, null);
  return {
    title,
    detail: ignoresMajority(moment) ? '' : 'It serves clients once a quorum has synced with it.',
    claims: [title, leadsClaim(leader.sid)],
    summary: { title, detail: '', claims: [leadsClaim(leader.sid)] },
    why: isSuccessor
      ? WHY_HANDOVER
      : `Winning the vote is not enough. ${formatQuorum(membershipOf([leader], moment))} must accept the new epoch and store the winner’s log before it can commit anything.`,
    comparison: election,
    reasons: election?.reasons ?? reasonsOf([leader]),
  };
}

function isolatedCaption(
  leader: Voter,
  others: readonly Voter[],
  voters: readonly Voter[],
  moment: Moment,
): Caption {
  // The tab may be gone, and the news of that still on its way.
  if (
    moment.scene === 'room' &&
    !leader.isSelf &&
    moment.picture.faults.length === 0 &&
    leader.knownMembership.next === null
  ) {
    return {
      ...present(`Too few servers are in contact with server ${leader.sid}.`, votingText(voters)),
      why: `Server ${leader.sid} was the leader when it last reported, and a write needs ${formatQuorum(moment.membership)}. It may have stopped, or be cut off from the others.`,
      reasons: reasonsOf(voters),
    };
  }
  const membership = membershipOf([leader], moment);
  const isJoint = membership.nextVoters !== null;
  const title = isJoint
    ? `Server ${leader.sid} cannot complete the membership change.`
    : `Server ${leader.sid} has lost its quorum.`;
  const voting = others.filter(({ state }) => state === 'LOOKING');
  const detail = membershipOf(voting, moment).isQuorum(sidsOf(voting))
    ? `It cannot commit writes, and ${serverList(sidsOf(voting))} are voting.`
    : 'It cannot commit writes, and will step down unless its followers return.';
  return {
    ...(ignoresMajority(moment)
      ? present(
          `Server ${leader.sid} leads without a majority.`,
          'In this run, it may still commit writes.',
        )
      : present(title, detail)),
    why: `A write needs ${formatQuorum(membership)}. A leader pings its followers regularly, and steps down when too few have answered in time (syncLimit).`,
    reasons: reasonsOf([leader, ...others]),
  };
}

const lookingSids = (voters: readonly Voter[]): readonly number[] =>
  sidsOf(voters.filter(({ state }) => state === 'LOOKING'));

/** Empty if none of them is. */
function votingText(voters: readonly Voter[]): string {
  const sids = lookingSids(voters);
  if (sids.length === 0) return '';
  const names = serverListTitle(sids);
  return sids.length === 1 ? `${names} is voting.` : `${names} are voting.`;
}

function leaderAwayCaption(
  leader: Voter,
  followers: readonly Voter[],
  voters: readonly Voter[],
): Caption {
  const { sid, health } = leader;
  const reasons = reasonsOf([leader]);
  const names = serverListTitle(sidsOf(followers));
  if (health === 'unknown' && leader.presence === 'silent') {
    return {
      ...present(
        `Server ${sid} is not responding.`,
        followers.length === 1 ? `${names} still follows it.` : `${names} still follow it.`,
      ),
      why: `Server ${sid} logged nothing during this time, and the diagnosis is that it was paused. Its followers wait for a timeout (syncLimit) before they start an election.`,
      reasons: reasonsOf(followers),
    };
  }
  if (health === 'unknown') {
    return {
      ...present(
        followers.length === 1
          ? `${names} follows server ${sid}.`
          : `${names} follow server ${sid}.`,
        `Nothing is recorded about server ${sid} at this moment.`,
      ),
      why: `The recording does not show whether server ${sid} is still running.`,
      reasons: reasonsOf(followers),
    };
  }
  const hasAnyLeft = voters.some((voter) => voter.state !== null && !followers.includes(voter));
  const unaware =
    followers.length === 1 ? `${names} has not noticed yet.` : `${names} have not noticed yet.`;
  const partly = hasAnyLeft ? `${votingText(voters)} ${unaware}`.trim() : null;
  if (health === 'down' && endOf(leader) !== 'poweredOff') {
    const title = departureText(leader);
    return {
      ...present(title, partly ?? 'Its followers have not noticed yet.'),
      summary: pastEvent(title),
      why: 'Followers start an election as soon as their connection to the leader closes. If it stays open, they wait for a timeout (syncLimit).',
      reasons,
    };
  }
  const silence =
    health === 'frozen' ? `Server ${sid} is frozen.` : `Server ${sid} is not responding.`;
  return {
    ...present(
      health === 'down' ? departureText(leader) : silence,
      partly ?? 'Its followers will notice when their timeout expires.',
    ),
    why: 'A silent leader looks the same as a slow one. Its followers wait for a timeout (syncLimit) before they start an election, and no write can commit in the meantime.',
    reasons,
  };
}

/** Says in the past tense how a leader was lost. */
function departureText(leader: Voter): string {
  const { sid, health } = leader;
  if (health === 'frozen' || health === 'unreachable') return `Server ${sid} stopped responding.`;
  if (health !== 'down') return `Server ${sid} lost its followers.`;
  const end = endOf(leader);
  return `Server ${sid} ${end === 'closed' ? 'shut down' : END_VERBS[end]}.`;
}

function electingCaption(
  voting: readonly Voter[],
  voters: readonly Voter[],
  moment: Moment,
  isPaused: boolean,
): Caption {
  const sids = sidsOf(voting);
  // Logs may leave out the very server that leads.
  const isCertain = voters.every(({ health }) => health !== 'unknown');
  const title = isCertain ? 'No leader.' : 'No leader is known.';
  // If its followers alone are no quorum, the election began when another server returned, and the departure is old news.
  const former = voters.find(({ sid, health }) => {
    const followers = voting.filter(({ history }) => history.leader === sid);
    const isGone = health !== 'running' && health !== 'unknown';
    return isGone && membershipOf(voting, moment).isQuorum(sidsOf(followers));
  });
  const favourite = voting.find(({ picture }) => (picture?.finalizeWait?.waitMs ?? 0) > 0);
  const candidate =
    isPaused && !ignoresMajority(moment) ? favourite?.picture?.vote?.leader : undefined;
  return {
    title,
    detail:
      candidate === undefined
        ? votingText(voting)
        : `A quorum votes for server ${candidate}, and waits in case a better vote arrives.`,
    claims: [title, ...lookingSids(voting).map((sid) => `Server ${sid} is voting.`)],
    summary: pastEvent(
      former === undefined ? 'The servers started an election.' : departureText(former),
    ),
    why: `Each server votes for itself, then switches to any better candidate it hears of. The election ends when ${formatQuorum(membershipOf(voting, moment))} agree.`,
    comparison: compareCandidates(moment.explanations, sids),
    reasons: reasonsOf(voting),
  };
}

function noQuorumCaption(up: readonly Voter[], voters: readonly Voter[], moment: Moment): Caption {
  const membership = membershipOf(up, moment);
  if (membership.nextVoters !== null && !ignoresMajority(moment)) {
    return {
      ...present(
        'No quorum.',
        'An unfinished membership change needs a quorum of both the old and the new voters.',
      ),
      why: `The change may have been committed, so a leader needs ${formatQuorum(membership)}. No group of servers that can reach each other has both. In all, ${formatTally(membership, sidsOf(up))} are known to be running.`,
      reasons: reasonsOf(voters),
    };
  }
  // A server that only the unfinished change would add has no vote yet.
  const running = up.filter(({ sid }) => membership.isVoter(sid));
  const { quorumSize, voterCount } = membership;
  const explanation = {
    why: `ZooKeeper works only while a majority of its servers, ${quorumSize} of ${voterCount}, can reach each other. A minority stops serving clients, because the other servers might be accepting writes without it.`,
    reasons: reasonsOf(voters),
  };
  if (ignoresMajority(moment) && up.length > 0) {
    return { ...present('No leader.', 'No server can reach a majority.'), ...explanation };
  }
  // The servers that this page cannot reach may have a quorum of their own.
  if (voters.some(({ health }) => health === 'unreachable')) {
    const detail = `Only ${running.length} of ${voterCount} servers can be reached, and a quorum needs ${quorumSize}.`;
    if (running.length < quorumSize)
      return { ...present('No quorum in reach.', detail), ...explanation };
  }
  return { ...present('No quorum.', shortfallText(running, moment)), ...explanation };
}

function shortfallText(up: readonly Voter[], { membership }: Moment): string {
  const { quorumSize, voterCount } = membership;
  if (up.length === 0) return 'No voting server is running.';
  if (up.length >= quorumSize) {
    return `The network is split, and no side has ${quorumSize} of the ${voterCount} servers.`;
  }
  const names = serverList(sidsOf(up));
  return up.length === 1
    ? `Only ${names} is running, and a quorum needs ${quorumSize} of ${voterCount}.`
    : `Only ${names} are running, and a quorum needs ${quorumSize} of ${voterCount}.`;
}
