/**
 * The base class of all serving roles (`ZooKeeperServer`). It holds the database, the zxid counter
 * and the sessions, and is the entry point for requests. Each role supplies its processor chain and
 * session tracker. `ServerCnxnFactory` owns the connections.
 */

import { assert } from '../base/assert.ts';
import { isRuleOff } from '../base/ruleSwitches.ts';
import type { ServerMetrics } from '../base/serverMetrics.ts';
import type { DiskError } from '../ports/disk.ts';
import type { ProcessorQueues, ServerMode } from '../ports/inside.ts';
import type { World } from '../ports/world.ts';
import type { ZKDatabase } from '../storage/zkDatabase.ts';
import { digestIds } from '../tree/authenticationProviders.ts';
import { ephemeralTypeOf } from '../tree/ephemeralType.ts';
import { x509Ids } from '../tree/x509Ids.ts';
import type { ProcessTxnResult } from '../tree/treeTransactions.ts';
import { readAuthPacket, type AuthPacket, type ReconfigRequest } from '../wire/clientRequests.ts';
import {
  PASSWORD_BYTES,
  readConnectRequest,
  readRequestHeader,
  writeConnectResponse,
  type RequestHeader,
} from '../wire/connectRecords.ts';
import type { Id } from '../wire/dataRecords.ts';
import { ErrorCode, refusal } from '../wire/errorCodes.ts';
import { sessionId as asSessionId, zxid, type SessionId, type Zxid } from '../wire/ids.ts';
import { JuteReader, maxFieldBytes, toBytes } from '../wire/jute.ts';
import { OpCode, Xid } from '../wire/opCodes.ts';
import type { Txn, TxnHeader } from '../wire/txns.ts';
import { ClientAuthentication } from './clientAuthentication.ts';
import { OutstandingChanges } from './outstandingChanges.ts';
import { isValidType, LOCAL_OWNER, Request, type SessionOwner } from './request.ts';
import type { RequestProcessor } from './requestProcessor.ts';
import type { ContainerManager } from './containerManager.ts';
import type { DisconnectReason, ServerCnxn } from './serverCnxn.ts';
import type { ServerCnxnFactory } from './serverCnxnFactory.ts';
import type { ServerOptions } from './serverOptions.ts';
import { ServerStats, type BufferStats } from './serverStats.ts';
import { checkPassword, generatePassword } from './sessionPassword.ts';
import type { SessionExpirer, SessionTracker } from './sessionTracker.ts';
import type { SyncRequestProcessor } from './syncRequestProcessor.ts';
import type { JavaDouble } from './textFormat.ts';
import { EndOfTurnQueue } from './turn.ts';

/** Notified once when the server cannot continue. The listener must then shut it down. */
export interface ServerListener {
  /** The disk failed to write data that must be durable. */
  diskFailed(error: DiskError): void;
}

/** One `mntr` line, without `zk_`. Text and ids (bigint) are not measurements, so Prometheus omits them. */
export type MonitorValue = readonly [name: string, value: number | JavaDouble | bigint | string];

export abstract class ZooKeeperServer implements SessionExpirer {
  readonly world: World;
  readonly db: ZKDatabase;
  readonly options: ServerOptions;
  readonly listener: ServerListener;
  /** Null only if the server has no client port. */
  readonly cnxnFactory: ServerCnxnFactory | null;
  readonly serverStats: ServerStats;
  readonly counters: ServerMetrics['counters'];
  readonly summaries: ServerMetrics['summaries'];
  /** Changes that are prepared but not applied yet, on a leader or a standalone server. */
  readonly outstandingChanges: OutstandingChanges;
  /**
   * Batches the work of one event. Shared with the client port, so that replies and flushes use the
   * same turn.
   */
  readonly turn: EndOfTurnQueue;

  /** The last assigned zxid; unused on a learner. */
  hzxid: Zxid = zxid(0n);

  /** The processor that logs, if the role has one. A shutdown waits for its last flush. */
  protected syncProcessor: SyncRequestProcessor | null = null;
  protected firstProcessor: RequestProcessor | null = null;
  /** Set only on servers that prepare transactions. */
  protected containerManager: ContainerManager | null = null;

  readonly authentication: ClientAuthentication;
  private tracker: SessionTracker | null = null;
  private runState: 'initial' | 'running' | 'shutdown' = 'initial';
  private inProcessCount = 0;

