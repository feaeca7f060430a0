/** The headline of a cluster whose leader has a quorum. Its second sentence gives the most notable fact. Pure. */

import { counterOf, epochOf } from '../../core/wire/ids.ts';
import { type Election, findElection } from './candidates.ts';
import { type Caption, leadsClaim } from './caption.ts';
import { formatQuorum } from '../membership.ts';
import { describeOutcome, describeTakeover } from './outcomeCaption.ts';
import {
  type ChangeRemark,
  nonMembers,
  pendingChange,
  recentChange,
  WHY_HANDOVER,
} from './reconfigCaption.ts';
import { serverList, serverListTitle } from './sentence.ts';
import { ignoresMajority, type Leading, type Moment, type Voter } from '../state/situation.ts';
import { zxidText } from './zxidText.ts';

/** A second sentence, its explanation, and the servers that it is about. */
interface Remark {
  readonly detail: string;
  readonly why: string;
  readonly about: readonly Voter[];
  /** Replaces `detail` at first, if that may be true only briefly. */
  readonly summary?: string;
}

export const sidsOf = (voters: readonly Voter[]): readonly number[] => voters.map(({ sid }) => sid);

export const reasonsOf = (voters: readonly Voter[]): Caption['reasons'] =>
  voters
    .flatMap(({ history }) => history.reason ?? [])
    .sort((a, b) => a.record.timeMs - b.record.timeMs);

export function leaderCaption(situation: Leading, moment: Moment, isPaused: boolean): Caption {
  const { leader, followers } = situation;
  const election = findElection(moment.explanations, leader.sid, leader.epoch);
  const title = `Server ${leader.sid} is the leader.`;
  const claims = [title, leadsClaim(leader.sid)];
  const isFresh = election !== null && isUnchangedSince(election, situation, moment);
  const urgent =
    divergence(situation) ?? formerLeader(situation, moment) ?? pendingChange(leader, moment);
  const isRoom = moment.scene === 'room';
  const outcome = isRoom && urgent === null ? describeOutcome(situation, moment) : null;
  if (outcome !== null && recentChange(leader, moment) === null)
    return { title, ...outcome, claims, isOutcome: true, reasons: [] };
  const remark: Remark | ChangeRemark | null =
    urgent ??
    (isPaused ? pendingWrite(situation, moment) : null) ??
    (isFresh ? null : (joiners(situation, moment) ?? absentees(situation, moment))) ??
    recentChange(leader, moment) ??
    nonMembers(moment);
  if (remark !== null) {
    const { detail, why } = remark;
    const summary = 'summary' in remark ? remark.summary : undefined;
    return {
      title,
      detail,
      claims: [...claims, detail],
      summary: summary === undefined ? undefined : { title, detail: summary, claims },
      why,
      reasons: 'about' in remark ? reasonsOf(remark.about) : remark.reasons,
    };
  }
  const explanation = {
    why:
      leader.history.cause?.kind === 'reconfigured'
        ? WHY_HANDOVER
        : explainElection(leader.sid, election, moment),
    comparison: election,
    reasons: election?.reasons ?? reasonsOf([leader]),
  };
  const takeover = isRoom && isFresh ? describeTakeover(situation, election, moment) : null;
  if (takeover !== null) return { ...takeover, claims, isOutcome: true, ...explanation };
  // Without these, a vote does not go to the newest log.
  const isByLog = moment.disabledRule !== 'history' && moment.disabledRule !== 'fix-2845';
  const victory = isFresh && isByLog ? victoryText(election) : null;
  if (isFresh && victory !== null) {
    const isNew = (election.previousLeader ?? leader.sid) !== leader.sid;
    const newTitle = isNew ? `Server ${leader.sid} is the new leader.` : title;
    return { title: newTitle, detail: victory, claims, ...explanation };
  }
  const late = followers.findLast(
    ({ sid, history }) => sid > leader.sid && history.cause?.kind === 'joined',
  );
  const detail =
    isRoom && late !== undefined
      ? `Server ${late.sid} came later, and ids count only in an election.`
      : followersText(followers, moment);
  return { title, detail, claims: [...claims, detail], ...explanation };
}

/** Whether exactly the servers that elected the leader have followed it, without rejoining or changing the members. */
function isUnchangedSince(
  { voters }: Election,
  { leader, followers, joining, missing }: Leading,
  { membership: { version }, explanations }: Moment,
): boolean {
  const hasVoted = ({ sid }: Voter): boolean => voters.includes(sid);
  const lastRoleIndex = (server: Voter): number =>
    explanations.findLastIndex(
      ({ sid, record: { event } }) =>
        sid === server.sid && event.type === 'state' && event.state !== 'LOOKING',
    );
  const isReconfigured = epochOf(version) === leader.epoch && counterOf(version) !== 0n;
  return (
    !isReconfigured &&
    !missing.some((voter) => hasVoted(voter) || lastRoleIndex(voter) > lastRoleIndex(leader)) &&
    followers.every((voter) => hasVoted(voter) && voter.history.cause?.kind !== 'joined') &&
    joining.every((voter) => hasVoted(voter) && (voter.picture?.finalizeWait ?? null) !== null)
  );
}

function victoryText({ winner, runnerUp, decidedBy }: Election): string | null {
  if (runnerUp === null || decidedBy === null) return null;
  switch (decidedBy) {
    case 'peerEpoch':
      return `It had seen a later epoch than server ${runnerUp.leader}.`;
    case 'zxid':
      return `Its log was newer than server ${runnerUp.leader}’s.`;
    case 'leader':
      return winner.zxid === 0n
        ? 'The logs were all empty, so the highest id won.'
        : `Its log was as new as server ${runnerUp.leader}’s, and its id is higher.`;
  }
}

