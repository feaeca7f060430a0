/**
 * ZAB's synchronization phase on a learner: DIFF, TRUNC or SNAP, the transactions that follow,
 * NEWLEADER and UPTODATE (`Learner.syncWithLeader`). NEWLEADER is acknowledged only once everything
 * before it is on disk. `LearnerSync` handles the individual transactions.
 */

import { getExtraTimeMs } from '../../config/joinTimeouts.ts';
import { isRuleOff } from '../../base/ruleSwitches.ts';
import type { QuorumVerifier } from '../../config/quorumVerifier.ts';
import type { StorageError } from '../../storage/storageError.ts';
import type { SnapshotStreamLoader } from '../../storage/zkDatabase.ts';
import { makeZxid, zxidToString, type Epoch, type Zxid } from '../../wire/ids.ts';
import { OpCode } from '../../wire/opCodes.ts';
import { PacketType, packetTypeName, type QuorumPacket } from '../../wire/quorumPackets.ts';
import { decodeConfig, initConfigInZKDatabase, proposedConfig } from '../configNode.ts';
import { LearnerSync, SyncError } from './learnerSync.ts';
import type { QuorumStream } from '../quorumStream.ts';
import type { RolePeer } from '../role.ts';
import type { RoleScope } from '../roleScope.ts';
import { SnapshotTail } from './snapshotTail.ts';

/** The results of the ACKEPOCH exchange. */
export interface SyncOptions {
  readonly newEpoch: Epoch;
  /** The learner accepts only a SNAP. */
  readonly asksForSnapshot: boolean;
  /** Whether the learner keeps a transaction log. */
  readonly logs: boolean;
}

export interface SynchronizationEvents {
  /**
   * UPTODATE has arrived. `sync` has the transactions since NEWLEADER, and `config` is the newest
   * configuration that the leader has committed, or null without `reconfigEnabled`.
   */
  upToDate(sync: LearnerSync, config: QuorumVerifier | null): void;
  /**
   * Called when the log cannot be truncated. Returns true if the error was handled; otherwise the
   * server stops.
   */
  truncationFailed(error: StorageError): boolean;
}

type Phase =
  /** DIFF, TRUNC or SNAP comes next. */
  | { readonly kind: 'awaitingSync' }
  | {
      readonly kind: 'readingSnapshot';
      readonly zxid: Zxid;
      readonly loader: SnapshotStreamLoader;
      /** The signature after the snapshot; null until the snapshot is complete. */
      tail: SnapshotTail | null;
    }
  /** The snapshot is complete, and is installed when the next packet arrives. */
  | { readonly kind: 'snapshotRead'; readonly zxid: Zxid; readonly loader: SnapshotStreamLoader }
  /** The history up to NEWLEADER is arriving. */
  | { readonly kind: 'receivingHistory'; readonly sync: LearnerSync }
  /** NEWLEADER is acknowledged, and UPTODATE comes next. */
  | { readonly kind: 'awaitingUpToDate'; readonly sync: LearnerSync }
  | { readonly kind: 'ended' };

export class Synchronization {
  readonly #peer: RolePeer;
  readonly #scope: RoleScope;
  readonly #stream: QuorumStream;
  readonly #options: SyncOptions;
  readonly #events: SynchronizationEvents;
  #phase: Phase = { kind: 'awaitingSync' };
  /** The part of the read timeout that ends with UPTODATE, the last message that a host may delay. */
  #extraTimeMs = 0;
  /** The configuration in NEWLEADER. */
  #leaderConfig: QuorumVerifier | null = null;
  #receivedBytes = 0;

  constructor(
    peer: RolePeer,
    scope: RoleScope,
    stream: QuorumStream,
    options: SyncOptions,
    events: SynchronizationEvents,
  ) {
    this.#peer = peer;
    this.#scope = scope;
    this.#stream = stream;
    this.#options = options;
    this.#events = events;
  }

  /** The size of the snapshot and the transactions so far. */
  get receivedBytes(): number {
    return this.#receivedBytes;
  }

  /**
   * Aborts before UPTODATE. Memory may then contain unlogged transactions, so it is marked for
   * reload.
   */
  abandon(): void {
    const { kind } = this.#phase;
    if (kind === 'receivingHistory' || kind === 'awaitingUpToDate') this.#peer.markMemoryStale();
    this.#phase = { kind: 'ended' };
  }

