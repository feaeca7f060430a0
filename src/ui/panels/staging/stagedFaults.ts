/**
 * Tracks the faults that a staged scene has injected, and detects when something else ends them,
 * such as Heal.
 */

import type { Clock } from '../../../core/ports/clock.ts';
import type { ActiveFault, Fault } from '../../../core/ports/command.ts';
import { cutsLink } from '../../../events/recording/index.ts';
import { formatFault } from '../../../faults/fault.ts';
import { listActiveFaults } from '../../../room/control/faultText.ts';
import type { ControlAdmin } from '../../../room/membership/admin.ts';

export type FaultControl = Pick<ControlAdmin, 'fault' | 'faults'>;

interface Injected {
  readonly undo: Fault;
  fits(fault: ActiveFault): boolean;
  /**
   * By this time the room should list the fault. If the fault is missing after that, something else
   * has ended it.
   */
  dueMs: number;
}

/** The default duration of a fault. Faults expire, so that they end even if this tab closes. */
const FAULT_MS = 60_000;
/** How long a `break` marks its link. The mark would otherwise distract from the election that follows. */
const BREAK_NOTICE_MS = 1_000;
/** How long after a server's reply its report of the fault may arrive. */
const REPORT_MS = 2_000;

export class StagedFaults {
  readonly #control: FaultControl;
  readonly #clock: Clock;
  #injected: Injected[] = [];

  constructor(control: FaultControl, clock: Clock) {
    this.#control = control;
    this.#clock = clock;
  }

  /** Whether a fault has ended that this scene still needs. */
  wereHealed(): boolean {
    const nowMs = this.#clock.now();
    for (const each of this.#injected) if (this.#isInForce(each)) each.dueMs = nowMs;
    return this.#injected.some((each) => !this.#isInForce(each) && nowMs >= each.dueMs);
  }

  crash(sid: number, durationMs = FAULT_MS): Promise<void> {
    const servers = [sid];
    return this.#inject(
      { verb: 'crash', servers },
      { verb: 'start', servers },
      ({ kind, server }) => kind === 'process' && server === sid,
      durationMs,
    );
  }

  hold(from: number, to: number): Promise<void> {
    const way = { from, to, both: false };
    return this.#inject(
      { verb: 'hold', way },
      { verb: 'release', way },
      (fault) => cutsLink(fault) && fault.from === from && fault.server === to,
    );
  }

  /** Rejects with the reason if the room refuses the command. */
  async order(command: Fault, durationMs = FAULT_MS): Promise<void> {
    const refusal = await this.#control.fault(formatFault(command), durationMs);
    if (refusal !== null) throw new Error(refusal);
  }

  /**
   * Releases the held links without delivering their messages. It breaks the connections first,
   * which discards what is queued.
   */
  async dropHeldMessages(): Promise<void> {
    const ways = this.#injected.flatMap(({ undo }) => (undo.verb === 'release' ? undo.way : []));
    await Promise.all(
      ways.map(({ from, to }) =>
        this.order({ verb: 'break', between: [from, to] }, BREAK_NOTICE_MS),
      ),
    );
    await this.#end(this.#injected.filter(({ undo }) => undo.verb === 'release'));
  }

  /** Stops tracking the remaining faults. They stay in force until the user presses Heal. */
  leaveInForce(): void {
    this.#injected = [];
  }

  end(): Promise<void> {
    return this.#end(this.#injected);
  }

  async #end(ending: readonly Injected[]): Promise<void> {
    this.#injected = this.#injected.filter((each) => !ending.includes(each));
    await Promise.all(ending.map((each) => this.#undo(each)));
  }

  async #undo(injected: Injected): Promise<void> {
    if (!this.#isInForce(injected) && this.#clock.now() >= injected.dueMs) return;
    const refusal = await this.#control.fault(formatFault(injected.undo), FAULT_MS);
    if (refusal === null) return;
    // The refusal may be harmless: a Heal may have ended the fault first, and a running server
    // refuses to start. Wait for the reports, and fail only if the fault is still in force.
    await new Promise<void>((resolve) => void this.#clock.after(REPORT_MS, resolve));
    if (this.#isInForce(injected)) throw new Error(refusal);
  }

  async #inject(
    fault: Fault,
    undo: Fault,
    fits: Injected['fits'],
    durationMs = FAULT_MS,
  ): Promise<void> {
    const injected = { undo, fits, dueMs: Infinity };
    this.#injected.push(injected);
    await this.order(fault, durationMs);
    injected.dueMs = this.#clock.now() + (this.#isInForce(injected) ? 0 : REPORT_MS);
  }

  #isInForce({ fits }: Injected): boolean {
    return listActiveFaults(this.#control.faults).some(fits);
  }
}
