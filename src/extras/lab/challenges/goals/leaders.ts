/** Goals about leadership. */

import type { LabWorld } from '../../labWorld.ts';
import { servingLeader } from '../../servingLeader.ts';
import type { Goal } from '../goal.ts';

/**
 * How long the ensemble must be without a leader. This is longer than a normal failover, so that
 * simply crashing the leader does not solve the challenge.
 */
const MIN_OUTAGE_MS = 3_000;

export class LeaderOutage implements Goal {
  #sinceMs: number | null = null;

  missing({ ensemble, time }: LabWorld): string | null {
    const leader = servingLeader(ensemble);
    if (leader !== null) {
      this.#sinceMs = null;
      return `Server ${leader} leads, and clients can write.`;
    }
    this.#sinceMs ??= time.nowMs;
    if (time.nowMs - this.#sinceMs >= MIN_OUTAGE_MS) return null;
    return `There is no leader. Keep it that way for ${MIN_OUTAGE_MS / 1000} seconds.`;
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
