/**
 * The last processor of every chain. It applies committed transactions in zxid order, answers reads
 * from the local tree, and queues the reply after the watch events of the transaction.
 */

import type { ProcessTxnResult } from '../tree/treeTransactions.ts';
import {
  writeCreate2Response,
  writeGetDataResponse,
  writePathResponse,
} from '../wire/clientResponses.ts';
import { writeStat, type Stat } from '../wire/dataRecords.ts';
import { ErrorCode, KeeperError } from '../wire/errorCodes.ts';
import { zxid, type Zxid } from '../wire/ids.ts';
import { JuteError, JuteReader } from '../wire/jute.ts';
import { readMultiRequest, writeMultiResponse, type MultiResult } from '../wire/multiRecords.ts';
import { OpCode, Xid } from '../wire/opCodes.ts';
import type { TxnHeader } from '../wire/txns.ts';
import { assert } from '../base/assert.ts';
import { countOperation, lastOpOf } from './operationStats.ts';
import { handleLocalRequest } from './readOperations.ts';
import type { Request } from './request.ts';
import type { RequestProcessor } from './requestProcessor.ts';
import type { ReplyBody, ServerCnxn } from './serverCnxn.ts';
import type { ZooKeeperServer } from './zooKeeperServer.ts';

/** The reply to a completed request. */
interface Reply {
  readonly err: number;
  readonly body: ReplyBody | null;
}

export class FinalRequestProcessor implements RequestProcessor {
  readonly #server: ZooKeeperServer;

  constructor(server: ZooKeeperServer) {
    this.#server = server;
  }

  processRequest(request: Request): void {
    const result = this.#server.processTxn(request);
    if (request.header !== null) {
      this.#recordPropagationLatency(request.header);
      this.#closeEndedSession(request);
    }
    const cnxn = request.cnxn;
    if (cnxn === null) return;
    // Taken before the read, so the reply's zxid may be older than its data, but never newer.
    const lastZxid = this.#server.lastProcessedZxid;
    this.#server.requestFinished(cnxn);
    const isWrite = request.header !== null;
    const errorCode = this.#errorCodeOf(request);
    if (errorCode === ErrorCode.SessionMoved) {
      this.#sessionMoved(request, cnxn);
      return;
    }
    // As in ZooKeeper, a refused write is not counted, but a failed read or multi is.
    if (errorCode === null) countOperation(this.#server.counters, request.type);
    if (request.type === OpCode.createSession && errorCode === null) {
      this.#recordReply(request, cnxn, lastZxid, ErrorCode.Ok, isWrite);
      this.#server.finishSessionInit(cnxn, true);
      return;
    }
    const reply = this.#buildReply(request, cnxn, result, errorCode);
    if (reply.err === ErrorCode.SessionMoved) {
      this.#sessionMoved(request, cnxn);
      return;
    }
    this.#recordReply(request, cnxn, lastZxid, reply.err, isWrite);
    const xid = request.type === OpCode.ping ? Xid.PING : request.cxid;
    cnxn.sendReply(xid, lastZxid, reply.err, reply.body);
    if (request.type === OpCode.closeSession) cnxn.closeAfterReplies('client_closed_session');
  }

  shutdown(): void {
    // Nothing to release.
  }

  #recordPropagationLatency(header: TxnHeader): void {
    const { summaries, world } = this.#server;
    summaries.propagation_latency.addSince(header.time, world.clock.wallTime());
  }

