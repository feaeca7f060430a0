/**
 * Determines who owns each server of a live room, and whether the server is present. Labels,
 * buttons and advice about guests all read this. Pure.
 */

import type { Member } from '../../room/membership/admin.ts';
import type { SnapshotServer } from '../../events/model/index.ts';

export interface OwnedSeat extends Pick<Member, 'device'> {
  readonly sid: number;
  readonly isVoter: boolean;
  /** A `guest` is any other browser or process. An unused seat is `nobody`'s. */
  readonly owner: 'thisBrowser' | 'guest' | 'nobody';
  /**
   * True if the server's tab has closed or does not answer. A server counts as present if the
   * leader hears it, or if a fault has halted it in an open tab.
   */
  readonly isAbsent: boolean;
  /**
   * Whether the server is serving, according to its own report, or to the leader's report if this
   * tab does not hear the server.
   */
  readonly isServing: boolean;
  /** An observer that is in sync, and whose link may vote. */
  readonly isPromotable: boolean;
  readonly isSelf: boolean;
}

export function listOwnedSeats(
  members: readonly Member[],
  servers: readonly SnapshotServer[],
): readonly OwnedSeat[] {
  return members.map((member) => {
    const { kind, serving, mayVote, isSpectator, isSelf, presence, device, withLeader } = member;
    const sid = Number(member.sid);
    const { condition } = servers.find((server) => server.sid === sid) ?? {};
    const hasLeft = presence === 'absent' || presence === 'closed' || presence === 'crashed';
    const owner = findOwner(member);
    return {
      sid,
      isVoter: kind === 'participant',
      owner,
      device: owner === 'guest' ? device : undefined,
      isAbsent:
        withLeader === undefined &&
        (condition === 'unreachable' || (hasLeft && condition !== 'unknown')),
      isServing: serving || withLeader === 'following',
      isPromotable: kind === 'observer' && serving && mayVote !== false && isSpectator !== true,
      isSelf,
    };
  });
}

export const isThisBrowsers = ({ isSelf, disk }: Member): boolean => isSelf || disk === 'here';

function findOwner(member: Member): OwnedSeat['owner'] {
  if (isThisBrowsers(member) || member.isGrantedHere === true) return 'thisBrowser';
  const { disk, presence } = member;
  // Any occupied seat counts as a guest's, because a watch-only tab does not learn which disks the
  // other spectators have.
  return disk === 'elsewhere' || presence !== 'absent' ? 'guest' : 'nobody';
}

/** The voters that this browser cannot bring back. */
export const listAbsentGuests = (seats: readonly OwnedSeat[]): readonly OwnedSeat[] =>
  seats.filter(({ isVoter, owner, isAbsent }) => isVoter && owner === 'guest' && isAbsent);

/**
 * Whether this tab lacks a current list of the servers that the leader hears. That list comes with
 * the leader's keep-alive, which may be late or not have arrived yet.
 */
export const awaitsLeadersLinks = (
  members: readonly Member[],
  late: ReadonlySet<number>,
): boolean =>
  members.some(
    ({ sid, state, link, links }) =>
      state === 'LEADING' && link !== null && (links === undefined || late.has(Number(sid))),
  );

/** An audience's pages have no seat, and count as their server's clients. */
export const hasGuests = ({
  seats,
  members,
}: {
  readonly seats: readonly OwnedSeat[];
  readonly members: readonly Member[];
}): boolean =>
  seats.some(({ owner, isAbsent }) => owner === 'guest' && !isAbsent) ||
  members.some(({ clientCount }) => clientCount > 0);
