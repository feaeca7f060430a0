/** Who can reach whom under the injected faults, and which servers could then elect a leader. Pure. */

import { cutsLink, Membership } from '../../events/recording/index.ts';
import type { ActiveFault } from '../../faults/faultState.ts';
import type { Member } from '../../room/membership/admin.ts';
import type { RoomInput } from './roomReports.ts';

/** False if a fault holds the messages between two servers in either direction. */
export type Reaches = (one: number, other: number) => boolean;

export function reachUnder(faults: readonly ActiveFault[]): Reaches {
  const cuts = new Set(faults.filter(cutsLink).map(({ from, server }) => `${from} ${server}`));
  return (one, other) => !cuts.has(`${one} ${other}`) && !cuts.has(`${other} ${one}`);
}

/** Whether some of these servers are a quorum in which each reaches all others. */
export function canElect(
  servers: readonly { readonly sid: number | bigint }[],
  { membership, reaches }: { readonly membership: Membership; readonly reaches: Reaches },
): boolean {
  const canAgree = (candidates: readonly number[], chosen: readonly number[]): boolean =>
    membership.isQuorum(chosen) ||
    (membership.isQuorum([...chosen, ...candidates]) &&
      candidates.some((one, at) =>
        canAgree(
          candidates.slice(at + 1).filter((other) => reaches(one, other)),
          [...chosen, one],
        ),
      ));
  const sids = servers.map(({ sid }) => Number(sid));
  return canAgree(
    membership.allVoters.filter((sid) => sids.includes(sid)),
    [],
  );
}

/** The voters according to a room's reports. */
export function readMembership({
  status,
  members,
}: Pick<RoomInput, 'status' | 'members'>): Membership {
  const sidsOf = (fits: (member: Member) => boolean | undefined): readonly number[] =>
    members.filter(fits).map(({ sid }) => Number(sid));
  const next = sidsOf(({ isNextVoter }) => isNextVoter);
  return new Membership(status.servers, {
    observers: sidsOf(({ kind }) => kind === 'observer'),
    version: status.votersVersion,
    next: next.length === 0 ? null : new Membership(next),
  });
}
