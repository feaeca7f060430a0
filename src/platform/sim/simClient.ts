/**
 * The simulator's client session: handshake, pings and reply matching, with checks on the server's replies.
 *
 * It shares its framing with the real client in `src/client`, but not the session logic. The real client picks its own
 * server, retries, and never misuses a session, while scenarios need to control all three. It also uses promises, and a
 * simulation must advance in one synchronous loop.
 */

import { FrameReader } from '../../client/frameReader.ts';
import { buildLengthPrefixedFrame, requestFrame } from '../../client/requestFrame.ts';
import type { Timer } from '../../core/ports/clock.ts';
import type { Address, Connection } from '../../core/ports/network.ts';
import type { World } from '../../core/ports/world.ts';
import {
  readConnectResponse,
  readReplyHeader,
  writeConnectRequest,
} from '../../core/wire/connectRecords.ts';
import {
  type SessionId,
  sessionId,
  sessionIdToString,
  type Zxid,
  zxid,
  zxidToString,
} from '../../core/wire/ids.ts';
import { JuteReader, type JuteWriter } from '../../core/wire/jute.ts';
import { OpCode, Xid } from '../../core/wire/opCodes.ts';
import { type WatcherEvent, readWatcherEvent } from '../../core/wire/watchRecords.ts';
import { RunViolation } from './invariantChecks.ts';

/** How long an abandoned connection stays open after its last request. */
const ABANDONED_MS = 500;
const PINGS_PER_TIMEOUT = 3;
const NO_SESSION = sessionId(0n);
const NO_PASSWORD: Uint8Array = new Uint8Array(16);
const PING_FRAME = requestFrame(Xid.PING, OpCode.ping, () => {});

export interface SimReply {
  readonly zxid: Zxid;
  readonly error: number;
  readonly body: JuteReader;
}

/** Called with the reply, or with null if the connection was lost first. */
export type SimReplyCallback = (reply: SimReply | null) => void;

export interface SimClientListener {
  /** `renewed` is true if an existing session was resumed. `timeoutMs` is the negotiated timeout. */
  connected(renewed: boolean, timeoutMs: number): void;
  /** The connection closed or the session expired. Pending requests have already been failed. */
  lost(expired: boolean): void;
  event(event: WatcherEvent): void;
  /** Called when the server replies to a request or ping that was sent at `sentMs`. */
  heard?(sentMs: number): void;
  /** A reply violated a client guarantee. By default this throws a {@link RunViolation}. */
  broken?(message: string): void;
}

type State =
  | { readonly kind: 'idle' }
  | { readonly kind: 'handshaking'; readonly connection: Connection }
  | { readonly kind: 'connected'; readonly connection: Connection };

interface Pending {
  readonly xid: number;
  readonly sentMs: number;
  readonly answered: SimReplyCallback;
}

export class SimClient {
  readonly #world: World;
  readonly #timeoutMs: number;
  readonly #listener: SimClientListener;
  #state: State = { kind: 'idle' };
  #pending: Pending[] = [];
  /** When each unanswered ping was sent. */
  #pingsMs: number[] = [];
  #nextXid = 1;
  #password = NO_PASSWORD;
  #sessionId: SessionId = NO_SESSION;
  #lastZxid: Zxid = zxid(0n);
  #pingTimer: Timer | null = null;
  #isReadOnly = false;

  constructor(world: World, timeoutMs: number, listener: SimClientListener) {
    this.#world = world;
    this.#timeoutMs = timeoutMs;
    this.#listener = listener;
  }

  /** 0 if there is no session. */
  get sessionId(): SessionId {
    return this.#sessionId;
  }

  get password(): Uint8Array {
    return this.#password;
  }

  /** The largest zxid that this session has seen. */
  get lastZxid(): Zxid {
    return this.#lastZxid;
  }

  get idle(): boolean {
    return this.#state.kind === 'idle';
  }

  get connected(): boolean {
    return this.#state.kind === 'connected';
  }

  /** Whether the latest connection asked for a read-only server. */
  get readOnly(): boolean {
    return this.#isReadOnly;
  }

  get pendingCount(): number {
    return this.#pending.length;
  }

