/** A request and its transaction as they pass through the processor chain (`Request`). */

import { findClientHost } from '../config/restrictedSource.ts';
import type { WriteSource } from '../config/writePolicy.ts';
import type { TxnHeader, Txn, TxnDigest } from '../wire/txns.ts';
import type { Id } from '../wire/dataRecords.ts';
import type { KeeperError } from '../wire/errorCodes.ts';
import { OpCode } from '../wire/opCodes.ts';
import { zxid, type SessionId, type Zxid } from '../wire/ids.ts';
import type { ServerCnxn } from './serverCnxn.ts';

/**
 * The owner of a session, compared by identity: {@link LOCAL_OWNER} for this server's clients, or a
 * `LearnerHandler` for a learner's (ZooKeeper's `Request.owner`).
 */
export type SessionOwner = object;

/**
 * The owner of every session whose client is connected to this server (ZooKeeper's
 * `ServerCnxn.me`).
 */
export const LOCAL_OWNER: SessionOwner = Object.freeze({ owner: 'a client of this server' });

/** The fields of a new request. The defaults are those ZooKeeper uses for internal requests. */
export interface RequestInit {
  /** The client's connection, if it is connected to this server. */
  readonly cnxn?: ServerCnxn | null;
  readonly sessionId: SessionId;
  readonly cxid: number;
  /** An `OpCode`, as the client sent it. */
  readonly type: number;
  /** The bytes of the request record, after the RequestHeader; read-only. */
  readonly payload?: Uint8Array;
  readonly authInfo?: readonly Id[];
  readonly owner?: SessionOwner | null;
  /** Whether a learner has forwarded the request. */
  readonly isForwarded?: boolean;
  /** `Clock.now()` when the request arrived, for latencies. */
  readonly createTimeMs: number;
}

const NO_BYTES = new Uint8Array(0);
const NO_IDS: readonly Id[] = [];

export class Request {
  readonly cnxn: ServerCnxn | null;
  readonly sessionId: SessionId;
  readonly cxid: number;
  readonly type: number;
  readonly payload: Uint8Array;
  readonly authInfo: readonly Id[];
  readonly createTimeMs: number;
  readonly #isForwarded: boolean;
  owner: SessionOwner | null;

  /**
   * Set when the leader has prepared the request, or on a follower when the commit has arrived.
   * Null for a read.
   */
  header: TxnHeader | null = null;
  txn: Txn | null = null;
  digest: TxnDigest | null = null;
  /**
   * Header, txn and digest as they are proposed and logged. The server that prepares the request
   * encodes them once.
   */
  txnBytes: Uint8Array | null = null;
  /**
   * The transaction's zxid. For a read, the last zxid assigned when it was prepared. -1 before
   * that.
   */
  zxid: Zxid = zxid(-1n);
  /** The error, if the request failed before it was applied. */
  error: KeeperError | null = null;
  /** Set by the leader if the write policy restricts its client, whose text no event may then repeat. */
  isRestricted = false;

  constructor(init: RequestInit) {
    this.cnxn = init.cnxn ?? null;
    this.sessionId = init.sessionId;
    this.cxid = init.cxid;
    this.type = init.type;
    this.payload = init.payload ?? NO_BYTES;
    this.authInfo = init.authInfo ?? NO_IDS;
    this.createTimeMs = init.createTimeMs;
    this.owner = init.owner ?? null;
    this.#isForwarded = init.isForwarded ?? false;
  }

  /** Null for the server's own requests. */
  get source(): WriteSource | null {
    if (this.cnxn === null && !this.#isForwarded) return null;
    return { client: findClientHost(this.authInfo) };
  }

  /** Makes a request from a committed transaction of the leader, for a learner's processors. */
  static ofTxn(
    entry: {
      readonly header: TxnHeader;
      readonly txn: Txn | null;
      readonly digest: TxnDigest | null;
    },
    txnBytes: Uint8Array,
    createTimeMs: number,
  ): Request {
    const request = new Request({
      sessionId: entry.header.clientId,
      cxid: entry.header.cxid,
      type: entry.header.type,
      createTimeMs,
    });
    request.setTxn(entry.header, entry.txn, entry.digest, txnBytes);
    return request;
  }

  setTxn(header: TxnHeader, txn: Txn | null, digest: TxnDigest | null, txnBytes: Uint8Array): void {
    this.header = header;
    this.txn = txn;
    this.digest = digest;
    this.txnBytes = txnBytes;
    this.zxid = header.zxid;
  }

  /**
   * Whether the request goes through the ensemble instead of being answered here: {@link
   * isQuorumType}.
   */
  isQuorum(): boolean {
    return isQuorumType(this.type);
  }
}

/**
 * Whether a client may send this op code (ZooKeeper's `Request.isValid`). Any other, including a
 * `check` outside a multi, gets Unimplemented (-6), and the connection is closed.
 */
export function isValidType(type: number): boolean {
  return QUORUM_TYPES.has(type) || LOCAL_TYPES.has(type);
}

/** Whether the op code becomes a transaction. */
export function isQuorumType(type: number): boolean {
  return QUORUM_TYPES.has(type);
}

const QUORUM_TYPES: ReadonlySet<number> = new Set<number>([
  OpCode.create,
  OpCode.create2,
  OpCode.createTTL,
  OpCode.createContainer,
  OpCode.delete,
  OpCode.deleteContainer,
  OpCode.setData,
  OpCode.setACL,
  OpCode.multi,
  OpCode.reconfig,
  OpCode.createSession,
  OpCode.closeSession,
]);

const LOCAL_TYPES: ReadonlySet<number> = new Set<number>([
  OpCode.exists,
  OpCode.getData,
  OpCode.getACL,
  OpCode.getChildren,
  OpCode.getChildren2,
  OpCode.getAllChildrenNumber,
  OpCode.getEphemerals,
  OpCode.multiRead,
  OpCode.ping,
  OpCode.setWatches,
  OpCode.setWatches2,
  OpCode.addWatch,
  OpCode.checkWatches,
  OpCode.removeWatches,
  OpCode.sync,
  OpCode.whoAmI,
]);
