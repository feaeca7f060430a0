/** Describes the state of a cluster at one moment, whichever event came last. Pure. */

import { formatQuorum, formatTally } from '../words/quorumText.ts';
import { serverList, serverListTitle } from '../words/sentence.ts';
import { compareCandidates } from '../../model/elections/candidates.ts';
import { isReadOnly } from '../../model/servers/serverViews.ts';
import { type ClusterSnapshot, ignoresMajority } from '../../model/snapshot/clusterSnapshot.ts';
import { endOf, sidsOf, type SnapshotServer as Voter } from '../../model/snapshot/servers.ts';
import { membershipOf } from '../../model/snapshot/situation.ts';
import { type Caption, reasonsOf } from './caption.ts';
import { leaderCaption } from './leaderCaption.ts';
import { END_VERBS } from './newLeaderCaption.ts';
import { handoverCaption, twoLeadersCaption, WHY_HANDOVER } from './reconfigCaption.ts';

/** While `isPaused`, the caption also mentions steps that pass too quickly to read during playback. */
export function describeCluster(snapshot: ClusterSnapshot, isPaused: boolean): Caption {
  const caption = describeSituation(snapshot, isPaused);
  if (snapshot.disabledRule === null || caption.why === undefined) return caption;
  return {
    ...caption,
    why: `This run has a rule or a bug fix switched off, so it may not behave as described here. ${caption.why}`,
    // Hide the table of candidates. It ranks them by the usual voting rule, which this run has
    // switched off.
    ...(snapshot.disabledRule === 'history' && { comparison: null }),
  };
}

function describeSituation(snapshot: ClusterSnapshot, isPaused: boolean): Caption {
  const { situation, servers, membership } = snapshot;
  const voters = servers.filter(({ sid }) => membership.allVoters.includes(sid));
  switch (situation.kind) {
    case 'starting':
      return startingCaption(situation.starting, voters, snapshot);
    case 'leading':
      return (
        twoLeadersCaption(situation.leader, snapshot) ??
        withReadOnly(leaderCaption(situation, snapshot, isPaused), voters, snapshot)
      );
    case 'elected':
      return electedCaption(situation.leader, snapshot);
    case 'isolated':
      return isolatedCaption(situation.leader, situation.others, voters, snapshot);
    case 'leaderAway':
      return leaderAwayCaption(situation.leader, situation.followers, voters);
    case 'electing':
      return (
        handoverCaption(snapshot) ?? electingCaption(situation.voting, voters, snapshot, isPaused)
      );
    case 'noQuorum':
      return withReadOnly(noQuorumCaption(situation.up, voters, snapshot), voters, snapshot);
  }
}

/** Adds the voters that are in read-only mode, if there are any. */
function withReadOnly(
  caption: Caption,
  voters: readonly Voter[],
  { picture }: ClusterSnapshot,
): Caption {
  const sids = sidsOf(voters.filter((voter) => isReadOnly(voter, picture)));
  if (sids.length === 0) return caption;
  const names = serverListTitle(sids);
  const text = sids.length === 1 ? `${names} answers only reads.` : `${names} answer only reads.`;
  return {
    ...caption,
    detail: `${caption.detail} ${text}`.trim(),
    why: `${caption.why} Read-only mode is the exception: a server without a leader answers reads from its own data, which may be stale.`,
  };
}

function startingCaption(
  starting: readonly Voter[],
  voters: readonly Voter[],
  snapshot: ClusterSnapshot,
): Caption {
  // A standalone server serves without ever having a role.
  const serving = voters.find(({ picture }) => picture?.serving === true);
  if (serving !== undefined)
    return { topic: 'leading', title: `Server ${serving.sid} is serving clients.` };
  if (starting.length > 0) return { topic: 'starting', title: 'The cluster is starting.' };
  const title =
    snapshot.picture.facts.eventCount === 0
      ? 'Nothing has happened yet.'
      : 'No server has a role yet.';
  return { topic: 'unknown', title };
}

export const explainVoting = (voting: readonly Voter[], snapshot: ClusterSnapshot): string =>
  `Each server votes for itself, then switches to any better candidate it hears of. The election ends when ${formatQuorum(membershipOf(voting, snapshot))} agree.`;

export const explainWinning = (leader: Voter, snapshot: ClusterSnapshot): string =>
  `Winning the vote is not enough. ${formatQuorum(membershipOf([leader], snapshot))} must accept the new epoch and store the winner’s log before it can commit anything.`;

