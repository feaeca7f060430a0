/** What the headline of a live or slowed room says while the room changes: one sentence in the present tense. Pure. */

import { compareCandidates } from '../../model/elections/candidates.ts';
import { serverListTitle } from '../words/sentence.ts';
import type { ClusterSnapshot } from '../../model/snapshot/clusterSnapshot.ts';
import { findFormerLeader } from '../../model/snapshot/handover.ts';
import { endOf } from '../../model/snapshot/servers.ts';
import { type Caption, reasonsOf } from './caption.ts';
import { explainVoting, explainWinning } from './describeCluster.ts';
import { WHY_JOINING } from './leaderCaption.ts';
import { NETWORK_CHANGE } from './newLeaderCaption.ts';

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
      // While an old leader's card still says LEADING, naming another leader would look like a contradiction.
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

/**
 * Describes an election in progress. Returns null during a handover, and while the servers wait for
 * a timeout; `describeCluster` explains those cases.
 */
function describeElection(snapshot: ClusterSnapshot): Caption | null {
  const { situation, servers } = snapshot;
  if (situation.kind === 'isolated' || findFormerLeader(snapshot) !== null) return null;
  if (situation.kind === 'leaderAway') {
    const { leader, followers } = situation;
    if (leader.condition !== 'down' || endOf(leader) === 'poweredOff') return null;
    // A cut link also hides that the leader's connection has closed. So a follower that is cut off
    // has not noticed yet that the leader is gone.
    if (followers.some(({ sid }) => !snapshot.reaches(leader.sid, sid))) return null;
  }
  // Name the winner only if no old leader's card still says LEADING, which would look like a contradiction.
  const leaders = servers.filter(({ state }) => state === 'LEADING');
  if (situation.kind === 'elected' && leaders.length === 1) {
    const { leader } = situation;
    if (leader.facts.cause?.kind === 'reconfigured') return null;
    // Only the server's report is known, which does not say whether it was elected or named by the previous leader.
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
