/** The headline of a cluster whose leader has a quorum. Its second sentence gives the most notable fact. Pure. */

import { counterOf, epochOf } from '../../../core/wire/ids.ts';
import type { Election } from '../../model/elections/candidates.ts';
import { joinSentences, serverList, serverListTitle } from '../words/sentence.ts';
import { victoryText } from '../words/quorumText.ts';
import { zxidText } from '../words/zxidText.ts';
import { type ClusterSnapshot, ignoresMajority } from '../../model/snapshot/clusterSnapshot.ts';
import { isChangingRole } from '../../model/snapshot/phase.ts';
import { sidsOf, type SnapshotServer as Voter } from '../../model/snapshot/servers.ts';
import type { Leading } from '../../model/snapshot/situation.ts';
import { type Caption, reasonsOf } from './caption.ts';
import { describeLostWrite } from './catchUpCaption.ts';
import { explainElection } from './electionReasons.ts';
import { nonMembers, pendingChange, recentChange, WHY_HANDOVER } from './reconfigCaption.ts';

/** A second sentence and its explanation. */
type Remark = Partial<Caption>;

export const WHY_JOINING =
  'A server that finds a working leader joins it, and the leader stays. The leader sends the transactions it is missing (DIFF), has it drop those that the leader lacks (TRUNC), or sends a snapshot (SNAP).';

/** Returns a warning that takes priority over any news, or null. */
export const findWarning = (situation: Leading, snapshot: ClusterSnapshot): Remark | null =>
  divergence(situation) ??
  formerLeader(situation, snapshot) ??
  pendingChange(situation.leader, snapshot);

export function leaderCaption(
  situation: Leading,
  snapshot: ClusterSnapshot,
  isPaused: boolean,
): Caption {
  const { leader, followers } = situation;
  const { election } = leader.facts;
  // In a room, `outcomeCaption.ts` reports elections and changes of voters. They are left out here,
  // so that the headline never goes back to an older change.
  const hasNews = snapshot.scene !== 'room';
  const isFresh = hasNews && election !== null && isUnchangedSince(election, situation, snapshot);
  // With a rule switched off, a lost write may have been committed, so do not describe it as an
  // ordinary lost write.
  const isOrdinaryLab = snapshot.scene === 'lab' && snapshot.disabledRule === null;
  const remark =
    findWarning(situation, snapshot) ??
    (isPaused ? pendingWrite(situation, snapshot) : null) ??
    (isFresh ? null : (joiners(situation, snapshot) ?? absentees(situation, snapshot))) ??
    (isOrdinaryLab && followers.every(({ isSynced }) => isSynced)
      ? describeLostWrite(situation, snapshot)
      : null) ??
    (hasNews ? recentChange(leader, snapshot) : null) ??
    nonMembers(snapshot);
  return {
    topic: 'leading',
    leader: leader.sid,
    title: `Server ${leader.sid} is the leader.`,
    ...(remark ?? {
      detail: followersText(followers, snapshot),
      ...explainLeader(leader, election, snapshot),
      ...(isFresh && describeVictory(election, snapshot)),
    }),
  };
}

export const explainLeader = (
  leader: Voter,
  election: Election | null,
  snapshot: ClusterSnapshot,
): Remark => ({
  why:
    leader.facts.cause?.kind === 'reconfigured'
      ? WHY_HANDOVER
      : explainElection(leader.sid, election, snapshot),
  comparison: election,
  reasons: election?.reasons ?? reasonsOf([leader]),
});

/** Says why the winner won. Null if it had no rival. */
export function describeVictory(
  election: Election,
  { disabledRule, membership }: ClusterSnapshot,
): Remark | null {
  // With this rule or this bug fix switched off, the newest log does not necessarily win, so give no reason.
  const detail =
    disabledRule === 'history' || disabledRule === 'fix-2845'
      ? null
      : victoryText(election, membership.allVoters);
  const sid = Number(election.winner.leader);
  const isNew = (election.previousLeader ?? sid) !== sid;
  return detail === null
    ? null
    : { detail, ...(isNew && { title: `Server ${sid} is the new leader.` }) };
}

/**
 * Whether nothing has changed since the election: the leader's followers are exactly its voters,
 * none has rejoined, and there was no reconfiguration.
 */
function isUnchangedSince(
  { voters }: Election,
  { leader, followers, joining, missing }: Leading,
  { membership: { version } }: ClusterSnapshot,
): boolean {
  const hasVoted = ({ sid }: Voter): boolean => voters.includes(sid);
  const isReconfigured = epochOf(version) === leader.epoch && counterOf(version) !== 0n;
  return (
    !isReconfigured &&
    !missing.some((voter) => hasVoted(voter) || voter.facts.roleIndex > leader.facts.roleIndex) &&
    followers.every((voter) => hasVoted(voter) && voter.facts.cause?.kind !== 'joined') &&
    joining.every((voter) => hasVoted(voter) && (voter.picture?.finalizeWait ?? null) !== null)
  );
}

