/**
 * One client session (`ClientCnxn`): dials servers in turn, opens or resumes the session, keeps it alive, and matches
 * replies to requests by their order. It uses ports and callbacks; zooKeeper.ts adds the promises.
 */

import type { Clock, Timer } from '../core/ports/clock.ts';
import {
  type CloseReason,
  type Connection,
  isFailedHandshake,
  type Network,
} from '../core/ports/network.ts';
import { writeAuthPacket } from '../core/wire/clientRequests.ts';
import {
  PASSWORD_BYTES,
  type ReplyHeader,
  readConnectResponse,
  readReplyHeader,
  writeConnectRequest,
} from '../core/wire/connectRecords.ts';
import { ErrorCode } from '../core/wire/errorCodes.ts';
import { type SessionId, type Zxid, sessionId, zxid } from '../core/wire/ids.ts';
import { JuteError, JuteReader, maxFieldBytes } from '../core/wire/jute.ts';
import { OpCode, Xid } from '../core/wire/opCodes.ts';
import { type WatcherEvent, readWatcherEvent } from '../core/wire/watchRecords.ts';
import { runAfterMicrotasks } from './runAfterMicrotasks.ts';
import { FrameReader } from './frameReader.ts';
import { Heartbeat } from './heartbeat.ts';
import type { HostProvider } from './hostProvider.ts';
import {
  canBeConnectResponse,
  describeClose,
  describeForeignAnswer,
  describeRefusal,
} from './lossReasons.ts';
import { type ClientRequest, type RequestFailure, Outstanding } from './outstanding.ts';
import type { ReadOnlyMode } from './readOnlyMode.ts';
import { buildLengthPrefixedFrame, requestFrame } from './requestFrame.ts';

/** Lower bound for the reply size limit. A reply, such as a long list of children, can be larger than any request. */
const MIN_REPLY_LIMIT_BYTES = 16 * 1024 * 1024;
/** A read-only server without local sessions sends a reply header in place of a ConnectResponse. */
const REPLY_HEADER_BYTES = 16;
const REQUEST_ADVICE =
  '; if their jute.maxbuffer is larger, set the client option juteMaxBufferBytes to match';
const REPLY_ADVICE = '; raise the option juteMaxBufferBytes to allow more';

export type ClientState =
  /** The first session is not open yet. */
  | 'connecting'
  | 'connected'
  /** The session may still be alive; the client is looking for a server. */
  | 'disconnected'
  /** Final: the session expired, the client closed it, or a credential or certificate was rejected. */
  | 'expired'
  | 'closed'
  | 'authFailed';

export type FinalState = 'expired' | 'closed' | 'authFailed';

/** A watch event with the zxid from its header. */
export type ReceivedEvent = WatcherEvent & { readonly zxid: Zxid };

export interface Session {
  readonly sessionId: SessionId;
  readonly password: Uint8Array;
}

export interface ClientCnxnHandler {
  stateChanged(state: ClientState, reason: string): void;
  readOnlyChanged(isReadOnly: boolean): void;
  watchFired(event: ReceivedEvent): void;
  /**
   * Returns the requests that restore the session's watches after a reconnect. They use the reserved SET_WATCHES xid.
   */
  watchesToRenew(relativeZxid: Zxid): readonly Pick<ClientRequest, 'type' | 'write'>[];
}

export interface ClientCnxnOptions {
  readonly clock: Clock;
  readonly network: Network;
  readonly hosts: HostProvider;
  /** The session timeout to request. The server may negotiate a different one. */
  readonly sessionTimeoutMs: number;
  /**
   * The servers' `jute.maxbuffer`, which is the largest request they accept. Replies are limited to twice this size or
   * 16 MiB, whichever is larger.
   */
  readonly juteMaxBufferBytes: number;
  /** Overrides the reply limit. Error messages then do not mention `juteMaxBufferBytes`. */
  readonly maxReplyBytes: number | null;
  /** True if the server runs in the client's own tab. */
  readonly isBesideServer: boolean;
  /** A session to resume. */
  readonly session: Session | null;
  /** Null if the client does not accept read-only servers. */
  readonly readOnlyMode: ReadOnlyMode | null;
  /** Whether a recipe closes the client because it treats the session as expired. */
  readonly isGivenUp: () => boolean;
  readonly handler: ClientCnxnHandler;
}

interface AuthData {
  readonly scheme: string;
  readonly auth: Uint8Array | null;
  /** Set to null once it has been called. */
  done: ((code: number) => void) | null;
}