  /**
   * With `isReadOnly`, only a read-only server is accepted. As in the real client, it gets a temporary session, and
   * {@link sessionId} and {@link lastZxid} stay as they are.
   */
  connect(address: Address, isReadOnly = false): void {
    this.#isReadOnly = isReadOnly;
    const input = new FrameReader(Infinity);
    // Anything that arrives on a connection the client has left is ignored.
    const isCurrent = (): boolean =>
      this.#state.kind !== 'idle' && this.#state.connection === connection;
    const connection = this.#world.network.connect(address, 'client', {
      opened: () => {},
      received: (bytes) => {
        input.push(bytes);
        while (isCurrent()) {
          const frame = input.next();
          if (frame === null) return;
          this.#handleFrame(new JuteReader(frame));
        }
      },
      drained: () => {},
      closed: () => {
        if (isCurrent()) this.#lost(false);
      },
    });
    this.#state = { kind: 'handshaking', connection };
    const request = {
      protocolVersion: 0,
      lastZxidSeen: this.#lastZxid,
      timeOut: this.#timeoutMs,
      sessionId: isReadOnly ? NO_SESSION : this.#sessionId,
      passwd: this.#password,
      readOnly: isReadOnly,
    };
    connection.write(buildLengthPrefixedFrame((writer) => writeConnectRequest(writer, request)));
  }

  /** Drops the connection and leaves the session open. */
  disconnect(): void {
    if (this.#state.kind === 'idle') return;
    this.#state.connection.destroy();
    this.#lost(false);
  }

  /**
   * Abandons the connection without closing it, and keeps the session. Returns a function that sends one more request
   * on the old connection and ignores the reply.
   */
  abandonConnection(): (op: number, write: (writer: JuteWriter) => void) => void {
    const state = this.#state;
    if (state.kind !== 'connected') return () => {};
    this.#pingTimer?.cancel();
    this.#state = { kind: 'idle' };
    const { connection } = state;
    const xid = this.#nextXid++;
    return (op, write) => {
      connection.write(requestFrame(xid, op, write));
      this.#world.clock.after(ABANDONED_MS, () => connection.destroy());
    };
  }

  /** Makes the next `connect` ask for a new session. The old one expires. */
  forgetSession(): void {
    this.#sessionId = NO_SESSION;
    this.#password = NO_PASSWORD;
    this.#lastZxid = zxid(0n);
  }

  /** Makes the next `connect` ask for this session. */
  claimSession(id: SessionId, password: Uint8Array): void {
    this.#sessionId = id;
    this.#password = password;
  }

  request(op: number, write: (writer: JuteWriter) => void, answered: SimReplyCallback): void {
    this.#send(this.#nextXid++, op, write, answered);
  }

  /** Restores watches. Call it first after reconnecting. */
  setWatches(write: (writer: JuteWriter) => void, answered: SimReplyCallback): void {
    this.#send(Xid.SET_WATCHES, OpCode.setWatches, write, answered);
  }

  /** Sends credentials. The reply is out of band, so there is no callback. */
  authenticate(write: (writer: JuteWriter) => void): void {
    if (this.#state.kind !== 'connected') return;
    this.#state.connection.write(requestFrame(Xid.AUTH, OpCode.auth, write));
  }

  /** Simulates a slow client. */
  pauseReading(durationMs: number): void {
    if (this.#state.kind !== 'connected') return;
    const { connection } = this.#state;
    connection.pause();
    this.#world.clock.after(durationMs, () => connection.resume());
  }

  #send(
    xid: number,
    op: number,
    write: (writer: JuteWriter) => void,
    answered: SimReplyCallback,
  ): void {
    if (this.#state.kind !== 'connected') {
      answered(null);
      return;
    }
    this.#pending.push({ xid, sentMs: this.#world.clock.now(), answered });
    this.#state.connection.write(requestFrame(xid, op, write));
  }

  #handleFrame(reader: JuteReader): void {
    if (this.#state.kind === 'handshaking')
      return this.#handleConnectResponse(reader, this.#state.connection);
    if (this.#state.kind === 'idle') return;
    const { xid, zxid: at, err } = readReplyHeader(reader);
    if (xid === Xid.NOTIFICATION) return this.#listener.event(readWatcherEvent(reader));
    if (xid === Xid.PING) return this.#heard(this.#pingsMs.shift());
    if (xid === Xid.AUTH) {
      if (err !== 0) this.#broken(`valid credentials were rejected with error ${err}`);
      return;
    }
    const pending = this.#pending.shift();
    if (pending?.xid !== xid) {
      throw new RunViolation(`got reply ${xid}, expected ${pending?.xid ?? 'none'}`);
    }
    // MonotonicRead: no session sees an older state than before, whichever server it uses.
    if (at > 0n && at < this.#lastZxid) {
      this.#broken(
        `session ${sessionIdToString(this.#sessionId)} goes back from zxid ${zxidToString(this.#lastZxid)} to ${zxidToString(at)}`,
      );
    }
    if (at > this.#lastZxid && !this.#isReadOnly) this.#lastZxid = at;
    this.#heard(pending.sentMs);
    pending.answered({ zxid: at, error: err, body: reader });
  }

  #broken(message: string): void {
    if (this.#listener.broken === undefined) throw new RunViolation(message);
    this.#listener.broken(message);
  }

  #heard(sentMs: number | undefined): void {
    if (sentMs !== undefined) this.#listener.heard?.(sentMs);
  }

  #handleConnectResponse(reader: JuteReader, connection: Connection): void {
    const response = readConnectResponse(reader);
    if (response.timeOut <= 0) {
      connection.destroy();
      return this.#lost(true);
    }
    if (this.#isReadOnly && response.readOnly !== true) return this.disconnect();
    const renewed = this.#sessionId !== NO_SESSION && !this.#isReadOnly;
    if (renewed && this.#sessionId !== response.sessionId) {
      throw new RunViolation(
        `session ${sessionIdToString(this.#sessionId)} was resumed with a different id`,
      );
    }
    if (!this.#isReadOnly) this.claimSession(response.sessionId, response.passwd ?? NO_PASSWORD);
    this.#state = { kind: 'connected', connection };
    this.#pingsMs = [];
    this.#pingLater(response.timeOut / PINGS_PER_TIMEOUT);
    this.#listener.connected(renewed, response.timeOut);
  }

  #pingLater(intervalMs: number): void {
    this.#pingTimer = this.#world.clock.after(intervalMs, () => {
      if (this.#state.kind !== 'connected') return;
      this.#pingsMs.push(this.#world.clock.now());
      this.#state.connection.write(PING_FRAME);
      this.#pingLater(intervalMs);
    });
  }

  #lost(expired: boolean): void {
    this.#pingTimer?.cancel();
    this.#state = { kind: 'idle' };
    const pending = this.#pending;
    this.#pending = [];
    if (expired) this.forgetSession();
    for (const { answered } of pending) answered(null);
    this.#listener.lost(expired);
  }
}
