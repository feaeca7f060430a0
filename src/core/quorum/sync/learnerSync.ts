/**
 * Processes the transactions that a learner receives between DIFF, TRUNC or SNAP and UPTODATE
 * (`Learner.syncWithLeader`). Before NEWLEADER, committed transactions are logged and applied
 * immediately, up to the first unknown reconfiguration, and uncommitted ones are buffered. After
 * NEWLEADER, all are buffered until the server starts at UPTODATE. A gap in the zxids is an error.
 */

import { Queue } from '../../base/queue.ts';
import { Request } from '../../server/request.ts';
import type { ZKDatabase } from '../../storage/zkDatabase.ts';
import { follows } from '../../storage/zxidOrder.ts';
import { zxidToString, type Zxid } from '../../wire/ids.ts';
import { decodeActivatedInform } from '../../wire/learnerPayloads.ts';
import { PacketType, packetTypeName, type QuorumPacket } from '../../wire/quorumPackets.ts';
import { decodeTxn } from '../../wire/txns.ts';

/** A protocol violation by the leader. The learner disconnects. */
export class SyncError extends Error {
  override readonly name = 'SyncError';
}

export interface LearnerSyncOptions {
  /** False for an observer without a log: nothing is logged. */
  readonly logs: boolean;
  /** Whether the history began with a SNAP. */
  readonly afterSnapshot: boolean;
  readonly initialCounter: bigint | null;
  readonly nowMs: () => number;
  /** Whether the history must wait for {@link LearnerSync.releaseHistory} from this transaction on. */
  readonly needsLeaderConfig: (request: Request) => boolean;
}

export class LearnerSync {
  readonly #db: ZKDatabase;
  readonly #logs: boolean;
  readonly #initialCounter: bigint | null;
  readonly #nowMs: () => number;
  readonly #needsLeaderConfig: (request: Request) => boolean;
  /** The committed history that waits for NEWLEADER. It is at most the leader's DIFF. */
  readonly #held: Request[] = [];
  readonly #proposed = new Queue<Request>();
  readonly #committed: Request[] = [];
  readonly #afterSnapshot: boolean;
  #isBuffering = false;
  #snapshotIsFuzzy = false;
  #lastQueued: Zxid;
  #lastCommitted: Zxid;

  constructor(db: ZKDatabase, options: LearnerSyncOptions) {
    this.#db = db;
    this.#logs = options.logs;
    this.#afterSnapshot = options.afterSnapshot;
    this.#initialCounter = options.initialCounter;
    this.#nowMs = options.nowMs;
    this.#needsLeaderConfig = options.needsLeaderConfig;
    this.#lastQueued = db.tree.lastProcessedZxid;
    this.#lastCommitted = this.#lastQueued;
  }

