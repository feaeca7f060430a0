/**
 * Slow motion: a server's network, with a delay on the data that it receives in an election or a synchronization. Opening
 * and closing a connection keep their speed, and so does everything after a learner is up to date.
 */

import type { Clock, Timer } from '../../core/ports/clock.ts';
import type {
  Address,
  CloseReason,
  Connection,
  ConnectionHandler,
  Listener,
  Network,
  Port,
} from '../../core/ports/network.ts';
import type { ProbeEvent } from '../../core/ports/probe.ts';
import { PacketType } from '../../core/wire/quorumPackets.ts';
import { SLOW_MESSAGE_MS, SLOW_VOTE_MS } from '../../events/recording/index.ts';

/**
 * When a connection has queued more bytes than this, as during a large snapshot, it delivers the
 * oldest data early.
 */
const MAX_QUEUED_BYTES = 8 * 1024 * 1024;
/** An election connection starts with a version, a sid, and the length of the address that follows. */
const PREAMBLE_HEAD_BYTES = 20;

export class SlowedNetwork implements Network {
  readonly #inner: Network;
  readonly #clock: Clock;
  /** The connections that slow motion applies to, by id. */
  readonly #connections = new Map<number, SlowedConnection>();
  #isOn: boolean;

  /** `clock` must be the server's own, which stops when it freezes or ends. */
  constructor(inner: Network, clock: Clock, isOn: boolean) {
    this.#inner = inner;
    this.#clock = clock;
    this.#isOn = isOn;
  }

  /** Switching off delivers what is queued, in order. */
  setOn(isOn: boolean): void {
    this.#isOn = isOn;
    for (const connection of this.#connections.values()) connection.setDelayed(isOn);
  }

  /** Call with the server's events. UPTODATE is the last message of a synchronization, at both ends. */
  observe(event: ProbeEvent): void {
    if (event.topic !== 'packet' || event.packetType !== PacketType.UPTODATE) return;
    this.#connections.get(event.connection)?.setDelayed(false);
    this.#connections.delete(event.connection);
  }

  listen(
    port: Port,
    address: Address,
    accept: (connection: Connection) => ConnectionHandler,
    failed: (reason: string) => void,
  ): Listener {
    if (port === 'client') return this.#inner.listen(port, address, accept, failed);
    const acceptSlowed = (inner: Connection): ConnectionHandler => {
      const slowed = this.#add(() => inner, port, port === 'election');
      slowed.handle(accept(slowed));
      return slowed;
    };
    return this.#inner.listen(port, address, acceptSlowed, failed);
  }

  connect(address: Address, port: Port, handler: ConnectionHandler): Connection {
    const slowed = this.#add((own) => this.#inner.connect(address, port, own), port, false);
    slowed.handle(handler);
    return slowed;
  }

  #add(
    open: (handler: ConnectionHandler) => Connection,
    port: Port,
    hasPreamble: boolean,
  ): SlowedConnection {
    const delayMs = port === 'election' ? SLOW_VOTE_MS : SLOW_MESSAGE_MS;
    const slowed: SlowedConnection = new SlowedConnection(
      this.#clock,
      open,
      { delayMs, hasPreamble },
      () => this.#connections.delete(slowed.id),
    );
    slowed.setDelayed(this.#isOn);
    this.#connections.set(slowed.id, slowed);
    return slowed;
  }
}

/** Sits between a connection and its handler. */
class SlowedConnection implements Connection, ConnectionHandler {
  readonly #clock: Clock;
  readonly #inner: Connection;
  readonly #delayMs: number;
  readonly #ended: () => void;
  readonly #queue: { readonly bytes: Uint8Array; readonly dueMs: number }[] = [];
  #queuedBytes = 0;
  #handler: ConnectionHandler | null = null;
  #timer: Timer | null = null;
  #expectsPreamble: boolean;
  #isDelayed = false;
  #isPaused = false;
  /** Set while the close waits for the data before it. */
  #closeReason: CloseReason | null = null;
  #isOver = false;

