/** Restarts some servers after all have lost power. The result depends only on the servers' files and a seed. */

import type { SimEnsemble } from '../../platform/sim/ensemble.ts';
import { majorityOf } from '../../events/recording/index.ts';
import type { Sid } from '../../core/wire/ids.ts';
import { LabWorld, NO_LISTENER } from './labWorld.ts';
import type { Disks } from '../../inspect/runs/run.ts';
import { servingLeader } from './servingLeader.ts';

/** How long to wait for a leader. Failed elections back off to tens of seconds, so the timeout must exceed that. */
const ELECTION_TIMEOUT_MS = 60_000;

interface Recovery {
  readonly world: LabWorld;
  readonly ensemble: SimEnsemble;
  /** Null if no leader was elected. */
  readonly leader: Sid | null;
  /** How long the election took. */
  readonly outageMs: number;
}

/**
 * Starts the survivors from these disks, with the configuration files of `source`, on a healthy network. The same salt
 * gives the same election.
 */
export function restartFromDisks(
  source: LabWorld,
  disks: Disks,
  survivors: readonly number[],
  salt: string,
): Recovery {
  const world = new LabWorld(source.setup, NO_LISTENER);
  world.copyMembers(source);
  world.putDisks(disks);
  const { ensemble, time } = world;
  world.reroll(salt);
  world.inject({ verb: 'start', servers: survivors });
  time.runUntil(() => servingLeader(ensemble) !== null, ELECTION_TIMEOUT_MS);
  return { world, ensemble, leader: servingLeader(ensemble), outageMs: time.nowMs };
}

/** Returns every group of current voters that is just large enough to be a majority. */
export function listSurvivorGroups({ members }: LabWorld): readonly (readonly number[])[] {
  const voters = [...members.votingMembers.keys()].map(Number).sort((a, b) => a - b);
  return listMinimalMajorities(voters.length).map((group) =>
    voters.filter((_, index) => group.includes(index + 1)),
  );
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
