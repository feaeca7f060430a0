/**
 * Sentences about the protocol itself: server states, elections, new epochs and the synchronization of learners. Pure.
 */

import { unreachable } from '../core/base/assert.ts';
import { majorityOf, type Membership } from './membership.ts';
import type {
  ElectionEvent,
  PeerEvent,
  StateCause,
  VoteView,
  ZabEvent,
} from '../core/ports/probe.ts';
import { type Sid } from '../core/wire/ids.ts';
import {
  counted,
  makeSentence,
  type Sentence,
  server,
  serverOrItself,
  voters,
  voteText,
  votesForNobody,
} from './sentence.ts';
import { zxidText } from './zxidText.ts';

export function peerSentence(
  event: PeerEvent,
  self: Sid,
  membership: Membership | null,
): Sentence | null {
  switch (event.type) {
    case 'state':
      return makeSentence(
        'turn',
        stateText(event.state, event.cause, self, membership),
        'QuorumPeer',
      );
    case 'zabState':
      return null;
    case 'serving':
      return makeSentence('turn', servingText(event), 'ZooKeeperServer');
    case 'stopped':
      return makeSentence('turn', `Has stopped: ${event.reason}.`, 'QuorumPeer');
    case 'warning':
      return makeSentence('step', `Warns: ${event.message}.`, 'QuorumPeer');
    case 'logged':
      return makeSentence(event.weight, event.text, 'text log');
    default:
      return unreachable(event);
  }
}

function servingText(event: PeerEvent & { readonly type: 'serving' }): string {
  if (!event.serving) return `Serves no clients: ${event.reason}.`;
  return event.withoutClientPort === true
    ? `Is ready: ${event.reason}. No client can connect, since it has no client port.`
    : `Serves clients now: ${event.reason}.`;
}

function stateText(
  state: string,
  cause: StateCause,
  self: Sid,
  membership: Membership | null,
): string {
  switch (cause.kind) {
    case 'started':
      return 'Starts, and looks for a leader.';
    case 'elected':
      return cause.vote.leader === self
        ? `Leads: elected by ${voters(cause.supporters, membership)}.`
        : `Follows ${server(cause.vote.leader)}, elected by ${voters(cause.supporters, membership)}.`;
    case 'joined':
      return `Joins ${server(cause.vote.leader)}, which leads already: so say ${voters(cause.supporters, membership)}.`;
    case 'leaderLost':
      return `Looks for a new leader: it has lost ${server(cause.leader)} (${cause.reason}).`;
    case 'olderEpoch':
      return `Does not follow ${server(cause.leader)}, which leads epoch ${cause.epoch}: it has already accepted epoch ${cause.acceptedEpoch}, so it waits for the next leader.`;
    case 'steppedDown':
      return `Steps down: only ${voters(cause.synced, cause)} in sync, and a quorum takes ${majorityOf(cause.voterCount)}.`;
    case 'epochNotAgreed':
      return `Looks for a leader again: no quorum agreed on its epoch (${cause.reason}).`;
    case 'counterExhausted':
      return `Steps down: the zxid counter is used up at ${zxidText(cause.zxid)}, so a new epoch must begin.`;
    case 'reconfigured':
      return `Is ${state} now: the configuration has changed.`;
    default:
      return unreachable(cause);
  }
}

export function electionSentence(
  event: ElectionEvent,
  self: Sid,
  membership: Membership | null,
): Sentence | null {
  const source = 'FastLeaderElection';
  switch (event.type) {
    case 'roundStarted': {
      const choice = votesForNobody(event.vote)
        ? 'votes for nobody, since it observes'
        : `votes for ${voteText(event.vote, self)}`;
      return makeSentence('step', `Opens election round ${event.round} and ${choice}.`, source);
    }
    case 'roundAdopted':
      return makeSentence(
        'step',
        `Joins election round ${event.round}, in which ${server(event.from)} is already: the votes of round ${event.oldRound} are void.`,
        source,
      );
    case 'voteChanged':
      return makeSentence('step', changeText(event, self), source);
    case 'quorumOfVotes':
      return makeSentence(
        'step',
        `Sees ${voters(event.supporters, membership)} agree on ${server(event.vote.leader)}, and ${waitText(event.finalizeWaitMs)}.`,
        source,
      );
    case 'decided':
      return makeSentence(
        'step',
        `Ends its election after ${Math.round(event.tookMs)} ms: ${event.vote.leader === self ? 'it' : server(event.vote.leader)} will lead.`,
        source,
      );
    case 'timedOut':
      return makeSentence(
        'detail',
        event.action === 'resend'
          ? `Hears no votes: sends its own again, next time after ${event.nextWaitMs} ms.`
          : `Hears no votes and has its own undelivered: dials every server again, next time after ${event.nextWaitMs} ms.`,
        source,
      );
    case 'ignored':
      return makeSentence(
        'detail',
        `Ignores a vote of ${server(event.from)}: ${event.reason}.`,
        source,
      );
    case 'notificationReceived':
      return makeSentence(
        'detail',
        `Hears ${server(event.peer)} (${event.state}, round ${event.round}) vote for ${voteText(event.vote, self)}.`,
        source,
      );
    case 'notReached':
      return makeSentence(
        'detail',
        `Cannot reach ${server(event.peer)} at ${event.address}: ${event.reason}.`,
        'QuorumCnxManager',
      );
    case 'notificationSent':
      return null;
    default:
      return unreachable(event);
  }
}

const waitText = (finalizeWaitMs: number): string =>
  finalizeWaitMs === 0
    ? 'stops waiting: every reachable server has voted'
    : `waits ${finalizeWaitMs} ms for a better vote`;

