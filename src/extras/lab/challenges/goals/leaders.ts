/** Goals about leadership. */

import type { LabWorld } from '../../labWorld.ts';
import type { RequestFates } from '../../requestFates.ts';
import { servingLeader } from '../../servingLeader.ts';
import type { Goal } from '../goal.ts';

/**
 * How long the ensemble must be unable to commit. This is longer than a normal failover, so that
 * simply crashing the leader does not solve the challenge.
 */
const MIN_OUTAGE_MS = 3_000;

/** A write that has waited this long is not merely on its way. */
const STALL_MS = 500;

/** No write can be committed: there is no leader, or the leader's proposal gets no majority. */
export class WriteOutage implements Goal {
  #sinceMs: number | null = null;

  missing({ ensemble, time }: LabWorld, fates: RequestFates): string | null {
    const [leader, write] = [servingLeader(ensemble), fates.lastProposed];
    if (leader === null || (write !== null && fates.fateOf(write).kind === 'open'))
      this.#sinceMs ??= time.nowMs;
    else this.#sinceMs = null;
    if (this.#sinceMs !== null && leader !== null)
      this.#sinceMs = Math.max(this.#sinceMs, fates.lastCommitMs);
    const outageMs = time.nowMs - (this.#sinceMs ?? time.nowMs);
    if (outageMs >= MIN_OUTAGE_MS) return null;
    const seconds = MIN_OUTAGE_MS / 1000;
    if (leader === null) return `There is no leader. Keep it that way for ${seconds} seconds.`;
    return outageMs < STALL_MS
      ? `Server ${leader} leads, and clients can write.`
      : `Server ${leader} leads, but cannot commit a write. Keep it that way for ${seconds} seconds.`;
  }
}

export class ServerOneLeads implements Goal {
  missing({ ensemble }: LabWorld): string | null {
    const leader = servingLeader(ensemble);
    if (leader === null) return 'There is no leader at the moment.';
    return Number(leader) === 1 ? null : `Server ${leader} leads.`;
  }
}

/** Two servers that are not frozen serve as leaders, each in its own epoch. */
export class TwoActiveLeaders implements Goal {
  missing({ ensemble }: LabWorld): string | null {
    const [one, other] = ensemble.sids.filter((sid) => {
      const status = ensemble.status(sid);
      const isAwake = ensemble.machine(sid).world?.clock.running === true;
      return isAwake && status?.state === 'LEADING' && status.serving;
    });
    if (one === undefined) return 'There is no leader at the moment.';
    return other === undefined ? `Only server ${one} believes that it leads.` : null;
  }
}
