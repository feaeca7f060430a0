/** Runs a member's server on a {@link ServerHost}: in a tab's Worker, in a Node process or in the simulator. */

import { assert } from '../../core/base/assert.ts';
import { errorMessage } from '../../core/base/errors.ts';
import type { Clock, Timer } from '../../core/ports/clock.ts';
import type { ProbeTopic } from '../../core/ports/probe.ts';
import type { Random } from '../../core/ports/random.ts';
import type { ServerCondition } from '../../faults/serverCondition.ts';
import type { ServerFaults } from '../../faults/serverFaults.ts';
import { ServerHost } from '../../faults/serverHost.ts';
import { createViewerPolicy, createWordPolicy } from '../audience/viewerPolicy.ts';
import type { WriteRights } from '../membership/admin.ts';
import { loopback } from '../transport/loopback.ts';
import { TICK_MS } from '../transport/peerLink.ts';
import { type Pipe, type PipeHandler, refusePipe } from '../transport/pipe.ts';
import type { PipeHeader } from '../transport/pipeMux.ts';
import { HostedRun, type RunPlatform } from './hostedRun.ts';
import type { MemberServer, RunOptions, ServerFault, ServerHandler } from './memberPlatform.ts';

export class HostedServer implements MemberServer {
  readonly host: ServerHost<HostedRun>;
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #broke: ((error: unknown) => void) | undefined;
  #handler: ServerHandler | null = null;
  /** The latest run, until it has released the disk. */
  #run: HostedRun | null = null;
  /** True from a start until the handler has been notified of the stop. */
  #isActive = false;
  #failure: string | null = null;
  #writeRights: WriteRights | null = null;
  #isSlowed = false;
  #watched: Parameters<MemberServer['watch']> = [[], 0];
  #ticking: Timer | null = null;

  /** `broke` gets the unexpected errors of a shutdown. Without it, they are unhandled rejections. */
  constructor(clock: Clock, random: Random, broke?: (error: unknown) => void) {
    this.#clock = clock;
    this.#random = random;
    this.#broke = broke;
    this.host = new ServerHost(clock);
  }

  /** The run that is starting, serving or shutting down. */
  get run(): HostedRun | null {
    return this.#run?.isClosed === false ? this.#run : null;
  }

  listen(handler: ServerHandler): void {
    this.#handler = handler;
    const tick = (): void => {
      if (!this.host.condition.isFrozen) {
        this.run?.reportStatus();
        this.run?.batches.flush();
        handler.tick();
      }
      this.#ticking = this.#clock.after(TICK_MS, tick);
    };
    this.#ticking = this.#clock.after(TICK_MS, tick);
  }

  /** Stops the periodic timer that calls the handler's `tick`. */
  close(): void {
    this.#ticking?.cancel();
  }

  /** If a server is still running, as after an uncaught error in a Worker, it is stopped first. */
  start(options: RunOptions, platform: RunPlatform): void {
    this.#isActive = true;
    this.#failure = null;
    this.stop();
    const started = this.host
      .start((faults) => this.#createRun(options, platform, faults))
      .catch((error: unknown) => void (this.#failure ??= errorMessage(error)));
    this.#notifyIfStoppedAfter(started);
  }

  stop(): void {
    this.#notifyIfStoppedAfter(this.host.stop());
  }

  fault(fault: ServerFault): void {
    switch (fault.type) {
      case 'crash':
        this.#failure = 'This server was crashed.';
        // A shutdown may hang, for example on a disk that the browser has deleted.
        this.host.abortStop();
        return this.#notifyIfStoppedAfter(this.host.crash());
      case 'break':
        return this.run?.connections.break(fault.server);
      case 'expire':
        return void this.host.instance?.peer?.expireSession(fault.session);
    }
  }

  setCondition(condition: ServerCondition): Promise<void> {
    const wasFrozen = this.host.condition.isFrozen;
    this.host.setCondition(condition);
    if (wasFrozen !== condition.isFrozen) this.run?.reportStatus();
    return Promise.resolve();
  }

  setWriteRights(rights: WriteRights | null): void {
    this.#writeRights = rights;
  }

  setSlowMotion(isOn: boolean): void {
    if (isOn === this.#isSlowed) return;
    this.#isSlowed = isOn;
    this.run?.slowMotionChanged();
  }

  learnMembers(members: string): void {
    if (!this.host.condition.isFrozen) this.run?.learnMembers(members);
  }

  watch(topics: readonly ProbeTopic[], eventsPerSecondCount: number): void {
    this.#watched = [topics, eventsPerSecondCount];
    this.run?.batches.watch(...this.#watched);
  }

  open(header: PipeHeader, handler: PipeHandler): Pipe {
    return loopback(this.#clock, handler, (pipe) => this.accept(header, pipe));
  }

  accept(header: PipeHeader, pipe: Pipe): PipeHandler {
    return this.run?.accept(header, pipe) ?? refusePipe(pipe);
  }

  #createRun(options: RunOptions, platform: RunPlatform, faults: ServerFaults): HostedRun {
    assert(this.#handler !== null, 'a member listens to its server');
    this.#failure = null;
    const readRights = (): WriteRights | null => this.#writeRights;
    const run: HostedRun = new HostedRun(options, platform, {
      clock: this.#clock,
      random: this.#random,
      faults,
      writePolicy: createViewerPolicy(readRights),
      wordPolicy: createWordPolicy(readRights),
      handler: this.#handler,
      isSlowed: () => this.#isSlowed,
      isFrozen: () => this.host.condition.isFrozen,
      exited: (reason) => {
        const isCurrent = (): boolean => this.host.instance?.parts === run;
        if (!isCurrent()) return;
        this.#failure = reason;
        // Deferred, because the server is in the middle of emitting its event.
        this.#clock.soon(() => isCurrent() && this.stop());
      },
      released: () => (this.#run = null),
    });
    run.batches.watch(...this.#watched);
    return (this.#run = run);
  }

  #notifyIfStoppedAfter(command: Promise<void>): void {
    const notifyIfStopped = (): void => {
      if (!this.#isActive || this.host.isStarted || this.#run !== null) return;
      this.#isActive = false;
      this.#handler?.stopped(this.#failure);
    };
    void command.then(notifyIfStopped, this.#broke);
  }
}
