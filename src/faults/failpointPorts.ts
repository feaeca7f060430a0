/**
 * Wraps the probe, the network and the disk of one run of a server, so that a failpoint can halt it. The core cannot be
 * interrupted, so it finishes its call, but nothing that it does after the step has any effect.
 */

import type { Clock } from '../core/ports/clock.ts';
import type { Disk } from '../core/ports/disk.ts';
import type { Network } from '../core/ports/network.ts';
import type { Probe, ProbeEvent } from '../core/ports/probe.ts';
import {
  FAILPOINT_TOPICS,
  type FailpointStep,
  type FailpointTarget,
  StepFinder,
} from './failpoints.ts';
import { HaltingNetwork } from './haltingNetwork.ts';

/** A peer that does not read must not keep the server from crashing. */
const MAX_DRAIN_MS = 1_000;
const DRAIN_POLL_MS = 2;

export interface FailpointListener {
  readonly server: number;
  /** Called at the step, in the middle of the server's call. */
  halted(): void;
  /** Called when the server's last packets have left. */
  drained(): void;
}

export class FailpointPorts {
  readonly network: HaltingNetwork;
  readonly probe: Probe = {
    watches: (topic) =>
      this.#isHalted
        ? topic === 'packet'
        : this.#probe.watches(topic) || (this.#armed !== null && FAILPOINT_TOPICS.includes(topic)),
    emit: (event) => this.#emit(event),
  };
  readonly #probe: Probe;
  readonly #clock: Clock;
  #armed: { readonly finder: StepFinder; readonly listener: FailpointListener } | null = null;
  #isHalted = false;

  /** `clock` must keep running after the halt. */
  constructor(network: Network, probe: Probe, clock: Clock) {
    this.network = new HaltingNetwork(network);
    this.#probe = probe;
    this.#clock = clock;
  }

  get isHalted(): boolean {
    return this.#isHalted;
  }

  arm(target: FailpointTarget, listener: FailpointListener): void {
    this.#armed = { finder: new StepFinder(target), listener };
  }

  disarm(): void {
    this.#armed = null;
  }

  wrapDisk(disk: Disk): Disk {
    const unlessHalted =
      <Args extends unknown[]>(change: (...args: Args) => void) =>
      (...args: Args): void => {
        if (!this.#isHalted) change(...args);
      };
    return {
      ...disk,
      append: unlessHalted(disk.append),
      flush: unlessHalted(disk.flush),
      truncate: unlessHalted(disk.truncate),
      replace: unlessHalted(disk.replace),
      remove: unlessHalted(disk.remove),
      ...(disk.kept && { kept: { ...disk.kept, change: unlessHalted(disk.kept.change) } }),
    };
  }

  #emit(event: ProbeEvent): void {
    const armed = this.#armed;
    if (armed === null && !this.#isHalted) return this.#probe.emit(event);
    const moment = this.#isHalted ? null : (armed?.finder.read(event) ?? null);
    if (moment === 'before') this.network.halt();
    if (event.type === 'sent') this.network.sending(event);
    if (this.#isHalted || armed === null) return;
    if (moment !== 'before' && this.#probe.watches(event.topic)) this.#probe.emit(event);
    if (moment !== null) this.#halt(armed.finder.step, armed.listener);
  }

  #halt(step: FailpointStep, listener: FailpointListener): void {
    this.#isHalted = true;
    this.network.halt();
    const text = `Server ${listener.server} reached the failpoint ${step}.`;
    this.#probe.emit({ topic: 'room', type: 'note', text, failed: false, failpoint: step });
    listener.halted();
    this.#clock.soon(() => {
      const isDrained = this.network.close();
      const endMs = this.#clock.now() + MAX_DRAIN_MS;
      const check = (): void => {
        if (isDrained() || this.#clock.now() >= endMs) listener.drained();
        else this.#clock.after(DRAIN_POLL_MS, check);
      };
      this.#clock.soon(check);
    });
  }
}
