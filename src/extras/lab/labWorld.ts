/**
 * The simulated ensemble and clients of a run. Every operation returns at once; its effects appear as virtual time
 * advances.
 */

import type { PeerConfig } from '../../core/config/peerConfig.ts';
import type { QuorumVerifier } from '../../core/config/quorumVerifier.ts';
import type { Fault, MembersCommand } from '../../core/ports/command.ts';
import type { Address } from '../../core/ports/network.ts';
import type { ProbeRecord, ProbeTopic, RoomEvent, SeatView } from '../../core/ports/probe.ts';
import { SimEnsemble } from '../../platform/sim/ensemble.ts';
import { SUPER_USER } from '../../platform/sim/members.ts';
import { DEFAULT_DISK } from '../../platform/sim/simDisk.ts';
import { SERVER_TOPICS, type SimWorld } from '../../platform/sim/simWorld.ts';
import { type Sid, sid as sidOf } from '../../core/wire/ids.ts';
import type { Disks, Pace, RunSetup } from '../../inspect/runs/run.ts';
import { type LabClientEvent, LabClient } from './labClient.ts';
import { ClientSegments, type RawSegmentEvent } from './clientSegments.ts';
import { LabFaults } from './labFaults.ts';
import type { ChangeStatus } from './membership/changeStatus.ts';
import { ConfigFiles } from './membership/configFiles.ts';
import { Operator } from './membership/operator.ts';
import { countServersAfter } from './membership/serverIds.ts';
import { parseRuleId } from './rules/parseRuleId.ts';
import { unknownClientMessage, RunTextError } from './runTextError.ts';

interface ClientProgram {
  readonly client: LabClient;
  readonly world: SimWorld;
}

/** Receives the events of a run, each at the virtual time when it occurs. */
export interface LabListener {
  /**
   * The server topics that `record` receives in addition to the lab's own events. Defaults to all topics. Subscribing
   * to fewer makes a run faster.
   */
  readonly topics?: readonly ProbeTopic[];
  record(record: ProbeRecord): void;
  client(name: string, event: LabClientEvent): void;
  /** Called when a segment between a client and a server is sent or delivered. */
  segment?(event: RawSegmentEvent): void;
  /** Called when a membership command makes progress or ends. */
  membership?(status: ChangeStatus): void;
  /**
   * Called when an invariant is violated, which can happen only with a rule disabled. Invariants are checked only if
   * this method is defined.
   */
  broken?(message: string): void;
}

/** A listener that ignores all events, for callers that need only the final state. */
export const NO_LISTENER: LabListener = { topics: [], record: () => {}, client: () => {} };

interface Delays {
  readonly flushMs: readonly [number, number];
  readonly sessionTimeoutMs: number;
  readonly config: Partial<PeerConfig>;
}

/**
 * Timing parameters for each pace. `real` models a local network, realistic flush times and ZooKeeper's default tick.
 * Its servers always wait 200 ms for a better vote, which accounts for most of an election's duration.
 */
const DELAYS: Readonly<Record<Pace, Delays>> = {
  quick: { flushMs: [0.2, 0.6], sessionTimeoutMs: 4_000, config: {} },
  real: {
    flushMs: [1, 4],
    sessionTimeoutMs: 10_000,
    config: { tickTimeMs: 2_000, initLimit: 10, syncLimit: 5, finalizeEarly: false },
  },
};

const READ_ONLY_MODE = { readOnlyModeEnabled: true, localSessionsEnabled: true };

const RECONFIG = {
  reconfigEnabled: true,
  standaloneEnabled: false,
  superDigest: SUPER_USER.digest,
};

/** The password protects nothing: it exists only inside the simulator. */
const QUORUM_SASL: Partial<PeerConfig> = {
  quorumEnableSasl: true,
  quorumLearnerRequireSasl: true,
  quorumServerRequireSasl: true,
  jaas: {
    QuorumServer: { user_lab: 'simulated' },
    QuorumLearner: { username: 'lab', password: 'simulated' },
  },
};

