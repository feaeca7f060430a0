/** A `Connection` over a TCP socket, or over a TLS socket whose handshake is complete. */

import type { Socket } from 'node:net';
import { errorMessage } from '../../core/base/errors.ts';
import { canonicalHost, joinHostPort } from '../../core/config/hostPort.ts';
import type {
  Address,
  CloseReason,
  Connection,
  ConnectionHandler,
} from '../../core/ports/network.ts';
import { afterLookup, isResolving } from './hostLookups.ts';
import { clearTimeout, setImmediate, setTimeout } from './realTimers.ts';

/** The connect timeout (`QuorumCnxManager`'s `cnxTO`). */
const CONNECT_TIMEOUT_MS = 5_000;
/** `write` returns false while more unsent bytes than this are waiting. */
const SEND_HIGH_WATER_BYTES = 1024 * 1024;
/** Writes from one event loop turn are concatenated if they total at most this size. */
const JOIN_LIMIT_BYTES = 64 * 1024;
/** How long the peer has, after our `close`, to read the queued data and close its side. */
const LINGER_MS = 5_000;

/** The IP address of the other end. An IPv4 address seen through an IPv6 socket is given in IPv4 form. */
export const remoteIpOf = (socket: Socket): string =>
  (socket.remoteAddress ?? 'unknown').replace(/^::ffff:(?=\d+\.)/, '');

/** `host:port` of the other end, as Java prints it. */
export const remoteAddressOf = (socket: Socket): Address =>
  joinHostPort(canonicalHost(remoteIpOf(socket)), socket.remotePort ?? 0);

/** If every address of a host name fails, Node's error has no message of its own. */
export const describeSocketError = (error: unknown): string =>
  error instanceof AggregateError ? error.errors.map(errorMessage).join(', ') : errorMessage(error);

type ConnectionState =
  | { readonly phase: 'connecting' | 'open' }
  /** This end has closed. Queued data is still sent, and incoming data is dropped. */
  | { readonly phase: 'closing' }
  | { readonly phase: 'closed' };

export class TcpConnection implements Connection {
  readonly id: number;
  readonly remoteAddress: Address;
  readonly #socket: Socket;
  #handler: ConnectionHandler | null = null;
  #state: ConnectionState;
  #queue: Uint8Array[] = [];
  #queuedBytes = 0;
  #isFlushScheduled = false;
  #needsDrain = false;
  #paused = false;
  /** The peer has closed while we were paused, and the handler has not been notified yet. */
  #isEndPending = false;
  #error: Error | null = null;

