/**
 * The page's side of its Worker: starts and stops the server in it, and connects the server's sockets to the page's
 * links.
 */

import { type Remote, wrap } from 'comlink';
import type { WriteRights } from '../../room/membership/admin.ts';
import type { FailpointTarget } from '../../faults/failpoints.ts';
import type { ServerCondition } from '../../faults/serverCondition.ts';
import type { Clock } from '../../core/ports/clock.ts';
import type { ProbeTopic } from '../../core/ports/probe.ts';
import type { ServerInside } from '../../core/ports/inside.ts';
import type { SnapshotRequestResult } from '../../core/quorum/runningPeer.ts';
import { reportStorageHealth } from './disk/storageHealth.ts';
import { PageClock } from './pageClock.ts';
import type { MemberServer, ServerFault, ServerHandler } from '../../room/member/memberPlatform.ts';
import type { Pipe, PipeHandler } from '../../room/transport/pipe.ts';
import type { MuxPipe, PipeHeader } from '../../room/transport/pipeMux.ts';
import { isLocalPipe, PipeMux } from '../../room/transport/pipeMux.ts';
import type { ServerTestOptions } from './worker/serverTestOptions.ts';
import type {
  ControlEvent,
  ServerStartOptions,
  TestNotification,
  TimerRequest,
  WorkerApi,
  WorkerNotification,
  WorkerPorts,
} from './worker/workerMessages.ts';

export class ServerWorker implements MemberServer {
  /** Whether the browser has failed to read a stored value since the last start. */
  hasUnreadableData = false;
  readonly clock: Clock;
  /** Resolves with a message for the user if the Worker cannot be loaded, or has an uncaught error. */
  readonly broken: Promise<string>;
  onTestNotification: ((notification: TestNotification) => void) | null = null;
  readonly #worker: Worker;
  readonly #remote: Remote<WorkerApi>;
  readonly #mux: PipeMux;
  #handler: ServerHandler | null = null;
  #resolveBroken = (_reason: string): void => {};
  #writeRights: WriteRights | null = null;
  #isSlowed = false;
  /** Why the current run has broken down. */
  #breakdown: string | null = null;