function followersText(followers: readonly Voter[], { membership }: ClusterSnapshot): string {
  if (membership.voterCount === 1) return 'It is the only voter, so it is a quorum by itself.';
  if (followers.length === 0) return '';
  const names = serverListTitle(sidsOf(followers));
  return followers.length === 1 ? `${names} follows it.` : `${names} follow it.`;
}

function divergence({ followers }: Leading): Remark | null {
  const server = followers.find(({ picture }) => picture?.hasDiverged === true);
  if (server === undefined) return null;
  return {
    detail: `Server ${server.sid}’s data differs from the leader’s.`,
    why: 'Every transaction carries a digest of the leader’s data tree. This server computed a different one after applying it.',
    reasons: reasonsOf([server]),
  };
}

function formerLeader({ leader }: Leading, snapshot: ClusterSnapshot): Remark | null {
  // Search all servers, not only the voters, because the former leader may have lost its vote too.
  const server = snapshot.servers.find(
    ({ sid, state }) => state === 'LEADING' && sid !== leader.sid,
  );
  if (server === undefined) return null;
  return {
    detail: ignoresMajority(snapshot)
      ? `Server ${server.sid} also acts as a leader.`
      : `Server ${server.sid} still thinks it leads, but has no quorum.`,
    sids: [server.sid],
    why: 'A leader finds out that it was replaced only when its followers stop answering. Until then it can propose writes, but no quorum will acknowledge them.',
    reasons: reasonsOf([server]),
  };
}

/**
 * Describes an uncommitted write, but only in the lab. A room drops some write events under load, so a write that seems
 * pending may have been committed long ago.
 */
function pendingWrite({ leader }: Leading, snapshot: ClusterSnapshot): Remark | null {
  const { picture, membership, scene, disabledRule } = snapshot;
  const { write } = picture;
  if (scene !== 'lab' || write === null || write.isCommitted) return null;
  if (epochOf(write.zxid) !== leader.epoch || write.zxid <= (leader.applied ?? 0n)) return null;
  const { quorumSize, voterCount } = membership;
  return {
    detail:
      ignoresMajority(snapshot) || disabledRule === 'everybody'
        ? `It has proposed ${zxidText(write.zxid)}, and has not committed it yet.`
        : `It is waiting for ${quorumSize} of ${voterCount} servers to acknowledge ${zxidText(write.zxid)}.`,
    why: 'The leader sends each write to its followers (PROPOSAL). A server acknowledges it once it is on disk (ACK). The leader commits it when a quorum has acknowledged it, counting itself.',
  };
}

function joiners(situation: Leading, { scene, disabledRule }: ClusterSnapshot): Remark | null {
  const followers = situation.followers.filter((voter) => !isChangingRole(voter));
  const joining = situation.joining.filter((voter) => !isChangingRole(voter));
  // Do not describe a follower as syncing for text logs, which do not always record the end of a
  // sync.
  const skipsSync = scene === 'logs' || disabledRule === 'catchUp';
  const syncing = skipsSync ? [] : followers.filter(({ isSynced }) => !isSynced);
  const about = [...joining, ...syncing];
  if (about.length === 0) return null;
  const say = (voters: readonly Voter[], one: string, many: string): string | null =>
    voters.length === 0
      ? null
      : (voters.length === 1 ? one : many).replace('{Servers}', serverListTitle(sidsOf(voters)));
  return {
    topic: 'joining',
    sids: sidsOf(about),
    detail: joinSentences(
      say(syncing, '{Servers} is catching up.', '{Servers} are catching up.'),
      say(joining, '{Servers} does not follow it yet.', '{Servers} do not follow it yet.'),
    ),
    why: WHY_JOINING,
    reasons: reasonsOf(about),
  };
}

export function absentees(
  { missing }: Leading,
  { membership, disabledRule }: ClusterSnapshot,
): Remark | null {
  const [first] = missing;
  if (first === undefined) return null;
  const { quorumSize, voterCount } = membership;
  const left = voterCount - missing.length;
  const spare = left - quorumSize;
  const absence =
    missing.length === 1 ? absenceText(first) : `It cannot reach ${serverList(sidsOf(missing))}.`;
  return {
    detail:
      disabledRule === 'everybody'
        ? `${absence} In this run, a write needs every server.`
        : `${absence} ${left} of ${voterCount} servers are still a quorum.`,
    why:
      spare === 0
        ? `A write needs ${quorumSize} of the ${voterCount} servers, so the cluster keeps working. If one more server fails, it stops.`
        : `A write needs ${quorumSize} of the ${voterCount} servers, so the cluster keeps working. It can lose ${spare} more.`,
    topic: 'missing',
    sids: sidsOf(missing),
    reasons: reasonsOf(missing),
  };
}

function absenceText({ sid, condition, presence }: Voter): string {
  if (condition === 'frozen') return `Server ${sid} is frozen.`;
  if (condition === 'down') {
    return presence === 'closed' || presence === 'crashed'
      ? `Server ${sid} is down.`
      : `Server ${sid} is not running.`;
  }
  return condition === 'unreachable' && presence === 'silent'
    ? `Server ${sid} is not responding.`
    : `Server ${sid} is cut off.`;
}
