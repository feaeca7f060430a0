/** A test harness that runs a leader, follower or observer against scripted peers. */

import { makePeerConfig } from '../../../../src/core/config/makePeerConfig.ts';
import { parseQuorumVerifier } from '../../../../src/core/config/configText.ts';
import type { PeerConfig } from '../../../../src/core/config/peerConfig.ts';
import type { QuorumVerifier } from '../../../../src/core/config/quorumVerifier.ts';
import type { Vote } from '../../../../src/core/election/vote.ts';
import type { Connection, ConnectionHandler } from '../../../../src/core/ports/network.ts';
import type {
  PacketEvent,
  ProbeEvent,
  StateCause,
  ZabState,
} from '../../../../src/core/ports/probe.ts';
import { DynamicConfig } from '../../../../src/core/quorum/dynamicConfig.ts';
import { RoleScope } from '../../../../src/core/quorum/roleScope.ts';
import { DataDirectoryConfigStore } from '../../../../src/core/storage/configStore.ts';
import { Follower } from '../../../../src/core/quorum/learner/follower.ts';
import { Leader } from '../../../../src/core/quorum/leader/leader.ts';
import { Observer } from '../../../../src/core/quorum/learner/observer.ts';
import { ObserverMasters } from '../../../../src/core/quorum/learner/observerMasters.ts';
import type { Role, RolePeer } from '../../../../src/core/quorum/role.ts';
import { encodeSnapshotSignature } from '../../../../src/core/quorum/sync/snapshotTail.ts';
import {
  buildDatabaseOptions,
  buildServerOptions,
} from '../../../../src/core/quorum/optionsFromConfig.ts';
import type { ServerOptions } from '../../../../src/core/server/serverOptions.ts';
import type { ZooKeeperServer } from '../../../../src/core/server/zooKeeperServer.ts';
import { Simulation, type Machine, type SimWorld } from '../../../../src/platform/sim/simWorld.ts';
import { OPEN_ACL_UNSAFE } from '../../../../src/core/wire/dataRecords.ts';
import { EpochFiles } from '../../../../src/core/storage/epochFiles.ts';
import type { StorageError } from '../../../../src/core/storage/storageError.ts';
import { ZKDatabase } from '../../../../src/core/storage/zkDatabase.ts';
import {
  epoch,
  makeZxid,
  sessionId,
  sid as asSid,
  zxid as asZxid,
  type Epoch,
  type Sid,
  type Zxid,
} from '../../../../src/core/wire/ids.ts';
import {
  encodeInt,
  encodeLearnerInfo,
  LEARNER_PROTOCOL_VERSION,
} from '../../../../src/core/wire/learnerPayloads.ts';
import { JUTE_MAX_BUFFER_BYTES, maxFieldBytes } from '../../../../src/core/wire/jute.ts';
import { OpCode } from '../../../../src/core/wire/opCodes.ts';
import {
  encodeQuorumPacket,
  PacketType,
  packetTypeName,
  QuorumPacketReader,
  type QuorumPacket,
} from '../../../../src/core/wire/quorumPackets.ts';
import { DIGEST_VERSION } from '../../../../src/core/tree/treeDigest.ts';
import { encodeTxn } from '../../../../src/core/wire/txns.ts';

/** Timeout for every wait, in virtual time. */
const TIMEOUT_MS = 5_000;
export const MAX_FIELD_BYTES = maxFieldBytes(JUTE_MAX_BUFFER_BYTES);

export const zxidOf = (ofEpoch: number, counter: number): Zxid =>
  makeZxid(epoch(ofEpoch), BigInt(counter));

/** Encodes a transaction that creates a node named after its zxid. */
export function createTxn(zxid: Zxid, treeDigest: bigint | null = null): Uint8Array {
  return encodeTxn({
    header: { clientId: sessionId(7n), cxid: 1, zxid, time: 1_000, type: OpCode.create },
    txn: {
      type: OpCode.create,
      path: nodeOf(zxid),
      data: new Uint8Array([1]),
      acl: OPEN_ACL_UNSAFE,
      ephemeral: false,
      parentCVersion: -1,
    },
    digest: treeDigest === null ? null : { version: DIGEST_VERSION, treeDigest },
  });
}

export const nodeOf = (zxid: Zxid): string => `/n${zxid.toString(16)}`;

/** A server with a real database on a simulated disk, and only the methods that a role needs. */
class BenchPeer implements RolePeer {
  readonly sid: Sid;
  readonly config: PeerConfig;
  readonly world: SimWorld;
  readonly db: ZKDatabase;
  readonly epochs: EpochFiles;
  readonly configs: DynamicConfig;
  readonly serverOptions: ServerOptions;
  readonly cnxnFactory = null;
  readonly observerMasters: ObserverMasters | null;
  readonly electionEpochs: Epoch[] = [];
  failure: StorageError | null = null;
  serving: ZooKeeperServer | null = null;
  memoryIsStale = false;
  needsSnapshot = false;
  #zabState: ZabState = 'ELECTION';

