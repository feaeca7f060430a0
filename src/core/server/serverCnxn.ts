/**
 * A client connection (`ServerCnxn`). It reads request frames, writes replies and watch events in
 * order, and applies limits and back-pressure. It does not interpret requests.
 */

import { assert } from '../base/assert.ts';
import { ByteQueue } from '../base/byteQueue.ts';
import type { Timer } from '../ports/clock.ts';
import {
  type CloseReason,
  type Connection,
  type ConnectionHandler,
  isFailedHandshake,
} from '../ports/network.ts';
import { checkACL } from '../tree/acl.ts';
import type { ServerWatchedEvent, ServerWatcher } from '../tree/watcher.ts';
import { Perms, type Id } from '../wire/dataRecords.ts';
import { ErrorCode } from '../wire/errorCodes.ts';
import { recognizeProtocol } from '../wire/foreignProtocol.ts';
import { sessionId, type SessionId, sessionIdToString, type Zxid } from '../wire/ids.ts';
import { JUTE_MAX_BUFFER_BYTES, JuteError, JuteWriter } from '../wire/jute.ts';
import { Xid } from '../wire/opCodes.ts';
import { encodeUtf8 } from '../wire/utf8.ts';
import { writeWatcherEvent } from '../wire/watchRecords.ts';
import { CnxnStats } from './cnxnStats.ts';
import { estimateReplyBytes } from './replySize.ts';
import type { ServerCnxnFactory } from './serverCnxnFactory.ts';
import {
  FLUSH_REPLIES_BYTES,
  MAX_AUTH_IDS_BYTES,
  MAX_AUTH_IDS_COUNT,
  MAX_EVENT_BACKLOG_FACTOR,
  MAX_REQUESTS_BEFORE_YIELD,
  maxWaitingBytes,
  REPLY_SLICE_BYTES,
  SESSIONLESS_CNXN_TIMEOUT_MS,
  STALLED_READER_MS,
} from './serverLimits.ts';
import type { ZooKeeperServer } from './zooKeeperServer.ts';

/** Writes the body of a reply, after the ReplyHeader. */
export type ReplyBody = (writer: JuteWriter) => void;

/**
 * Why a connection closed, as reported to the probe: ZooKeeper's `DisconnectReason` values plus a
 * few of our own.
 */
export type DisconnectReason =
  | 'server_shutdown'
  | 'connection_expired'
  | 'client_closed_connection'
  | 'client_closed_session'
  | 'not_read_only_client'
  | 'renew_global_session_in_ro_mode'
  | 'client_zxid_ahead'
  | 'info_probe'
  | 'client_reconnect'
  | 'io_exception'
  | 'session_moved'
  | 'session_refused'
  | 'auth_failed'
  | 'failed_handshake'
  | 'unknown_request_type'
  | 'slow_reader'
  | 'shed_connections_command'
  | 'malformed_frame'
  | 'not_serving';

const LENGTH_BYTES = 4;
const NO_FRAME = -1;
const NO_SESSION = sessionId(0n);

const withoutLength = (bytes: Uint8Array, start: number, end: number): Uint8Array =>
  bytes.subarray(start + LENGTH_BYTES, end);

export class ServerCnxn implements ConnectionHandler, ServerWatcher {
  readonly connection: Connection;
  /** The host part of the remote address, for the `ip` scheme and maxClientCnxns. */
  readonly hostAddress: string;
  /** Whether the client came through `secureClientPort`. */
  readonly isSecurePort: boolean;
  readonly stats: CnxnStats;
  /** The client's ConnectRequest had no readOnly field, so the response has none either. */
  isOldClient = true;
  /** Number of this connection's requests in the pipeline. Maintained by the server. */
  inProcessCount = 0;
  /** The client's ConnectRequest named an existing session. */
  isReattaching = false;