const electing = (title: string, detail: string): Caption => ({ topic: 'electing', title, detail });
const noQuorum = (title: string, detail: string): Caption => ({ topic: 'noQuorum', title, detail });

function electedCaption(leader: Voter, snapshot: ClusterSnapshot): Caption {
  const isSuccessor = leader.facts.cause?.kind === 'reconfigured';
  // While the old leader's card still says LEADING, naming its successor would look like a contradiction.
  const isAlone = snapshot.servers.every((one) => one === leader || one.state !== 'LEADING');
  const handover = isSuccessor && isAlone ? null : handoverCaption(snapshot);
  if (handover !== null) return handover;
  const title = isSuccessor
    ? `Server ${leader.sid} took over without an election.`
    : `Server ${leader.sid} won the election.`;
  const { election } = leader.facts;
  return {
    title,
    detail: ignoresMajority(snapshot) ? '' : 'It serves clients once a quorum has synced with it.',
    topic: 'electing',
    leader: leader.sid,
    why: isSuccessor ? WHY_HANDOVER : explainWinning(leader, snapshot),
    comparison: election,
    reasons: election?.reasons ?? reasonsOf([leader]),
  };
}

function isolatedCaption(
  leader: Voter,
  others: readonly Voter[],
  voters: readonly Voter[],
  snapshot: ClusterSnapshot,
): Caption {
  // Without an injected fault, the leader's tab may have closed and the report may not have arrived yet. So do not
  // claim that it still leads.
  if (
    snapshot.scene === 'room' &&
    !leader.isSelf &&
    snapshot.picture.faults.length === 0 &&
    leader.knownMembership.next === null
  ) {
    return {
      ...electing(`Too few servers are in contact with server ${leader.sid}.`, votingText(voters)),
      why: `Server ${leader.sid} was the leader when it last reported, and a write needs ${formatQuorum(snapshot.membership)}. It may have stopped, or be cut off from the others.`,
      reasons: reasonsOf(voters),
    };
  }
  const membership = membershipOf([leader], snapshot);
  const isJoint = membership.nextVoters !== null;
  const title = isJoint
    ? `Server ${leader.sid} cannot complete the membership change.`
    : `Server ${leader.sid} has lost its quorum.`;
  const voting = others.filter(({ state }) => state === 'LOOKING');
  const detail = membershipOf(voting, snapshot).isQuorum(sidsOf(voting))
    ? `It cannot commit writes, and ${serverList(sidsOf(voting))} are voting.`
    : 'It cannot commit writes, and will step down unless its followers return.';
  return {
    ...(ignoresMajority(snapshot)
      ? electing(
          `Server ${leader.sid} leads without a majority.`,
          'In this run, it may still commit writes.',
        )
      : electing(title, detail)),
    why: `A write needs ${formatQuorum(membership)}. A leader pings its followers regularly, and steps down when too few have answered in time (syncLimit).`,
    reasons: reasonsOf([leader, ...others]),
  };
}

const lookingSids = (voters: readonly Voter[]): readonly number[] =>
  sidsOf(voters.filter(({ state }) => state === 'LOOKING'));