  constructor(sid: Sid, config: PeerConfig, verifier: QuorumVerifier, world: SimWorld) {
    this.sid = sid;
    this.config = config;
    this.world = world;
    this.configs = new DynamicConfig({
      initial: verifier,
      store: config.reconfigEnabled ? new DataDirectoryConfigStore(world.disk) : null,
      scope: new RoleScope(world, (error) => this.diskFailed(error)),
      membersChanged: () => {},
    });
    this.serverOptions = buildServerOptions(config, sid);
    this.db = new ZKDatabase(world, buildDatabaseOptions(config), (error) =>
      this.diskFailed(error),
    );
    this.epochs = new EpochFiles(world);
    this.observerMasters = ObserverMasters.of(config, verifier, world.random);
  }

  lastLoggedZxid = (): Zxid => this.db.lastDurableZxid;
  connectedToPeer = (): boolean => true;
  quorumVerifier = (): QuorumVerifier => this.configs.active;
  lastSeenQuorumVerifier = (): QuorumVerifier | null => this.configs.next;
  zabState = (): ZabState => this.#zabState;
  setZabState(state: ZabState): void {
    this.#zabState = state;
  }
  updateElectionVote(newEpoch: Epoch): void {
    this.electionEpochs.push(newEpoch);
  }
  serve(server: ZooKeeperServer): void {
    this.serving = server;
  }
  markMemoryStale(): void {
    this.memoryIsStale = true;
  }
  diskFailed(error: StorageError): void {
    this.failure ??= error;
  }
}

export interface BenchOptions {
  readonly sid: number;
  readonly participants?: number;
  readonly observers?: number;
  readonly config?: Partial<PeerConfig>;
  /** Instead of `participants` and `observers`: the member list itself. */
  readonly serverLines?: readonly string[];
  /** Instead of `server-N`: the host that the server under test runs on. */
  readonly host?: string;
}

/** Runs one role of one server against scripted peers on a simulated network. Sids start at 1. */
export class RoleBench {
  readonly simulation = new Simulation(1);
  readonly machine: Machine;
  readonly verifier: QuorumVerifier;
  readonly events: ProbeEvent[] = [];
  /** Every packet that the server under test sent, encoded. */
  readonly sentHex: string[] = [];
  readonly #options: BenchOptions;
  #peer: BenchPeer | null = null;
  role: Role | null = null;
  ended: StateCause | null = null;

  constructor(options: BenchOptions) {
    this.#options = options;
    const { participants = 3, observers = 0 } = options;
    const lines = Array.from({ length: participants + observers }, (_, index) => {
      const kind = index < participants ? 'participant' : 'observer';
      return `server.${index + 1}=server-${index + 1}:2888:3888:${kind}`;
    });
    this.verifier = parseQuorumVerifier((options.serverLines ?? lines).join('\n'));
    const host = options.host ?? `server-${options.sid}`;
    this.machine = this.simulation.machine(host, asSid(options.sid));
    this.simulation.subscribe(
      ['peer', 'zab', 'txn', 'storage', 'packet', 'connection'],
      ({ event }) => {
        this.events.push(event);
        if (event.topic === 'packet' && event.type === 'sent') this.sentHex.push(hexOf(event));
      },
    );
  }