  protected constructor(
    world: World,
    db: ZKDatabase,
    options: ServerOptions,
    listener: ServerListener,
    cnxnFactory: ServerCnxnFactory | null,
  ) {
    this.world = world;
    this.db = db;
    this.options = options;
    this.listener = listener;
    this.authentication = new ClientAuthentication(options.auth, world);
    this.cnxnFactory = cnxnFactory;
    this.serverStats = new ServerStats(world.clock.now());
    this.counters = db.metrics.counters;
    this.summaries = db.metrics.summaries;
    this.outstandingChanges = new OutstandingChanges(this.counters);
    this.turn = cnxnFactory?.turn ?? new EndOfTurnQueue();
  }

  /** The role's name in `srvr`. */
  abstract readonly mode: ServerMode;

  /**
   * Sets {@link firstProcessor} and the processors after it, and {@link syncProcessor} and {@link
   * containerManager} if the role has them.
   */
  protected abstract setupRequestProcessors(): void;

  protected abstract createSessionTracker(): SessionTracker;

  processorQueues(): ProcessorQueues {
    return { mode: this.mode, sync: this.syncProcessor?.queueLength };
  }

  /** Role-specific `mntr` lines. */
  monitorValues(): readonly MonitorValue[] {
    return [];
  }

  /** The ACL schemes that writes may use now, in addition to `digest` and `ip`. */
  get optionalSchemes(): readonly string[] {
    return this.options.optionalSchemes;
  }

  /**
   * The text of the configuration that a `reconfig` request with this zxid asks for. Throws
   * `KeeperError` if the change is not possible now. Only a leader can reconfigure.
   */
  prepareReconfig(_request: ReconfigRequest, _zxid: Zxid): Uint8Array {
    throw refusal(ErrorCode.Unimplemented);
  }

  /** Role-specific `conf` lines. */
  confLines(): readonly string[] {
    return [];
  }

  /**
   * Sizes of this server's proposals, for the last line of a leader's `srvr`; null for other roles.
   */
  proposalSizes(): BufferStats | null {
    return null;
  }

  get sessionTracker(): SessionTracker {
    assert(this.tracker !== null, 'the session tracker is not available before startup');
    return this.tracker;
  }

  isRunning(): boolean {
    return this.runState === 'running';
  }

  /**
   * Initializes the zxid counter from a loaded database, and deletes ephemerals of unknown
   * sessions, which a fuzzy snapshot can leave behind. Call before {@link startup}.
   */
  loadData(): void {
    this.hzxid = this.db.tree.lastProcessedZxid;
    const { tree, sessionsWithTimeouts } = this.db;
    for (const owner of [...tree.sessionsWithEphemerals.keys()]) {
      // A learner without `extendedTypesEnabled` may have received TTL znodes from its leader.
      if (ephemeralTypeOf(owner, { extendedTypesEnabled: true }) === 'TTL') continue;
      if (!sessionsWithTimeouts.has(owner)) tree.killSession(owner, tree.lastProcessedZxid, null);
    }
  }

  /** Tracks the sessions of the database, builds the chain, and starts to accept requests. */
  startup(): void {
    assert(this.runState === 'initial', 'the server has already been started');
    this.db.markServed();
    this.tracker = this.createSessionTracker();
    this.setupRequestProcessors();
    this.runState = 'running';
    this.tracker.start();
    this.containerManager?.start();
  }

  /**
   * Shuts the server down. `stopped` is called once, possibly synchronously; after that no timer
   * fires and nothing is written. The factory closes the connections.
   */
  shutdown(stopped: () => void): void {
    this.containerManager?.stop();
    const wasRunning = this.runState === 'running';
    this.runState = 'shutdown';
    if (wasRunning) {
      this.tracker?.shutdown();
      this.firstProcessor?.shutdown();
      this.syncProcessor?.shutdown();
    }
    if (this.syncProcessor === null) stopped();
    else this.syncProcessor.whenIdle(stopped);
  }

  nextZxid(): Zxid {
    this.hzxid = zxid(BigInt.asIntN(64, this.hzxid + 1n));
    return this.hzxid;
  }

  get lastProcessedZxid(): Zxid {
    return this.db.tree.lastProcessedZxid;
  }

