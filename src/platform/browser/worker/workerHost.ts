/** The Worker's side of a tab's server: carries out the page's requests on a {@link HostedServer} with an IndexedDB disk. */

import { expose } from 'comlink';
import type { WriteRights } from '../../../room/membership/admin.ts';
import type { Timer } from '../../../core/ports/clock.ts';
import type { ServerInside } from '../../../core/ports/inside.ts';
import type { ProbeTopic } from '../../../core/ports/probe.ts';
import type { CancelSnapshot, SnapshotRequestResult } from '../../../core/quorum/runningPeer.ts';
import { copyPacketPayload } from '../../../events/recording/index.ts';
import type { FailpointTarget } from '../../../faults/failpoints.ts';
import type { ServerCondition } from '../../../faults/serverCondition.ts';
import { HostedServer } from '../../../room/member/hostedServer.ts';
import type { ServerFault } from '../../../room/member/memberPlatform.ts';
import { PipeMux } from '../../../room/transport/pipeMux.ts';
import { IndexedDbDisk } from '../disk/indexedDbDisk.ts';
import { explainStorageError } from '../disk/storageErrors.ts';
import { onStorageDamage, onStorageHealth } from '../disk/storageHealth.ts';
import type { ServerTestOptions } from './serverTestOptions.ts';
import { TestProbe } from './testProbe.ts';
import type {
  ControlEvent,
  ServerStartOptions,
  TimerRequest,
  WorkerApi,
  WorkerNotification,
  WorkerPorts,
} from './workerMessages.ts';
import { acceptPipe, openPipe } from './workerPipes.ts';
import { CryptoRandom, WorkerClock } from './workerWorld.ts';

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
  onStorageDamage('unreadable', () => notify({ kind: 'unreadable' }));
  expose(new WorkerHost(clock, pipes, notify), control);
}

class WorkerHost implements WorkerApi {
  readonly #clock: WorkerClock;
  readonly #notify: Notify;
  readonly #server: HostedServer;
  #test: ServerTestOptions | null = null;
  #testProbe: TestProbe | null = null;
  #cancelSnapshot: CancelSnapshot = () => {};
  #answerSnapshot = (_answer: SnapshotRequestResult): void => {};

  constructor(clock: WorkerClock, pipes: MessagePort, notify: Notify) {
    this.#clock = clock;
    this.#notify = notify;
    // A reported error becomes the Worker's `error` event.
    const server = new HostedServer(clock, new CryptoRandom(), (error) => reportError(error));
    this.#server = server;
    const mux = new PipeMux(
      { post: (frames, transfer) => pipes.postMessage(frames, transfer) },
      'second',
      (header, through) =>
        server.run === null
          ? null
          : acceptPipe(header, through, (pipe) => server.accept(header, pipe)),
    );
    pipes.onmessage = ({ data }: MessageEvent<unknown>) => mux.received(data);
    server.listen({
      status: (status) => notify({ kind: 'status', status }),
      stopped: (failure) => notify({ kind: 'stopped', failure }),
      events: (batch, missedCount) => {
        const records = batch.map((each) => ({ ...each, event: copyPacketPayload(each.event) }));
        notify({ kind: 'events', records, missedCount });
      },
      protectedPaths: (paths) => notify({ kind: 'protectedPaths', paths }),
      reconfigured: (config) => notify({ kind: 'reconfigured', config }),
      tick: () => notify({ kind: 'tick' }),
      dial: (header, handler) => openPipe(mux, header, handler),
    });
  }

  start(options: ServerStartOptions): void {
    const { sid, databaseName, disk: meta, owner } = options;
    const test = this.#test;
    const probe = (this.#testProbe =
      test === null ? null : new TestProbe(sid, test.topics, this.#clock, this.#notify));
    this.#server.start(options, {
      environment: [['os.name', navigator.userAgent]],
      probe,
      openDisk: async () => {
        const disk = await IndexedDbDisk.open(databaseName, meta, owner).catch((error: unknown) => {
          if (!(error instanceof DOMException)) throw error;
          throw new Error(explainStorageError(error).message, { cause: error });
        });
        return { disk, settings: { dbAutocreate: disk.meta.trustEmpty, ...test?.settings } };
      },
      close: () => {
        probe?.flush();
        // A crashed server never answers.
        this.#answerSnapshot({ kind: 'abandoned' });
        this.#cancelSnapshot = () => {};
      },
    });
  }

  stop(): void {
    this.#server.stop();
  }

  fault(fault: ServerFault): void {
    this.#server.fault(fault);
  }

  setCondition(condition: ServerCondition): void {
    this.#server.host.setCondition(condition);
  }

  setWriteRights(rights: WriteRights | null): void {
    this.#server.setWriteRights(rights);
  }

  setSlowMotion(isOn: boolean): void {
    this.#server.setSlowMotion(isOn);
  }

  learnMembers(members: string): void {
    this.#server.learnMembers(members);
  }

  watch(topics: readonly ProbeTopic[], eventsPerSecondCount: number): void {
    this.#server.watch(topics, eventsPerSecondCount);
  }

  takeSnapshot(): Promise<SnapshotRequestResult> {
    return new Promise((resolve) => {
      const peer = this.#server.run?.peer ?? null;
      this.#answerSnapshot = resolve;
      if (peer === null) resolve({ kind: 'refused', reason: 'The server is not running.' });
      else this.#cancelSnapshot = peer.takeSnapshot(resolve);
    });
  }

  cancelSnapshot(): void {
    this.#cancelSnapshot();
  }

  inside(): ServerInside | null {
    return this.#server.host.instance?.peer?.inside() ?? null;
  }

  setTestOptions(options: ServerTestOptions): void {
    this.#test = options;
  }

  setFailpoint(server: number, target: FailpointTarget | null): void {
    if (target === null) return this.#server.host.setFailpoint(null);
    this.#server.host.setFailpoint({
      ...target,
      server,
      halted: () => this.#notify({ kind: 'halted', step: target.step }),
      reached: (isCurrentRun) => this.#notify({ kind: 'drained', isCurrentRun }),
    });
  }

  flushEvents(): void {
    this.#server.run?.reportStatus();
    this.#server.run?.batches.flush();
    this.#testProbe?.flush();
  }
}
