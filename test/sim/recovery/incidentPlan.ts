/** Draws a run with one incident, alone or soon after a restart or a reconfiguration, and then a quiet minute. */

import { SimRandom } from '../../../src/platform/sim/simRandom.ts';
import type { RecoveryFault, RecoveryPlan, Victim } from './recoveryPlan.ts';

type Step = RecoveryPlan['steps'][number];

export const INCIDENTS = [
  'nothing',
  'restart',
  'rollingRestart',
  'changeRole',
  'staysDown',
  'staysSilent',
  'pause',
  'pauseOfAll',
  'isolation',
] as const;

export type IncidentName = (typeof INCIDENTS)[number];

const QUIET_MS = 60_000;

const now = (fault: RecoveryFault): Step => ({ afterMs: 0, fault });
const revive = (afterMs: number): Step => ({ afterMs, fault: { kind: 'revive', pick: 0 } });
/** Also ends any cut. */
const wait = (afterMs: number): Step => ({ afterMs, fault: { kind: 'heal' } });
const restart = (victim: Victim): readonly Step[] => [now({ kind: 'stop', victim }), revive(3_000)];

export function drawIncidentPlan(seed: number, incident: IncidentName): RecoveryPlan {
  const random = new SimRandom(seed, incident);
  const voterCount = random.pick([3, 5]);
  const serverCount = voterCount + 1;
  const sids = random.shuffle(Array.from({ length: serverCount }, (_, index) => index + 1));
  const promotion = [now({ kind: 'changeRole', victim: serverCount })];
  const steps = [
    wait(15_000),
    ...random.pick([[], promotion, restart(random.pick(sids))]),
    wait(random.pick([1_000, 3_000, 40_000])),
    ...drawIncident(incident, sids, random),
    wait(QUIET_MS),
  ];
  return { seed, voterCount, serverCount, steps, returnOrder: [], hasQuickDials: false };
}

function drawIncident(
  incident: IncidentName,
  sids: readonly number[],
  random: SimRandom,
): readonly Step[] {
  const [first = 1, ...others] = sids;
  const victim = random.chance(0.3) ? 'leader' : first;
  const goesDown = now({ kind: random.pick(['stop', 'crash'] as const), victim });
  switch (incident) {
    case 'nothing':
      return [];
    case 'restart':
      return [goesDown, revive(random.pick([1_000, 8_000, 40_000]))];
    case 'rollingRestart':
      return [...restart(first), ...others.flatMap((sid) => [wait(30_000), ...restart(sid)])];
    case 'changeRole':
      return [now({ kind: 'changeRole', victim })];
    case 'staysDown':
      return [goesDown];
    case 'staysSilent':
      return [now({ kind: random.pick(['powerOff', 'freeze'] as const), victim })];
    case 'pause':
      return [now({ kind: 'freeze', victim }), revive(30_000)];
    case 'pauseOfAll':
      return [
        ...sids.map((sid) => now({ kind: 'freeze', victim: sid })),
        wait(45_000),
        ...sids.map(() => revive(0)),
      ];
    case 'isolation':
      return [...others.map((other) => now({ kind: 'cut', victim: first, other })), wait(30_000)];
  }
}
