/** Who can reach whom under the injected faults, and which servers could then elect a leader. Pure. */

import { cutsLink } from '../../recording/recordedFaults.ts';
import type { Membership } from '../../recording/membership.ts';
import type { ActiveFault } from '../../../faults/faultState.ts';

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
