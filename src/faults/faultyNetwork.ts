/**
 * Adds faults to a server's `Network`. It identifies the peer of each connection, and passes everything that arrives
 * through the server's gate.
 */

import type { Clock } from '../core/ports/clock.ts';
import type {
  Address,
  CloseReason,
  Connection,
  ConnectionHandler,
  Listener,
  Network,
  Port,
} from '../core/ports/network.ts';
import type { SessionId } from '../core/wire/ids.ts';
import { readInitiator, handshakeBytes, readNewSession, SaslSkipper } from './handshake.ts';
import { gatedClock } from './gate.ts';
import { DelayedConnection } from './delayedConnection.ts';
import { DelayQueue } from './delayQueue.ts';
import type { ServerFaults } from './serverFaults.ts';

/** A server id or a client's session id. Null until the handshake identifies the peer. */
export type RemotePeer = number | SessionId | null;

export interface FaultyNetworkOptions {
  readonly inner: Network;
  readonly clock: Clock;
  readonly faults: ServerFaults;
  /** Maps election and quorum addresses to server numbers. */
  readonly serverAt: ReadonlyMap<Address, number>;
}

export class FaultyNetwork implements Network {
  readonly #options: FaultyNetworkOptions;
  readonly #connections = new Set<FaultyConnection>();
  readonly #listeners = new Set<Listener>();

  constructor(options: FaultyNetworkOptions) {
    this.#options = options;
  }

  listen(
    port: Port,
    address: Address,
    accept: (connection: Connection) => ConnectionHandler,
    failed: (reason: string) => void,
  ): Listener {
    const { inner, faults } = this.#options;
    const listener = inner.listen(
      port,
      address,
      (connection) => {
        const wrapped = this.#wrap(port, null);
        const delayed =
          port === 'client'
            ? new DelayedConnection(connection, faults.clients.open(), wrapped)
            : null;
        wrapped.attach(delayed ?? connection);
        faults.pass(() => wrapped.handle(accept(wrapped)), 0);
        return delayed ?? wrapped;
      },
      (reason) => faults.pass(() => failed(reason), 0),
    );
    this.#listeners.add(listener);
    return {
      close: () => {
        this.#listeners.delete(listener);
        listener.close();
      },
    };
  }

  connect(address: Address, port: Port, handler: ConnectionHandler): Connection {
    const { inner, serverAt } = this.#options;
    const wrapped = this.#wrap(port, serverAt.get(address) ?? null);
    wrapped.handle(handler);
    wrapped.attach(inner.connect(address, port, wrapped));
    wrapped.closeIfCutOff();
    return wrapped;
  }

  /** Sessions whose clients are connected to this server, with the clients' addresses. */
  get sessions(): ReadonlyMap<SessionId, Address> {
    return new Map(
      [...this.#connections].flatMap(({ peer, remoteAddress }) =>
        typeof peer === 'bigint' ? [[peer, remoteAddress]] : [],
      ),
    );
  }