export class LabWorld {
  readonly ensemble: SimEnsemble;
  readonly #delays: Delays;
  readonly #listener: LabListener;
  readonly #clients = new Map<string, ClientProgram>();
  readonly setup: RunSetup;
  readonly #configFiles = new ConfigFiles();
  /** Created by the first membership command. */
  #operator: Operator | null = null;
  /**
   * `#addresses` is shared with the clients, and `#serversByMachine` with the segment tracker. Both are modified in
   * place, so that those users see servers that are added later.
   */
  readonly #addresses: Address[] = [];
  readonly #serversByMachine = new Map<string, number>();
  readonly #segments: ClientSegments | null = null;
  readonly #faults: LabFaults;

  /**
   * `disks` is the initial data. If there is any, invariants are not checked, because the checker did not see the data
   * being written.
   */
  constructor(setup: RunSetup, listener: LabListener, disks: Disks = new Map()) {
    this.#listener = listener;
    this.setup = setup;
    this.#delays = DELAYS[setup.pace];
    const { config, flushMs } = this.#delays;
    this.ensemble = new SimEnsemble({
      seed: setup.seed,
      participantCount: setup.participantCount,
      observerCount: setup.observerCount,
      disabledRule: parseRuleId(setup.withoutRule),
      config: {
        ...config,
        // Imported data may have TTL znodes.
        ...(disks.size > 0 && { extendedTypesEnabled: true }),
        ...(setup.readOnlyMode === true && READ_ONLY_MODE),
        ...(setup.sasl === true && QUORUM_SASL),
        ...(setup.reconfig === true && RECONFIG),
      },
      configStore: (sid) => this.#configFiles.storeOf(Number(sid)),
      disk: { ...DEFAULT_DISK, flushMs, unflushed: 'lost' },
      checked: listener.broken !== undefined && disks.size === 0,
      broken: ({ message }) => listener.broken?.(message),
    });
    this.#faults = new LabFaults({
      ensemble: this.ensemble,
      flushMs,
      client: (name) => {
        const { client, world } = this.#program(name);
        return { machine: world.network.name, sessionId: client.sessionId };
      },
      emit: (event, from) => this.emit(event, from),
      starting: (server) => this.#emitSeat(sidOf(server), 'here'),
    });
    for (const sid of this.ensemble.sids) this.#register(sid);
    if (listener.segment !== undefined) {
      this.#segments = new ClientSegments(this.#serversByMachine, (event) =>
        listener.segment?.(event),
      );
      this.ensemble.simulation.network.segmentObserver = this.#segments;
    }
    this.putDisks(disks);
    this.ensemble.simulation.subscribe(listener.topics ?? SERVER_TOPICS, (record) => {
      listener.record(record);
      if (record.event.type === 'stopped') this.#emitSeat(record.sid, 'closed');
    });
  }

  get time(): SimEnsemble['simulation']['time'] {
    return this.ensemble.simulation.time;
  }

  /** The number of servers in the run, including those that have not become members yet or were removed. */
  get serverCount(): number {
    return this.#addresses.length;
  }

  /** The newest configuration. */
  get members(): QuorumVerifier {
    return this.#configFiles.newest ?? this.ensemble.verifier;
  }

  /** Fills the disks of servers that have not started yet. */
  putDisks(disks: Disks): void {
    for (const [sid, files] of disks) {
      const { disk } = this.ensemble.machine(sid);
      for (const [name, bytes] of files) disk.put(name, bytes);
    }
  }

  /** Gives this new world the servers and the configuration files that `source` has now. */
  copyMembers(source: LabWorld): void {
    while (this.serverCount < source.serverCount) this.#addServer();
    this.#configFiles.copy(source.#configFiles);
    for (const sid of this.ensemble.sids) {
      this.ensemble.configure(sid, {
        quorumVerifier: source.ensemble.configOf(sid).quorumVerifier,
      });
    }
  }

  /** @throws RunTextError if the command names a server that does not exist, or the run lacks `reconfig=on` */
  changeMembers(command: MembersCommand): void {
    if (this.setup.reconfig !== true) {
      throw new RunTextError(`"${command.verb}" needs reconfig=on in the "ensemble" line.`);
    }
    const serverCount = countServersAfter(command, this.serverCount);
    while (this.serverCount < serverCount) this.#addServer();
    this.#operator ??= new Operator({
      ensemble: this.ensemble,
      configFiles: this.#configFiles,
      timeoutMs: this.#delays.sessionTimeoutMs,
      inject: (fault) => this.inject(fault),
      report: (status) => this.#listener.membership?.(status),
    });
    this.#operator.execute(command);
  }

  /** The files that would survive a power cut now. */
  durableDisks(sids: Iterable<Sid> = this.ensemble.sids): Disks {
    return new Map(
      Array.from(sids, (sid) => [sid, this.ensemble.machine(sid).disk.durableFiles()]),
    );
  }

  /** Adds one of the lab's own events to the event stream. */
  emit(event: RoomEvent, from = 0): void {
    const { nowMs } = this.time;
    this.#listener.record({
      sid: sidOf(from),
      timeMs: nowMs,
      wallTimeMs: nowMs,
      sequence: 0,
      event,
    });
  }

  /** @throws RunTextError if the fault names a client that does not exist */
  inject(fault: Fault): void {
    this.#faults.inject(fault);
  }

  /** Reseeds the random generator. */
  reroll(salt: string): void {
    this.ensemble.simulation.random.reroll(salt);
  }

  /** Adds a client connected to server `sid`, or moves an existing client to that server. */
  connect(name: string, sid: number): void {
    const known = this.#clients.get(name);
    if (known !== undefined) {
      this.withClient(name, (client) => client.moveTo(sid));
      return;
    }
    const world = this.ensemble.clientMachine().boot();
    const client = new LabClient(
      world,
      this.#delays.sessionTimeoutMs,
      this.#addresses,
      sid,
      {
        isReadOnly: (server) => this.ensemble.status(server)?.readOnly === true,
        anyAcceptsWrites: () => this.ensemble.sids.some((each) => this.ensemble.serving(each)),
      },
      (event) => {
        if (event.type === 'lost') this.#segments?.lost(name);
        this.#listener.client(name, event);
      },
      (message) => this.#listener.broken?.(message),
    );
    this.#clients.set(name, { client, world });
    this.#segments?.add(name, world.network.name);
  }

  /**
   * Runs the action immediately or, if the client is frozen, when it is thawed.
   * @throws RunTextError if there is no such client
   */
  withClient(name: string, action: (client: LabClient) => void): void {
    const { client, world } = this.#program(name);
    world.clock.run(() => action(client));
  }

  /** Pauses the client as a long garbage collection would. Messages to it are queued. */
  freezeClient(name: string): void {
    this.#program(name).world.clock.freeze();
  }

  thawClient(name: string): void {
    this.#program(name).world.clock.thaw();
  }

  #addServer(): void {
    const sid = this.ensemble.addServer();
    this.#register(sid);
    this.#faults.addServer(Number(sid));
  }

  #register(sid: Sid): void {
    this.#addresses.push(this.ensemble.clientAddress(sid));
    this.#serversByMachine.set(this.ensemble.machine(sid).name, Number(sid));
  }

  #program(name: string): ClientProgram {
    const program = this.#clients.get(name);
    if (program === undefined) throw new RunTextError(unknownClientMessage(name));
    return program;
  }

  #emitSeat(peer: Sid, presence: SeatView['presence']): void {
    const seat: SeatView = {
      kind: this.members.observingMembers.has(peer) ? 'observer' : 'participant',
      disk: 'here',
      presence,
      state: null,
      serving: false,
      zxid: null,
      loggedZxid: null,
      epoch: null,
    };
    this.emit({ topic: 'room', type: 'seat', peer, seat });
  }
}