function explainElection(leader: number, election: Election | null, moment: Moment): string {
  // The membership may have changed since the election.
  const won = election?.reasons.find(({ record }) => record.event.type === 'state');
  const membership = won?.membership ?? moment.membership;
  const quorum = formatQuorum(membership);
  if (membership.allVoters.length === 1)
    return 'A majority of one server is that server, so it elects itself.';
  return election === null
    ? `A leader needs the votes of ${quorum}. This page has no record of the election that server ${leader} won.`
    : `Server ${leader} won the votes of a quorum, at least ${quorum}. Servers vote for the candidate with the newest log, so that no committed write is lost.`;
}

function followersText(followers: readonly Voter[], { membership }: Moment): string {
  if (membership.voterCount === 1) return 'It is the only voter, so it is a quorum by itself.';
  if (followers.length === 0) return '';
  const names = serverListTitle(sidsOf(followers));
  return followers.length === 1 ? `${names} follows it.` : `${names} follow it.`;
}

function divergence({ followers }: Leading): Remark | null {
  const server = followers.find(({ history }) => history.hasDiverged);
  if (server === undefined) return null;
  return {
    detail: `Server ${server.sid}’s data differs from the leader’s.`,
    why: 'Every transaction carries a digest of the leader’s data tree. This server computed a different one after applying it.',
    about: [server],
  };
}

function formerLeader({ missing, joining }: Leading, moment: Moment): Remark | null {
  const server = [...missing, ...joining].find(({ state }) => state === 'LEADING');
  if (server === undefined) return null;
  return {
    detail: ignoresMajority(moment)
      ? `Server ${server.sid} also acts as a leader.`
      : `Server ${server.sid} still thinks it leads, but has no quorum.`,
    summary: `Server ${server.sid} was replaced.`,
    why: 'A leader finds out that it was replaced only when its followers stop answering. Until then it can propose writes, but no quorum will acknowledge them.',
    about: [server],
  };
}

/** Only in the lab: a room drops some write events under load, so its latest write may be long committed. */
function pendingWrite({ leader }: Leading, moment: Moment): Remark | null {
  const { picture, membership, scene, disabledRule } = moment;
  const { write } = picture;
  if (scene !== 'lab' || write === null || write.isCommitted) return null;
  if (epochOf(write.zxid) !== leader.epoch || write.zxid <= (leader.applied ?? 0n)) return null;
  const { quorumSize, voterCount } = membership;
  return {
    detail:
      ignoresMajority(moment) || disabledRule === 'everybody'
        ? `It has proposed ${zxidText(write.zxid)}, and has not committed it yet.`
        : `It is waiting for ${quorumSize} of ${voterCount} servers to acknowledge ${zxidText(write.zxid)}.`,
    why: 'The leader sends each write to its followers (PROPOSAL). A server acknowledges it once it is on disk (ACK). The leader commits it when a quorum has acknowledged it, counting itself.',
    about: [],
  };
}

/** A server that gets a new role or leader from a reconfiguration reconnects, although it had not lost contact. */
const isChangingRole = ({ state, history }: Voter): boolean =>
  state === 'OBSERVING' || (state === 'FOLLOWING' && history.cause?.kind === 'reconfigured');

function joiners(situation: Leading, { scene, disabledRule }: Moment): Remark | null {
  const followers = situation.followers.filter((voter) => !isChangingRole(voter));
  const joining = situation.joining.filter((voter) => !isChangingRole(voter));
  // Logs do not always record the end of a sync.
  const skipsSync = scene === 'logs' || disabledRule === 'catchUp';
  const syncing = skipsSync ? [] : followers.filter(({ isSynced }) => !isSynced);
  const about = [...joining, ...syncing];
  const [first] = about;
  if (first === undefined) return null;
  const names = serverListTitle(sidsOf(about));
  const isOne = about.length === 1;
  const hasStarted = first.health === 'starting' || first.history.cause?.kind === 'started';
  const { cause } = first.history;
  const looking =
    cause?.kind === 'leaderLost' && Number(cause.leader) === situation.leader.sid
      ? `Server ${first.sid} had lost contact with it.`
      : `Server ${first.sid} was looking for a leader.`;
  const catchingUp = isOne ? `${names} is catching up.` : `${names} are catching up.`;
  const notYet = isOne ? `${names} does not follow it yet.` : `${names} do not follow it yet.`;
  return {
    detail: joining.length === 0 ? catchingUp : notYet,
    summary:
      joining.length === 0
        ? `Server ${first.sid} found it and asked to catch up.`
        : hasStarted
          ? `Server ${first.sid} has started.`
          : looking,
    why: 'A server that finds a working leader joins it, and the leader stays. The leader sends the transactions it is missing (DIFF), has it drop those that the leader lacks (TRUNC), or sends a snapshot (SNAP).',
    about,
  };
}

function absentees({ missing }: Leading, { membership, disabledRule }: Moment): Remark | null {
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
    about: missing,
  };
}

function absenceText({ sid, health, presence }: Voter): string {
  if (health === 'frozen') return `Server ${sid} is frozen.`;
  if (health === 'down') {
    return presence === 'closed' || presence === 'crashed'
      ? `Server ${sid} is down.`
      : `Server ${sid} is not running.`;
  }
  return health === 'unreachable' && presence === 'silent'
    ? `Server ${sid} is not responding.`
    : `Server ${sid} is cut off.`;
}