  readonly #factory: ServerCnxnFactory;
  readonly #incoming = new ByteQueue();
  readonly #outgoing = new JuteWriter();
  /** Replies and events that wait for the connection to drain. */
  readonly #backlog = new ByteQueue();
  #server: ZooKeeperServer | null = null;
  #sessionId: SessionId = NO_SESSION;
  #sessionTimeoutMs = SESSIONLESS_CNXN_TIMEOUT_MS;
  #authInfo: readonly Id[];
  #authInfoBytes = 0;
  /** Length of the frame that is arriving. */
  #frameLength = NO_FRAME;
  #open = true;
  /** The session is being set up, or the server is overloaded. */
  #throttled = false;
  /** The client reads its replies too slowly. */
  #congested = false;
  /** When the connection last became congested. It has not drained since. */
  #congestedAtMs = 0;
  /** At most this much of the backlog is watch events. */
  #eventBacklogBytes = 0;
  /** An estimate of the replies to the reads that wait in the pipeline. They may all be answered at once. */
  #expectedBytes = 0;
  /** Set while reading has yielded with frames left. The socket is paused until it fires. */
  #resumeTimer: Timer | null = null;
  #flushScheduled = false;
  #outstandingCount = 0;

  constructor(
    factory: ServerCnxnFactory,
    connection: Connection,
    hostAddress: string,
    isSecurePort: boolean,
  ) {
    this.#factory = factory;
    this.connection = connection;
    this.hostAddress = hostAddress;
    this.isSecurePort = isSecurePort;
    this.stats = new CnxnStats(factory.world.clock.wallTime());
    this.#authInfo = [{ scheme: 'ip', id: hostAddress }];
  }

  get id(): number {
    return this.connection.id;
  }

  /** 0 before the ConnectRequest. */
  get sessionId(): SessionId {
    return this.#sessionId;
  }

  /** The idle timeout: the session timeout, or the handshake timeout until there is a session. */
  get sessionTimeoutMs(): number {
    return this.#sessionTimeoutMs;
  }

  get authInfo(): readonly Id[] {
    return this.#authInfo;
  }

  get isOpen(): boolean {
    return this.#open;
  }

  /** Unanswered requests. */
  get outstandingCount(): number {
    return this.#outstandingCount;
  }

  addAuthInfo(id: Id): void {
    const known = this.#authInfo.some((one) => one.scheme === id.scheme && one.id === id.id);
    if (known) return;
    // Copy the list, because requests in flight still refer to the old one.
    this.#authInfo = [...this.#authInfo, id];
    this.#authInfoBytes += encodeUtf8(id.id).length;
  }

  get exceedsAuthLimit(): boolean {
    return this.#authInfo.length > MAX_AUTH_IDS_COUNT || this.#authInfoBytes > MAX_AUTH_IDS_BYTES;
  }

  setSessionId(id: SessionId): void {
    this.#sessionId = id;
    this.#factory.addSession(id, this);
  }

  setSessionTimeout(timeoutMs: number): void {
    this.#sessionTimeoutMs = timeoutMs;
    this.#factory.touch(this);
  }

  /** The ConnectResponse has been sent, so requests can be read. */
  sessionEstablished(): void {
    this.enableReceive();
  }

  opened(): void {
    assert(false, 'an accepted connection is already open');
  }

  received(bytes: Uint8Array): void {
    if (!this.#open) return;
    this.#incoming.push(bytes);
    const mustWait = this.#isPaused || this.#resumeTimer !== null;
    if (mustWait && this.#incoming.length > this.#maxWaitingBytes) {
      this.close('io_exception');
      return;
    }
    this.#factory.touch(this);
    if (!mustWait) this.#readFrames();
  }

  drained(): void {
    this.#congested = false;
    // The client's pings are not read while it has a backlog, so its progress counts instead.
    if (this.#open && this.#backlog.length > 0) {
      this.#factory.touch(this);
      if (this.#server?.isRunning() === true)
        this.#server.sessionTracker.touchSession(this.#sessionId, this.#sessionTimeoutMs);
      this.#sendBacklog();
    }
    this.#resumeReading();
  }

  closed(reason: CloseReason): void {
    if (reason.kind !== 'ended' && isFailedHandshake(reason)) {
      const { server } = this.#factory;
      if (server !== null) server.serverStats.authFailedCount += 1;
      this.#end('failed_handshake', 'us', reason.message);
      return;
    }
    // Process the frames that arrived before the close.
    if (this.#resumeTimer !== null) this.#readFrames(Infinity);
    this.#end(reason.kind === 'ended' ? 'client_closed_connection' : 'io_exception', 'them');
  }

  get #maxWaitingBytes(): number {
    const server = this.#server ?? this.#factory.server;
    return maxWaitingBytes(server?.options.juteMaxBufferBytes ?? JUTE_MAX_BUFFER_BYTES);
  }

  get #isPaused(): boolean {
    return this.#throttled || this.#congested || this.#expectedBytes > this.#maxWaitingBytes;
  }

  /** Reads the available frames: at most `limit` now, the others in later events. */
  #readFrames(limit = MAX_REQUESTS_BEFORE_YIELD): void {
    this.#runTurn(() => {
      let count = 0;
      while (this.#open && !this.#isPaused && count < limit && this.#readNext()) count += 1;
      if (count === limit && this.#incoming.length > 0) this.#yieldAndResume();
    });
  }