  /** Logs and applies the history that was held back. Call once NEWLEADER's configuration is adopted. */
  releaseHistory(): void {
    for (const request of this.#held.splice(0)) this.#logAndApply(request);
  }

  /**
   * Call once the history up to NEWLEADER is on disk. Everything else is buffered until UPTODATE.
   */
  historyIsDurable(): void {
    this.#isBuffering = true;
  }

  /**
   * Whether transactions were applied on top of a SNAP. A ZooKeeper leader keeps applying
   * transactions while it writes a SNAP, so the snapshot may partly contain them, and its digest
   * then matches no zxid.
   */
  get snapshotIsFuzzy(): boolean {
    return this.#snapshotIsFuzzy;
  }

  /** Transactions committed after NEWLEADER, oldest first. */
  get committed(): readonly Request[] {
    return this.#committed;
  }

  /** Proposals without a commit, oldest first. All come after {@link committed}. */
  get proposed(): Iterable<Request> {
    return this.#proposed;
  }

  /** The last transaction received. */
  get lastQueued(): Zxid {
    return this.#lastQueued;
  }

  /** Throws {@link SyncError}, or JuteError for an unreadable transaction. */
  packet(packet: QuorumPacket): void {
    switch (packet.type) {
      case PacketType.PROPOSAL:
        this.#propose(packet);
        return;
      case PacketType.COMMIT:
      case PacketType.COMMITANDACTIVATE:
        this.#commit(packet.zxid);
        return;
      case PacketType.INFORM:
      case PacketType.INFORMANDACTIVATE:
        this.#inform(packet.zxid, extractInformTxn(packet));
        return;
      case PacketType.PING:
        // ZooKeeper does not answer a PING before UPTODATE.
        return;
      default:
        throw new SyncError(`${packetTypeName(packet.type)} is not allowed before UPTODATE`);
    }
  }

  #propose(packet: QuorumPacket): void {
    const request = readProposal(packet.zxid, packet.data, this.#nowMs());
    if (request.zxid <= this.#lastQueued) return;
    this.#advance(request.zxid);
    this.#proposed.push(request);
  }

  #commit(zxid: Zxid): void {
    if (zxid <= this.#lastCommitted) return;
    const head = this.#proposed.peek();
    if (head?.zxid !== zxid) {
      throw new SyncError(
        `the leader committed ${zxidToString(zxid)}, but the next pending proposal is ${head === undefined ? 'none' : zxidToString(head.zxid)}`,
      );
    }
    this.#proposed.shift();
    this.#acceptCommit(head);
  }

  #inform(zxid: Zxid, data: Uint8Array | null): void {
    const request = readProposal(zxid, data, this.#nowMs());
    if (zxid <= this.#lastCommitted) return;
    this.#advance(zxid);
    this.#acceptCommit(request);
  }

  #advance(zxid: Zxid): void {
    if (!follows(this.#lastQueued, zxid, this.#initialCounter)) {
      throw new SyncError(
        `${zxidToString(zxid)} follows ${zxidToString(this.#lastQueued)}: a transaction is missing`,
      );
    }
    this.#lastQueued = zxid;
  }

  #acceptCommit(request: Request): void {
    this.#lastCommitted = request.zxid;
    if (this.#isBuffering) this.#committed.push(request);
    else if (this.#held.length > 0 || this.#needsLeaderConfig(request)) this.#held.push(request);
    else this.#logAndApply(request);
  }

  /**
   * Logs and applies a committed transaction directly, since the request pipeline is not running
   * yet.
   */
  #logAndApply(request: Request): void {
    const { header, txn, digest, txnBytes, zxid } = request;
    if (header === null || txnBytes === null) return;
    if (this.#logs) this.#db.append(txnBytes, zxid);
    this.#snapshotIsFuzzy ||= this.#afterSnapshot && this.#logs;
    // After a fuzzy snapshot, digests only match again once everything before NEWLEADER is applied.
    this.#db.processTxn(header, txn, this.#afterSnapshot ? null : digest);
    this.#db.addCommittedProposal(zxid, txnBytes);
  }
}

/** The transaction of an INFORM or an INFORMANDACTIVATE. Throws {@link SyncError}. */
export function extractInformTxn({ type, data }: QuorumPacket): Uint8Array | null {
  if (type === PacketType.INFORM) return data;
  if (data === null) throw new SyncError('INFORMANDACTIVATE has no payload');
  return decodeActivatedInform(data).txn;
}

/** Converts a proposal or an INFORM to a request. Throws {@link SyncError} and JuteError. */
export function readProposal(zxid: Zxid, data: Uint8Array | null, nowMs: number): Request {
  if (data === null) throw new SyncError(`proposal ${zxidToString(zxid)} is empty`);
  const entry = decodeTxn(data);
  if (entry.header.zxid !== zxid) {
    throw new SyncError(
      `proposal ${zxidToString(zxid)} contains transaction ${zxidToString(entry.header.zxid)}`,
    );
  }
  return Request.ofTxn(entry, data, nowMs);
}