/** Returns a sentence that names the voters that are LOOKING, or an empty string if there are none. */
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
  const { sid, condition } = leader;
  const reasons = reasonsOf([leader]);
  const names = serverListTitle(sidsOf(followers));
  // Tell a gap in a recording from a silent leader. In a live room (`isLastKnown`), an unknown
  // condition means that the leader has fallen silent.
  const isUnrecorded = condition === 'unknown' && !leader.isLastKnown;
  if (isUnrecorded && leader.presence === 'silent') {
    return {
      ...electing(
        `Server ${sid} is not responding.`,
        followers.length === 1 ? `${names} still follows it.` : `${names} still follow it.`,
      ),
      why: `Server ${sid} logged nothing during this time, and the diagnosis is that it was paused. Its followers wait for a timeout (syncLimit) before they start an election.`,
      reasons: reasonsOf(followers),
    };
  }
  if (isUnrecorded) {
    return {
      ...electing(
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
  if (condition === 'down' && endOf(leader) !== 'poweredOff') {
    const title = departureText(leader);
    return {
      ...electing(title, partly ?? 'Its followers have not noticed yet.'),
      why: 'Followers start an election as soon as their connection to the leader closes. If it stays open, they wait for a timeout (syncLimit).',
      reasons,
    };
  }
  const silence =
    condition === 'frozen' ? `Server ${sid} is frozen.` : `Server ${sid} is not responding.`;
  return {
    ...electing(
      condition === 'down' ? departureText(leader) : silence,
      partly ?? 'Its followers will notice when their timeout expires.',
    ),
    why: 'A silent leader looks the same as a slow one. Its followers wait for a timeout (syncLimit) before they start an election, and no write can commit in the meantime.',
    reasons,
  };
}

/** Says in the past tense how a leader that is down was lost. */
function departureText(leader: Voter): string {
  const { sid } = leader;
  const end = endOf(leader);
  return `Server ${sid} ${end === 'closed' ? 'shut down' : END_VERBS[end]}.`;
}

function electingCaption(
  voting: readonly Voter[],
  voters: readonly Voter[],
  snapshot: ClusterSnapshot,
  isPaused: boolean,
): Caption {
  // Say "No leader" only if every voter's state is known. Text logs may be missing for the server
  // that leads.
  const isCertain = voters.every(({ condition }) => condition !== 'unknown');
  const title = isCertain ? 'No leader.' : 'No leader is known.';
  const favourite = voting.find(({ picture }) => (picture?.finalizeWait?.waitMs ?? 0) > 0);
  const candidate =
    isPaused && !ignoresMajority(snapshot) ? favourite?.picture?.vote?.leader : undefined;
  return {
    title,
    detail:
      candidate === undefined
        ? votingText(voting)
        : `A quorum votes for server ${candidate}, and waits in case a better vote arrives.`,
    topic: 'electing',
    why: explainVoting(voting, snapshot),
    comparison: compareCandidates(voting),
    reasons: reasonsOf(voting),
  };
}

function noQuorumCaption(
  up: readonly Voter[],
  voters: readonly Voter[],
  snapshot: ClusterSnapshot,
): Caption {
  const membership = membershipOf(up, snapshot);
  if (membership.nextVoters !== null && !ignoresMajority(snapshot)) {
    return {
      ...noQuorum(
        'No quorum.',
        'An unfinished membership change needs a quorum of both the old and the new voters.',
      ),
      why: `The change may have been committed, so a leader needs ${formatQuorum(membership)}. No group of servers that can reach each other has both. In all, ${formatTally(membership, sidsOf(up))} are known to be running.`,
      reasons: reasonsOf(voters),
    };
  }
  // Count only active voters. A server that an unfinished reconfiguration would add has no vote
  // yet.
  const running = up.filter(({ sid }) => membership.isVoter(sid));
  const { quorumSize, voterCount } = membership;
  const explanation = {
    why: `ZooKeeper works only while a majority of its servers, ${quorumSize} of ${voterCount}, can reach each other. A minority stops serving clients, because the other servers might be accepting writes without it.`,
    reasons: reasonsOf(voters),
  };
  if (ignoresMajority(snapshot) && up.length > 0) {
    return { ...noQuorum('No leader.', 'No server can reach a majority.'), ...explanation };
  }
  // Say only that no quorum is in reach, because the servers that this page cannot reach may have a
  // quorum of their own.
  if (voters.some(({ condition }) => condition === 'unreachable')) {
    const detail = `Only ${running.length} of ${voterCount} servers can be reached, and a quorum needs ${quorumSize}.`;
    if (running.length < quorumSize)
      return { ...noQuorum('No quorum in reach.', detail), ...explanation };
  }
  return { ...noQuorum('No quorum.', shortfallText(running, voters, snapshot)), ...explanation };
}

function shortfallText(
  up: readonly Voter[],
  voters: readonly Voter[],
  { membership }: ClusterSnapshot,
): string {
  const { quorumSize, voterCount } = membership;
  const isUncertain = voters.some(({ condition }) => condition === 'unknown');
  const running = isUncertain ? 'known to be running' : 'running';
  if (up.length === 0) return `No voting server is ${running}.`;
  if (up.length >= quorumSize) {
    return `The network is split, and no side has ${quorumSize} of the ${voterCount} servers.`;
  }
  const subject = `${serverList(sidsOf(up))} ${up.length === 1 ? 'is' : 'are'}`;
  return `Only ${subject} ${running}, and a quorum needs ${quorumSize} of ${voterCount}.`;
}
