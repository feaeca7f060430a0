/**
 * Turns write requests into transactions (`PrepRequestProcessor`). Each request is validated
 * against the tree plus the outstanding changes, and given a zxid, time and digest. The tree itself
 * is not modified. A failed write becomes an error transaction.
 */

import { isRestricted } from '../config/restrictedSource.ts';
import { decodeUtf8 } from '../wire/utf8.ts';
import {
  readCreateRequest,
  readCreateTTLRequest,
  readDeleteRequest,
  readReconfigRequest,
  readSetACLRequest,
  readSetDataRequest,
} from '../wire/clientRequests.ts';
import { createModeFromFlags, isContainer, isTTL } from '../wire/createModes.ts';
import { ErrorCode, KeeperError, refusal } from '../wire/errorCodes.ts';
import { JuteError, JuteReader } from '../wire/jute.ts';
import { readMultiRequest, type MultiOp } from '../wire/multiRecords.ts';
import { OpCode } from '../wire/opCodes.ts';
import { encodeSubTxn, encodeTxn, type SubTxn, type Txn, type TxnHeader } from '../wire/txns.ts';
import { DIGEST_VERSION } from '../tree/treeDigest.ts';
import { describeOversizedClose } from './oversizedClose.ts';
import type { Request } from './request.ts';
import type { RequestProcessor } from './requestProcessor.ts';
import { TxnPreparation, type CreateType, type TxnStamp } from './txnPreparation.ts';
import type { ZooKeeperServer } from './zooKeeperServer.ts';

export class PrepRequestProcessor implements RequestProcessor {
  readonly #server: ZooKeeperServer;
  readonly #next: RequestProcessor;
  readonly #preparation: TxnPreparation;
  #running = true;

  constructor(server: ZooKeeperServer, next: RequestProcessor) {
    this.#server = server;
    this.#next = next;
    this.#preparation = new TxnPreparation(server);
  }

  processRequest(request: Request): void {
    if (!this.#running) return;
    this.#server.counters.prep_processor_request_queued += 1;
    if (request.isQuorum()) this.#prepareTxn(request);
    else this.#checkSession(request);
    if (request.header === null) request.zxid = this.#server.hzxid;
    this.#next.processRequest(request);
  }

  shutdown(): void {
    this.#running = false;
    this.#next.shutdown();
  }

  #checkSession(request: Request): void {
    try {
      this.#server.sessionTracker.checkSession(request.sessionId, request.owner);
    } catch (error) {
      if (!(error instanceof KeeperError)) throw error;
      request.error = error;
    }
  }

  #prepareTxn(request: Request): void {
    const stamp: TxnStamp = {
      zxid: this.#server.nextZxid(),
      time: this.#server.world.clock.wallTime(),
    };
    request.isRestricted = isRestricted(this.#server.options.writePolicy, request.source);
    try {
      this.#attachTxn(request, stamp, this.#toTxn(request, stamp));
    } catch (error) {
      const refused = asKeeperError(error);
      this.#server.outstandingChanges.rollback(stamp.zxid);
      request.error = refused;
      this.#attachTxn(request, stamp, { type: OpCode.error, err: refused.code });
    }
  }

  /**
   * Encodes the transaction and attaches it to the request. Rejects one that is too large to be
   * read back from the log.
   */
  #attachTxn(request: Request, stamp: TxnStamp, txn: Txn): void {
    const header: TxnHeader = {
      clientId: request.sessionId,
      cxid: request.cxid,
      zxid: stamp.zxid,
      time: stamp.time,
      type: txn.type,
    };
    const digest =
      this.#server.options.digestEnabled && txn.type !== OpCode.error
        ? { version: DIGEST_VERSION, treeDigest: this.#preparation.pendingTree.treeDigest() }
        : null;
    const bytes = encodeTxn({ header, txn, digest });
    if (bytes.length <= this.#server.maxTxnBytes) {
      request.setTxn(header, txn, digest, bytes);
      return;
    }
    if (txn.type !== OpCode.closeSession) throw refusal(ErrorCode.BadArguments);
    // Closing a session must never fail. Without the path list, each server deletes the session's
    // ephemerals from its own tree. The digest is omitted too.
    const { probe } = this.#server.world;
    if (probe.watches('peer')) {
      const message = describeOversizedClose(request.sessionId, txn.paths2Delete?.length ?? 0);
      probe.emit({ topic: 'peer', type: 'warning', message });
    }
    const shortened: Txn = { type: txn.type, paths2Delete: null };
    const shortBytes = encodeTxn({ header, txn: shortened, digest: null });
    request.setTxn(header, shortened, null, shortBytes);
  }

