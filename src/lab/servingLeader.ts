/** Finds the server that can commit a write at this instant of a simulated run. */

import type { SimEnsemble } from '../platform/sim/ensemble.ts';
import { isQuorum } from '../platform/sim/quorums.ts';
import type { Sid } from '../core/wire/ids.ts';

/**
 * Returns the leader that has two-way links to a quorum, or null. Checking a server's own state is not enough, because
 * a partitioned or frozen leader stays LEADING for a while.
 */
export function servingLeader(ensemble: SimEnsemble): Sid | null {
  return ensemble.sids.find((sid) => leadsQuorum(ensemble, sid)) ?? null;
}

/** With a rule disabled, this can be true of two servers at once. */
export function leadsQuorum(ensemble: SimEnsemble, leader: Sid): boolean {
  const leaderStatus = activeStatus(ensemble, leader);
  if (leaderStatus?.state !== 'LEADING' || !leaderStatus.serving) return false;
  const { network } = ensemble.simulation;
  const { name } = ensemble.machine(leader);
  const supporters = ensemble.sids.filter((sid) => {
    if (sid === leader) return true;
    const status = activeStatus(ensemble, sid);
    const other = ensemble.machine(sid).name;
    return (
      status?.leader === leader &&
      status.epoch === leaderStatus.epoch &&
      !network.blocked(name, other) &&
      !network.blocked(other, name)
    );
  });
  // A standalone server has no configuration of its own.
  return isQuorum(ensemble.loadedPeer(leader)?.quorumVerifier() ?? ensemble.verifier, supporters);
}

/** Returns the server's status, or null if it is down or frozen. */
function activeStatus(ensemble: SimEnsemble, sid: Sid): ReturnType<SimEnsemble['status']> {
  return ensemble.machine(sid).world?.clock.running === true ? ensemble.status(sid) : null;
}
