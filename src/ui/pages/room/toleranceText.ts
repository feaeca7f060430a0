/** Tells the user that a room with an absent or failed voter tolerates no further failure. Pure. */

import { assessQuorum } from '../../../room/membership/seats/voterChange.ts';
import type { RoomSnapshot } from '../../snapshot/roomSnapshot.ts';
import { awaitsLeadersLinks } from '../../snapshot/seatOwners.ts';

/** Null unless the leader's view is known, since a voter that is silent in this tab may well follow it. */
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
  // A voter that is frozen or cut off reports that it serves until its timeout.
  const hasFailed = (voter: number): boolean =>
    !reaches(leader.sid, voter) || servers.some(({ sid, halt }) => sid === voter && halt !== null);
  const seats = room.seats.filter(({ sid }) => !hasFailed(sid));
  const { missing, spareCount } = assessQuorum(membership.voters, seats);
  // A voter that is about to join is missing only for a moment.
  const isAway = missing.some(
    (voter) =>
      hasFailed(voter) ||
      seats.some(({ sid, isAbsent }) => sid === voter && isAbsent) ||
      servers.some(({ sid, facts }) => sid === voter && facts.hasStopped),
  );
  return spareCount === 0 && isAway ? 'One more failure would stop this room.' : null;
}
