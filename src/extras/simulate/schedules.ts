/** Chooses the fault schedules to try, based on the calls of a run without faults. Pure. */

import { SimRandom } from '../../platform/sim/simRandom.ts';
import type { FaultKind, Schedule, ScheduledFault } from './results.ts';
import { type Call, isWrite } from './trace.ts';

export const MAX_SEED = 0xffff_ffff;

/**
 * The kinds of fault, in the order in which single faults are tried. The kinds that most often find a bug come first.
 */
export const FAULT_KINDS: readonly FaultKind[] = [
  'lostReply',
  'kill',
  'pause',
  'expire',
  'lostRequest',
  'disconnect',
  'crashLeader',
  'partition',
  'lag',
];

/** A kill is opt-in, because a program has to be written for clients that start again at any point. */
export const DEFAULT_FAULT_KINDS: readonly FaultKind[] = FAULT_KINDS.filter(
  (kind) => kind !== 'kill',
);

const MAX_FAULTS_PER_RUN = 5;
/** One in this many random schedules is designed to cause a stale read. */
const STALE_READ_EVERY = 4;
/** Longer than `syncLimit` and a tick, so that the ensemble always reacts to a partition. */
const PARTITION_MS = 15_000;
const RESTART_MS = 5_000;
/**
 * How long a killed client stays down. This is well within the shortest session timeout, so its old session is still
 * open when it restarts.
 */
const CLIENT_RESTART_MS = 1_000;

/** A client's call, as a target for faults. */
export type Target = Call & { readonly client: string };

export class Schedules {
  readonly #kinds: readonly FaultKind[];
  readonly #seed: number;
  readonly #sessionTimeoutMs: number;
  readonly #random: SimRandom;
  readonly #targets: readonly Target[];
  /**
   * The targets grouped by method and path. Faults are spread evenly over the groups, so that a rare call is tried as
   * early as a frequent one.
   */
  readonly #groups: readonly (readonly Target[])[];
  #scheduleCount = 0;
  #staleReadCount = 0;

