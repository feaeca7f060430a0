/** Provides the ports for one run of a member's server: the platform's disk, pipes, and a probe that reports to the member. */

import { assert } from '../../core/base/assert.ts';
import { parseQuorumVerifier } from '../../core/config/configText.ts';
import type { PeerConfig } from '../../core/config/peerConfig.ts';
import type { WritePolicy, WordPolicy } from '../../core/config/writePolicy.ts';
import type { Clock } from '../../core/ports/clock.ts';
import type { Disk } from '../../core/ports/disk.ts';
import type { Probe, ProbeEvent } from '../../core/ports/probe.ts';
import type { Random } from '../../core/ports/random.ts';
import { compareStatus, type LogEnd } from '../../core/ports/serverStatus.ts';
import type { World } from '../../core/ports/world.ts';
import type { PeerOptions, PeerStatus, RunningPeer } from '../../core/quorum/runningPeer.ts';
import { startMember } from '../../core/quorum/startMember.ts';
import { sid as sidOf } from '../../core/wire/ids.ts';
import { isHeartbeat, SLOW_VOTE_MS } from '../../events/recording/index.ts';
import { maxZxid, NO_ZXID } from '../../events/model/index.ts';
import type { ServerFaults } from '../../faults/serverFaults.ts';
import type { ServerParts } from '../../faults/serverInstance.ts';
import { roomConfig } from '../membership/roomConfig.ts';
import type { OwnStatus } from '../membership/signalling/serverReport.ts';
import { BatchingProbe } from '../session/batchingProbe.ts';
import { readEventClock } from '../session/eventClock.ts';
import { type Pipe, type PipeHandler, unreachablePipe } from '../transport/pipe.ts';
import type { PipeHeader } from '../transport/pipeMux.ts';
import { PipeNetwork } from '../transport/pipeNetwork.ts';
import { GatedPipes } from './gatedPipes.ts';
import type { RunOptions, ServerHandler } from './memberPlatform.ts';
import { OutlineTracker } from './outlineTracker.ts';
import { SessionCensus } from './sessionCensus.ts';
import { SlowedNetwork } from './slowedNetwork.ts';
import { PublicNames } from './publicNames.ts';

/** How often the member gets a status in which only zxids or sessions have changed. State changes are reported at once. */
const STATUS_INTERVAL_MS = 200;

export interface RunPlatform {
  readonly environment: PeerOptions['environment'];
  /** Also gets the server's events, at once and without sampling. */
  readonly probe: Probe | null;
  /** `settings` override `config`. Only a new server's empty disk may have `dbAutocreate`. */
  openDisk(config: PeerConfig): Promise<{ disk: Disk; settings: Partial<PeerConfig> }>;
  /** See {@link ServerParts.close}. */
  close(): void | Promise<void>;
}

interface RunContext {
  readonly clock: Clock;
  readonly random: Random;
  readonly faults: ServerFaults;
  readonly writePolicy: WritePolicy;
  readonly wordPolicy: WordPolicy;
  readonly handler: ServerHandler;
  isSlowed(): boolean;
  isFrozen(): boolean;
  /** Called when the server has stopped, on request or by itself. */
  exited(reason: string): void;
  /** Called when the disk can be opened again. */
  released(): void;
}

export class HostedRun implements ServerParts {
  readonly network: PipeNetwork;
  readonly connections: GatedPipes;
  readonly random: Random;
  readonly batches: BatchingProbe;
  /** Always watches `peer`, `session` and `connection`, to keep the status current. */
  readonly probe: Probe = {
    watches: (topic) =>
      topic === 'peer' ||
      topic === 'session' ||
      topic === 'connection' ||
      this.batches.watches(topic) ||
      this.#platform.probe?.watches(topic) === true,
    emit: (event) => this.#emit(event),
  };
  readonly #platform: RunPlatform;
  readonly #context: RunContext;
  readonly #census: SessionCensus;
  readonly #outline: OutlineTracker;
  readonly #names = new PublicNames(() => this.#peer?.runningServer ?? null);
  #config: PeerConfig;
  #peer: ReturnType<typeof startMember> | null = null;
  #slowed: SlowedNetwork | null = null;
  #isClosed = false;
  /** A server enters its first state when it has read its disk. */
  #isLoading = true;
  #roleChangedMs: number;
  #isPollDue = false;
  #lastStatus: OwnStatus | null = null;

  constructor(options: RunOptions, platform: RunPlatform, context: RunContext) {
    const { clock, faults, handler, writePolicy, wordPolicy } = context;
    this.#platform = platform;
    this.#context = context;
    // Slow motion delays both a vote and its reply, so an election needs twice the delay.
    const extraElectionTimeMs = (): number => (context.isSlowed() ? 2 * SLOW_VOTE_MS : 0);
    this.#config = { ...roomConfig(options, false), writePolicy, wordPolicy, extraElectionTimeMs };
    this.#census = new SessionCensus(
      options.sid,
      () => this.#peer?.cnxnFactory?.cnxns ?? [],
      (id) => (this.#peer?.db.tree.ephemerals(id).size ?? 0) > 0,
    );
    this.#outline = new OutlineTracker(options.sid, () => this.#nowMs);
    this.#roleChangedMs = this.#nowMs;
    this.random = context.random;
    this.connections = new GatedPipes(faults);
    this.network = new PipeNetwork(
      options.sid,
      (header, pipeHandler) =>
        this.connections.dial(
          header,
          pipeHandler,
          (gated) => handler.dial(header, gated) ?? unreachablePipe(header.to, gated),
        ),
      clock,
    );
    this.batches = new BatchingProbe(
      sidOf(options.sid),
      clock,
      (records, missedCount) => handler.events(records, missedCount),
      (record) => this.#names.mark(record),
    );
  }

