/** Applies a plan's faults to a running ensemble, and repairs everything at the end. */

import type { Sid } from '../../src/core/wire/ids.ts';
import { FAULT_KINDS, FAULT_NAMES, type FaultName, type FaultOf } from './fault.ts';
import { FaultContext, type FaultContextOptions } from './faults/faultContext.ts';

/** Deduplicated, because several kinds share a repair. */
const REPAIRS = [...new Set(FAULT_NAMES.map((name) => FAULT_KINDS[name].repair))].filter(
  (repair) => repair !== null,
);

export class FaultInjector {
  readonly #context: FaultContext;

  constructor(options: FaultContextOptions) {
    this.#context = new FaultContext(options, () => this.#repairAll());
  }

  /** The server whose disk has a flipped bit, or null. */
  get flipped(): Sid | null {
    return this.#context.damage.flipped;
  }

  inject<Name extends FaultName>(fault: FaultOf<Name>): void {
    const { inject, forms } = FAULT_KINDS[fault.kind];
    const done = inject(fault, this.#context);
    const what = forms === undefined ? fault.kind : `${fault.kind} ${forms.of(fault)}`;
    this.#context.note(done ? `fault: ${what}` : `fault without effect: ${what}`);
  }

  /** Ends the fault phase with a repair of everything, including lasting faults. */
  finish(): void {
    this.#context.isOver = true;
    const { ensemble } = this.#context;
    for (const sid of ensemble.sids) {
      for (const { lasting } of REPAIRS) lasting?.(ensemble.machine(sid), this.#context);
    }
    this.#repairAll(true);
  }

  /** Repairs links, disks and frozen servers, and starts those that are down. */
  #repairAll(isLast = false): void {
    const { ensemble } = this.#context;
    this.#context.cancelPendingSteps();
    for (const repair of REPAIRS) repair.ensemble?.(this.#context, isLast);
    for (const sid of ensemble.sids) {
      for (const { server } of REPAIRS) server?.(ensemble.machine(sid));
    }
    this.restartEnded();
  }

  /** Restarts servers that are down, including those that exited late because of an earlier fault. */
  restartEnded(): void {
    const { ensemble, damage } = this.#context;
    for (const sid of ensemble.sids) {
      if (ensemble.running.includes(sid)) continue;
      damage.replaceIfRefused(sid);
      ensemble.start(sid);
    }
  }
}
