/** The Worker's side of a tab's server: carries out the page's requests on a {@link ServerHost}. */

import { expose } from 'comlink';
import { errorMessage } from '../../../core/base/errors.ts';
import type { Timer } from '../../../core/ports/clock.ts';
import type { ServerInside } from '../../../core/ports/inside.ts';
import type { ProbeTopic } from '../../../core/ports/probe.ts';
import type { SnapshotRequestResult } from '../../../core/quorum/runningPeer.ts';
import type { FailpointStep } from '../../../faults/failpoints.ts';
import type { ServerCondition } from '../../../faults/serverCondition.ts';
import type { ServerFaults } from '../../../faults/serverFaults.ts';
import { ServerHost } from '../../../faults/serverHost.ts';
import { createViewerPolicy } from '../../../room/audience/viewerPolicy.ts';
import { PipeMux } from '../../../room/transport/pipeMux.ts';
import { explainStorageError } from '../disk/storageErrors.ts';
import { onStorageHealth } from '../disk/storageHealth.ts';
import type { ServerTestOptions } from './serverTestOptions.ts';
import { NOT_RUNNING, TabServerParts } from './tabServerParts.ts';
import type {
  ControlEvent,
  FaultMessage,
  ServerStartOptions,
  TimerRequest,
  WorkerApi,
  WorkerNotification,
  WorkerPorts,
} from './workerMessages.ts';
import { WorkerClock } from './workerWorld.ts';

/** The page sends a keep-alive on each tick. A peer link counts as dead after four missed ones. */
const TICK_MS = 500;

type Notify = (notification: WorkerNotification) => void;

export function serveOnPorts({ control, pipes }: WorkerPorts): void {
  const clock = new WorkerClock();
  const notify: Notify = (notification) => control.postMessage(notification);
  const timers = new Map<number, Timer>();
  control.addEventListener('message', ({ data }: ControlEvent<TimerRequest>) => {
    if (data.kind === 'setTimer') {
      const { timerId, delayMs } = data;
      const fire = (): void => {
        timers.delete(timerId);
        notify({ kind: 'timer', timerId });
      };
      timers.set(timerId, clock.after(delayMs, fire));
    } else if (data.kind === 'clearTimer') {
      timers.get(data.timerId)?.cancel();
      timers.delete(data.timerId);
    }
  });
  onStorageHealth((health) => notify({ kind: 'storage', health }));
  expose(new WorkerHost(clock, pipes, notify), control);
}

class WorkerHost implements WorkerApi {
  readonly #clock: WorkerClock;
  readonly #notify: Notify;
  readonly #mux: PipeMux;
  readonly #host: ServerHost<TabServerParts>;
  /** The latest run, until the page has been notified that it stopped. */
  #parts: TabServerParts | null = null;
  /** True from a start until the page has been notified of the stop. */
  #isActive = false;
  #failure: string | null = null;
  #editors: readonly number[] | null = null;
  #test: ServerTestOptions | null = null;

  constructor(clock: WorkerClock, pipes: MessagePort, notify: Notify) {
    this.#clock = clock;
    this.#notify = notify;
    this.#host = new ServerHost(clock);
    this.#mux = new PipeMux(
      { post: (frames, transfer) => pipes.postMessage(frames, transfer) },
      'second',
      (header, through) => this.#parts?.accept(header, through) ?? null,
    );
    pipes.onmessage = ({ data }: MessageEvent<unknown>) => this.#mux.received(data);
    this.#tick();
  }

  start(options: ServerStartOptions): void {
    this.#isActive = true;
    this.#failure = null;
    this.stop();
    const started = this.#host
      .start((faults) => this.#createParts(options, faults))
      .catch((error: unknown) => void (this.#failure ??= describeStartFailure(error)));
    this.#notifyIfStoppedAfter(started);
  }

  stop(): void {
    this.#notifyIfStoppedAfter(this.#host.stop());
  }

  fault(fault: FaultMessage): void {
    switch (fault.type) {
      case 'crash':
        this.#failure = 'This server was crashed.';
        // A shutdown may hang, for example on a disk that the browser has deleted.
        this.#host.abortStop();
        return this.#notifyIfStoppedAfter(this.#host.crash());
      case 'break':
        return this.#parts?.connections.break(fault.server);
      case 'expire':
        return void this.#host.instance?.peer?.expireSession(fault.session);
    }
  }

  setCondition(condition: ServerCondition): void {
    this.#host.setCondition(condition);
  }

  setEditors(editors: readonly number[] | null): void {
    this.#editors = editors;
  }

  learnMembers(members: string): void {
    if (!this.#host.condition.isFrozen) this.#parts?.learnMembers(members);
  }

  watch(topics: readonly ProbeTopic[], eventsPerSecondCount: number): void {
    this.#parts?.watch(topics, eventsPerSecondCount);
  }

  async takeSnapshot(): Promise<SnapshotRequestResult> {
    return this.#parts?.takeSnapshot() ?? NOT_RUNNING;
  }

  cancelSnapshot(): void {
    this.#parts?.cancelSnapshot();
  }

  inside(): ServerInside | null {
    return this.#host.instance?.peer?.inside() ?? null;
  }

  setTestOptions(options: ServerTestOptions): void {
    this.#test = options;
  }

  setFailpoint(server: number, step: FailpointStep | null): void {
    if (step === null) return this.#host.setFailpoint(null);
    this.#host.setFailpoint({
      server,
      step,
      reached: (isCurrentRun) => this.#notify({ kind: 'halted', step, isCurrentRun }),
    });
  }

  flushEvents(): void {
    this.#parts?.flushEvents();
  }

  #createParts(options: ServerStartOptions, faults: ServerFaults): TabServerParts {
    this.#failure = null;
    const parts: TabServerParts = new TabServerParts(options, {
      clock: this.#clock,
      faults,
      mux: this.#mux,
      writePolicy: createViewerPolicy(() => this.#editors),
      notify: this.#notify,
      test: this.#test,
      exited: (reason) => {
        const isCurrent = (): boolean => this.#host.instance?.parts === parts;
        if (!isCurrent()) return;
        this.#failure = reason;
        // Deferred, because the server is in the middle of emitting its event.
        this.#clock.soon(() => isCurrent() && this.stop());
      },
    });
    return (this.#parts = parts);
  }

  /**
   * Notifies the page if the server is stopped once `command` completes. A rejection becomes the Worker's `error`
   * event.
   */
  #notifyIfStoppedAfter(command: Promise<void>): void {
    const notifyIfStopped = (): void => {
      if (!this.#isActive || this.#host.isStarted || this.#parts?.isClosed === false) return;
      this.#isActive = false;
      this.#parts = null;
      this.#notify({ kind: 'stopped', failure: this.#failure });
    };
    command.then(notifyIfStopped, (error: unknown) => reportError(error));
  }

  #tick(): void {
    if (!this.#host.condition.isFrozen) this.#notify({ kind: 'tick' });
    this.#clock.after(TICK_MS, () => this.#tick());
  }
}

function describeStartFailure(error: unknown): string {
  if (error instanceof DOMException) return explainStorageError(error).message;
  return errorMessage(error);
}
