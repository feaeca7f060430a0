/** Adds dynamic reconfigurations to a plan, and servers that start outside the configuration. */

import { SUPER_USER } from '../../src/platform/sim/members.ts';
import type { SimRandom } from '../../src/platform/sim/simRandom.ts';
import type { Fault } from './fault.ts';
import { drawReconfig } from './faults/reconfig.ts';
import type { RunPlan } from './runPlan.ts';

const MAX_JOINERS_COUNT = 2;
const MAX_RECONFIGS_COUNT = 10;

export function withReconfigs(plan: RunPlan, random: SimRandom): RunPlan {
  const serverCount = plan.participantCount + plan.observerCount;
  const minVoterCount = minVoterCountOf(plan);
  const spareCount = plan.memberLines.length > 0 ? 0 : plan.participantCount - minVoterCount;
  const joinerCount = random.integer(0, Math.min(spareCount, MAX_JOINERS_COUNT));
  // Stopping everything and editing the files is the alternative to `reconfig`, not a fault during it.
  const others = plan.faults.filter(({ kind }) => kind !== 'changeMembers');
  const reconfigs = Array.from({ length: random.integer(1, MAX_RECONFIGS_COUNT) }, (): Fault => {
    // Half of them race with another fault.
    const atMs =
      others.length > 0 && random.chance(0.5)
        ? Math.max(0, random.pick(others).atMs - random.between(0, 30))
        : random.between(0, plan.faultPhaseMs);
    return { kind: 'reconfig', atMs, ...drawReconfig(random, serverCount, minVoterCount) };
  });
  return {
    ...plan,
    participantCount: plan.participantCount - joinerCount,
    joinerCount,
    config: { ...plan.config, reconfigEnabled: true, superDigest: SUPER_USER.digest },
    faults: [...others, ...reconfigs].sort((left, right) => left.atMs - right.atMs),
  };
}

function minVoterCountOf({ config }: RunPlan): number {
  // A server that has lost its disk does not vote.
  if (config.dbAutocreate === false) return 3;
  // Observers need a follower to connect to.
  return config.observerMasterPort === 0 ? 1 : 2;
}