function changeText(
  { vote, oldVote, decidedBy }: Extract<ElectionEvent, { type: 'voteChanged' }>,
  self: Sid,
): string {
  const winner = serverOrItself(vote.leader, self);
  if (votesForNobody(oldVote)) return `Hears votes for ${winner}.`;
  if (decidedBy === 'round') {
    return `Votes for ${winner}: a newer round of the election has begun, and the votes of the old one are void.`;
  }
  return `Votes for ${winner} instead of ${serverOrItself(oldVote.leader, self)}: ${explainBetterVote({ vote, oldVote, decidedBy })}.`;
}

export interface VoteComparison {
  readonly vote: VoteView;
  readonly oldVote: VoteView;
  /** The first field in which the two votes differ. */
  readonly decidedBy: 'peerEpoch' | 'zxid' | 'sid';
}

/** The reason why the new vote is better than the old one. */
export function explainBetterVote({ vote, oldVote, decidedBy }: VoteComparison): string {
  switch (decidedBy) {
    case 'peerEpoch':
      return `its epoch ${vote.peerEpoch} is newer than ${oldVote.peerEpoch}`;
    case 'zxid':
      return `newer data, since ${zxidText(vote.zxid)} comes after ${zxidText(oldVote.zxid)}`;
    case 'sid':
      return 'equally new data, and the higher server number wins';
    default:
      return unreachable(decidedBy);
  }
}

export function zabSentence(
  event: ZabEvent,
  self: Sid,
  membership: Membership | null,
): Sentence | null {
  switch (event.type) {
    case 'learnerRegistered':
      return makeSentence(
        'step',
        `Meets ${event.learnerType === 'observer' ? 'observer' : 'server'} ${event.learner}, which accepted epoch ${event.acceptedEpoch} last.`,
        'LearnerHandler',
      );
    case 'epochProposed':
      return makeSentence(
        'step',
        `Proposes epoch ${event.epoch}, newer than any that ${voters(event.supporters, membership)} accepted before.`,
        'Leader',
      );
    case 'epochAccepted':
      return makeSentence(
        'step',
        `Saves epoch ${event.epoch} to disk, then confirms it.`,
        'Learner',
      );
    case 'epochAcked':
      return makeSentence(
        'step',
        `Opens epoch ${event.epoch}: accepted by ${voters(event.supporters, membership)}.`,
        'Leader',
      );
    case 'syncChosen':
      return makeSentence('step', syncText(event), 'LearnerHandler');
    case 'synchronizing':
      return makeSentence(
        'step',
        `Receives ${event.sync} up to ${zxidText(event.zxid)} from ${server(event.leader)}.`,
        'Learner',
      );
    case 'newLeaderAcked':
      return makeSentence(
        'step',
        event.learner === self
          ? `Has saved its own history: ${nowHaveIt(event.supporters, membership)}.`
          : `Hears that ${server(event.learner)} has saved the leader’s history: ${nowHaveIt(event.supporters, membership)}.`,
        'Leader',
      );
    case 'established':
      return makeSentence(
        'turn',
        `Leads epoch ${event.epoch}: its history is on disk at ${voters(event.supporters, membership)}, a quorum.`,
        'Leader',
      );
    case 'upToDate':
      return makeSentence(
        'turn',
        `Is up to date with ${server(event.leader)} at ${zxidText(event.zxid)}.`,
        'Learner',
      );
    case 'learnerDropped':
      return makeSentence(
        'step',
        `Gives up on ${server(event.learner)}: ${event.reason}.`,
        'LearnerHandler',
      );
    case 'pingCheck':
      return null;
    default:
      return unreachable(event);
  }
}

const nowHaveIt = (sids: readonly Sid[], membership: Membership | null): string =>
  `${voters(sids, membership)} now ${sids.length === 1 ? 'has' : 'have'} it`;

/** Describes how the learner is synchronized, and why. */
function syncText(event: Extract<ZabEvent, { type: 'syncChosen' }>): string {
  const learner = server(event.learner);
  switch (event.sync) {
    case 'DIFF':
      return event.proposalCount === 0
        ? `Finds that ${learner} is missing nothing (empty DIFF): ${sameText(event)}.`
        : `Brings ${learner} up to date with what it lacks (DIFF): ${diffText(event)}.`;
    case 'SNAP':
      return `Brings ${learner} up to date with a whole snapshot (SNAP): ${event.reason}.`;
    case 'TRUNC':
      return `Has ${learner} cut its log back (TRUNC): ${event.reason}.`;
    case 'TRUNC+DIFF':
      return `Has ${learner} cut its log back and sends it ${counted(event.proposalCount, 'transaction')} (TRUNC, DIFF): ${event.reason}.`;
    default:
      return unreachable(event.sync);
  }
}

/**
 * Explains an empty DIFF. The zxids can differ although no transaction is missing, because a new epoch raises the
 * leader's zxid.
 */
const sameText = ({ learnerZxid, leaderZxid }: Extract<ZabEvent, { type: 'syncChosen' }>): string =>
  learnerZxid === leaderZxid
    ? `both are at ${zxidText(leaderZxid)}`
    : `it has all that was committed, up to ${zxidText(learnerZxid)}`;

function diffText({
  proposalCount,
  learnerZxid,
  minCommittedLog,
}: Extract<ZabEvent, { type: 'syncChosen' }>): string {
  const missing = counted(proposalCount, 'transaction');
  if (learnerZxid < minCommittedLog) return `${missing}, the older ones from the log on disk`;
  return proposalCount === 1
    ? `${missing}, still in the committed log`
    : `${missing}, all still in the committed log`;
}
