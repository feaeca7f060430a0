/**
 * The headline for a new epoch in a room: who leads, why that server could take over, and any
 * writes that were lost. Pure.
 */

import { epochOf } from '../../../core/wire/ids.ts';
import type { Election, VoteField } from '../../model/elections/candidates.ts';
import type { News } from '../../model/servers/news.ts';
import { joinSentences } from '../words/sentence.ts';
import type { ClusterSnapshot } from '../../model/snapshot/clusterSnapshot.ts';
import { type End, endOf, sidsOf, type SnapshotServer } from '../../model/snapshot/servers.ts';
import type { Leading } from '../../model/snapshot/situation.ts';
import type { Outcome } from './caption.ts';
import { findLostWrite } from './catchUpCaption.ts';
import { explainSmallSide } from './electionReasons.ts';
import { absentees, describeVictory, explainLeader } from './leaderCaption.ts';
import { recentChange } from './reconfigCaption.ts';
import { isOneWrite, nameDropped } from './writeNames.ts';

export const END_VERBS: Readonly<Record<End, string>> = {
  poweredOff: 'lost power',
  crashed: 'crashed',
  closed: 'closed',
  stopped: 'stopped',
};

export const WINNING_REASONS: Readonly<Record<VoteField, string>> = {
  peerEpoch: 'The newest epoch won.',
  zxid: 'The newest log won.',
  leader: 'The higher id broke a tie.',
};

export const NETWORK_CHANGE = {
  detail: 'The tabs had to reconnect, probably because this computer’s network changed.',
  why: 'WebRTC uses the computer’s network address, even between tabs of one browser. When it stopped, the tabs switched to a BroadcastChannel, which needs no network. That broke their servers’ connections, and a follower that loses its leader starts an election.',
} as const;

export function describeNewLeader(
  news: Extract<News, { kind: 'election' }>,
  situation: Leading,
  snapshot: ClusterSnapshot,
): Outcome | null {
  const { leader, missing } = situation;
  const { election, cause } = leader.facts;
  if (cause?.kind === 'reconfigured') return describeSuccessor(situation, snapshot);
  if (election === null) return null;
  // A first leader without a rival needs no announcement, because the cluster's ordinary
  // description says the same.
  if (election.runnerUp === null && election.epoch === 1n) return null;
  const former = missing.find(({ sid }) => sid === election.previousLeader);
  const isTakeover = former !== undefined && !news.isRestored && news.after === undefined;
  const explanation = explainLeader(leader, election, snapshot);
  const outcome = {
    ...explanation,
    title: nameElection(news, election, snapshot),
    detail: describeVictory(election, snapshot)?.detail,
    ...(isTakeover && describeTakeover(former, leader, election.winner.zxid, snapshot)),
  };
  if (news.after?.kind === 'network') {
    const why = joinSentences(NETWORK_CHANGE.why, outcome.why);
    return { ...outcome, detail: NETWORK_CHANGE.detail, why };
  }
  const lost = findLostWrite(situation, snapshot);
  if (lost !== null) {
    const why = joinSentences(outcome.why, lost.method, lost.effect, lost.why);
    return { ...outcome, detail: lost.brief, why };
  }
  const unreached = describeUnreached(situation, snapshot, isTakeover ? former : undefined);
  if (unreached === null) return outcome;
  const why = joinSentences(former && explainSmallSide(former, snapshot), outcome.why);
  return { ...outcome, ...unreached, why };
}

/** Whether no link is delayed. A link can stay slow after the last cut has ended. */
export const isNetworkHealthy = ({ picture }: ClusterSnapshot): boolean =>
  !picture.faults.some(({ kind }) => kind === 'delay');

function nameElection(
  { leader, isRestored, after }: Extract<News, { kind: 'election' }>,
  election: Election,
  snapshot: ClusterSnapshot,
): string {
  if (isRestored) return `The quorum is back, and server ${leader} is the leader.`;
  if (after?.kind === 'healed')
    return isNetworkHealthy(snapshot)
      ? `The network is healed, and server ${leader} has won an election.`
      : `The cut has ended, and server ${leader} has won an election.`;
  return nameWinner(election);
}