  get peer(): BenchPeer {
    if (this.#peer === null) throw new Error('the server has not been started');
    return this.#peer;
  }

  /** Starts the server's process and loads its disk. */
  boot(): this {
    const { sid, config } = this.#options;
    const world = this.machine.boot();
    const peerConfig = makePeerConfig({
      sid: asSid(sid),
      quorumVerifier: this.verifier,
      dataDir: '/data',
      tickTimeMs: 100,
      initLimit: 10,
      syncLimit: 5,
      ...config,
    });
    const peer = new BenchPeer(asSid(sid), peerConfig, this.verifier, world);
    this.#peer = peer;
    let loaded = false;
    peer.db.load((result) => {
      if (!result.ok) throw new Error(result.error.message);
      peer.epochs.load(result.value.zxid, (epochs) => {
        if (!epochs.ok) throw new Error(epochs.error.message);
        loaded = true;
      });
    });
    this.until(() => loaded, 'loaded');
    return this;
  }

  /** Simulates a power failure and restart. */
  reboot(): this {
    this.machine.crash();
    return this.boot();
  }

  lead(): this {
    const election = {
      vote: voteFor(Number(this.peer.sid)),
      supporters: [...this.peer.quorumVerifier().votingMembers.keys()],
    };
    this.role = new Leader(this.peer, election, (cause) => (this.ended = cause));
    this.role.start();
    return this;
  }

  get leader(): Leader {
    if (this.role instanceof Leader) return this.role;
    throw new Error('the server is not the leader');
  }

  /** `ofEpoch`: the epoch in the vote that the leader was elected by. */
  follow(leader: number, ofEpoch = 0): this {
    const vote = { ...voteFor(leader), peerEpoch: epoch(ofEpoch) };
    this.ended = null;
    this.role = new Follower(this.peer, { vote, supporters: [] }, (cause) => (this.ended = cause));
    this.role.start();
    return this;
  }

  observe(leader: number): this {
    this.role = new Observer(
      this.peer,
      { vote: voteFor(leader), supporters: [] },
      (cause) => (this.ended = cause),
    );
    this.role.start();
    return this;
  }

  stop(): void {
    let stopped = false;
    this.role?.stop('the test is over', () => (stopped = true));
    this.until(() => stopped, 'the role has stopped');
  }

  /** Logs transactions (epoch, 1..count), writes the epoch files and restarts the server. */
  history(ofEpoch: number, count: number): this {
    const { db, epochs } = this.peer;
    for (let counter = 1; counter <= count; counter++) {
      const zxid = zxidOf(ofEpoch, counter);
      db.append(createTxn(zxid), zxid);
    }
    let done = false;
    db.flush(() => {
      epochs.setAcceptedEpoch(epoch(ofEpoch), () => {
        epochs.setCurrentEpoch(epoch(ofEpoch), () => (done = true));
      });
    });
    this.until(() => done, 'the history is written');
    return this.reboot();
  }

  /** The current content of an epoch file on the disk. */
  epochOnDisk(file: 'acceptedEpoch' | 'currentEpoch'): number {
    const bytes = this.machine.disk.durable(file);
    return bytes === null ? -1 : Number(new TextDecoder().decode(bytes));
  }

  until(condition: () => boolean, what: string): void {
    const limitMs = this.simulation.time.nowMs + TIMEOUT_MS;
    while (!condition()) {
      if (this.simulation.time.nowMs > limitMs || this.simulation.time.nextEventMs() === Infinity) {
        throw new Error(
          `timed out waiting for: ${what}${this.ended === null ? '' : ` (${describe(this.ended)})`}`,
        );
      }
      this.simulation.time.step();
    }
  }

  /** A server of the ensemble that the test controls. */
  scripted(sid: number): ScriptedServer {
    return new ScriptedServer(this, sid);
  }

  eventsOf<T extends ProbeEvent['type']>(type: T): Extract<ProbeEvent, { type: T }>[] {
    return this.events.filter(
      (event): event is Extract<ProbeEvent, { type: T }> => event.type === type,
    );
  }

  /** The packets that the server under test sent. */
  get sent(): PacketEvent[] {
    return this.events.filter(
      (event): event is PacketEvent => event.topic === 'packet' && event.type === 'sent',
    );
  }
}

const hexOf = ({ packetType: type, zxid, data }: PacketEvent): string =>
  Array.from(encodeQuorumPacket({ type, zxid, data, authinfo: null }), (byte) =>
    byte.toString(16).padStart(2, '0'),
  ).join('');

export const voteFor = (leader: number): Vote => ({
  version: 2,
  id: asSid(leader),
  zxid: asZxid(0n),
  peerEpoch: epoch(0),
  electionEpoch: 1n,
  state: 'LEADING',
});

export const describe = (cause: StateCause): string =>
  'reason' in cause ? `${cause.kind}: ${cause.reason}` : cause.kind;

/** A scripted peer that sends and expects quorum packets. */
export class ScriptedServer implements ConnectionHandler {
  readonly sid: number;
  readonly #bench: RoleBench;
  readonly #world: SimWorld;
  #reader = new QuorumPacketReader(MAX_FIELD_BYTES);
  readonly #packets: QuorumPacket[] = [];
  #connection: Connection | null = null;
  /** Why the other side, or the network, ended the connection. */
  closedBecause: string | null = null;

  constructor(bench: RoleBench, sid: number) {
    this.sid = sid;
    this.#bench = bench;
    const machine = bench.simulation.machine(`server-${sid}`, asSid(sid));
    this.#world = machine.world ?? machine.boot();
  }

  /** As a learner: dials the leader. */
  dial(leader: number): this {
    return this.dialAddress(`server-${leader}:2888`);
  }

  dialAddress(address: string): this {
    this.#reader = new QuorumPacketReader(MAX_FIELD_BYTES);
    this.closedBecause = null;
    this.#connection = this.#world.network.connect(address, 'quorum', this);
    return this;
  }

