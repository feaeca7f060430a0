/** Provides the ports for one run of a tab's server: an IndexedDB disk, pipes, and a probe that reports to the page. */

import { assert } from '../../../core/base/assert.ts';
import { parseQuorumVerifier } from '../../../core/config/configText.ts';
import type { WritePolicy } from '../../../core/config/writePolicy.ts';
import type { Clock } from '../../../core/ports/clock.ts';
import type { Disk } from '../../../core/ports/disk.ts';
import type { Probe, ProbeEvent, ProbeTopic } from '../../../core/ports/probe.ts';
import type { World } from '../../../core/ports/world.ts';
import type {
  CancelSnapshot,
  RunningPeer,
  SnapshotRequestResult,
} from '../../../core/quorum/runningPeer.ts';
import { startMember } from '../../../core/quorum/startMember.ts';
import { sid } from '../../../core/wire/ids.ts';
import { copyPacketPayload } from '../../../events/ownBytes.ts';
import type { ServerFaults } from '../../../faults/serverFaults.ts';
import type { ServerParts } from '../../../faults/serverInstance.ts';
import { roomConfig } from '../../../room/membership/roomConfig.ts';
import { BatchingProbe } from '../../../room/session/batchingProbe.ts';
import type { PipeHandler } from '../../../room/transport/pipe.ts';
import type { MuxPipe, PipeHeader, PipeMux } from '../../../room/transport/pipeMux.ts';
import { PipeNetwork } from '../../../room/transport/pipeNetwork.ts';
import { IndexedDbDisk } from '../disk/indexedDbDisk.ts';
import type { ServerTestOptions } from './serverTestOptions.ts';
import { GatedPipes } from './gatedPipes.ts';
import type { ServerStartOptions, WorkerNotification } from './workerMessages.ts';
import { acceptPipe, openPipe } from './workerPipes.ts';
import { CryptoRandom } from './workerWorld.ts';

/** How often the page gets a status in which only the zxid has changed. State changes are reported at once. */
const STATUS_INTERVAL_MS = 200;

export const NOT_RUNNING: SnapshotRequestResult = {
  kind: 'refused',
  reason: 'The server is not running.',
};

interface WorkerContext {
  readonly clock: Clock;
  readonly faults: ServerFaults;
  readonly mux: PipeMux;
  readonly writePolicy: WritePolicy;
  readonly notify: (notification: WorkerNotification) => void;
  readonly test: ServerTestOptions | null;
  /** Called when the server has stopped, on request or by itself. */
  readonly exited: (reason: string) => void;
}

export class TabServerParts implements ServerParts {
  readonly network: PipeNetwork;
  readonly connections: GatedPipes;
  readonly random = new CryptoRandom();
  /** Always watches `peer`, to keep the status current. */
  readonly probe: Probe = {
    watches: (topic) =>
      topic === 'peer' ||
      this.#batches.watches(topic) ||
      this.#testBatches?.watches(topic) === true,
    emit: (event) => this.#emit(event),
  };
  readonly #options: ServerStartOptions;
  readonly #context: WorkerContext;
  readonly #batches: BatchingProbe;
  /** A test gets its events apart from the page's, which are sampled. */
  readonly #testBatches: BatchingProbe | null = null;
  #disk: IndexedDbDisk | null = null;
  #peer: ReturnType<typeof startMember> | null = null;
  #isClosed = false;
  #cancelSnapshot: CancelSnapshot = () => {};
  #answerSnapshot = (_answer: SnapshotRequestResult): void => {};
  #lastStatusKey = '';

