/**
 * A server's `Network` that a failpoint can halt in the middle of a call. Packets sent before that moment still leave,
 * even if they wait in a batch, and nothing later does.
 */

import type {
  Address,
  Connection,
  ConnectionHandler,
  Listener,
  Network,
  Port,
} from '../core/ports/network.ts';
import type { PacketEvent } from '../core/ports/probe.ts';

export class HaltingNetwork implements Network {
  readonly #inner: Network;
  readonly #listeners = new Set<Listener>();
  readonly #connections = new Set<HaltingConnection>();
  #isHalted = false;

  constructor(inner: Network) {
    this.#inner = inner;
  }

  readonly listen: Network['listen'] = (port, address, accept, failed) => {
    if (this.#isHalted) return { close: () => {} };
    const listener = this.#inner.listen(
      port,
      address,
      (inner) => {
        const connection = this.#track(port);
        connection.inner = inner;
        return connection.watch(accept(connection));
      },
      failed,
    );
    this.#listeners.add(listener);
    return {
      close: () => {
        if (this.#listeners.delete(listener)) listener.close();
      },
    };
  };

  connect(address: Address, port: Port, handler: ConnectionHandler): Connection {
    const connection = this.#track(port);
    if (!this.#isHalted)
      connection.inner = this.#inner.connect(address, port, connection.watch(handler));
    return connection;
  }

  /** Call with each `sent` event, which comes before its packet is written. */
  sending({ connection: id, offsetBytes }: PacketEvent): void {
    for (const connection of this.#connections) {
      if (connection.id === id) connection.sending(offsetBytes);
    }
  }

  halt(): void {
    this.#isHalted = true;
    for (const connection of this.#connections) connection.halt();
  }

  /**
   * Call once the halted server has returned from its call, and so has written its batches. Closes gracefully, because a
   * reset would discard what is queued. Returns a function that tells whether all of it has left.
   */
  close(): () => boolean {
    for (const listener of this.#listeners) listener.close();
    this.#listeners.clear();
    const closed = [...this.#connections].flatMap(({ inner }) => inner ?? []);
    for (const connection of closed) connection.close();
    return () => closed.every(({ bufferedBytes }) => bufferedBytes === 0);
  }

  #track(port: Port): HaltingConnection {
    const connection: HaltingConnection = new HaltingConnection(port, () =>
      this.#connections.delete(connection),
    );
    this.#connections.add(connection);
    if (this.#isHalted) connection.halt();
    return connection;
  }
}

class HaltingConnection implements Connection {
  /** Null if it was dialled after the halt. */
  inner: Connection | null = null;
  readonly #port: Port;
  readonly #ended: () => void;
  #isHalted = false;
  #writtenBytes = 0;
  /** The length of a SASL handshake, which the offsets of packets leave out. */
  #handshakeBytes = 0;
  #limitBytes = Infinity;

  constructor(port: Port, ended: () => void) {
    this.#port = port;
    this.#ended = ended;
  }

  get id(): number {
    return this.inner?.id ?? -1;
  }

  get remoteAddress(): Address {
    return this.inner?.remoteAddress ?? 'unknown';
  }

  get certificateSubject(): string | undefined {
    return this.inner?.certificateSubject;
  }

  get bufferedBytes(): number {
    return this.inner?.bufferedBytes ?? 0;
  }

  watch(handler: ConnectionHandler): ConnectionHandler {
    return {
      opened: () => handler.opened(),
      received: (bytes) => handler.received(bytes),
      drained: () => handler.drained(),
      closed: (reason) => {
        this.#ended();
        handler.closed(reason);
      },
    };
  }

  /** The stream ends where the first packet after the halt would begin. */
  sending(offsetBytes: number): void {
    this.#handshakeBytes = Math.max(this.#handshakeBytes, this.#writtenBytes - offsetBytes);
    if (!this.#isHalted) return;
    this.#limitBytes = Math.min(this.#limitBytes, this.#handshakeBytes + offsetBytes);
  }

  halt(): void {
    this.#isHalted = true;
    // Only the quorum port has batches.
    if (this.#port !== 'quorum') this.#limitBytes = this.#writtenBytes;
  }

  write(bytes: Uint8Array): boolean {
    const leftBytes = this.#limitBytes - this.#writtenBytes;
    this.#writtenBytes += bytes.length;
    if (leftBytes <= 0) return true;
    return (
      this.inner?.write(leftBytes < bytes.length ? bytes.subarray(0, leftBytes) : bytes) ?? true
    );
  }

  pause(): void {
    this.inner?.pause();
  }

  resume(): void {
    this.inner?.resume();
  }

  close(): void {
    if (this.#isHalted) return;
    this.#ended();
    this.inner?.close();
  }

  destroy(): void {
    if (this.#isHalted) return;
    this.#ended();
    this.inner?.destroy();
  }
}
