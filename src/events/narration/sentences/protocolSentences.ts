/** Sentences about the protocol: server states, elections, new epochs and the synchronization of learners. Pure. */

import { unreachable } from '../../../core/base/assert.ts';
import type { ElectionEvent, PeerEvent, ZabEvent } from '../../../core/ports/probe.ts';
import type { Sid } from '../../../core/wire/ids.ts';
import { formatQuorum, formatTally, voteText } from '../words/quorumText.ts';
import { majorityOf, type Membership } from '../../recording/membership.ts';
import { membershipSentence, newRoleText } from './reconfigSentences.ts';
import {
  counted,
  makeSentence,
  reporterName,
  type Sentence,
  serverList,
  slowedSuffix,
  withDetail,
  withReason,
  type Wording,
} from '../words/sentence.ts';
import { votesForNobody } from '../../model/elections/ballotBox.ts';
import { isSlowed } from '../../recording/slowMotion.ts';
import { zxidText } from '../words/zxidText.ts';

export function peerSentence(
  event: PeerEvent,
  self: Sid,
  known: Membership | null,
): Sentence | null {
  switch (event.type) {
    case 'state':
      return makeSentence(stateText(event, self, known), 'QuorumPeer');
    case 'membership':
      return membershipSentence(event, self, known);
    case 'zabState':
      return null;
    case 'serving':
      return makeSentence(servingText(event, self), 'ZooKeeperServer');
    case 'stopped':
      return makeSentence(withReason(`Server ${self} stopped`, `${event.reason}.`), 'QuorumPeer');
    case 'warning':
      return makeSentence(withReason(`Server ${self} warned`, `${event.message}.`), 'QuorumPeer');
    case 'logged':
      return makeSentence(
        `${reporterName(self)} ${event.text.charAt(0).toLowerCase()}${event.text.slice(1)}`,
        'text log',
      );
    default:
      return unreachable(event);
  }
}

function servingText(event: Extract<PeerEvent, { type: 'serving' }>, self: Sid): Wording {
  if (event.readOnly === true)
    return withReason(`Server ${self} became read-only`, `${event.reason}.`);
  if (event.readOnly === false)
    return withReason(`Server ${self} left read-only mode`, `${event.reason}.`);
  if (!event.serving)
    return withReason(`Server ${self} stopped serving clients`, `${event.reason}.`);
  return event.withoutClientPort === true
    ? `Server ${self} became ready, but has no client port for clients to connect to.`
    : `Server ${self} started serving clients.`;
}

function stateText(
  { state, cause }: Extract<PeerEvent, { type: 'state' }>,
  self: Sid,
  known: Membership | null,
): Wording {
  switch (cause.kind) {
    case 'started':
      return `Server ${self} started and began looking for a leader.`;
    case 'elected':
      if (cause.vote.leader !== self) {
        return state === 'OBSERVING'
          ? `Server ${self} began observing server ${cause.vote.leader}.`
          : `Server ${self} became a follower of server ${cause.vote.leader}.`;
      }
      // A text log names only some of the supporters, so do not list them if fewer than two are
      // known.
      return cause.supporters.length < 2
        ? `Server ${self} won the election.`
        : `Server ${self} won the election with the votes of ${serverList(cause.supporters)}.`;
    case 'joined':
      return cause.vote.leader === self
        ? `Server ${self} took the lead, because a quorum had already chosen it.`
        : `Server ${self} joined server ${cause.vote.leader}, which was already the leader.`;
    case 'leaderLost':
      return cause.wasJoining === true
        ? withReason(`Server ${self} could not join server ${cause.leader}`, `${cause.reason}.`)
        : withReason(`Server ${self} lost its leader, server ${cause.leader}`, `${cause.reason}.`);
    case 'olderEpoch':
      return `Server ${self} refused to follow server ${cause.leader} in epoch ${cause.epoch}, because it had already accepted epoch ${cause.acceptedEpoch}.`;
    case 'steppedDown':
      if (known !== null && known.nextVoters !== null) {
        return withDetail(
          `Server ${self} stepped down during a membership change`,
          `It was in sync with ${formatTally(known, cause.synced)}, and needed ${formatQuorum(known)}.`,
        );
      }
      // If a majority was in sync, only a reconfiguration can have made the leader step down.
      if (cause.synced.length >= majorityOf(cause.voterCount)) {
        return withReason(`Server ${self} stepped down`, `${cause.reason}.`);
      }
      return withDetail(
        `Server ${self} stepped down`,
        `It was in sync with ${cause.synced.length} of ${cause.voterCount} voters, counting itself, and a quorum needs ${majorityOf(cause.voterCount)}.`,
      );
    case 'epochNotAgreed':
      return withReason(`Server ${self} failed to establish a new epoch`, `${cause.reason}.`);
    case 'counterExhausted':
      return `Server ${self} stepped down to force a new epoch, because the zxid counter ran out at ${zxidText(cause.zxid)}.`;
    case 'reconfigured':
      return newRoleText(state, cause.leader, self);
    default:
      return unreachable(cause);
  }
}