  constructor(
    id: number,
    socket: Socket,
    isOpen: boolean,
    remoteAddress = remoteAddressOf(socket),
  ) {
    this.id = id;
    this.#socket = socket;
    this.remoteAddress = remoteAddress;
    this.#state = { phase: isOpen ? 'open' : 'connecting' };
    if (!isOpen) this.afterLookup(() => this.#startConnectTimeout());
  }

  get isOpen(): boolean {
    return this.#state.phase === 'open';
  }

  get bufferedBytes(): number {
    return this.#queuedBytes + this.#socket.writableLength;
  }

  /** Sets the handler and starts delivering events to it. */
  handle(handler: ConnectionHandler): void {
    const socket = this.#socket;
    this.#handler = handler;
    socket.on('connect', () => this.#opened());
    socket.on('data', (chunk: Buffer) => {
      // Pass a plain Uint8Array, because `Buffer.slice` shares memory and callers expect a copy.
      this.#handler?.received(new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.byteLength));
    });
    socket.on('end', () => {
      if (this.#handler?.halfClosed === undefined) this.#ended();
      else this.#handler.halfClosed(() => this.#ended());
    });
    socket.on('error', (error) => {
      this.#error = error;
    });
    socket.on('close', () => this.#finish(this.#endReason()));
    if (this.#state.phase === 'open') socket.resume();
  }

  afterLookup(task: () => void): void {
    afterLookup(this.#socket, task);
  }

  write(bytes: Uint8Array): boolean {
    if (this.#state.phase === 'closing' || this.#state.phase === 'closed') return true;
    if (bytes.length > 0) {
      this.#queue.push(bytes);
      this.#queuedBytes += bytes.length;
      this.#scheduleFlush();
    }
    const roomLeft = this.bufferedBytes < SEND_HIGH_WATER_BYTES;
    if (!roomLeft) this.#needsDrain = true;
    return roomLeft;
  }

  pause(): void {
    this.#paused = true;
    this.#socket.pause();
  }

  resume(): void {
    this.#paused = false;
    this.#socket.resume();
    if (!this.#isEndPending) return;
    this.#isEndPending = false;
    setImmediate(() => this.#ended());
  }

  close(): void {
    if (this.#state.phase === 'closing' || this.#state.phase === 'closed') return;
    this.#flush();
    this.#state = { phase: 'closing' };
    this.#handler = null;
    this.#socket.end();
    // Keep reading to detect when the peer closes. Incoming data is dropped.
    this.#socket.resume();
    const linger = setTimeout(() => this.#socket.destroy(), LINGER_MS);
    this.#socket.once('close', () => clearTimeout(linger));
  }

  destroy(): void {
    this.#state = { phase: 'closed' };
    this.#handler = null;
    this.#queue = [];
    this.#queuedBytes = 0;
    // Node can only reset a plain TCP socket. Resetting one that is shutting down leaks its handle,
    // and the process then never exits. One that waits for its address would still connect first.
    if ('encrypted' in this.#socket || this.#socket.writableEnded || isResolving(this.#socket))
      this.#socket.destroy();
    else this.#socket.resetAndDestroy();
  }

  #startConnectTimeout(): void {
    const deadline = setTimeout(() => {
      this.#socket.destroy(new Error(`no answer within ${CONNECT_TIMEOUT_MS} ms`));
    }, CONNECT_TIMEOUT_MS);
    this.#socket.once('connect', () => clearTimeout(deadline));
    this.#socket.once('close', () => clearTimeout(deadline));
  }

  #opened(): void {
    if (this.#state.phase !== 'connecting') return;
    this.#state = { phase: 'open' };
    this.#handler?.opened();
  }

  #ended(): void {
    // The peer may have only half-closed, so keep sending the data queued before our `close`.
    if (this.#state.phase === 'closing') return;
    // Node emits `end` even on a paused socket if its buffer is empty, so defer it until `resume`.
    if (this.#paused) this.#isEndPending = true;
    else this.#finish({ kind: 'ended' });
  }

  #endReason(): CloseReason {
    const message = describeSocketError(this.#error ?? 'the connection was closed');
    if (this.#state.phase === 'connecting') return { kind: 'refused', message };
    return this.#error === null ? { kind: 'ended' } : { kind: 'broken', message };
  }

  #finish(reason: CloseReason): void {
    if (this.#state.phase === 'closed') return;
    const handler = this.#handler;
    this.#state = { phase: 'closed' };
    this.#handler = null;
    this.#queue = [];
    this.#queuedBytes = 0;
    this.#socket.destroy();
    handler?.closed(reason);
  }

  /**
   * Batches all writes of one event loop turn, including those caused by other sockets. On a busy
   * server, the system call costs more than producing the bytes.
   */
  #scheduleFlush(): void {
    if (this.#isFlushScheduled) return;
    this.#isFlushScheduled = true;
    setImmediate(() => {
      this.#isFlushScheduled = false;
      this.#flush();
    });
  }

  #flush(): void {
    if (this.#queue.length === 0) return;
    const chunks = this.#queue;
    const byteCount = this.#queuedBytes;
    this.#queue = [];
    this.#queuedBytes = 0;
    const sent = (): void => this.#notifyIfDrained();
    if (byteCount <= JOIN_LIMIT_BYTES) {
      this.#socket.write(
        chunks.length === 1 ? (chunks[0] ?? '') : Buffer.concat(chunks, byteCount),
        sent,
      );
      return;
    }
    this.#socket.cork();
    for (const chunk of chunks) this.#socket.write(chunk);
    this.#socket.uncork();
    this.#socket.write('', sent);
  }

  #notifyIfDrained(): void {
    if (!this.#needsDrain || this.bufferedBytes > 0) return;
    this.#needsDrain = false;
    this.#handler?.drained();
  }
}
