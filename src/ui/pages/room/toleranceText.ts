/** Tells the user that a room with an absent or failed voter tolerates no further failure. Pure. */

import { assessQuorum } from '../../../room/membership/seats/voterChange.ts';
import type { RoomSnapshot } from '../../snapshot/roomSnapshot.ts';
import { awaitsLeadersLinks } from '../../snapshot/seatOwners.ts';

/**
 * Returns null unless this tab has the leader's current view of the voters. A voter that this tab
 * cannot hear may still be following the leader.
 */
export function describeTolerance({
  leader,
  membership,
  room,
  servers,
  reaches,
}: RoomSnapshot): string | null {
  const hearsLeader =
    leader !== null && !leader.isLastKnown && !awaitsLeadersLinks(room.members, room.reports.late);
  // An unfinished change needs two quorums, which the diagram shows.
  if (!hearsLeader || membership.nextVoters !== null) return null;
  // Check the faults too, because a voter that is frozen or cut off still reports that it serves
  // until its timeout.
  const hasFailed = (voter: number): boolean =>
    !reaches(leader.sid, voter) || servers.some(({ sid, halt }) => sid === voter && halt !== null);
  const seats = room.seats.filter(({ sid }) => !hasFailed(sid));
  const { missing, spareCount } = assessQuorum(membership.voters, seats);
  // Do not warn about a voter that is about to join, because it is missing only for a moment.
  const isAway = missing.some(
    (voter) =>
      hasFailed(voter) ||
      seats.some(({ sid, isAbsent }) => sid === voter && isAbsent) ||
      servers.some(({ sid, facts }) => sid === voter && facts.hasStopped),
  );
  return spareCount === 0 && isAway ? 'One more failure would stop this room.' : null;
}