  /** Throws {@link SyncError}. */
  packet(packet: QuorumPacket): void {
    this.#receivedBytes += packet.data?.length ?? 0;
    const phase = this.#phase;
    switch (phase.kind) {
      case 'awaitingSync':
        this.#begin(packet);
        return;
      case 'snapshotRead':
        if (packet.type === PacketType.NEWLEADER) this.#adoptConfig(packet);
        this.#installSnapshot(phase.loader, phase.zxid, packet);
        return;
      case 'receivingHistory':
        this.#historyPacket(packet, phase.sync);
        return;
      case 'awaitingUpToDate':
        this.#inFlightPacket(packet, phase.sync);
        return;
      case 'readingSnapshot':
      case 'ended':
        return;
    }
  }

  #begin(packet: QuorumPacket): void {
    if (this.#options.asksForSnapshot && packet.type !== PacketType.SNAP) {
      throw new SyncError(`expected SNAP, got ${packetTypeName(packet.type)}`);
    }
    this.#peer.setZabState('SYNCHRONIZATION');
    switch (packet.type) {
      case PacketType.DIFF:
        this.#emitSynchronizing('DIFF', packet.zxid);
        this.#receiveHistory(false);
        return;
      case PacketType.TRUNC:
        this.#emitSynchronizing('TRUNC', packet.zxid);
        this.#truncate(packet.zxid);
        return;
      case PacketType.SNAP:
        this.#emitSynchronizing('SNAP', packet.zxid);
        this.#phase = {
          kind: 'readingSnapshot',
          zxid: packet.zxid,
          loader: this.#peer.db.beginSnapshotLoad(),
          tail: null,
        };
        this.#stream.beginRaw();
        return;
      default:
        throw new SyncError(`expected DIFF, TRUNC or SNAP, got ${packetTypeName(packet.type)}`);
    }
  }

  #emitSynchronizing(sync: 'DIFF' | 'TRUNC' | 'SNAP', zxid: Zxid): void {
    const { probe } = this.#peer.world;
    if (!probe.watches('zab')) return;
    probe.emit({ topic: 'zab', type: 'synchronizing', leader: this.#stream.peer, sync, zxid });
  }

  #truncate(zxid: Zxid): void {
    this.#stream.hold();
    this.#peer.db.truncateLog(
      zxid,
      this.#scope.diskCallback(
        () => {
          if (this.#phase.kind !== 'awaitingSync') return;
          this.#receiveHistory(false);
          this.#stream.release();
        },
        (error) => this.#events.truncationFailed(error),
      ),
    );
  }

  /** Reads the next piece of a snapshot. */
  raw(bytes: Uint8Array): void {
    const phase = this.#phase;
    if (phase.kind !== 'readingSnapshot') return;
    let rest = bytes;
    if (phase.tail === null) {
      const used = phase.loader.push(bytes);
      this.#receivedBytes += used ?? bytes.length;
      if (used === null) return;
      phase.tail = new SnapshotTail();
      rest = bytes.subarray(used);
    }
    const unused = phase.tail.push(rest);
    if (unused === null) return;
    // A new leader's snapshot may contain an unfinished reconfiguration, which only its NEWLEADER
    // reveals. That configuration must reach the disk first.
    const waitsForConfig = this.#peer.configs.isEnabled;
    if (waitsForConfig)
      this.#phase = { kind: 'snapshotRead', zxid: phase.zxid, loader: phase.loader };
    this.#stream.endRaw(unused);
    if (!waitsForConfig) this.#installSnapshot(phase.loader, phase.zxid, null);
  }

  /** `nextPacket` is the first packet after the snapshot, if it has already been read. */
  #installSnapshot(
    loader: SnapshotStreamLoader,
    zxid: Zxid,
    nextPacket: QuorumPacket | null,
  ): void {
    if (nextPacket === null) this.#stream.hold();
    else this.#stream.holdWith(nextPacket);
    this.#peer.db.installSnapshot(
      loader,
      zxid,
      this.#scope.diskCallback(() => {
        if (this.#phase.kind === 'ended') return;
        this.#receiveHistory(true);
        this.#stream.release();
      }),
    );
  }

  #receiveHistory(afterSnapshot: boolean): void {
    const { db, config, configs } = this.#peer;
    this.#peer.needsSnapshot = false;
    initConfigInZKDatabase(db, this.#peer.quorumVerifier());
    const sync = new LearnerSync(db, {
      logs: this.#options.logs,
      afterSnapshot,
      initialCounter: config.initialZxidCounter,
      nowMs: () => this.#scope.world.clock.now(),
      // Only NEWLEADER tells whether it is this ensemble's, or came with a restored backup.
      needsLeaderConfig: ({ txn, zxid }) =>
        txn?.type === OpCode.reconfig && configs.isEnabled && zxid > configs.active.version,
    });
    this.#phase = { kind: 'receivingHistory', sync };
  }

  #historyPacket(packet: QuorumPacket, sync: LearnerSync): void {
    if (packet.type === PacketType.NEWLEADER) this.#newLeader(packet, sync);
    else if (packet.type === PacketType.UPTODATE)
      throw new SyncError('UPTODATE came before NEWLEADER');
    else sync.packet(packet);
  }

  /**
   * History first, then the epoch, then the ACK. This order guarantees that a server that
   * acknowledges NEWLEADER has every earlier commit on disk, and that a server with the new epoch
   * on disk also has its history (ZOOKEEPER-3911, 4643, 4646, 4785). Uncommitted proposals stay
   * buffered (ZOOKEEPER-4394, 4685).
   */
  #newLeader(packet: QuorumPacket, sync: LearnerSync): void {
    const { newEpoch } = this.#options;
    if (packet.zxid !== makeZxid(newEpoch, 0n)) {
      throw new SyncError(`NEWLEADER has zxid ${zxidToString(packet.zxid)} in epoch ${newEpoch}`);
    }
    this.#adoptConfig(packet);
    sync.releaseHistory();
    this.#stream.hold();
    const { db, epochs } = this.#peer;
    const writeEpoch = this.#scope.diskCallback(() => {
      epochs.setCurrentEpoch(newEpoch, this.#scope.diskCallback(acknowledge));
    });
    const acknowledge = (): void => {
      if (this.#phase.kind !== 'receivingHistory') return;
      sync.historyIsDurable();
      this.#phase = { kind: 'awaitingUpToDate', sync };
      this.#stream.send(PacketType.ACK, packet.zxid, null);
      this.#setSyncTimeout(getExtraTimeMs(this.#peer.config));
      this.#stream.release();
    };
    if (isRuleOff(this.#peer.switches, 'fix-4785')) {
      // ZooKeeper used to write the epoch and acknowledge while another thread logged the history.
      const acknowledgeThenFlush = this.#scope.diskCallback(() => {
        acknowledge();
        db.flush(this.#scope.diskCallback(() => {}));
      });
      epochs.setCurrentEpoch(newEpoch, acknowledgeThenFlush);
    } else db.flush(writeEpoch);
  }

  #inFlightPacket(packet: QuorumPacket, sync: LearnerSync): void {
    if (packet.type === PacketType.NEWLEADER) throw new SyncError('NEWLEADER came twice');
    if (packet.type !== PacketType.UPTODATE) return sync.packet(packet);
    if (this.#extraTimeMs > 0) this.#setSyncTimeout(0);
    this.#events.upToDate(sync, this.#committedConfig(sync));
  }

  #setSyncTimeout(extraTimeMs: number): void {
    const { syncLimit, tickTimeMs } = this.#peer.config;
    this.#extraTimeMs = extraTimeMs;
    this.#stream.setReadTimeout(syncLimit * tickTimeMs + extraTimeMs);
  }

  #adoptConfig(newLeader: QuorumPacket): void {
    const { configs } = this.#peer;
    if (!configs.isEnabled || newLeader.data === null) return;
    this.#leaderConfig = decodeConfig(newLeader.data);
    configs.adoptFromLeader(this.#leaderConfig);
  }

  #committedConfig(sync: LearnerSync): QuorumVerifier | null {
    const config = this.#leaderConfig;
    if (config === null) return null;
    const committed = sync.committed.map(proposedConfig).findLast((one) => one !== null);
    if (committed !== undefined) return committed;
    // A ZooKeeper leader also sends a configuration that is still waiting for its quorums.
    const isPending = [...sync.proposed].some(({ zxid }) => zxid === config.version);
    return isPending ? null : config;
  }
}
