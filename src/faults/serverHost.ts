/**
 * Supervises one real server across restarts: in a tab's Worker, in a process that has joined a room, or in a test
 * ensemble. Stopping or crashing takes effect immediately. Steps that need the disk are queued, so a run starts only
 * after the previous run has released the disk. Each command's promise resolves when that command and all earlier ones
 * have completed.
 */

import type { Clock } from '../core/ports/clock.ts';
import type { FailpointTarget } from './failpoints.ts';
import { HEALTHY, type ServerCondition } from './serverCondition.ts';
import { ServerFaults } from './serverFaults.ts';
import { ServerInstance, type ServerParts } from './serverInstance.ts';

export interface ArmedFailpoint extends FailpointTarget {
  readonly server: number;
  /** Called at the step, in the middle of the server's call, and before anybody else can notice. */
  halted(): void;
  /**
   * Called when the server has halted at the step and its last packets have left. The caller must then crash it, unless
   * `isCurrentRun` is false because another command has ended that run.
   */
  reached(isCurrentRun: boolean): void;
}

export class ServerHost<Parts extends ServerParts = ServerParts> {
  readonly #clock: Clock;
  readonly #faults: ServerFaults;
  #condition = HEALTHY;
  #instance: ServerInstance<Parts> | null = null;
  #stopping: ServerInstance<Parts> | null = null;
  /** The run that lost power, while its connections are still open. */
  #poweredOff: ServerInstance<Parts> | null = null;
  /** Identifies the queued start. Any later command supersedes it. */
  #pendingStart: symbol | null = null;
  #queue = Promise.resolve();
  #failpoint: ArmedFailpoint | null = null;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#faults = new ServerFaults(clock);
  }

  /** The current run, or null once a command has stopped it. It is not cleared when the server exits on its own. */
  get instance(): ServerInstance<Parts> | null {
    return this.#instance;
  }

  /** Whether there is a current run or a queued start. */
  get isStarted(): boolean {
    return this.#instance !== null || this.#pendingStart !== null;
  }

  get condition(): ServerCondition {
    return this.#condition;
  }

  /** The condition belongs to the machine, so it also applies to later runs. */
  setCondition(condition: ServerCondition): void {
    this.#condition = condition;
    this.#faults.apply(condition);
    this.#instance?.parts.connections.cutOffChanged();
  }

  /** Replaces the previous failpoint. It also applies to later runs, until one reaches it. */
  setFailpoint(failpoint: ArmedFailpoint | null): void {
    this.#failpoint = failpoint;
    const instance = this.#instance;
    if (failpoint === null) return instance?.failpoints.disarm();
    instance?.failpoints.arm(failpoint, {
      server: failpoint.server,
      halted: () => {
        this.#failpoint = null;
        failpoint.halted();
      },
      drained: () => failpoint.reached(this.#instance === instance),
    });
  }

  /**
   * Starts the server unless it is already running. If the start fails, the promise rejects and the server stays
   * stopped.
   */
  start(createParts: (faults: ServerFaults) => Parts): Promise<void> {
    if (this.#instance !== null) return this.#queue;
    this.closeSilentConnections();
    const request = Symbol('start');
    this.#pendingStart = request;
    return this.#enqueue(async () => {
      if (this.#pendingStart !== request) return;
      this.#pendingStart = null;
      // Reapply the condition, because a crash clears the freeze.
      this.#faults.apply(this.#condition);
      const instance = new ServerInstance(createParts(this.#faults), this.#clock, this.#faults);
      this.#instance = instance;
      this.setFailpoint(this.#failpoint);
      try {
        await instance.start();
      } catch (error) {
        if (this.#instance === instance) this.#instance = null;
        await instance.stop();
        throw error;
      }
    });
  }

  stop(): Promise<void> {
    return this.#end(async (instance) => {
      this.#stopping = instance;
      await instance.stop();
      this.#stopping = null;
    });
  }

  /** Kills the current run. To interrupt a shutdown in progress, use {@link abortStop}. */
  crash(): Promise<void> {
    return this.#end((instance) => instance.crash());
  }

  /** Crashes a run that is shutting down. The promise returned by `stop` reports the outcome. */
  abortStop(): void {
    void this.#stopping?.crash();
  }

  powerOff(): Promise<void> {
    this.#poweredOff = this.#instance ?? this.#poweredOff;
    return this.#end((instance) => instance.powerOff());
  }

  /** Crashes the server, and calls `deleteData` once the disk is released. */
  async wipe(deleteData: () => Promise<void> | void): Promise<void> {
    this.closeSilentConnections();
    await Promise.all([this.crash(), this.#enqueue(deleteData)]);
  }

  /** Closes the connections that {@link powerOff} has left open. */
  closeSilentConnections(): void {
    void this.#poweredOff?.crash();
    this.#poweredOff = null;
  }

  #end(end: (instance: ServerInstance<Parts>) => Promise<void>): Promise<void> {
    const instance = this.#instance;
    this.#instance = null;
    this.#pendingStart = null;
    const ended = instance === null ? undefined : end(instance);
    return this.#enqueue(() => ended);
  }

  /** Queues a step. If it fails, only its own promise rejects and later steps still run. */
  #enqueue(step: () => Promise<void> | void): Promise<void> {
    const done = this.#queue.then(step);
    this.#queue = done.catch(() => undefined);
    return done;
  }
}
