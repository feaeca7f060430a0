/** The changes of a room's voters that the page offers. Pure. */

import type { MembershipCommand } from '../../../core/ports/command.ts';
import type { RoomSnapshot } from '../../snapshot/roomSnapshot.ts';
import { awaitsLeadersLinks, listAbsentGuests, type OwnedSeat } from '../../snapshot/seatOwners.ts';

/** Takes back the vote of a guest who has left. */
export interface Reclaim {
  readonly sid: number;
  /** The label of the button on that voter's card. */
  readonly label: string;
  readonly command: MembershipCommand;
}

/** One of this browser's observers, preferably this tab. */
export function findSuccessor(seats: readonly OwnedSeat[]): OwnedSeat | undefined {
  const own = seats.filter(({ owner, isPromotable }) => owner === 'thisBrowser' && isPromotable);
  return own.find(({ isSelf }) => isSelf) ?? own[0];
}

/**
 * Lists the offers to take back the votes of guests who have left. Empty while no change could
 * commit, or if this tab is the one that has lost contact.
 */
export function listReclaims({
  room,
  hasQuorum,
  unreachedLeader,
}: RoomSnapshot): readonly Reclaim[] {
  if (room.circumstances.mayControl !== true || !hasQuorum || unreachedLeader !== null) return [];
  if (awaitsLeadersLinks(room.members, room.reports.late)) return [];
  const successor = findSuccessor(room.seats);
  return listAbsentGuests(room.seats).map(({ sid }) =>
    successor === undefined
      ? { sid, label: 'Remove…', command: { verb: 'remove', members: [sid] } }
      : { sid, label: 'Replace…', command: { verb: 'replace', members: [sid, successor.sid] } },
  );
}

/** The changes in that server's menu. */
export function listVoterChanges(
  sid: number,
  { room: { members, seats } }: RoomSnapshot,
): readonly MembershipCommand[] {
  const member = members.find((each) => Number(each.sid) === sid);
  if (member === undefined) return [];
  if (member.kind === 'observer') return [{ verb: 'promote', members: [sid] }];
  if (seats.filter(({ isVoter }) => isVoter).length === 1) return [];
  if (member.presence === 'here' || member.withLeader !== undefined)
    return [{ verb: 'demote', members: [sid] }];
  const remove = { verb: 'remove', members: [sid] } as const;
  const successor = findSuccessor(seats) ?? seats.find(({ isPromotable }) => isPromotable);
  return successor === undefined
    ? [remove]
    : [{ verb: 'replace', members: [sid, successor.sid] }, remove];
}