  /** The current time on the clock that timestamps the server's events. */
  get #nowMs(): number {
    return readEventClock(this.#context.clock);
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Null until the disk is open, and again once the run has ended. */
  get peer(): ReturnType<typeof startMember> | null {
    return this.#peer;
  }

  async openDisk(): Promise<Disk> {
    const { disk, settings } = await this.#platform.openDisk(this.#config);
    this.#config = { ...this.#config, ...settings };
    return disk;
  }

  startPeer(world: World): RunningPeer {
    const { sid, quorumVerifier: verifier } = this.#config;
    assert(sid !== null && verifier !== null, 'a seat is a member of its room');
    const { environment } = this.#platform;
    const network = new SlowedNetwork(world.network, world.clock, this.#context.isSlowed());
    this.#slowed = network;
    this.#peer = startMember(
      this.#config,
      { sid, verifier },
      { ...world, network },
      { environment },
    );
    this.reportStatus();
    this.#pollSoon();
    return this.#peer;
  }

  async close(): Promise<void> {
    const logEnd = this.#findLogEnd();
    this.#isClosed = true;
    this.#peer = null;
    this.batches.flush();
    if (this.#lastStatus !== null) this.#context.handler.status({ ...this.#lastStatus, logEnd });
    await this.#platform.close();
    this.#context.released();
  }

  accept(header: PipeHeader, pipe: Pipe): PipeHandler {
    return this.connections.accept(header, pipe, (gated) => this.network.incoming(header, gated));
  }

  slowMotionChanged(): void {
    this.#slowed?.setOn(this.#context.isSlowed());
  }

  learnMembers(members: string): void {
    this.#peer?.learnConfig(parseQuorumVerifier(members));
  }

  #emit(emitted: ProbeEvent): void {
    this.#slowed?.observe(emitted);
    const hasDuration = emitted.type === 'decided' || emitted.type === 'upToDate';
    const event =
      hasDuration && this.#context.isSlowed() ? { ...emitted, isSlowed: true } : emitted;
    if (event.topic === 'peer') {
      const { clock, handler } = this.#context;
      if (event.type === 'stopped') this.#context.exited(event.reason);
      // Deferred, because the server is in the middle of a call.
      clock.soon(() => {
        if (event.type === 'membership') handler.reconfigured(event.active);
        // Pages explain a new role from the server's events, so send the events before the status.
        if (event.type === 'serving' && event.serving) this.batches.flush();
        this.reportStatus();
      });
    }
    if (!isHeartbeat(event)) this.#pollSoon();
    if (event.topic === 'session') this.#census.observe(event);
    if (this.batches.watches(event.topic)) this.batches.emit(event);
    if (this.#platform.probe?.watches(event.topic) === true) this.#platform.probe.emit(event);
    // Update the state last, so that its timestamps are not earlier than the event's timestamp.
    if (event.type === 'state') this.#isLoading = false;
    if (event.type === 'state' || event.type === 'serving') this.#roleChangedMs = this.#nowMs;
    this.#outline.observe(event);
  }

  /**
   * Schedules a status report. An idle server needs no polling, because its host reports the status
   * before each keep-alive.
   */
  #pollSoon(): void {
    if (this.#isPollDue || this.#isClosed) return;
    this.#isPollDue = true;
    this.#context.clock.after(STATUS_INTERVAL_MS, () => {
      this.#isPollDue = false;
      const before = this.#lastStatus;
      this.reportStatus();
      // Keep polling a server that has no connections to other servers. It sends no packets, so no
      // packet event would trigger a report after a write.
      const isAlone = before?.serving === true && before.outline?.connections.length === 0;
      if (isAlone || this.#lastStatus !== before) this.#pollSoon();
    });
  }

  /**
   * Returns the bounds of the log's end, for a server that is stopped or frozen. The end is not
   * exact: a flush in progress may still reach the disk, and so may a snapshot from the leader.
   */
  #findLogEnd(): LogEnd | undefined {
    if (this.#peer?.db.initialized !== true) return undefined;
    const { lastDurableZxid, lastAppendedZxid } = this.#peer.db;
    const { state, serving } = this.#peer.status();
    const isSynchronizing = !serving && (state === 'FOLLOWING' || state === 'OBSERVING');
    const hasUpTo = maxZxid(lastDurableZxid, NO_ZXID);
    return { hasUpTo, lacksAfter: isSynchronizing ? null : maxZxid(hasUpTo, lastAppendedZxid) };
  }

  /** Does nothing if the status is unchanged. */
  reportStatus(): void {
    if (this.#peer === null) return;
    const own = toOwnStatus(this.#peer.status());
    const protectedPaths = this.#names.takeProtectedPaths();
    if (protectedPaths !== null) this.#context.handler.protectedPaths(protectedPaths);
    const outline = this.#outline.describe(this.#peer.db, own, this.#names);
    const lastSent = this.#peer.listLastSent();
    const status = {
      ...own,
      ...(this.#isLoading && { isLoading: true }),
      roleChangedMs: this.#roleChangedMs,
      sessions: this.#census.count(),
      outline,
      ...(lastSent.length > 0 && { lastSent }),
      ...(this.#context.isFrozen() && { logEnd: this.#findLogEnd() }),
    };
    if (this.#lastStatus !== null && compareStatus(this.#lastStatus, status) === 'same') return;
    this.#lastStatus = status;
    this.#context.handler.status(status);
  }
}

const toOwnStatus = ({ sid: _sid, servers: _servers, ...status }: PeerStatus): OwnStatus => status;
