/** Recognizes the moments in which a leader that has lost its vote hands over to the successor that it has named. Pure. */

import type { ClusterSnapshot } from './clusterSnapshot.ts';
import { sidsOf, type SnapshotServer } from './servers.ts';

/**
 * Whether the server's own events show that it is looking for a leader, or has chosen a leader and is not in sync yet.
 */
const isInElection = ({ facts: { state, cause, isSynced } }: SnapshotServer): boolean =>
  state === 'LOOKING' || (cause !== null && 'vote' in cause && !isSynced);

/**
 * Returns the leader that is handing over, or null if there is none. Reports cannot distinguish a handover from an
 * election: they say LOOKING between any two roles, and can arrive before the events. So a handover is assumed until
 * the voters' own events show an election. A cut-off voter also looks for a leader, but that does not count as an
 * election while a quorum of the other voters is not looking.
 */
export function findFormerLeader({ servers, membership, picture }: ClusterSnapshot): number | null {
  const { lastLeader } = picture.facts;
  const voters = membership.next ?? membership;
  if (lastLeader === null || voters.version === 0n || voters.isVoter(lastLeader)) return null;
  const running = servers.filter(({ sid, state }) => state !== null && voters.isVoter(sid));
  const others = sidsOf(running.filter((server) => !isInElection(server)));
  return others.length === running.length || voters.isQuorum(others) ? lastLeader : null;
}