  #toTxn(request: Request, stamp: TxnStamp): Txn {
    const reader = new JuteReader(request.payload);
    switch (request.type) {
      case OpCode.create:
      case OpCode.create2:
      case OpCode.createContainer:
        return this.#preparation.create(request, request.type, readCreateRequest(reader), stamp);
      case OpCode.createTTL:
        return this.#preparation.create(request, request.type, readCreateTTLRequest(reader), stamp);
      case OpCode.delete:
        return this.#preparation.delete(request, readDeleteRequest(reader), stamp);
      case OpCode.deleteContainer:
        return this.#preparation.deleteContainer(request, decodeUtf8(request.payload), stamp);
      case OpCode.setData:
        return this.#preparation.setData(request, readSetDataRequest(reader), stamp);
      case OpCode.setACL:
        return this.#preparation.setACL(request, readSetACLRequest(reader), stamp);
      case OpCode.multi:
        return this.#toMultiTxn(request, readMultiRequest(reader), stamp);
      case OpCode.createSession:
        return this.#preparation.createSession(request, reader.int());
      case OpCode.closeSession:
        return this.#preparation.closeSession(request, stamp);
      case OpCode.reconfig:
        return this.#preparation.reconfig(request, readReconfigRequest(reader), stamp);
      default:
        throw refusal(ErrorCode.Unimplemented);
    }
  }

  /** All or nothing: if an operation fails, the changes of the earlier ones are removed. */
  #toMultiTxn(request: Request, ops: readonly MultiOp[], stamp: TxnStamp): Txn {
    if (ops.some(isMalformedInMulti)) throw refusal(ErrorCode.MarshallingError);
    const txns: SubTxn[] = [];
    let failure: KeeperError | null = null;
    for (const op of ops) {
      if (failure !== null) {
        txns.push(encodeSubTxn(errorTxn(ErrorCode.RuntimeInconsistency)));
        continue;
      }
      try {
        txns.push(encodeSubTxn(this.#toSubTxn(request, op, stamp)));
      } catch (error) {
        if (!(error instanceof KeeperError)) throw error;
        failure = error;
        request.error = error;
        this.#server.outstandingChanges.rollback(stamp.zxid);
        txns.push(encodeSubTxn(errorTxn(error.code)));
      }
    }
    return { type: OpCode.multi, txns };
  }

  #toSubTxn(request: Request, op: MultiOp, stamp: TxnStamp): Txn {
    switch (op.type) {
      case OpCode.create:
      case OpCode.create2:
      case OpCode.createContainer:
      case OpCode.createTTL:
        return this.#preparation.create(request, createTypeOf(op), op, stamp);
      case OpCode.delete:
        return this.#preparation.delete(request, op, stamp);
      case OpCode.setData:
        return this.#preparation.setData(request, op, stamp);
      case OpCode.check:
        return this.#preparation.check(request, op);
      default:
        throw refusal(ErrorCode.MarshallingError);
    }
  }
}

const errorTxn = (err: number): Txn => ({ type: OpCode.error, err });

/** Reads fail the whole multi, and so do unknown or TTL flags in a record that has no TTL. */
function isMalformedInMulti(op: MultiOp): boolean {
  if (op.type === OpCode.getData || op.type === OpCode.getChildren) return true;
  if (!('flags' in op) || op.type === OpCode.createTTL) return false;
  const mode = createModeFromFlags(op.flags);
  return mode === null || isTTL(mode);
}

/**
 * In a multi, container and TTL flags determine the kind of create. A `create2` is logged as a
 * `create`, because ZooKeeper 3.8.0 cannot apply a multi that contains one.
 */
function createTypeOf(op: MultiOp & { readonly flags: number }): CreateType {
  const mode = createModeFromFlags(op.flags);
  if (mode === null) return OpCode.create;
  if (isContainer(mode)) return OpCode.createContainer;
  return isTTL(mode) ? OpCode.createTTL : OpCode.create;
}

/**
 * Maps a malformed request to MarshallingError. Any other unexpected error is a bug, and is
 * rethrown.
 */
function asKeeperError(error: unknown): KeeperError {
  if (error instanceof KeeperError) return error;
  if (error instanceof JuteError) return refusal(ErrorCode.MarshallingError);
  throw error;
}
