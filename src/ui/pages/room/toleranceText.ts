/** Tells the user that a room with an absent voter tolerates no further failure. Pure. */

import { assessQuorum } from '../../../room/membership/seats/voterChange.ts';
import type { RoomSnapshot } from '../../snapshot/clusterSnapshot.ts';
import { awaitsLeadersLinks } from '../../snapshot/seatOwners.ts';

/** Null unless the leader's view is known, since a voter that is silent in this tab may well follow it. */
export function describeTolerance({ leader, membership, room }: RoomSnapshot): string | null {
  const hearsLeader =
    leader !== null && !leader.isLastKnown && !awaitsLeadersLinks(room.members, room.reports.late);
  // An unfinished change needs two quorums, which the diagram shows.
  if (!hearsLeader || membership.nextVoters !== null) return null;
  const { missing, spareCount } = assessQuorum(membership.voters, room.seats);
  const isAway = room.seats.some(({ sid, isAbsent }) => isAbsent && missing.includes(sid));
  return spareCount === 0 && isAway ? 'One more failure would stop this room.' : null;
}
