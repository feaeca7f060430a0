/** The state and helpers that all faults of one run share. */

import { type Sid, sid as sidOf } from '../../../src/core/wire/ids.ts';
import type { SimEnsemble } from '../../../src/platform/sim/ensemble.ts';
import type { SimNetwork } from '../../../src/platform/sim/simNetwork.ts';
import type { Machine } from '../../../src/platform/sim/simWorld.ts';
import { CrashTriggers } from './crashAt.ts';
import { Damage } from './damage.ts';
import type { Target, FaultKind } from './faultKind.ts';

export interface FaultContextOptions {
  readonly ensemble: SimEnsemble;
  /** `db.autocreate` is off, so a server with an empty disk knows it lost data and the run may damage disks. */
  readonly allowsDiskLoss: boolean;
  /** The flush time of a healthy disk. */
  readonly flushMs: readonly [number, number];
  /** Counts an occurrence for coverage and adds it to the trace. */
  readonly note: (what: string) => void;
  readonly pauseClients: (durationMs: number) => void;
}

export class FaultContext {
  readonly ensemble: SimEnsemble;
  readonly flushMs: readonly [number, number];
  readonly note: FaultContextOptions['note'];
  readonly pauseClients: FaultContextOptions['pauseClients'];
  readonly repairAll: () => void;
  readonly damage: Damage;
  readonly crashTriggers: CrashTriggers;
  /** The leader that was last cut off from everybody. */
  mutedLeader: Sid | null = null;
  /** Set by the last repair. The event limit can bring it forward, before a fault's delayed step. */
  isOver = false;
  #repairCount = 0;
  readonly #cancellations: (() => void)[] = [];

  constructor(
    { ensemble, allowsDiskLoss, flushMs, note, pauseClients }: FaultContextOptions,
    repairAll: () => void,
  ) {
    this.ensemble = ensemble;
    this.flushMs = flushMs;
    this.note = note;
    this.pauseClients = pauseClients;
    this.repairAll = repairAll;
    this.damage = new Damage(ensemble, allowsDiskLoss, note);
    this.crashTriggers = new CrashTriggers(ensemble, note);
  }

  get network(): SimNetwork {
    return this.ensemble.simulation.network;
  }

  /** Resolves a target to a server, or null if no server has that role now. */
  find(target: Target): Sid | null {
    const { sids } = this.ensemble;
    if (typeof target === 'number') return sids.includes(sidOf(target)) ? sidOf(target) : null;
    if (target === 'mutedLeader') return this.mutedLeader;
    const leader = this.ensemble.leader();
    if (target === 'leader') return leader;
    return sids.find((sid) => sid !== leader && this.ensemble.serving(sid)) ?? null;
  }

  /** Calls `act` for the target, which may be down. Returns whether the fault had an effect. */
  atServer(target: Target, act: (machine: Machine, isUp: boolean) => boolean): boolean {
    const sid = this.find(target);
    if (sid === null) return false;
    const machine = this.ensemble.machine(sid);
    return act(machine, machine.world !== null);
  }

  after(delayMs: number, act: () => void): void {
    this.ensemble.simulation.time.schedule(delayMs, act);
  }

  /** Like `after`, but cancelled by a repair. */
  afterUnlessRepaired(delayMs: number, act: () => void): void {
    const count = this.#repairCount;
    this.after(delayMs, () => {
      if (count === this.#repairCount) act();
    });
  }

  /** For multi-step faults: returns a check that no repair has happened since and no disk is damaged. */
  undisturbed(): () => boolean {
    const count = this.#repairCount;
    return () => count === this.#repairCount && !this.damage.exists;
  }

  /** Calls `cancel` at the next repair. */
  onRepair(cancel: () => void): void {
    this.#cancellations.push(cancel);
  }

  /** Cancels the pending steps of multi-step faults. */
  cancelPendingSteps(): void {
    for (const cancel of this.#cancellations.splice(0)) cancel();
    this.#repairCount++;
  }
}

export const repairAll: FaultKind<object> = {
  text: () => 'all faults are repaired',
  inject: (_, context) => {
    context.repairAll();
    return true;
  },
  repair: null,
};