export function nameWinner({ winner, previousLeader, epoch }: Election): string {
  const leader = Number(winner.leader);
  if (epoch === 1n) return `Server ${leader} is the leader.`;
  if (previousLeader === null) return `Server ${leader} has won an election.`;
  return previousLeader === leader
    ? `Server ${leader} is the leader again.`
    : `Server ${leader} is the new leader.`;
}

function describeSuccessor(situation: Leading, snapshot: ClusterSnapshot): Outcome {
  const { leader } = situation;
  return {
    ...(recentChange(leader, snapshot) ?? explainLeader(leader, null, snapshot)),
    ...describeUnreached(situation, snapshot),
    title: `Server ${leader.sid} is the new leader.`,
  };
}

/**
 * Describes the running voters that the leader cannot reach, or returns null if there are none.
 * Leaves out `former`, the previous leader, because the title already names it.
 */
function describeUnreached(
  situation: Leading,
  snapshot: ClusterSnapshot,
  former?: SnapshotServer,
): Outcome | null {
  const { missing } = situation;
  return missing.every((voter) => voter === former || voter.condition === 'down')
    ? null
    : { detail: absentees(situation, snapshot)?.detail, sids: sidsOf(missing) };
}

/**
 * Describes a takeover that is known only from the new leader's report. That report can arrive
 * before the leader's events, which until then show only the loss of the old leader.
 */
export function describeReportedTakeover(
  { leader, missing }: Leading,
  snapshot: ClusterSnapshot,
): Outcome | null {
  const { picture } = snapshot;
  const { epoch } = leader;
  if (epoch === null || (picture.lastWrite !== null && epochOf(picture.lastWrite) === epoch))
    return null;
  const last = picture.facts.epochs.at(-1);
  const former = missing.find(({ sid }) => sid === last?.leader);
  if (former === undefined || last?.epoch !== epoch - 1n) return null;
  if (missing.some((voter) => voter !== former && voter.condition !== 'down')) return null;
  return {
    ...explainLeader(leader, leader.facts.election, snapshot),
    ...describeTakeover(former, leader, leader.saved ?? 0n, snapshot),
  };
}

/** `zxid` is the last one in the new leader's log. */
function describeTakeover(
  former: SnapshotServer,
  leader: SnapshotServer,
  zxid: bigint,
  snapshot: ClusterSnapshot,
): Outcome {
  const committed = snapshot.txnLogs.logs.get(former.sid)?.committed;
  const field = leader.facts.election?.decidedBy;
  const detail =
    describeLostProposal(snapshot) ??
    `The data is still there. ${field ? WINNING_REASONS[field] : ''}`.trim();
  return {
    sids: [former.sid],
    title: `Server ${former.sid} ${describeLoss(former)}, and server ${leader.sid} took over.`,
    ...(committed !== undefined && zxid >= committed && { detail }),
  };
}

/** Describes the old leader's last writes if the new leader lacks them. Returns null otherwise. */
function describeLostProposal({ picture, writes, atMs, leader }: ClusterSnapshot): string | null {
  const { lastWrite: zxid } = picture;
  if (zxid === null || epochOf(zxid) + 1n !== leader?.epoch) return null;
  const lost = writes.listDropped(zxid, atMs);
  const name = nameDropped(lost);
  if (name === null) return null;
  return isOneWrite(lost)
    ? `It lacks ${name}, so that write is lost.`
    : `It lacks ${name}, so they are lost.`;
}

function describeLoss(former: SnapshotServer): string {
  if (former.condition === 'down') return END_VERBS[endOf(former)];
  if (former.condition === 'frozen') return 'froze';
  // If this tab was offline when the server left, use the departure that another tab saw.
  if (former.condition === 'unreachable' && former.facts.departure !== null)
    return END_VERBS[former.facts.departure];
  return former.condition === 'running' ? 'was cut off' : 'stopped responding';
}