  #runTurn(task: () => void): void {
    if (this.#server === null) this.#factory.turn.run(task);
    else this.#server.coalesceReplies(task);
  }

  #yieldAndResume(): void {
    if (!this.#open || this.#isPaused || this.#resumeTimer !== null) return;
    this.connection.pause();
    this.#resumeTimer = this.#factory.world.clock.soon(() => {
      this.#resumeTimer = null;
      this.#readFrames();
      if (this.#open && !this.#isPaused && this.#resumeTimer === null) this.connection.resume();
    });
  }

  /** Returns false if the next frame is incomplete, or none will come. */
  #readNext(): boolean {
    if (this.#frameLength === NO_FRAME && !this.#readLength()) return false;
    const sizeBytes = LENGTH_BYTES + this.#frameLength;
    if (this.#incoming.length < sizeBytes) return false;
    this.#frameLength = NO_FRAME;
    this.packetReceived(sizeBytes);
    this.#readFrame(this.#incoming.read(sizeBytes, withoutLength));
    return true;
  }

  /**
   * Returns false if the length prefix is incomplete or invalid. An invalid one is either a
   * four-letter word, which is answered, or closes the connection.
   */
  #readLength(): boolean {
    if (this.#incoming.length < LENGTH_BYTES) return false;
    const length = this.#incoming.peekInt();
    if (this.#server === null && this.#factory.answerFourLetterWord(this, length)) return false;
    const server = this.#server ?? this.#factory.server;
    if (server === null) {
      this.close('not_serving', this.#factory.whyNotServing);
      return false;
    }
    if (length < 0 || length > server.options.juteMaxBufferBytes) {
      const { juteMaxBufferBytes } = server.options;
      const protocol = this.#server === null ? recognizeProtocol(length) : null;
      this.close(
        'malformed_frame',
        protocol === null
          ? `it sent a frame of ${length} bytes, and jute.maxbuffer allows ${juteMaxBufferBytes}`
          : `it speaks ${protocol}, which this port does not (read as a length of ${length})`,
      );
      return false;
    }
    this.#frameLength = length;
    return true;
  }

  #readFrame(frame: Uint8Array): void {
    try {
      if (this.#server !== null) {
        const countBefore = this.#outstandingCount;
        this.#server.processPacket(this, frame);
        if (this.#outstandingCount > countBefore) this.#expectReply(frame, this.#server);
        return;
      }
      const server = this.#factory.server;
      if (server === null) {
        this.close('not_serving', this.#factory.whyNotServing);
        return;
      }
      this.#server = server;
      server.processConnectRequest(this, frame);
    } catch (error) {
      if (!(error instanceof JuteError)) throw error;
      this.close('malformed_frame', `malformed request: ${error.message}`);
    }
  }

  /** Stops reading requests while large replies are due, so that they cannot pile up faster than any client could read. */
  #expectReply(frame: Uint8Array, { db }: ZooKeeperServer): void {
    this.#expectedBytes += estimateReplyBytes(frame, db.tree, this.#maxWaitingBytes);
    if (this.#open && this.#isPaused) this.connection.pause();
  }

  packetReceived(sizeBytes: number): void {
    this.stats.packetsReceivedCount += 1;
    const { server } = this.#factory;
    if (server === null) return;
    server.serverStats.packetsReceivedCount += 1;
    server.counters.bytes_received_count += sizeBytes;
  }

  /** Counts a request, and pauses reading if the server is overloaded. */
  requestArrived(xid: number): void {
    if (xid <= 0) return;
    this.#outstandingCount += 1;
    if (this.#server?.shouldThrottle(this.#outstandingCount) === true) this.disableReceive();
  }

  disableReceive(): void {
    if (this.#throttled || !this.#open) return;
    this.#throttled = true;
    this.connection.pause();
  }

  enableReceive(): void {
    if (!this.#throttled || !this.#open) return;
    this.#throttled = false;
    this.#resumeReading();
  }

  /**
   * Resumes reading. Buffered frames are processed in a later event, never while sending a reply.
   */
  #resumeReading(): void {
    if (!this.#open || this.#isPaused || this.#resumeTimer !== null) return;
    if (this.#incoming.length === 0) this.connection.resume();
    else this.#yieldAndResume();
  }

  /**
   * Queues a framed reply and counts the request as answered. Only a successful reply has a body.
   */
  sendReply(xid: number, replyZxid: Zxid, err: number, body: ReplyBody | null): void {
    this.#sendFrame((writer) => {
      writer.int(xid);
      writer.long(replyZxid);
      writer.int(err);
      if (err === ErrorCode.Ok) body?.(writer);
    });
    if (xid <= 0) return;
    this.#outstandingCount -= 1;
    if (this.#outstandingCount === 0 && this.#expectedBytes > 0) {
      const wasWaiting = this.#expectedBytes > this.#maxWaitingBytes;
      this.#expectedBytes = 0;
      if (wasWaiting) this.#resumeReading();
    }
    if (this.#server?.shouldThrottle(this.#outstandingCount) === false) this.enableReceive();
  }

  /** Queues a frame without a ReplyHeader, for the ConnectResponse. */
  sendRecord(body: ReplyBody): void {
    this.#sendFrame(body);
  }

  /** Sends a watch event, unless the client lacks READ permission on the node (CVE-2024-23944). */
  process(event: ServerWatchedEvent): void {
    if (!this.#open || !this.#canReadNode(event)) return;
    const sizeBytes = this.#sendFrame((writer) => {
      writer.int(Xid.NOTIFICATION);
      writer.long(event.zxid);
      writer.int(ErrorCode.Ok);
      writeWatcherEvent(writer, event);
    });
    if (this.#backlog.length > 0) this.#eventBacklogBytes += sizeBytes;
    if (this.#server !== null) this.#server.counters.watch_bytes += sizeBytes;
    const { probe } = this.#factory.world;
    if (!probe.watches('request')) return;
    probe.emit({
      topic: 'request',
      type: 'watchFired',
      sessionId: this.#sessionId,
      connection: this.id,
      eventType: event.type,
      path: event.path,
    });
  }

  #canReadNode(event: ServerWatchedEvent): boolean {
    if (event.acl === null || this.#server?.options.skipACL === true) return true;
    return checkACL(event.acl, Perms.READ, this.#authInfo);
  }

  #sendFrame(body: ReplyBody): number {
    if (!this.#open) return 0;
    const writer = this.#outgoing;
    const start = writer.length;
    writer.int(0);
    body(writer);
    const sizeBytes = writer.length - start - LENGTH_BYTES;
    writer.patchInt(start, sizeBytes);
    this.#packetSent(sizeBytes);
    if (writer.length >= FLUSH_REPLIES_BYTES) this.#flush();
    else if (!this.#flushScheduled) {
      this.#flushScheduled = true;
      this.#factory.turn.atEnd(this.#flush);
    }
    return sizeBytes;
  }

  #packetSent(sizeBytes: number): void {
    this.stats.packetsSentCount += 1;
    if (this.#server === null) return;
    const { serverStats, counters } = this.#server;
    serverStats.packetsSentCount += 1;
    counters.response_bytes += sizeBytes;
    serverStats.clientResponse.add(sizeBytes);
  }

  readonly #flush = (): void => {
    this.#flushScheduled = false;
    if (!this.#open || this.#outgoing.length === 0) return;
    const bytes = this.#outgoing.toBytes();
    this.#outgoing.reset();
    if (this.#isSlowReader) this.close('slow_reader');
    else if (this.#backlog.length === 0 && !this.#isFull && bytes.length <= REPLY_SLICE_BYTES)
      this.#write(bytes);
    else {
      this.#backlog.push(bytes);
      this.#sendBacklog();
    }
  };

  get #isFull(): boolean {
    return this.#congested && this.connection.bufferedBytes >= REPLY_SLICE_BYTES;
  }

  /** The size of a backlog alone proves nothing, since one legal reply can exceed the limit. */
  get #isSlowReader(): boolean {
    if (!this.#congested) return false;
    const limitBytes = this.#maxWaitingBytes;
    if (this.#eventBacklogBytes > MAX_EVENT_BACKLOG_FACTOR * limitBytes) return true;
    return (
      this.#backlog.length + this.connection.bufferedBytes > limitBytes &&
      this.#factory.world.clock.now() - this.#congestedAtMs >= STALLED_READER_MS
    );
  }

  #sendBacklog(): void {
    while (this.#backlog.length > 0 && !this.#isFull)
      this.#write(this.#backlog.take(Math.min(this.#backlog.length, REPLY_SLICE_BYTES)));
    this.#eventBacklogBytes = Math.min(this.#eventBacklogBytes, this.#backlog.length);
  }

  #write(bytes: Uint8Array): void {
    if (this.connection.write(bytes)) return;
    if (!this.#congested) this.#congestedAtMs = this.#factory.world.clock.now();
    this.#congested = true;
    this.connection.pause();
  }

  /** Sends plain text, the answer to a four-letter word, and closes the connection. */
  sendTextAndClose(text: Uint8Array): void {
    if (!this.#open) return;
    this.stats.packetsSentCount += 1;
    const { server } = this.#factory;
    if (server !== null) server.serverStats.packetsSentCount += 1;
    this.connection.write(text);
    this.closeAfterReplies('info_probe');
  }

  /** Closes the connection after the queued replies have been sent. */
  closeAfterReplies(reason: DisconnectReason, detail: string | null = null): void {
    if (!this.#open) return;
    this.#flush();
    if (!this.#open) return;
    if (this.#backlog.length > 0) this.connection.write(this.#backlog.take(this.#backlog.length));
    this.connection.close();
    this.#end(reason, 'us', detail);
  }

  /** Closes the connection immediately. `detail` is extra text for the log. */
  close(reason: DisconnectReason, detail: string | null = null): void {
    if (!this.#open) return;
    this.connection.destroy();
    this.#end(reason, 'us', detail);
  }

  #end(reason: DisconnectReason, by: 'us' | 'them', detail: string | null = null): void {
    if (!this.#open) return;
    this.#open = false;
    this.#resumeTimer?.cancel();
    this.#resumeTimer = null;
    this.#factory.removeCnxn(this, reason, by, detail);
    this.#server?.cnxnClosed(this, reason);
  }

  /** The connection's line in `stat` (brief) and `cons`. */
  infoText(brief: boolean): string {
    const { packetsReceivedCount, packetsSentCount, establishedMs, lastOp } = this.stats;
    const counts = `queued=${this.#outstandingCount},recved=${packetsReceivedCount},sent=${packetsSentCount}`;
    const head = ` /${this.connection.remoteAddress}[${this.interestOps}](${counts}`;
    if (brief || this.#sessionId === NO_SESSION) return `${head})`;
    const session = `,sid=${sessionIdToString(this.#sessionId)},lop=${lastOp},est=${establishedMs},to=${this.#sessionTimeoutMs}`;
    return `${head}${session}${this.stats.latencyText()})`;
  }

  /** The connection's line in `dump`. */
  dumpText(): string {
    return `ip: /${this.connection.remoteAddress} sessionId: ${sessionIdToString(this.#sessionId)}`;
  }

  /**
   * The events ZooKeeper's selector would wait for: 1 to read, 4 to write; 0 for a four-letter
   * word.
   */
  get interestOps(): number {
    if (this.#server === null) return 0;
    return (this.#isPaused ? 0 : 1) + (this.connection.bufferedBytes > 0 ? 4 : 0);
  }
}