type Link =
  | { readonly kind: 'idle' }
  /** Waits for the next attempt, or for the addresses of its host name. */
  | { readonly kind: 'pausing'; readonly timer: Timer }
  | {
      readonly kind: 'dialling';
      readonly address: string;
      readonly connection: Connection;
      readonly deadline: Timer;
    }
  | { readonly kind: 'connected'; readonly connection: Connection }
  | { readonly kind: 'ended'; readonly state: FinalState };

const NO_SESSION: Session = { sessionId: sessionId(0n), password: new Uint8Array(PASSWORD_BYTES) };
const NO_BODY = (): void => {};

export class ClientCnxn {
  readonly #options: ClientCnxnOptions;
  readonly #heartbeat: Heartbeat;
  readonly #authData: AuthData[] = [];
  #link: Link = { kind: 'idle' };
  #state: ClientState = 'connecting';
  #session: Session;
  /** The session that the latest connection asked for. A read-only server is asked for a new one. */
  #requestedSession = NO_SESSION;
  #isReadOnly = false;
  #timeoutMs: number;
  #lastZxid = zxid(0n);
  #lossReason: string | null = null;
  /** The last TLS failure that a retry will not fix, and how many attempts in a row ended in one. */
  #mismatch: string | null = null;
  #mismatchCount = 0;
  /** The last failed handshake. For one round of attempts, it says more than that the other servers are down. */
  #refusal: { readonly text: string; attemptsLeft: number } | null = null;
  /** True if the last connection was closed because of an unreadable reply. */
  #isUnreadable = false;
  /** The time at which the connection was lost. Only meaningful while disconnected. */
  #disconnectedAtMs: number;
  #closing = false;
  readonly #outstanding: Outstanding;
  #writable = false;
  #authSent: AuthData[] = [];
  #frames: FrameReader;
  /** An event held back until the callers have seen the replies before it. */
  #heldEvent: ReceivedEvent | null = null;
  #hasDeliveredReply = false;

