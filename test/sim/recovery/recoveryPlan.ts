/** Draws the faults of one recovery run from its seed. */

import { FAILPOINT_STEPS, type FailpointStep } from '../../../src/faults/failpoints.ts';
import { SimRandom } from '../../../src/platform/sim/simRandom.ts';

/**
 * `crashes` are the faults that other servers notice at once, on fast links. `all` adds slow links, and the faults that
 * only a timeout reveals.
 */
export type FaultMix = 'crashes' | 'all';

/** Resolved when the fault strikes. `leader` includes a server that has only just been elected. */
export type Victim = number | 'leader';

export type RecoveryFault =
  | { readonly kind: 'crash' | 'stop' | 'powerOff' | 'freeze'; readonly victim: Victim }
  /** Starts or thaws one of the servers that are out. */
  | { readonly kind: 'revive'; readonly pick: number }
  | { readonly kind: 'failpoint'; readonly victim: Victim | 'anyone'; readonly step: FailpointStep }
  | { readonly kind: 'break' | 'cut'; readonly victim: Victim; readonly other: number }
  | { readonly kind: 'heal' }
  | { readonly kind: 'slow'; readonly from: number; readonly to: number; readonly delayMs: number }
  /** Makes a voter an observer, or an observer a voter. */
  | { readonly kind: 'changeRole'; readonly victim: Victim };

export interface RecoveryPlan {
  readonly seed: number;
  readonly voterCount: number;
  /** The voters and one observer. */
  readonly serverCount: number;
  readonly steps: readonly { readonly afterMs: number; readonly fault: RecoveryFault }[];
  /** The order in which servers come back after the last fault, until a majority runs. */
  readonly returnOrder: readonly number[];
  /** As with the `slow` fault on real sockets, a slow link delays data, but a dial arrives at once. */
  readonly hasQuickDials: boolean;
}

const MAX_DELAY_MS = 2_000;

export function drawRecoveryPlan(seed: number, mix: FaultMix): RecoveryPlan {
  const random = new SimRandom(seed, 'recovery');
  const voterCount = random.pick([3, 5]);
  const sids = Array.from({ length: voterCount + 1 }, (_, index) => index + 1);
  const victim = (): Victim => (random.chance(0.4) ? 'leader' : random.pick(sids));
  const slow = (): RecoveryFault => {
    const [from = 1, to = 2] = random.shuffle(sids);
    const delayMs = random.pick([300, MAX_DELAY_MS, random.integer(1, MAX_DELAY_MS)]);
    return { kind: 'slow', from, to, delayMs };
  };
  const crash = (): RecoveryFault => ({ kind: 'crash', victim: victim() });
  const revive = (): RecoveryFault => ({ kind: 'revive', pick: random.uint32() });
  const crashes: readonly (() => RecoveryFault)[] = [
    crash,
    crash,
    revive,
    revive,
    () => ({ kind: 'stop', victim: victim() }),
    () => ({
      kind: 'failpoint',
      victim: random.chance(0.5) ? 'anyone' : victim(),
      step: random.pick(FAILPOINT_STEPS),
    }),
    () => ({ kind: 'break', victim: victim(), other: random.pick(sids) }),
    () => ({ kind: 'changeRole', victim: victim() }),
  ];
  const others: readonly (() => RecoveryFault)[] = [
    slow,
    () => ({ kind: random.pick(['powerOff', 'freeze'] as const), victim: victim() }),
    () =>
      random.chance(0.7)
        ? { kind: 'cut', victim: victim(), other: random.pick(sids) }
        : { kind: 'heal' },
  ];
  const draws = mix === 'all' ? [...crashes, ...others] : crashes;
  const slowCount = mix === 'all' ? random.pick([1, 3, sids.length ** 2]) : 0;
  // The longest gaps make outages that `diagnose` must report.
  const gapMs = (): number =>
    random.chance(0.03) ? 35_000 : random.pick([1, 5, 5, 30, 300, 3_000]) * random.fraction();
  const steps = [
    ...Array.from({ length: slowCount }, () => ({ afterMs: 0, fault: slow() })),
    ...Array.from({ length: random.integer(2, 12) }, () => ({
      afterMs: gapMs(),
      fault: random.pick(draws)(),
    })),
    { afterMs: gapMs(), fault: { kind: 'heal' } as const },
  ];
  return {
    seed,
    voterCount,
    serverCount: sids.length,
    steps,
    returnOrder: random.shuffle(sids),
    hasQuickDials: seed % 4 < 2,
  };
}
