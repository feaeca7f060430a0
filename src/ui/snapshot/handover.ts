/** Recognizes the moments in which a leader that has lost its vote hands over to the successor that it has named. Pure. */

import type { ClusterSnapshot } from './clusterSnapshot.ts';
import type { SnapshotServer } from './servers.ts';

/** Its own events show that it looks for a leader, or has decided on one and is not in sync yet. */
const isInElection = ({ facts: { state, cause, isSynced } }: SnapshotServer): boolean =>
  state === 'LOOKING' || (cause !== null && 'vote' in cause && !isSynced);

/**
 * The leader that hands over, or null if there is none. Reports cannot tell: they say LOOKING between any two roles, and
 * can overtake the events. So it is a hand-over until some voter's own events show an election.
 */
export function findFormerLeader({ servers, membership, picture }: ClusterSnapshot): number | null {
  const { lastLeader } = picture.facts;
  const voters = membership.next ?? membership;
  if (lastLeader === null || voters.version === 0n || voters.isVoter(lastLeader)) return null;
  const running = servers.filter(({ sid, state }) => state !== null && voters.isVoter(sid));
  return running.some(isInElection) ? null : lastLeader;
}
