/** Recognizes the moments in which a leader that has lost its vote hands over to the successor that it has named. Pure. */

import type { ClusterSnapshot } from './clusterSnapshot.ts';
import { sidsOf, type SnapshotServer } from './servers.ts';

/** Its own events show that it looks for a leader, or has decided on one and is not in sync yet. */
const isInElection = ({ facts: { state, cause, isSynced } }: SnapshotServer): boolean =>
  state === 'LOOKING' || (cause !== null && 'vote' in cause && !isSynced);

/**
 * The leader that hands over, or null if there is none. Reports cannot tell: they say LOOKING between any two roles, and
 * can overtake the events. So it is a hand-over until the voters' own events show an election. A voter that is cut off looks
 * for a leader too, which is no election while a quorum of the others does not.
 */
export function findFormerLeader({ servers, membership, picture }: ClusterSnapshot): number | null {
  const { lastLeader } = picture.facts;
  const voters = membership.next ?? membership;
  if (lastLeader === null || voters.version === 0n || voters.isVoter(lastLeader)) return null;
  const running = servers.filter(({ sid, state }) => state !== null && voters.isVoter(sid));
  const others = sidsOf(running.filter((server) => !isInElection(server)));
  return others.length === running.length || voters.isQuorum(others) ? lastLeader : null;
}