export function electionSentence(event: ElectionEvent, self: Sid): Sentence | null {
  const say = (text: string, source = 'FastLeaderElection'): Sentence => makeSentence(text, source);
  switch (event.type) {
    case 'roundStarted':
      return say(
        votesForNobody(event.vote)
          ? `Server ${self} has no vote, and asked the voters who leads.`
          : `Server ${self} voted for itself in round ${event.round} (epoch ${event.vote.peerEpoch}, zxid ${zxidText(event.vote.zxid)}).`,
      );
    case 'roundAdopted':
      return say(
        `Server ${self} moved from round ${event.oldRound} to round ${event.round} after hearing from server ${event.from}.`,
      );
    case 'voteChanged':
      return say(voteChangeText(event, self));
    case 'quorumOfVotes':
      return say(
        event.finalizeWaitMs === 0
          ? `Server ${self} saw a quorum vote for server ${event.vote.leader}. Every reachable server had voted, so it did not wait.`
          : `Server ${self} saw a quorum vote for server ${event.vote.leader}, and began a ${event.finalizeWaitMs} ms wait for a better vote.`,
      );
    case 'decided':
      return say(
        event.vote.leader === self
          ? `Server ${self} settled on itself as the leader after ${Math.round(event.tookMs)} ms${slowedSuffix(isSlowed(event))}.`
          : `Server ${self} settled on server ${event.vote.leader} as the leader after ${Math.round(event.tookMs)} ms${slowedSuffix(isSlowed(event))}.`,
      );
    case 'timedOut':
      return say(
        event.action === 'resend'
          ? `Server ${self} received no votes and resent its own. The next retry is in ${event.nextWaitMs} ms.`
          : `Server ${self} could not deliver its vote and tried to reconnect. The next retry is in ${event.nextWaitMs} ms.`,
      );
    case 'ignored':
      return say(`Server ${self} ignored a vote from server ${event.from}: ${event.reason}.`);
    case 'notificationReceived':
      return say(
        `Server ${self} received a vote for ${voteText(event.vote)} from server ${event.peer} (${event.state}, round ${event.round}).`,
      );
    case 'notReached':
      return say(
        `Server ${self} could not reach server ${event.peer} at ${event.address}: ${event.reason}.`,
        'QuorumCnxManager',
      );
    case 'notificationSent':
      return null;
    default:
      return unreachable(event);
  }
}

function voteChangeText(
  { vote, oldVote, decidedBy }: Extract<ElectionEvent, { type: 'voteChanged' }>,
  self: Sid,
): string {
  if (votesForNobody(oldVote)) return `Server ${self} heard a vote for server ${vote.leader}.`;
  switch (decidedBy) {
    case 'round':
      return `Server ${self} voted for server ${vote.leader} in the new round.`;
    case 'peerEpoch':
      return `Server ${self} switched its vote to server ${vote.leader}, which had a later epoch (${vote.peerEpoch} against ${oldVote.peerEpoch}).`;
    case 'zxid':
      return `Server ${self} switched its vote to server ${vote.leader}, which had a newer log (${zxidText(vote.zxid)} against ${zxidText(oldVote.zxid)}).`;
    case 'sid':
      // Say that the votes were equal, not the logs. A candidate may have written more transactions
      // while its vote was on the way.
      return `Server ${self} switched its vote to server ${vote.leader}. The two votes had the same epoch and zxid, so the higher id won.`;
    default:
      return unreachable(decidedBy);
  }
}

export function zabSentence(event: ZabEvent, self: Sid): Sentence | null {
  switch (event.type) {
    case 'learnerRegistered':
      return makeSentence(
        event.learnerType === 'observer'
          ? `Observer ${event.learner} connected to server ${self} and reported epoch ${event.acceptedEpoch}.`
          : `Server ${event.learner} connected to server ${self} and reported epoch ${event.acceptedEpoch}.`,
        'LearnerHandler',
      );
    case 'epochProposed':
      return makeSentence(`Server ${self} proposed epoch ${event.epoch}.`, 'Leader');
    case 'epochAccepted':
      return makeSentence(
        `Server ${self} accepted epoch ${event.epoch} and saved it to disk.`,
        'Learner',
      );
    case 'epochAcked':
      return makeSentence(`Server ${self} saw a quorum accept epoch ${event.epoch}.`, 'Leader');
    case 'syncChosen':
      return makeSentence(syncText(event, self), 'LearnerHandler');
    case 'synchronizing':
      return makeSentence(
        `Server ${self} received ${event.sync} ${zxidText(event.zxid)} from server ${event.leader}.`,
        'Learner',
      );
    case 'newLeaderAcked':
      return makeSentence(
        event.learner === self
          ? `Server ${self} counted its own acknowledgement of NEWLEADER.`
          : `Server ${event.learner} confirmed to server ${self} that it had stored the leader’s history.`,
        'Leader',
      );
    case 'established':
      return makeSentence(
        `Server ${self} became the leader of epoch ${event.epoch}, with a quorum in sync.`,
        'Leader',
      );
    case 'upToDate':
      return makeSentence(
        `Server ${self} caught up with server ${event.leader} at ${zxidText(event.zxid)}.`,
        'Learner',
      );
    case 'learnerDropped':
      return makeSentence(
        `Server ${self} disconnected from server ${event.learner}: ${event.reason}.`,
        'LearnerHandler',
      );
    case 'pingCheck':
      return null;
    default:
      return unreachable(event);
  }
}

function syncText(event: Extract<ZabEvent, { type: 'syncChosen' }>, self: Sid): string {
  const { learner, sync, proposalCount, reason } = event;
  const missing = counted(proposalCount, 'missing transaction');
  switch (sync) {
    case 'DIFF':
      return proposalCount === 0
        ? `Server ${self} had no transactions to send to server ${learner} (empty DIFF).`
        : `Server ${self} sent ${missing} to server ${learner} (DIFF).`;
    case 'SNAP':
      return `Server ${self} sent server ${learner} a full snapshot (SNAP): ${reason}.`;
    case 'TRUNC':
      return `Server ${learner} had transactions that the leader lacks. Server ${self} told it to drop them (TRUNC).`;
    case 'TRUNC+DIFF':
      return `Server ${learner} had transactions that the leader lacks. Server ${self} told it to drop them (TRUNC) and sent ${missing} (DIFF).`;
    default:
      return unreachable(sync);
  }
}
