/** What the headline of a live or slowed room says while the room changes: one sentence in the present tense. Pure. */

import { sizeText } from '../../../core/base/sizeText.ts';
import { compareCandidates } from '../../../events/model/index.ts';
import { serverList, serverListTitle } from '../../../events/narration/index.ts';
import type { ClusterSnapshot } from '../../snapshot/clusterSnapshot.ts';
import { findFormerLeader } from '../../snapshot/handover.ts';
import { endOf } from '../../snapshot/servers.ts';
import { type Caption, reasonsOf } from './caption.ts';
import { explainVoting, explainWinning } from './describeCluster.ts';
import { WHY_JOINING } from './leaderCaption.ts';
import { NETWORK_CHANGE } from './newLeaderCaption.ts';

/** A smaller transfer is over before anybody could read about it. */
const MIN_TRANSFER_BYTES = 64 * 1024;

/** Says that this tab does not know the room, since any description of it would be a guess. */
export function describeUnknown(snapshot: ClusterSnapshot): Caption | null {
  const { scene, phase, servers, room, unreachedLeader } = snapshot;
  if (phase.kind === 'offline') {
    return {
      topic: 'offline',
      title:
        room?.reports.lacksRoomServer === true
          ? 'This tab has lost its connection to the room.'
          : 'This tab cannot reach the other browsers.',
      detail: 'It cannot tell whether the others have a quorum.',
      why: 'A server cannot tell a failure of its own network from a failure of all the others. Either way it has no quorum, so it stops serving clients. It reconnects by itself.',
    };
  }
  if (unreachedLeader !== null && room?.health.kind !== 'stopped') {
    const { sid } = unreachedLeader;
    return {
      topic: 'blocked',
      sids: [sid],
      title: `This tab cannot reach server ${sid}.`,
      detail: 'Another server still follows it as the leader.',
      why: 'A server serves clients only while it has its own connection to the leader, but the others can go on without it. This tab reconnects by itself, for which it needs the room server.',
    };
  }
  const unheard = room?.unheardVoters ?? [];
  if (unheard.length > 0) {
    return {
      topic: 'blocked',
      sids: unheard,
      title: `This tab cannot reach ${serverList(unheard)}.`,
      detail: 'It cannot tell whether the others have a quorum.',
      why: 'While its server is frozen or without power, this tab hears the others only through the room server. A server that has lost the room server may still have its links to the other servers.',
    };
  }
  const isPast = scene === 'room' && room === null;
  return isPast && servers.some(({ condition }) => condition === 'unknown')
    ? {
        topic: 'unknown',
        title: 'The recording had not started yet.',
        detail: 'It has only a part of what happened.',
      }
    : null;
}

/** A large tree can take a minute to reach this tab's server. */
export function describeTransfer({ room, servers }: ClusterSnapshot): Caption | null {
  const self = servers.find(({ isSelf }) => isSelf);
  const sizeBytes = room?.status.syncedBytes ?? 0;
  if (self?.condition !== 'running' || sizeBytes < MIN_TRANSFER_BYTES) return null;
  return {
    topic: 'joining',
    sids: [self.sid],
    title: `Server ${self.sid} is receiving the leader’s data.`,
    progress: `${sizeText(sizeBytes)} has arrived so far.`,
    why: 'A server must catch up with the leader before it serves clients. ZooKeeper’s leader does not announce how much it will send, so the total is unknown.',
  };
}

export function describePhase(snapshot: ClusterSnapshot): Caption | null {
  const { phase, room, leader, servers, isSlowed } = snapshot;
  if ((room === null && !isSlowed) || phase.kind === 'settled' || phase.kind === 'offline')
    return null;
  if (phase.kind === 'electing') return describeElection(snapshot);
  const { kind: topic, sids } = phase;
  const subject = `${serverListTitle(sids)} ${sids.length === 1 ? 'is' : 'are'}`;
  switch (topic) {
    case 'starting':
      return {
        topic,
        sids,
        title: `${subject} starting.`,
        why: 'A server first loads its newest snapshot and replays the log after it. Only then does it look for a leader.',
      };
    case 'reconnecting':
      return {
        topic,
        sids,
        title: servers.some(({ sid, isSelf }) => isSelf && sids.includes(sid))
          ? 'This tab is reconnecting to the room.'
          : `${subject} reconnecting.`,
        why: 'Tabs close their peer link when they have not heard each other for a while. They need a new one before their servers can connect.',
      };
    case 'joining':
      // Beside an old leader's card, this would look like a contradiction.
      if (servers.some((one) => one.state === 'LEADING' && one !== leader)) return null;
      return (
        leader && {
          topic,
          sids,
          leader: leader.sid,
          title: `${subject} joining the leader, server ${leader.sid}.`,
          why: WHY_JOINING,
          reasons: reasonsOf(servers.filter(({ sid }) => sids.includes(sid))),
        }
      );
  }
}

/** Null during a hand-over, and while the servers wait for a timeout, which the description of the cluster explains. */
function describeElection(snapshot: ClusterSnapshot): Caption | null {
  const { situation, servers } = snapshot;
  if (situation.kind === 'isolated' || findFormerLeader(snapshot) !== null) return null;
  if (situation.kind === 'leaderAway') {
    const { leader, followers } = situation;
    if (leader.condition !== 'down' || endOf(leader) === 'poweredOff') return null;
    // A cut also holds back the close of a connection.
    if (followers.some(({ sid }) => !snapshot.reaches(leader.sid, sid))) return null;
  }
  // Beside an old leader's card, a winner would look like a contradiction.
  const leaders = servers.filter(({ state }) => state === 'LEADING');
  if (situation.kind === 'elected' && leaders.length === 1) {
    const { leader } = situation;
    if (leader.facts.cause?.kind === 'reconfigured') return null;
    // Its report does not say whether it was elected, or named by its predecessor.
    if (leader.isLastKnown) {
      const title = `Server ${leader.sid} is about to lead, and is waiting for its followers.`;
      return { topic: 'electing', leader: leader.sid, title };
    }
    return {
      topic: 'electing',
      leader: leader.sid,
      title: `Server ${leader.sid} has won the election, and is waiting for its followers.`,
      why: explainWinning(leader, snapshot),
      comparison: leader.facts.election,
    };
  }
  const voting = servers.filter(({ state, kind }) => state === 'LOOKING' && kind === 'participant');
  return {
    topic: 'electing',
    title: 'The servers are electing a leader.',
    ...(snapshot.picture.news?.kind === 'network' && { detail: NETWORK_CHANGE.detail }),
    why: explainVoting(voting, snapshot),
    comparison: compareCandidates(voting),
    reasons: reasonsOf(voting),
  };
}