  /** Unanswered requests of this server's connected clients. */
  get requestsInProcess(): number {
    return this.inProcessCount;
  }

  /** Whether to stop reading a connection with `outstandingCount` unanswered requests. */
  shouldThrottle(outstandingCount: number): boolean {
    return this.options.globalOutstandingLimit < this.inProcessCount && outstandingCount > 0;
  }

  /**
   * Counts a request of the connection as finished. Requests of a closed connection are no longer
   * counted.
   */
  requestFinished(cnxn: ServerCnxn): void {
    if (!cnxn.isOpen) return;
    cnxn.inProcessCount -= 1;
    this.inProcessCount -= 1;
  }

  /**
   * Runs `task` as one turn, with one write per connection for its replies and one flush for its
   * transactions.
   */
  coalesceReplies(task: () => void): void {
    this.turn.run(task);
  }

  /** The largest transaction that can be read back from a log or a quorum packet. */
  get maxTxnBytes(): number {
    return maxFieldBytes(this.options.juteMaxBufferBytes);
  }

  /**
   * The entry point for all requests: from this server's clients, from learners, and from the
   * server itself. Ignores them before the role serves and after it has ended.
   */
  submitRequest(request: Request): void {
    if (!this.isRunning()) return;
    const cnxn = request.cnxn;
    if (cnxn !== null && !this.sessionTracker.touchSession(cnxn.sessionId, cnxn.sessionTimeoutMs)) {
      return;
    }
    if (cnxn !== null && !isValidType(request.type)) {
      this.refuseUnknownType(cnxn, request.cxid);
      return;
    }
    if (cnxn !== null) {
      cnxn.inProcessCount += 1;
      this.inProcessCount += 1;
    }
    assert(this.firstProcessor !== null, 'a running server must have request processors');
    this.firstProcessor.processRequest(request);
  }

  /**
   * ZooKeeper's UnimplementedRequestProcessor: answers -6 with zxid -1, then closes the connection.
   */
  private refuseUnknownType(cnxn: ServerCnxn, xid: number): void {
    cnxn.sendReply(xid, zxid(-1n), ErrorCode.Unimplemented, null);
    cnxn.closeAfterReplies('unknown_request_type');
  }

  /** Handles a frame from a client with a session. Throws JuteError for an unreadable frame. */
  processPacket(cnxn: ServerCnxn, frame: Uint8Array): void {
    const reader = new JuteReader(frame);
    const header = readRequestHeader(reader);
    cnxn.requestArrived(header.xid);
    if (header.type === OpCode.auth) {
      this.processAuth(cnxn, header, reader);
      return;
    }
    if (header.type === OpCode.sasl) {
      this.authentication.processSasl(cnxn, header.xid, reader);
      return;
    }
    if (!this.authentication.admit(cnxn, header.xid)) return;
    const request = new Request({
      cnxn,
      sessionId: cnxn.sessionId,
      cxid: header.xid,
      type: header.type,
      payload: frame.subarray(reader.offset),
      authInfo: cnxn.authInfo,
      owner: LOCAL_OWNER,
      createTimeMs: this.world.clock.now(),
    });
    const { probe } = this.world;
    if (probe.watches('request')) {
      probe.emit({
        topic: 'request',
        type: 'received',
        sessionId: cnxn.sessionId,
        connection: cnxn.id,
        xid: header.xid,
        op: header.type,
        sizeBytes: frame.length,
      });
    }
    this.submitRequest(request);
  }

  private processAuth(cnxn: ServerCnxn, header: RequestHeader, reader: JuteReader): void {
    const ids = this.authenticate(readAuthPacket(reader), cnxn);
    for (const id of ids ?? []) cnxn.addAuthInfo(id);
    if (ids === null || cnxn.exceedsAuthLimit) {
      const detail = ids === null ? null : 'its credentials are too many or too long';
      cnxn.sendReply(header.xid, zxid(0n), ErrorCode.AuthFailed, null);
      cnxn.closeAfterReplies('auth_failed', detail);
      return;
    }
    cnxn.sendReply(header.xid, zxid(0n), ErrorCode.Ok, null);
  }