  constructor(worker: Worker) {
    this.#worker = worker;
    this.broken = new Promise((resolve) => (this.#resolveBroken = resolve));
    const control = new MessageChannel();
    const pipes = new MessageChannel();
    const ports: WorkerPorts = { control: control.port2, pipes: pipes.port2 };
    worker.postMessage(ports, [control.port2, pipes.port2]);
    worker.onerror = (event: Event) => this.#broke(describeWorkerError(event));
    this.#remote = wrap<WorkerApi>(control.port1);
    const post = (request: TimerRequest): void => control.port1.postMessage(request);
    const clock = new PageClock(
      (timerId, delayMs) => post({ kind: 'setTimer', timerId, delayMs }),
      (timerId) => post({ kind: 'clearTimer', timerId }),
    );
    this.clock = clock;
    control.port1.onmessage = ({ data }: ControlEvent<WorkerNotification>) => {
      if (data.kind !== undefined) this.#received(data, clock);
    };
    this.#mux = new PipeMux(
      { post: (frames, transfer) => pipes.port1.postMessage(frames, transfer) },
      'first',
      (header, pipe) => this.#dialled(header, pipe),
    );
    pipes.port1.onmessage = ({ data }: MessageEvent<unknown>) => this.#mux.received(data);
  }

  listen(handler: ServerHandler): void {
    this.#handler = handler;
  }

  start(options: ServerStartOptions): void {
    this.#breakdown = null;
    this.hasUnreadableData = false;
    void this.#reportFailure(this.#remote.start(options));
  }

  stop(): void {
    void this.#reportFailure(this.#remote.stop());
  }

  fault(fault: ServerFault): void {
    void this.#reportFailure(this.#remote.fault(fault));
  }

  /** Resolves when the condition is in force. */
  setCondition(condition: ServerCondition): Promise<void> {
    return this.#reportFailure(this.#remote.setCondition(condition));
  }

  setWriteRights(rights: WriteRights | null): void {
    if (JSON.stringify(rights) === JSON.stringify(this.#writeRights)) return;
    this.#writeRights = rights;
    void this.#reportFailure(this.#remote.setWriteRights(rights));
  }

  setSlowMotion(isOn: boolean): void {
    if (isOn === this.#isSlowed) return;
    this.#isSlowed = isOn;
    void this.#reportFailure(this.#remote.setSlowMotion(isOn));
  }

  learnMembers(members: string): void {
    void this.#reportFailure(this.#remote.learnMembers(members));
  }

  takeSnapshot(answer: (result: SnapshotRequestResult) => void): void {
    void this.#reportFailure(this.#remote.takeSnapshot().then(answer));
  }

  cancelSnapshot(): void {
    void this.#reportFailure(this.#remote.cancelSnapshot());
  }

  inside(): Promise<ServerInside | null> {
    return this.#remote.inside();
  }

  watch(topics: readonly ProbeTopic[], eventsPerSecondCount: number): void {
    void this.#reportFailure(this.#remote.watch(topics, eventsPerSecondCount));
  }

  setTestOptions(options: ServerTestOptions): void {
    void this.#reportFailure(this.#remote.setTestOptions(options));
  }

  setFailpoint(server: number, target: FailpointTarget | null): Promise<void> {
    return this.#reportFailure(this.#remote.setFailpoint(server, target));
  }

  /** Resolves when the page has received the server's current status, and the events that it has emitted so far. */
  flushEvents(): Promise<void> {
    return this.#reportFailure(this.#remote.flushEvents());
  }

  /** Connects to the server in the Worker. `header.from` is another server, or 0 for this page. */
  open(header: PipeHeader, handler: PipeHandler): Pipe {
    return this.#mux.open(header, handler);
  }

  /** Passes a connection from another tab to the server in the Worker. */
  accept(header: PipeHeader, pipe: Pipe): PipeHandler {
    const inner = this.#mux.open(header, {
      message: (message) => pipe.send(message),
      closed: () => pipe.close(),
    });
    return {
      message: (message) => inner.give(message),
      closed: (reason) => inner.fail(reason),
      take: (channel) => inner.move(channel),
    };
  }

  terminate(): void {
    this.#worker.terminate();
    this.#mux.end('the server was ended');
  }

  #dialled(header: PipeHeader, pipe: MuxPipe): PipeHandler {
    const handler: PipeHandler = {
      message: (message) => pipe.give(message),
      closed: (reason) => pipe.fail(reason),
    };
    const way = isLocalPipe(header)
      ? this.open(header, handler)
      : (this.#handler?.dial(header, { ...handler, take: (channel) => pipe.move(channel) }) ??
        null);
    if (way === null) {
      pipe.fail(`no tab of this room is server ${header.to} now`);
      return { message: () => {}, closed: () => {} };
    }
    return { message: (message) => way.send(message), closed: () => way.close() };
  }

  #received(message: WorkerNotification, clock: PageClock): void {
    switch (message.kind) {
      case 'status':
        return this.#breakdown === null ? this.#handler?.status(message.status) : undefined;
      case 'stopped':
        return this.#handler?.stopped(this.#breakdown ?? message.failure);
      case 'events':
        return this.#handler?.events(message.records, message.missedCount);
      case 'protectedPaths':
        return this.#handler?.protectedPaths(message.paths);
      case 'reconfigured':
        return this.#handler?.reconfigured(message.config);
      case 'unreadable':
        this.hasUnreadableData = true;
        return;
      case 'storage':
        return reportStorageHealth('worker', message.health);
      case 'timer':
        return clock.fired(message.timerId);
      case 'testEvents':
      case 'filmEvents':
      case 'halted':
      case 'drained':
        return this.onTestNotification?.(message);
      case 'tick':
        return this.#handler?.tick();
    }
  }

  /** Treats a failed request like an uncaught error in the Worker. Comlink turns such errors into rejections. */
  #reportFailure(request: Promise<void>): Promise<void> {
    return request.catch((error: unknown) => this.#broke(describeBreakdown(String(error))));
  }

  #broke(reason: string): void {
    this.#resolveBroken(reason);
    const isRunning = this.#breakdown === null;
    this.#breakdown = reason;
    // An uncaught error does not end a Worker, so its server would go on serving from an unknown state.
    if (isRunning) this.fault({ type: 'crash' });
    this.#handler?.stopped(reason);
  }
}

const describeBreakdown = (message: string): string => `The server broke: ${message}`;

/** If the script could not be loaded, the event has no message. */
const describeWorkerError = (event: Event): string =>
  event instanceof ErrorEvent
    ? describeBreakdown(event.message)
    : 'The server’s program could not be loaded. Reload the page once its address can be reached.';