  constructor(options: ClientCnxnOptions) {
    this.#options = options;
    this.#session = options.session ?? NO_SESSION;
    this.#timeoutMs = options.sessionTimeoutMs;
    this.#disconnectedAtMs = options.clock.now();
    this.#outstanding = new Outstanding(
      options.juteMaxBufferBytes,
      options.maxReplyBytes === null ? REQUEST_ADVICE : '',
    );
    this.#frames = this.#newFrameReader();
    this.#heartbeat = new Heartbeat(options.clock, options.isBesideServer, {
      ping: () => this.#send(requestFrame(Xid.PING, OpCode.ping, NO_BODY)),
      silent: () => this.#lost('the server stopped responding'),
    });
  }

  get state(): ClientState {
    return this.#state;
  }

  /** Whether the connection is to a read-only server. `state` and `session` ignore such a connection. */
  get isReadOnly(): boolean {
    return this.#isReadOnly;
  }

  get session(): Session {
    return this.#session;
  }

  /** The negotiated timeout, or the requested one until the session is open. */
  get sessionTimeoutMs(): number {
    return this.#timeoutMs;
  }

  /** The newest zxid seen in a reply. */
  get lastZxid(): Zxid {
    return this.#lastZxid;
  }

  /** Why the last connection failed or was lost; null if none has. */
  get lossReason(): string | null {
    return this.#lossReason;
  }

  /** A closed client fails with `SessionExpired`, as in ZooKeeper. This replaces that code's usual explanation. */
  get closedReason(): string | null {
    const isClosed = this.#state === 'closed' || (this.#closing && this.#link.kind !== 'ended');
    return isClosed && !this.#options.isGivenUp() ? 'the client was closed' : null;
  }

  start(): void {
    this.#dialNext();
  }

  /**
   * Sends the request, or queues it until the client is connected. The request fails with `ConnectionLoss` if the
   * connection breaks before the reply, or if the client stays disconnected for a whole session timeout. Throws if the
   * request is too large or too many are pending.
   */
  submit(request: ClientRequest): void {
    if (this.#closing || this.#link.kind === 'ended') {
      return request.done(this.#failure());
    }
    this.#outstanding.push(request);
    this.#sendQueued();
  }

  /** Authenticates with this server and after every reconnect. `done` receives the server's reply. */
  addAuth(scheme: string, auth: Uint8Array | null, done: (code: number) => void): void {
    if (this.#closing || this.#link.kind === 'ended') return done(this.#lossCode());
    const data: AuthData = { scheme, auth, done };
    this.#authData.push(data);
    if (this.#link.kind === 'connected') this.#sendAuth(data);
  }

  /** Closes the session on the server if connected. Otherwise it is closed locally and expires on the servers. */
  close(): void {
    if (this.#closing || this.#link.kind === 'ended') return;
    if (this.#link.kind !== 'connected') return this.#end('closed', 'closed');
    const done = (): void => this.#end('closed', 'closed');
    this.#outstanding.push({ type: OpCode.closeSession, path: null, write: NO_BODY, done });
    this.#closing = true;
    this.#sendQueued();
  }

  /** Drops the connection and dials again. */
  reconnect(reason: string): void {
    this.#lost(reason);
  }

  #newFrameReader(): FrameReader {
    const { juteMaxBufferBytes, maxReplyBytes } = this.#options;
    if (maxReplyBytes !== null) return new FrameReader(maxReplyBytes);
    // A reply carries a stat as well as the data, so it can be larger than the largest request.
    const largestNodeBytes = maxFieldBytes(juteMaxBufferBytes);
    return new FrameReader(Math.max(largestNodeBytes, MIN_REPLY_LIMIT_BYTES), REPLY_ADVICE);
  }

  #dialNext(): void {
    const found = this.#options.readOnlyMode?.next(this.#session.sessionId !== 0n);
    this.#requestedSession = found?.isReadOnly ? NO_SESSION : this.#session;
    if (found) return this.#dial(found.address);
    const { address, pauseMs } = this.#options.hosts.next();
    if (pauseMs === 0) return this.#resolveAndDial(address);
    const timer = this.#options.clock.after(pauseMs, () => this.#resolveAndDial(address));
    this.#link = { kind: 'pausing', timer };
  }

  #resolveAndDial(address: string): void {
    const { hosts } = this.#options;
    const lookup = hosts.resolve(this.#timeoutMs / hosts.count, (failure) => {
      if (failure === null) this.#dial(hosts.currentTarget);
      else this.#closed(address, { kind: 'refused', message: failure });
    });
    if (lookup === null) this.#dial(address);
    else this.#link = { kind: 'pausing', timer: lookup };
  }

  #dial(address: string): void {
    const { network } = this.#options;
    this.#frames = this.#newFrameReader();
    const connection = network.connect(address, 'client', {
      opened: () => this.#openSession(connection),
      received: (bytes) => this.#received(bytes),
      drained: () => {
        this.#writable = true;
        this.#sendQueued();
      },
      closed: (reason) => this.#closed(address, reason),
    });
    this.#startDeadline(address, connection);
  }

  #startDeadline(address: string, connection: Connection): void {
    const { clock, hosts } = this.#options;
    const deadline = clock.after(this.#timeoutMs / hosts.count, () =>
      this.#lost(`${address} did not open a session in time`),
    );
    this.#link = { kind: 'dialling', address, connection, deadline };
  }

  #openSession(connection: Connection): void {
    // A tab holds the connection until its server serves, which may have used up nearly all of the time.
    if (this.#options.isBesideServer && this.#link.kind === 'dialling') {
      this.#link.deadline.cancel();
      this.#startDeadline(this.#link.address, connection);
    }
    const request = {
      protocolVersion: 0,
      lastZxidSeen: this.#lastZxid,
      timeOut: this.#options.sessionTimeoutMs,
      sessionId: this.#requestedSession.sessionId,
      passwd: this.#requestedSession.password,
      readOnly: this.#options.readOnlyMode !== null,
    };
    connection.write(buildLengthPrefixedFrame((writer) => writeConnectRequest(writer, request)));
  }

  #handleConnectResponse(frame: Uint8Array, connection: Connection, deadline: Timer): void {
    if (frame.length === REPLY_HEADER_BYTES) {
      return this.#refused('the server is read-only and lacks localSessionsEnabled=true');
    }
    const response = readConnectResponse(new JuteReader(frame));
    const isReadOnly = response.readOnly === true;
    // A read-only server cannot know whether our session is alive, and a read-write server must not replace it.
    if (this.#session.sessionId !== 0n && isReadOnly !== (this.#requestedSession === NO_SESSION)) {
      return this.#lost('the server cannot resume the session');
    }
    if (response.timeOut <= 0) {
      return this.#end('expired', 'the ensemble expired the session');
    }
    deadline.cancel();
    this.#mismatch = null;
    this.#refusal = null;
    if (!isReadOnly) {
      this.#session = {
        sessionId: response.sessionId,
        password: (response.passwd ?? NO_SESSION.password).slice(),
      };
      this.#timeoutMs = response.timeOut;
    }
    this.#options.readOnlyMode?.connected(isReadOnly);
    this.#link = { kind: 'connected', connection };
    this.#writable = true;
    this.#options.hosts.connected(this.#options.isBesideServer);
    this.#heartbeat.start((response.timeOut * 2) / 3);
    this.#primeConnection();
    this.#isReadOnly = isReadOnly;
    if (isReadOnly) this.#options.handler.readOnlyChanged(true);
    else this.#setState('connected', 'the session is open');
    this.#sendQueued();
  }

  /** Sends our credentials and watches, before any request. */
  #primeConnection(): void {
    for (const data of this.#authData) this.#sendAuth(data);
    for (const { type, write } of this.#options.handler.watchesToRenew(this.#lastZxid)) {
      this.#send(requestFrame(Xid.SET_WATCHES, type, write));
    }
  }

  /** Sends the queued requests. While an event is held back they stay queued, and are sent together afterwards. */
  #sendQueued(): void {
    if (this.#heldEvent !== null) return;
    while (this.#link.kind === 'connected' && this.#writable) {
      const frame = this.#outstanding.nextToSend();
      if (frame === null) return;
      this.#send(frame);
    }
  }

  #sendAuth(data: AuthData): void {
    const { scheme, auth } = data;
    this.#authSent.push(data);
    this.#send(
      requestFrame(Xid.AUTH, OpCode.auth, (writer) =>
        writeAuthPacket(writer, { type: 0, scheme, auth }),
      ),
    );
  }

  #send(frame: Uint8Array): void {
    if (this.#link.kind !== 'connected') return;
    this.#heartbeat.sent();
    if (!this.#link.connection.write(frame)) this.#writable = false;
  }

  #received(bytes: Uint8Array): void {
    this.#heartbeat.heard();
    this.#frames.push(bytes);
    this.#hasDeliveredReply = false;
    this.#processFrames();
  }

  /** Handles an event that was held back, then every complete frame. */
  #processFrames(heldEvent: ReceivedEvent | null = null): void {
    try {
      if (heldEvent !== null) {
        this.#heldEvent = null;
        this.#options.handler.watchFired(heldEvent);
      }
      while (this.#heldEvent === null && this.#processNextFrame());
      if (heldEvent !== null) this.#sendQueued();
    } catch (error) {
      if (!(error instanceof JuteError)) throw error;
      this.#lost(`the server sent an unreadable reply: ${error.message}`, true);
    }
  }

  /** Handles one frame. Returns false if no complete frame is buffered or the connection is gone. */
  #processNextFrame(): boolean {
    const link = this.#link;
    if (link.kind !== 'dialling' && link.kind !== 'connected') return false;
    if (link.kind === 'dialling') {
      const length = this.#frames.nextLength;
      if (length !== null && !canBeConnectResponse(length)) {
        this.#refused(describeForeignAnswer(link.address, length));
        return false;
      }
    }
    const frame = this.#frames.next();
    if (frame === null) return false;
    if (link.kind === 'connected') this.#handleFrame(new JuteReader(frame));
    else this.#handleConnectResponse(frame, link.connection, link.deadline);
    return true;
  }

  #handleFrame(reader: JuteReader): void {
    const header = readReplyHeader(reader);
    switch (header.xid) {
      case Xid.NOTIFICATION:
        return this.#handleEvent({ ...readWatcherEvent(reader), zxid: header.zxid });
      case Xid.PING:
        return;
      case Xid.AUTH:
        return this.#handleAuthReply(header.err);
      case Xid.SET_WATCHES:
        if (header.err !== 0) this.#lost('the server refused to renew the watches');
        return;
      default:
        return this.#handleReply(header, reader);
    }
  }

  /**
   * Delivers a watch event. Defers it if it follows a reply, because replies reach the caller through promises and must
   * be seen first.
   */
  #handleEvent(event: ReceivedEvent): void {
    if (!this.#hasDeliveredReply) return this.#options.handler.watchFired(event);
    this.#heldEvent = event;
    runAfterMicrotasks(() => {
      this.#hasDeliveredReply = false;
      this.#processFrames(event);
    });
  }

  #handleAuthReply(code: number): void {
    const data = this.#authSent.shift();
    if (code !== 0) return this.#end('authFailed', `${data?.scheme ?? 'a credential'} was refused`);
    data?.done?.(0);
    if (data !== undefined) data.done = null;
  }

  #handleReply(header: ReplyHeader, body: JuteReader): void {
    // A read-only server's zxid may never commit, and no other server would then accept this client.
    if (header.zxid > 0n && !this.#isReadOnly) this.#lastZxid = header.zxid;
    this.#hasDeliveredReply = true;
    if (!this.#outstanding.answered(header, body)) {
      this.#lost(`reply ${header.xid} arrived out of order`);
    }
  }

  /** Gives up if TLS fails with every server. An open session keeps trying, as certificates may be renewed. */
  #closed(address: string, reason: CloseReason): void {
    if (reason.kind === 'authFailed') return this.#end('authFailed', reason.message);
    const text = describeClose(address, reason);
    const isMismatch = reason.kind !== 'ended' && reason.tlsFailure === 'mismatch';
    if (isMismatch) this.#mismatch = text;
    this.#mismatchCount = isMismatch && this.#state === 'connecting' ? this.#mismatchCount + 1 : 0;
    if (this.#mismatchCount >= this.#options.hosts.count) return this.#end('authFailed', text);
    if (isFailedHandshake(reason)) this.#refused(text);
    else if (this.#link.kind !== 'dialling' || reason.kind === 'refused') this.#lost(text);
    else this.#refused(describeRefusal(address, reason));
  }

  /** Handles a server that could be reached, but opened no session. */
  #refused(text: string): void {
    this.#refusal = { text, attemptsLeft: this.#options.hosts.count };
    this.#lost(text);
  }

  /** Handles a lost connection by trying the next server. The session may still be alive. */
  #lost(reason: string, isUnreadable = false): void {
    if (this.#link.kind === 'ended') return;
    if (this.#refusal !== null && this.#refusal.attemptsLeft-- === 0) this.#refusal = null;
    this.#lossReason = this.#mismatch ?? this.#refusal?.text ?? reason;
    this.#isUnreadable = isUnreadable;
    if (this.#closing) return this.#end('closed', reason);
    if (this.#link.kind === 'connected') this.#disconnectedAtMs = this.#options.clock.now();
    this.#drop();
    this.#dialNext();
    this.#setState(this.#state === 'connecting' ? 'connecting' : 'disconnected', reason);
    const disconnectedMs = this.#options.clock.now() - this.#disconnectedAtMs;
    if (disconnectedMs < this.#timeoutMs) this.#outstanding.failSent(this.#failure());
    else this.#outstanding.failAll(this.#failure());
  }

  #end(state: FinalState, reason: string): void {
    this.#drop();
    this.#link = { kind: 'ended', state };
    this.#options.readOnlyMode?.stop();
    if (state === 'authFailed') this.#lossReason = reason;
    this.#setState(state, reason);
    this.#outstanding.failAll(this.#failure());
    for (const data of this.#authData.splice(0)) data.done?.(this.#lossCode());
  }

  /** Closes the connection and ignores any further data from it. */
  #drop(): void {
    const link = this.#link;
    if (link.kind === 'pausing') link.timer.cancel();
    if (link.kind === 'dialling') link.deadline.cancel();
    if (link.kind === 'dialling' || link.kind === 'connected') link.connection.destroy();
    this.#heartbeat.stop();
    this.#authSent = [];
    this.#writable = false;
    this.#link = { kind: 'idle' };
  }

  /** Returns the failure to report for requests that will get no reply. */
  #failure(): RequestFailure {
    const code = this.#lossCode();
    const reason = code === ErrorCode.SessionExpired ? this.closedReason : this.#lossReason;
    if (reason === null) return { ok: false, code };
    const isUnreadable = code === ErrorCode.ConnectionLoss && this.#isUnreadable;
    return { ok: false, code, reason, isUnreadable };
  }

  #lossCode(): number {
    if (this.#state === 'authFailed') return ErrorCode.AuthFailed;
    const isSessionOver = this.#closing || this.#state === 'closed' || this.#state === 'expired';
    return isSessionOver ? ErrorCode.SessionExpired : ErrorCode.ConnectionLoss;
  }

  #setState(state: ClientState, reason: string): void {
    const wasReadOnly = this.#isReadOnly;
    this.#isReadOnly = false;
    if (state !== this.#state) {
      this.#state = state;
      this.#options.handler.stateChanged(state, reason);
    }
    if (wasReadOnly) this.#options.handler.readOnlyChanged(false);
  }
}