  /**
   * Returns the ids that the credential authenticates, or null if it is invalid or its scheme is
   * unsupported.
   */
  private authenticate({ scheme, auth }: AuthPacket, cnxn: ServerCnxn): readonly Id[] | null {
    if (scheme === 'ip') return [{ scheme: 'ip', id: cnxn.hostAddress }];
    if (scheme === 'x509') return this.certificateIds(cnxn);
    if (scheme !== 'digest' || auth === null) return null;
    return digestIds(auth, this.options.superDigest);
  }

  /** Null if the client has presented no certificate. */
  private certificateIds({ connection }: ServerCnxn): readonly Id[] | null {
    const subject = connection.certificateSubject;
    return subject === undefined ? null : x509Ids(subject, this.options.x509SuperUser);
  }

  /**
   * Handles the first frame of a connection, which creates a session or attaches an existing one.
   * The connection is then not read until {@link finishSessionInit}. Throws JuteError for an
   * unreadable frame.
   */
  processConnectRequest(cnxn: ServerCnxn, frame: Uint8Array): void {
    const reader = new JuteReader(frame);
    const request = readConnectRequest(reader);
    cnxn.isOldClient = request.readOnly === null;
    for (const id of this.certificateIds(cnxn) ?? []) cnxn.addAuthInfo(id);
    if (this.mode === 'read-only' && request.readOnly !== true) {
      cnxn.close('not_read_only_client');
      return;
    }
    const isClientAhead = request.lastZxidSeen > this.lastProcessedZxid;
    if (isClientAhead && !isRuleOff(this.world.switches, 'noWayBack')) {
      cnxn.close('client_zxid_ahead');
      return;
    }
    this.counters.connection_request_count += 1;
    cnxn.setSessionTimeout(this.clampTimeout(request.timeOut));
    cnxn.disableReceive();
    const { sessionId } = request;
    if (sessionId === 0n) {
      this.createSession(cnxn);
      return;
    }
    if (!this.mayResume(sessionId)) {
      cnxn.close('renew_global_session_in_ro_mode');
      return;
    }
    cnxn.isReattaching = true;
    this.counters.connection_revalidate_count += 1;
    this.cnxnFactory?.closeSession(sessionId, 'client_reconnect');
    cnxn.setSessionId(sessionId);
    this.reopenSession(cnxn, sessionId, request.passwd, cnxn.sessionTimeoutMs);
  }

  /** Whether a client may try to resume this session here (`validateSession`). */
  protected mayResume(_sessionId: SessionId): boolean {
    return true;
  }

  private clampTimeout(timeoutMs: number): number {
    const { minSessionTimeoutMs, maxSessionTimeoutMs } = this.options;
    return Math.min(Math.max(timeoutMs, minSessionTimeoutMs), maxSessionTimeoutMs);
  }

  private createSession(cnxn: ServerCnxn): void {
    const timeoutMs = cnxn.sessionTimeoutMs;
    const id = this.sessionTracker.createSession(timeoutMs);
    cnxn.setSessionId(id);
    this.submitRequest(
      new Request({
        cnxn,
        sessionId: id,
        cxid: 0,
        type: OpCode.createSession,
        payload: toBytes((writer) => {
          writer.int(timeoutMs);
        }),
        createTimeMs: this.world.clock.now(),
      }),
    );
  }

  /** Reattaches a reconnecting client to its session, which any server may have created. */
  reopenSession(
    cnxn: ServerCnxn,
    sessionId: SessionId,
    password: Uint8Array | null,
    timeoutMs: number,
  ): void {
    if (password !== null && checkPassword(sessionId, password)) {
      this.revalidateSession(cnxn, sessionId, timeoutMs);
    } else {
      this.finishSessionInit(cnxn, false);
    }
  }

  /**
   * Finds out whether the session is alive, then calls {@link finishSessionInit}. A learner asks
   * its leader.
   */
  protected revalidateSession(cnxn: ServerCnxn, sessionId: SessionId, timeoutMs: number): void {
    this.finishSessionInit(cnxn, this.sessionTracker.touchSession(sessionId, timeoutMs));
  }