  constructor(
    calls: readonly Call[],
    settings: { faults: readonly FaultKind[]; seed: number; sessionTimeoutMs: number },
  ) {
    this.#kinds = settings.faults;
    this.#seed = settings.seed;
    this.#sessionTimeoutMs = settings.sessionTimeoutMs;
    this.#random = new SimRandom(settings.seed, 'schedules');
    this.#targets = calls.filter((call): call is Target => call.client !== null);
    const groups = new Map<string, Target[]>();
    for (const target of this.#targets) {
      if (this.#kindsFor(target).length === 0) continue;
      const key = shapeOf(target);
      const group = groups.get(key) ?? [];
      groups.set(key, group);
      group.push(target);
    }
    // Each group's first call stays first, because a failure there has the shortest account. The other calls are
    // shuffled, so that the search covers all parts of the run early.
    this.#groups = [...groups.values()].map((group) => [
      ...group.slice(0, 1),
      ...this.#random.shuffle(group.slice(1)),
    ]);
  }

  /**
   * Returns all schedules with exactly one fault: each kind of fault at each call. They use the
   * seed of the run without faults, so that the same calls occur.
   */
  singleFaults(): readonly Schedule[] {
    const schedules: Schedule[] = [];
    let groups = this.#groups;
    for (let round = 0; groups.length > 0; round++) {
      const targets = groups.flatMap((group) => group[round] ?? []);
      for (const kind of this.#kinds) {
        for (const target of targets.filter((each) => this.#kindsFor(each).includes(kind))) {
          const fault = aim(kind, target, this.usualDurationMs(kind));
          schedules.push({ seed: this.#seed, faults: [fault] });
        }
      }
      groups = groups.filter((group) => group.length > round + 1);
    }
    return schedules;
  }

  /**
   * Returns a random schedule: a new seed and a few faults. Each fault is placed at a call or at a
   * random time.
   */
  next(): Schedule {
    const random = this.#random;
    const seed = random.uint32();
    if (this.#targets.length === 0) return { seed, faults: [] };
    const staleRead =
      this.#scheduleCount++ % STALE_READ_EVERY === 0 ? this.#staleReadFaults() : null;
    if (staleRead !== null) return { seed, faults: staleRead };
    const faults = Array.from({ length: random.integer(1, MAX_FAULTS_PER_RUN) }, () =>
      random.chance(2 / 3) ? this.#aimedFaults() : this.#timedFaults(),
    );
    return { seed, faults: faults.flat() };
  }

  /** The duration that a fault has when it is tried alone. Shrinking also tries this duration. */
  usualDurationMs(kind: FaultKind): number {
    switch (kind) {
      case 'lostReply':
      case 'lostRequest':
        return 0;
      case 'pause':
      case 'expire':
        return 2 * this.#sessionTimeoutMs;
      case 'disconnect':
      case 'lag':
        return Math.round(0.3 * this.#sessionTimeoutMs);
      case 'crashLeader':
        return RESTART_MS;
      case 'kill':
        return CLIENT_RESTART_MS;
      case 'partition':
        return PARTITION_MS;
    }
  }

  #aimedFaults(): ScheduledFault[] {
    if (this.#groups.length === 0) return [];
    const random = this.#random;
    const target = random.pick(random.pick(this.#groups));
    const kind = random.pick(this.#kindsFor(target));
    return [aim(kind, target, this.#randomDurationMs(kind))];
  }

  /**
   * Returns a lag and a lost reply at the same write. A client misses its own write only if it moves to a server that
   * is behind, which takes both faults at once.
   */
  #staleReadFaults(): ScheduledFault[] | null {
    const writes = this.#groups.filter((group) => group.some(isWrite));
    const group = writes[this.#staleReadCount++ % writes.length];
    if (group === undefined || !this.#kinds.includes('lag') || !this.#kinds.includes('lostReply'))
      return null;
    const target = this.#random.pick(group);
    return [aim('lag', target, this.usualDurationMs('lag')), aim('lostReply', target, 0)];
  }

  #timedFaults(): ScheduledFault[] {
    const kinds = this.#kinds.filter((kind) => kind !== 'lostReply' && kind !== 'lostRequest');
    if (kinds.length === 0) return this.#aimedFaults();
    const random = this.#random;
    const kind = random.pick(kinds);
    const { client, fromMs } = random.pick(this.#targets);
    // Place the fault shortly after a call, so that it does not fall into a long idle period. Most programs act again
    // within a second or two.
    const timeMs = Math.ceil(fromMs) + random.integer(0, random.pick([10, 500, 3_000]));
    return [{ kind, client, at: { timeMs }, durationMs: this.#randomDurationMs(kind) }];
  }

  #randomDurationMs(kind: FaultKind): number {
    const usualMs = this.usualDurationMs(kind);
    if (this.#random.chance(0.5)) return usualMs;
    if (kind === 'expire' || kind === 'partition') {
      return this.#random.integer(usualMs, 1.5 * usualMs);
    }
    if (kind === 'pause') return this.#random.integer(1, usualMs);
    // A long outage would expire the session. So stay well below the session timeout, unless the
    // `faults` option includes `expire`. A `lag` stays below it in any case.
    const share = this.#kinds.includes('expire') && kind !== 'lag' ? 2 : 0.4;
    return this.#random.integer(1, Math.round(share * this.#sessionTimeoutMs));
  }

  #kindsFor({ kind }: Target): readonly FaultKind[] {
    if (kind === 'request') return this.#kinds;
    return kind === 'local'
      ? []
      : this.#kinds.filter((each) => each === 'pause' || each === 'kill');
  }
}

/**
 * Returns a key that is equal for similar calls: the method and the path, with `*` in place of each name that
 * contains a digit.
 */
export const shapeOf = ({ method, subject }: Call): string =>
  `${method} ${subject?.replace(/[^/]*\d[^/]*/g, '*')}`;

export const aim = (kind: FaultKind, target: Target, durationMs: number): ScheduledFault => ({
  kind,
  client: target.client,
  at: { method: target.method, count: target.count },
  durationMs,
});
