/** What the headline and "Why?" say while the membership changes, and just after. Pure. */

import { epochOf } from '../../../core/wire/ids.ts';
import type { Caption } from './caption.ts';
import { formatQuorum, formatTally } from '../words/quorumText.ts';
import { serverList, serverListTitle } from '../words/sentence.ts';
import type { Membership } from '../../recording/membership.ts';
import { compareMembers } from '../../model/writes/reconfigs.ts';
import type { Explanation } from '../../model/timeline/explainer.ts';
import { type ClusterSnapshot, ignoresMajority } from '../../model/snapshot/clusterSnapshot.ts';
import { findFormerLeader } from '../../model/snapshot/handover.ts';
import type { SnapshotServer as Voter } from '../../model/snapshot/servers.ts';

/** A second sentence for the leader's headline. */
interface ChangeRemark {
  readonly detail: string;
  readonly why: string;
  readonly reasons: readonly Explanation[];
}

const WHY_BOTH =
  'With only one of these quorums, the old and the new voters could each elect a leader. Writes proposed in the meantime need both too.';
export const WHY_HANDOVER =
  'A leader that loses its vote or its address names a successor when it commits the change (COMMITANDACTIVATE), so no election is needed. The successor starts a new epoch, and serves clients once a quorum of the new voters has synced with it.';

const lastReportOf = (sid: number, { picture }: ClusterSnapshot): Explanation | undefined =>
  picture.facts.reconfig.reports.get(sid);

/** Describes the change that the leader has proposed and not yet committed. */
export function pendingChange(leader: Voter, snapshot: ClusterSnapshot): ChangeRemark | null {
  const { membership, picture } = snapshot;
  const { next } = membership;
  if (next === null) return null;
  // Check that this leader proposed the change. The change's epoch is enough evidence, because in a
  // room a follower's events can arrive before the leader's.
  const isOwn = leader.knownMembership.next !== null || epochOf(next.version) === leader.epoch;
  if (!isOwn) return null;
  const reasons = [lastReportOf(leader.sid, snapshot) ?? []].flat();
  if (membership.nextVoters === null || ignoresMajority(snapshot)) {
    return {
      detail: 'It has proposed a new configuration.',
      why: 'A reconfiguration is a transaction. It takes effect when it commits.',
      reasons,
    };
  }
  const acks = picture.changeAcks;
  const rule = `The change commits once ${formatQuorum(membership)} have acknowledged it.`;
  const progress = `So far, ${formatTally(membership, acks)} have acknowledged it.`;
  return {
    detail: changeText(membership, next, leader.sid),
    why: acks.length === 0 ? `${rule} ${WHY_BOTH}` : `${rule} ${progress} ${WHY_BOTH}`,
    reasons,
  };
}

function changeText(old: Membership, next: Membership, leader: number): string {
  const { promoted: added, demoted: removed } = compareMembers(old, next);
  if (removed.length === 0) return `It needs both quorums to give ${serverList(added)} a vote.`;
  const leaving = removed.length === 1 && removed[0] === leader ? 'itself' : serverList(removed);
  return added.length === 0
    ? `It needs both quorums to remove ${leaving} from the voters.`
    : `It needs both quorums to replace ${leaving} with ${serverList(added)}.`;
}

/**
 * Describes the last change of voters. Returns null once a server has started or a leader has been
 * elected after that change.
 */
export function recentChange(leader: Voter, snapshot: ClusterSnapshot): ChangeRemark | null {
  const { membership, picture } = snapshot;
  if (membership.next !== null || ignoresMajority(snapshot)) return null;
  const { change, startIndex } = picture.facts.reconfig;
  if (change?.joint.next?.version !== membership.version) return null;
  const { joint, commit, activations } = change;
  const activation = activations.find(({ report }) => report.sid === leader.sid) ?? activations[0];
  if (activation === undefined || startIndex > activation.index) return null;
  const isSuccessor = leader.facts.roleIndex > activation.index;
  if (isSuccessor && leader.facts.cause?.kind !== 'reconfigured') return null;
  const event = commit?.record.event;
  const count =
    event?.type === 'committed'
      ? formatTally(joint, event.supporters)
      : `at least ${formatQuorum(joint)}`;
  const why = `The change committed after ${count} had acknowledged it, which is a majority of each. From now on, a quorum is ${formatQuorum(membership)}.`;
  return {
    detail:
      membership.voterCount === 1
        ? 'It is now the only voter.'
        : `The voters are now ${serverList(membership.voters)}.`,
    why: isSuccessor ? `${why} ${WHY_HANDOVER}` : why,
    reasons: [commit ?? [], activation.report].flat(),
  };
}

/** Names the servers that follow the leader without being members. */
export function nonMembers({ servers }: ClusterSnapshot): ChangeRemark | null {
  const sids = servers
    .filter(({ state, kind }) => state === 'FOLLOWING' && kind !== 'participant')
    .filter(({ standing }) => standing !== 'observer')
    .map(({ sid }) => sid);
  if (sids.length === 0) return null;
  const names = serverListTitle(sids);
  return {
    detail:
      sids.length === 1
        ? `${names} follows it, but is not a member.`
        : `${names} follow it, but are not members.`,
    why: 'A server that is not in the configuration can follow the leader and serve clients, but it does not count towards a quorum. New servers catch up this way before they are added, and removed ones stay like this until they are stopped.',
    reasons: [],
  };
}

/** Two leaders that each have a quorum of their own voters. This needs a run with a rule switched off. */
export function twoLeadersCaption(leader: Voter, snapshot: ClusterSnapshot): Caption | null {
  const rival = snapshot.servers.find(
    ({ state, isSynced, knownMembership }) =>
      state === 'LEADING' && isSynced && !knownMembership.hasSameVoters(leader.knownMembership),
  );
  if (rival === undefined || snapshot.disabledRule !== 'bothMajorities') return null;
  const title = `${serverListTitle([leader.sid, rival.sid])} both lead.`;
  const detail = 'Each counts a different set of voters.';
  const votersOf = ({ sid, knownMembership }: Voter): string =>
    `Server ${sid} needs a majority of ${serverList(knownMembership.voters)}.`;
  return {
    title,
    detail,
    topic: 'leading',
    why: `${votersOf(leader)} ${votersOf(rival)} These majorities need not share a server, so both leaders can commit writes.`,
    reasons: [leader, rival].flatMap(({ facts }) => facts.reason ?? []),
  };
}

/** The moment after a leader has lost its vote, and before its successor is known to lead. Null at any other moment. */
export function handoverCaption(snapshot: ClusterSnapshot): Caption | null {
  const former = findFormerLeader(snapshot);
  if (former === null) return null;
  const title = snapshot.membership.isVoter(former)
    ? `Server ${former} is giving up its vote.`
    : `Server ${former} is no longer a voter.`;
  const detail = 'One of the new voters takes over as the leader.';
  return {
    title,
    detail,
    topic: 'electing',
    why: WHY_HANDOVER,
    reasons: [lastReportOf(former, snapshot) ?? []].flat(),
  };
}