  /** Breaks the connections to servers and clients that are now cut off. */
  cutOffChanged(): void {
    for (const wrapped of [...this.#connections]) wrapped.closeIfCutOff();
  }

  /** Breaks all connections to that server. They may be reopened at once. */
  break(server: number): void {
    for (const wrapped of [...this.#connections]) if (wrapped.peer === server) wrapped.cut();
  }

  /** Call when the server's process exits. Closes its listeners and connections without calling their handlers. */
  end(): void {
    for (const listener of this.#listeners) listener.close();
    for (const wrapped of [...this.#connections]) wrapped.destroy();
  }

  #wrap(port: Port, peer: RemotePeer): FaultyConnection {
    const wrapped: FaultyConnection = new FaultyConnection(this.#options, port, peer, () =>
      this.#connections.delete(wrapped),
    );
    this.#connections.add(wrapped);
    return wrapped;
  }
}

const CUT: CloseReason = { kind: 'broken', message: 'a fault has cut this connection' };

/** Sits between a connection and its handler. */
class FaultyConnection implements Connection, ConnectionHandler {
  peer: RemotePeer;
  readonly #options: FaultyNetworkOptions;
  readonly #port: Port;
  readonly #ended: () => void;
  /** Holds received data while the connection is paused. */
  readonly #unread: DelayQueue;
  #connection: Connection | null = null;
  #handler: ConnectionHandler | null = null;
  #state: 'open' | 'cut' | 'over' = 'open';
  /** Handshake bytes, collected until they identify the peer. */
  #handshake = new Uint8Array(0);
  readonly #sasl = new SaslSkipper();

  constructor(options: FaultyNetworkOptions, port: Port, peer: RemotePeer, ended: () => void) {
    this.#options = options;
    this.#port = port;
    this.peer = peer;
    this.#ended = ended;
    const { clock, faults } = options;
    this.#unread = new DelayQueue(gatedClock(clock, () => faults));
  }

  attach(connection: Connection): void {
    this.#connection = connection;
  }

  /** The server may close the connection before it supplies a handler. */
  handle(handler: ConnectionHandler): void {
    if (this.#state !== 'over') this.#handler = handler;
  }

  get id(): number {
    return this.#connection?.id ?? 0;
  }

  get remoteAddress(): Address {
    return this.#connection?.remoteAddress ?? 'unknown';
  }

  get bufferedBytes(): number {
    return this.#connection?.bufferedBytes ?? 0;
  }

  write(bytes: Uint8Array): boolean {
    if (this.peer === null && this.#asksForSession) {
      this.peer = readNewSession(bytes);
    }
    return this.#connection?.write(bytes) ?? true;
  }

  pause(): void {
    this.#unread.delayMs = Infinity;
    this.#connection?.pause();
  }

  resume(): void {
    this.#unread.delayMs = 0;
    this.#connection?.resume();
  }

  close(): void {
    this.#end();
    this.#connection?.close();
  }

  destroy(): void {
    this.#end();
    this.#connection?.destroy();
  }

  closeIfCutOff(): void {
    if (this.peer !== null && this.#options.faults.isCutOff(this.peer)) this.cut();
  }

  /** Breaks the connection at both ends. */
  cut(): void {
    this.#state = 'cut';
    this.#connection?.destroy();
    this.#ended();
    // Notify the handler asynchronously, because the server may still be inside a call such as `connect`.
    const { clock, faults } = this.#options;
    clock.soon(() => faults.pass(() => this.#notifyClosed(CUT), 0));
  }

  opened(): void {
    this.#arrive(() => this.#handler?.opened());
  }

  received(bytes: Uint8Array): void {
    if (this.peer === null) this.#readHandshake(bytes);
    this.#arrive(() => this.#unread.run(() => this.#read(bytes)));
  }

  drained(): void {
    this.#options.faults.pass(() => this.#handler?.drained(), 0);
  }

  closed(reason: CloseReason): void {
    const end = (): void => this.#notifyClosed(reason);
    this.#arrive(reason.kind === 'ended' ? () => this.#unread.run(end) : end);
  }

  #arrive(call: () => void): void {
    this.#options.faults.pass(call, typeof this.peer === 'number' ? this.peer : 0);
  }

  /** Delivers the bytes, unless a fault cut the connection while they were queued. */
  #read(bytes: Uint8Array): void {
    if (this.#state === 'open') this.#handler?.received(bytes);
  }

  /** If the peer is cut off, breaks the connection before the server reads the handshake. */
  #readHandshake(bytes: Uint8Array): void {
    const end = handshakeBytes(this.#port);
    if (this.#handshake.length >= end) return;
    const next = this.#port === 'quorum' ? this.#sasl.skip(bytes) : bytes;
    this.#handshake = new Uint8Array([...this.#handshake, ...next.subarray(0, end)]);
    this.peer = readInitiator(this.#handshake, this.#port);
    this.closeIfCutOff();
  }

  /** True once a client has sent a connect request without an existing session. */
  get #asksForSession(): boolean {
    return this.#port === 'client' && this.#handshake.length >= handshakeBytes('client');
  }

  #notifyClosed(reason: CloseReason): void {
    const handler = this.#handler;
    this.#end();
    handler?.closed(reason);
  }

  #end(): void {
    this.#state = 'over';
    this.#handler = null;
    this.#ended();
  }
}