  /** As a leader: accepts learners, and talks to the most recent one. */
  listen(): this {
    this.#world.network.listen(
      'quorum',
      `server-${this.sid}:2888`,
      (connection) => {
        this.#reader = new QuorumPacketReader(MAX_FIELD_BYTES);
        this.closedBecause = null;
        this.#connection = connection;
        return this;
      },
      (reason) => {
        throw new Error(reason);
      },
    );
    return this;
  }

  opened(): void {}
  drained(): void {}
  received(bytes: Uint8Array): void {
    this.#reader.push(bytes);
    this.#read();
  }
  closed(reason: { kind: string; message?: string }): void {
    this.closedBecause = reason.message ?? reason.kind;
  }

  hangUp(): void {
    this.#connection?.close();
  }

  #read(): void {
    for (let packet = this.#reader.next(); packet !== null; packet = this.#reader.next()) {
      this.#packets.push(packet);
    }
  }

  send(type: number, zxid: Zxid, data: Uint8Array | null = null): this {
    return this.sendBytes(encodeQuorumPacket({ type, zxid, data, authinfo: null }));
  }

  sendBytes(bytes: Uint8Array): this {
    this.#bench.until(() => this.#connection !== null, `server ${this.sid} is connected`);
    this.#connection?.write(bytes);
    return this;
  }

  /** The next packet, which must have that type. PINGs are skipped unless the test waits for one. */
  expect(type: number): QuorumPacket {
    const next = (): QuorumPacket | undefined => {
      while (type !== PacketType.PING && this.#packets[0]?.type === PacketType.PING) {
        this.#packets.shift();
      }
      return this.#packets[0];
    };
    this.#bench.until(
      () => next() !== undefined,
      `${packetTypeName(type)} for server ${this.sid}; closed: ${this.closedBecause ?? 'no'}`,
    );
    const packet = this.#packets.shift();
    if (packet?.type !== type) {
      throw new Error(
        `expected ${packetTypeName(type)}, got ${packetTypeName(packet?.type ?? -1)}`,
      );
    }
    return packet;
  }

  /** Expects only PINGs for that long. */
  expectSilence(durationMs: number): this {
    this.#bench.simulation.time.runFor(durationMs);
    const rest = this.#packets.filter((packet) => packet.type !== PacketType.PING);
    if (rest.length > 0) throw new Error(`unexpected ${packetTypeName(rest[0]?.type ?? -1)}`);
    return this;
  }

  expectClosed(): string {
    this.#bench.until(() => this.closedBecause !== null, `server ${this.sid} is disconnected`);
    return this.closedBecause ?? '';
  }

  // Packets sent by learners.

  info(acceptedEpoch: number, kind: 'follower' | 'observer' = 'follower'): this {
    const type = kind === 'follower' ? PacketType.FOLLOWERINFO : PacketType.OBSERVERINFO;
    const data = encodeLearnerInfo({
      serverid: asSid(this.sid),
      protocolVersion: LEARNER_PROTOCOL_VERSION,
      configVersion: 0n,
    });
    return this.send(type, zxidOf(acceptedEpoch, 0), data);
  }

  ackEpoch(currentEpoch: number, lastZxid: Zxid): this {
    return this.send(PacketType.ACKEPOCH, lastZxid, encodeInt(currentEpoch));
  }

  // Packets sent by leaders.

  leaderInfo(newEpoch: number): this {
    return this.send(
      PacketType.LEADERINFO,
      zxidOf(newEpoch, 0),
      encodeInt(LEARNER_PROTOCOL_VERSION),
    );
  }

  propose(...zxids: readonly Zxid[]): this {
    for (const zxid of zxids) this.send(PacketType.PROPOSAL, zxid, createTxn(zxid));
    return this;
  }

  commit(...zxids: readonly Zxid[]): this {
    for (const zxid of zxids) this.send(PacketType.COMMIT, zxid);
    return this;
  }

  /**
   * Sends a SNAP of transactions (epoch, 1..count). To mimic a fuzzy ZooKeeper snapshot,
   * `startCounter` is the last transaction applied when the transfer started.
   */
  snapshot(ofEpoch: number, count: number, startCounter = count): this {
    const source = new RoleBench({ sid: this.sid }).boot().history(ofEpoch, count);
    const stream = source.peer.db.beginSnapshotStream();
    this.send(PacketType.SNAP, zxidOf(ofEpoch, startCounter));
    for (let slice = stream.next(); slice !== null; slice = stream.next()) this.sendBytes(slice);
    return this.sendBytes(encodeSnapshotSignature());
  }

  newLeader(ofEpoch: number): this {
    const config = new TextEncoder().encode(this.#bench.verifier.toString());
    return this.send(PacketType.NEWLEADER, zxidOf(ofEpoch, 0), config);
  }

  upToDate(): this {
    return this.send(PacketType.UPTODATE, asZxid(-1n));
  }
}