  constructor(options: ServerStartOptions, context: WorkerContext) {
    const { clock, faults, mux, notify, test } = context;
    this.#options = options;
    this.#context = context;
    this.connections = new GatedPipes(faults);
    this.network = new PipeNetwork(
      options.sid,
      (header, handler) =>
        this.connections.dial(header, handler, (gated) => openPipe(mux, header, gated)),
      clock,
    );
    this.#batches = new BatchingProbe(sid(options.sid), clock, (batch, missedCount) => {
      const records = batch.map((record) => ({
        ...record,
        event: copyPacketPayload(record.event),
      }));
      notify({ kind: 'events', records, missedCount });
    });
    this.watch(options.watched, options.eventsPerSecondCount);
    if (test === null) return;
    this.#testBatches = new BatchingProbe(sid(options.sid), clock, (batch, missedCount) => {
      const records = batch.map(({ event, ...head }) => ({
        ...head,
        event: event.topic === 'packet' ? { ...event, data: null } : event,
      }));
      notify({ kind: 'testEvents', records, missedCount });
    });
    this.#testBatches.watch(test.topics, Infinity);
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  async openDisk(): Promise<Disk> {
    const { databaseName, disk, owner } = this.#options;
    return (this.#disk = await IndexedDbDisk.open(databaseName, disk, owner));
  }

  startPeer(world: World): RunningPeer {
    assert(this.#disk !== null, 'the disk is open');
    const { writePolicy, test } = this.#context;
    const config = {
      ...roomConfig(this.#options, this.#disk.meta.trustEmpty),
      ...test?.settings,
      writePolicy,
    };
    const { sid: self, quorumVerifier: verifier } = config;
    assert(self !== null && verifier !== null, "a tab's server is a member of its room");
    const environment = [['os.name', navigator.userAgent]] as const;
    this.#peer = startMember(config, { sid: self, verifier }, world, { environment });
    this.#pollStatus();
    return this.#peer;
  }

  close(): void {
    this.#isClosed = true;
    this.#peer = null;
    this.flushEvents();
    // A crashed server never answers.
    this.#answerSnapshot({ kind: 'abandoned' });
  }

  accept(header: PipeHeader, through: MuxPipe): PipeHandler {
    return acceptPipe(header, through, (pipe) =>
      this.connections.accept(header, pipe, (tracked) => this.network.incoming(header, tracked)),
    );
  }

  watch(topics: readonly ProbeTopic[], eventsPerSecondCount: number): void {
    this.#batches.watch(topics, eventsPerSecondCount);
  }

  flushEvents(): void {
    this.#batches.flush();
    this.#testBatches?.flush();
  }

  learnMembers(members: string): void {
    this.#peer?.learnConfig(parseQuorumVerifier(members));
  }

  takeSnapshot(): Promise<SnapshotRequestResult> {
    return new Promise((resolve) => {
      this.#answerSnapshot = resolve;
      if (this.#peer === null) resolve(NOT_RUNNING);
      else this.#cancelSnapshot = this.#peer.takeSnapshot(resolve);
    });
  }

  cancelSnapshot(): void {
    this.#cancelSnapshot();
  }

  #emit(event: ProbeEvent): void {
    if (event.topic === 'peer') {
      if (event.type === 'stopped') this.#context.exited(event.reason);
      if (event.type === 'membership') {
        this.#context.notify({ kind: 'reconfigured', config: event.active });
      }
      this.#context.clock.soon(() => this.#reportStatus());
    }
    if (this.#batches.watches(event.topic)) this.#batches.emit(event);
    if (this.#testBatches?.watches(event.topic) === true) this.#testBatches.emit(event);
  }

  #pollStatus(): void {
    if (this.#isClosed) return;
    this.#reportStatus();
    this.#context.clock.after(STATUS_INTERVAL_MS, () => this.#pollStatus());
  }

  #reportStatus(): void {
    if (this.#peer === null) return;
    const { state, leader, epoch, zxid, loggedZxid, serving, readOnly, hasDiverged, nextVoters } =
      this.#peer.status();
    const status = {
      state,
      leader,
      epoch,
      zxid,
      loggedZxid,
      serving,
      readOnly,
      hasDiverged,
      nextVoters,
    };
    const key = Object.values(status).join(' ');
    if (key === this.#lastStatusKey) return;
    this.#lastStatusKey = key;
    this.#context.notify({ kind: 'status', status });
  }
}