  /**
   * Sends the ConnectResponse. If `valid` is false, its fields are zeroed and the connection is
   * closed.
   */
  finishSessionInit(cnxn: ServerCnxn, valid: boolean): void {
    const sessionId = cnxn.sessionId;
    this.emitSessionInit(cnxn, valid);
    cnxn.sendRecord((writer) => {
      writeConnectResponse(writer, {
        protocolVersion: 0,
        timeOut: valid ? cnxn.sessionTimeoutMs : 0,
        sessionId: valid ? sessionId : asSessionId(0n),
        passwd: valid ? generatePassword(sessionId) : new Uint8Array(PASSWORD_BYTES),
        readOnly: cnxn.isOldClient ? null : this.mode === 'read-only',
      });
    });
    if (valid) cnxn.sessionEstablished();
    else cnxn.closeAfterReplies('session_refused');
  }

  private emitSessionInit(cnxn: ServerCnxn, valid: boolean): void {
    const { probe } = this.world;
    if (!probe.watches('session')) return;
    const { sessionId, id: connection, sessionTimeoutMs: timeoutMs } = cnxn;
    if (cnxn.isReattaching) {
      probe.emit({ topic: 'session', type: 'reattached', sessionId, valid, connection });
    } else if (valid) {
      probe.emit({ topic: 'session', type: 'opened', sessionId, timeoutMs, connection });
    }
  }

  /** Cleans up after a client's connection. Its session stays until it expires. */
  cnxnClosed(cnxn: ServerCnxn, reason: DisconnectReason): void {
    this.db.tree.removeWatcher(cnxn);
    this.inProcessCount -= cnxn.inProcessCount;
    cnxn.inProcessCount = 0;
    if (reason === 'client_closed_connection' || reason === 'io_exception') {
      this.counters.connection_drop_count += 1;
    }
    const { probe } = this.world;
    if (cnxn.sessionId === 0n || !probe.watches('session')) return;
    const { sessionId, id: connection } = cnxn;
    probe.emit({ topic: 'session', type: 'disconnected', sessionId, connection, reason });
  }

  setOwner(sessionId: SessionId, owner: SessionOwner | null): void {
    this.sessionTracker.setOwner(sessionId, owner);
  }

  /** Closes a session with a transaction. */
  closeSession(sessionId: SessionId): void {
    this.submitRequest(
      new Request({
        sessionId,
        cxid: Xid.SERVER,
        type: OpCode.closeSession,
        createTimeMs: this.world.clock.now(),
      }),
    );
  }

  /** Expires the session immediately. Returns false if it does not exist. */
  expireNow(sessionId: SessionId): boolean {
    const timeoutMs = this.db.sessionsWithTimeouts.get(sessionId);
    if (timeoutMs !== undefined) this.expire(sessionId, timeoutMs, true);
    return timeoutMs !== undefined;
  }

  expire(sessionId: SessionId, timeoutMs: number, isForced = false): void {
    const { probe } = this.world;
    if (probe.watches('session')) {
      const cause = isForced ? { isForced } : {};
      probe.emit({ topic: 'session', type: 'expired', sessionId, timeoutMs, ...cause });
    }
    this.counters.stale_sessions_expired += 1;
    this.closeSession(sessionId);
  }

  /**
   * Applies a committed transaction: first to the sessions, then to the tree. Then it removes the
   * outstanding changes that are now applied, and adds the transaction to the committed log for
   * learners. Returns null if the request is not a transaction.
   */
  processTxn(request: Request): ProcessTxnResult | null {
    const { header, txn } = request;
    if (header === null) return null;
    this.applySessionTxn(header, txn);
    const result = this.db.processTxn(header, txn, request.digest);
    this.outstandingChanges.removeUpTo(header.zxid);
    assert(request.txnBytes !== null, 'a transaction must be encoded before it is applied');
    this.db.addCommittedProposal(header.zxid, request.txnBytes);
    return result;
  }

  private applySessionTxn({ clientId, cxid, zxid }: TxnHeader, txn: Txn | null): void {
    if (txn?.type === OpCode.createSession) {
      this.sessionTracker.commitSession(clientId, txn.timeOut);
    } else if (txn?.type === OpCode.closeSession) {
      const timeoutMs = this.db.sessionsWithTimeouts.get(clientId) ?? null;
      this.sessionTracker.removeSession(clientId);
      const { probe } = this.world;
      if (!probe.watches('session')) return;
      probe.emit({
        topic: 'session',
        type: 'closed',
        sessionId: clientId,
        zxid,
        expired: cxid === Xid.SERVER,
        timeoutMs,
        ephemerals: txn.paths2Delete ?? this.db.tree.listEphemerals(clientId),
      });
    }
  }
}
