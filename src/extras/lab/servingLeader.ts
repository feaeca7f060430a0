/** Finds the server that can commit a write at this instant of a simulated run. */

import type { SimEnsemble } from '../../platform/sim/ensemble.ts';
import { isQuorum } from '../../platform/sim/quorums.ts';
import { type Sid, sid as sidOf } from '../../core/wire/ids.ts';
import { canCommit, type RunningServer } from '../../events/model/index.ts';

export function servingLeader(ensemble: SimEnsemble): Sid | null {
  return ensemble.sids.find((sid) => leadsQuorum(ensemble, sid)) ?? null;
}

/** Whether `leader` leads a quorum that can commit. With a rule disabled, this can be true of two servers at once. */
export function leadsQuorum(ensemble: SimEnsemble, leader: Sid): boolean {
  const candidate = readRunning(ensemble, leader);
  if (candidate?.state !== 'LEADING') return false;
  const { network } = ensemble.simulation;
  const isBlocked = (from: number, to: number): boolean =>
    network.blocked(ensemble.machine(from).name, ensemble.machine(to).name);
  // A standalone server has no configuration of its own.
  const verifier = ensemble.loadedPeer(leader)?.quorumVerifier() ?? ensemble.verifier;
  return canCommit(
    candidate,
    ensemble.sids.flatMap((sid) => readRunning(ensemble, sid) ?? []),
    {
      reaches: (one, other) => !isBlocked(one, other) && !isBlocked(other, one),
      isQuorum: (sids) => isQuorum(verifier, sids.map(sidOf)),
    },
  );
}

/** Null if the server is down or frozen. */
function readRunning(ensemble: SimEnsemble, sid: Sid): RunningServer | null {
  const status = ensemble.machine(sid).world?.clock.running === true ? ensemble.status(sid) : null;
  if (status === null) return null;
  const { state, serving, epoch, leader } = status;
  return {
    sid: Number(sid),
    state,
    serving,
    epoch,
    leader: leader === null ? null : Number(leader),
  };
}