  constructor(
    clock: Clock,
    open: (handler: ConnectionHandler) => Connection,
    { delayMs, hasPreamble }: { readonly delayMs: number; readonly hasPreamble: boolean },
    ended: () => void,
  ) {
    this.#clock = clock;
    this.#delayMs = delayMs;
    this.#expectsPreamble = hasPreamble;
    this.#ended = ended;
    this.#inner = open(this);
  }

  handle(handler: ConnectionHandler): void {
    if (!this.#isOver) this.#handler = handler;
  }

  setDelayed(isDelayed: boolean): void {
    this.#isDelayed = isDelayed;
    this.#schedule();
  }

  get id(): number {
    return this.#inner.id;
  }

  get remoteAddress(): Address {
    return this.#inner.remoteAddress;
  }

  get bufferedBytes(): number {
    return this.#inner.bufferedBytes;
  }

  write(bytes: Uint8Array): boolean {
    return this.#inner.write(bytes);
  }

  pause(): void {
    this.#isPaused = true;
    this.#inner.pause();
  }

  resume(): void {
    this.#isPaused = false;
    this.#inner.resume();
    this.#schedule();
  }

  close(): void {
    this.#end();
    this.#inner.close();
  }

  destroy(): void {
    this.#end();
    this.#inner.destroy();
  }

  opened(): void {
    this.#handler?.opened();
  }

  drained(): void {
    this.#handler?.drained();
  }

  received(bytes: Uint8Array): void {
    const isFirst = this.#expectsPreamble;
    this.#expectsPreamble = false;
    if (!this.#isDelayed && this.#queue.length === 0) return this.#handler?.received(bytes);
    // The preamble is part of opening the connection. Delaying it would make both servers dial
    // again.
    const preambleBytes = isFirst ? measurePreamble(bytes) : 0;
    if (preambleBytes > 0) this.#handler?.received(bytes.subarray(0, preambleBytes));
    if (preambleBytes === bytes.length || this.#isOver) return;
    this.#queue.push({
      bytes: bytes.subarray(preambleBytes),
      dueMs: this.#clock.now() + this.#delayMs,
    });
    this.#queuedBytes += bytes.length - preambleBytes;
    if (this.#queuedBytes > MAX_QUEUED_BYTES) this.#deliverDue();
    else if (this.#timer === null) this.#schedule();
  }

  /** The data that was sent before a close arrives before it, as in TCP. */
  closed(reason: CloseReason): void {
    this.#closeReason = reason;
    this.#isDelayed = false;
    if (this.#isPaused && reason.kind !== 'ended') this.#queue.length = 0;
    this.#deliverDue();
  }

  /** The time until the oldest data is due. */
  get #waitMs(): number {
    const isEarly = !this.#isDelayed || this.#queuedBytes > MAX_QUEUED_BYTES;
    return isEarly ? 0 : (this.#queue[0]?.dueMs ?? 0) - this.#clock.now();
  }

  #schedule(): void {
    this.#timer?.cancel();
    const isIdle = this.#queue.length === 0 || this.#isPaused;
    this.#timer = isIdle
      ? null
      : this.#clock.after(Math.max(0, this.#waitMs), () => this.#deliverDue());
  }

  #deliverDue(): void {
    // A timer may fire a little early.
    while (!this.#isPaused && this.#waitMs < 1) {
      const next = this.#queue.shift();
      if (next === undefined) break;
      this.#queuedBytes -= next.bytes.length;
      this.#handler?.received(next.bytes);
    }
    this.#schedule();
    if (this.#closeReason === null || this.#queue.length > 0) return;
    const handler = this.#handler;
    this.#end();
    handler?.closed(this.#closeReason);
  }

  #end(): void {
    this.#isOver = true;
    this.#handler = null;
    this.#queue.length = 0;
    this.#timer?.cancel();
    this.#ended();
  }
}

/**
 * Returns the length of the preamble (version, sid and address) at the start of an election
 * connection. The preamble is sent in one write, so it arrives in one piece.
 */
function measurePreamble(bytes: Uint8Array): number {
  if (bytes.length < PREAMBLE_HEAD_BYTES) return bytes.length;
  const addressBytes = new DataView(bytes.buffer, bytes.byteOffset).getUint32(
    PREAMBLE_HEAD_BYTES - 4,
  );
  return Math.min(bytes.length, PREAMBLE_HEAD_BYTES + addressBytes);
}
