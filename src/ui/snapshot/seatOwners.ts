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
  /** An observer that is in sync. */
  readonly isPromotable: boolean;
  readonly isSelf: boolean;
}

export function listOwnedSeats(
  members: readonly Member[],
  servers: readonly SnapshotServer[],
): readonly OwnedSeat[] {
  return members.map((member) => {
    const { kind, serving, isSelf, presence, device, withLeader } = member;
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
      isPromotable: kind === 'observer' && serving,
      isSelf,
    };
  });
}

export const isThisBrowsers = ({ isSelf, disk }: Member): boolean => isSelf || disk === 'here';

function findOwner(member: Member): OwnedSeat['owner'] {
  if (isThisBrowsers(member) || member.isGrantedHere === true) return 'thisBrowser';
  const { disk, presence } = member;
  // An occupied seat counts as a guest's even before this tab has learned of its disk.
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

/** Viewers and an audience's pages have no seat, and are counted by the servers that they are linked to. */
export const countGuests = ({
  seats,
  members,
}: {
  readonly seats: readonly OwnedSeat[];
  readonly members: readonly Member[];
}): number =>
  seats.filter(({ owner, isAbsent }) => owner === 'guest' && !isAbsent).length +
  countViewers(members) +
  members.reduce((sum, { clientCount }) => sum + clientCount, 0);

/** Each voter has a peer link to every viewer. */
export const countViewers = (members: readonly Member[]): number =>
  Math.max(0, ...members.map(({ viewerCount = 0 }) => viewerCount));
