/** Restarts some servers after all have lost power. The result depends only on their disks. */

import type { SimEnsemble } from '../platform/sim/ensemble.ts';
import { majorityOf } from '../events/membership.ts';
import type { Sid } from '../core/wire/ids.ts';
import { type Disks, LabWorld, NO_LISTENER } from './labWorld.ts';
import type { RunSetup } from './runText.ts';
import { servingLeader } from './servingLeader.ts';

/** How long to wait for a leader. Failed elections back off to tens of seconds, so the timeout must exceed that. */
const ELECTION_TIMEOUT_MS = 60_000;

interface Recovery {
  readonly ensemble: SimEnsemble;
  /** Null if no leader was elected. */
  readonly leader: Sid | null;
  /** How long the election took. */
  readonly outageMs: number;
}

/** Starts the survivors from these disks on a healthy network. The same salt gives the same election. */
export function restartFromDisks(
  setup: RunSetup,
  disks: Disks,
  survivors: readonly number[],
  salt: string,
): Recovery {
  const world = new LabWorld(setup, NO_LISTENER, disks);
  const { ensemble, time } = world;
  world.reroll(salt);
  world.inject({ verb: 'start', servers: survivors });
  time.runUntil(() => servingLeader(ensemble) !== null, ELECTION_TIMEOUT_MS);
  return { ensemble, leader: servingLeader(ensemble), outageMs: time.nowMs };
}

/** Returns every majority of the smallest possible size. */
export function listMinimalMajorities(serverCount: number): readonly (readonly number[])[] {
  const size = majorityOf(serverCount);
  const groupsFrom = (first: number, left: number): number[][] => {
    if (left === 0) return [[]];
    const groups: number[][] = [];
    for (let sid = first; sid <= serverCount - left + 1; sid++) {
      for (const rest of groupsFrom(sid + 1, left - 1)) groups.push([sid, ...rest]);
    }
    return groups;
  };
  return groupsFrom(1, size);
}