  /**
   * Closes the connection of a session that ended without a request from its client here: it
   * expired, or another server closed it.
   */
  #closeEndedSession(request: Request): void {
    if (request.type !== OpCode.closeSession || request.cnxn !== null) return;
    this.#server.cnxnFactory?.closeSession(request.sessionId, 'client_closed_session');
  }

  /**
   * The error code of a request that failed before it was applied; null if it did not. A multi
   * reports its failure in its results.
   */
  #errorCodeOf(request: Request): number | null {
    if (request.txn?.type === OpCode.error) return request.error?.code ?? request.txn.err;
    if (request.error === null) return null;
    const { code } = request.error;
    return request.type === OpCode.multi && code !== ErrorCode.SessionMoved ? null : code;
  }

  #buildReply(
    request: Request,
    cnxn: ServerCnxn,
    result: ProcessTxnResult | null,
    errorCode: number | null,
  ): Reply {
    if (errorCode !== null) return { err: errorCode, body: null };
    if (request.type === OpCode.ping) return { err: ErrorCode.Ok, body: null };
    // Skip reads for a closed connection: a watch set now would never be removed.
    if (result === null && !cnxn.isOpen) return { err: ErrorCode.Ok, body: null };
    try {
      if (result !== null) return txnReply(request, result);
      return { err: ErrorCode.Ok, body: handleLocalRequest(this.#server, request, cnxn) };
    } catch (error) {
      if (error instanceof KeeperError) return { err: error.code, body: null };
      if (error instanceof JuteError) return { err: ErrorCode.MarshallingError, body: null };
      throw error;
    }
  }

  /**
   * Handles a request on a stale connection after the client has moved its session to another
   * server. The connection is closed without a reply, because an error could make the client think
   * that the new server lost the session (ZOOKEEPER-710).
   */
  #sessionMoved(request: Request, cnxn: ServerCnxn): void {
    const { probe } = this.#server.world;
    if (probe.watches('session')) {
      probe.emit({
        topic: 'session',
        type: 'moved',
        sessionId: request.sessionId,
        reason: 'the session has moved to another server',
      });
    }
    cnxn.closeAfterReplies('session_moved');
  }

  #recordReply(
    request: Request,
    cnxn: ServerCnxn,
    lastZxid: Zxid,
    errorCode: number,
    isWrite: boolean,
  ): void {
    const { clock, probe } = this.#server.world;
    const nowMs = clock.now();
    const tookMs = nowMs - request.createTimeMs;
    const { serverStats, summaries } = this.#server;
    serverStats.latency.add(Math.floor(tookMs));
    (isWrite ? summaries.updatelatency : summaries.readlatency).add(tookMs);
    cnxn.stats.answered(request.cxid, lastZxid, lastOpOf(request.type), tookMs, nowMs);
    if (!probe.watches('request')) return;
    probe.emit({
      topic: 'request',
      type: 'replied',
      sessionId: request.sessionId,
      connection: cnxn.id,
      xid: request.cxid,
      op: request.type,
      zxid: request.header?.zxid ?? zxid(lastZxid),
      errorCode,
      tookMs,
    });
  }
}

/** The reply to an applied transaction. */
function txnReply(request: Request, result: ProcessTxnResult): Reply {
  const { err, path, stat } = result;
  // A failed multi gets a normal reply, whose results show the part that failed.
  if (err !== ErrorCode.Ok && result.type !== OpCode.multi) return { err, body: null };
  switch (result.type) {
    case OpCode.create: {
      assert(path !== null, 'a create result must have a path');
      return ok((writer) => {
        writePathResponse(writer, { path });
      });
    }
    case OpCode.create2:
    case OpCode.createTTL:
    case OpCode.createContainer: {
      assert(path !== null && stat !== null, 'a create2 result must have a path and a stat');
      return ok((writer) => {
        writeCreate2Response(writer, { path, stat });
      });
    }
    case OpCode.setData:
    case OpCode.setACL: {
      assert(stat !== null, 'a setData or setACL result must have a stat');
      return ok((writer) => {
        writeStat(writer, stat);
      });
    }
    case OpCode.reconfig: {
      const { txn } = request;
      assert(txn?.type === OpCode.reconfig && stat !== null, 'a reconfig result must have a stat');
      return ok((writer) => {
        writeGetDataResponse(writer, { data: txn.data, stat });
      });
    }
    case OpCode.multi: {
      const results = multiResultsOf(request, result.multiResult ?? []);
      const moved = results.some(
        (one) => one.type === OpCode.error && one.err === ErrorCode.SessionMoved,
      );
      if (moved) return { err: ErrorCode.SessionMoved, body: null };
      return ok((writer) => {
        writeMultiResponse(writer, results);
      });
    }
    default:
      return ok(null);
  }
}

const ok = (body: ReplyBody | null): Reply => ({ err: ErrorCode.Ok, body });

/** A `create2` in a multi may be logged as a `create`, so only the request shows that it needs a stat. */
function multiResultsOf(request: Request, results: readonly ProcessTxnResult[]): MultiResult[] {
  const hasCreate = results.some(({ type }) => type === OpCode.create);
  const ops = hasCreate ? readMultiRequest(new JuteReader(request.payload)) : [];
  return results.map((result, index) => {
    const wantsStat = result.type === OpCode.create && ops[index]?.type === OpCode.create2;
    return multiResultOf(wantsStat ? { ...result, type: OpCode.create2 } : result);
  });
}

function multiResultOf({ type, err, path, stat }: ProcessTxnResult): MultiResult {
  switch (type) {
    case OpCode.create:
      return { type, path: required(path) };
    case OpCode.create2:
    case OpCode.createTTL:
    case OpCode.createContainer:
      return { type: OpCode.create2, path: required(path), stat: required(stat) };
    case OpCode.setData:
      return { type, stat: required(stat) };
    case OpCode.delete:
    case OpCode.check:
      return { type };
    case OpCode.deleteContainer:
      return { type: OpCode.delete };
    default:
      return { type: OpCode.error, err };
  }
}

function required<T extends string | Stat>(value: T | null): T {
  assert(value !== null, 'a successful multi operation must have a result');
  return value;
}
