/**
 * A connection that starts with a TLS handshake. The core gets it before the handshake, so that a
 * stalled one counts against the connection limits, but no bytes pass until it has succeeded.
 */

import { once } from 'node:events';
import type { Socket } from 'node:net';
import { errorMessage } from '../../../core/base/errors.ts';
import type {
  Address,
  CloseReason,
  Connection,
  ConnectionHandler,
} from '../../../core/ports/network.ts';
import { afterLookup } from '../hostLookups.ts';
import { clearTimeout, setTimeout } from '../realTimers.ts';
import { describeSocketError, remoteAddressOf, TcpConnection } from '../tcpConnection.ts';
import { explainTlsError, TlsMismatchError } from './tlsErrors.ts';

export interface SecuredSocket {
  /** A TLS socket, or the original one on a port that also accepts plaintext. */
  readonly socket: Socket;
  readonly certificateSubject?: string;
}

export interface Handshake {
  readonly timeoutMs: number;
  /** Rejects with the reason if the peer is refused. */
  run(socket: Socket): Promise<SecuredSocket>;
}

const CLOSED_AFTER_HANDSHAKE =
  'it was closed right after the TLS handshake; the server may not trust our certificate, or may not be serving';

export class HandshakeConnection implements Connection {
  readonly id: number;
  readonly remoteAddress: Address;
  certificateSubject: string | undefined;
  readonly #socket: Socket;
  readonly #handshake: Handshake;
  readonly #isDialled: boolean;
  /** Set once the handshake has succeeded. */
  #open: TcpConnection | null = null;
  /** Set only during the handshake. */
  #handler: ConnectionHandler | null = null;
  #deadline: ReturnType<typeof setTimeout> | undefined;
  /** Writes made during the handshake. `write` returns false, so the caller adds no bulk data. */
  readonly #pending: Uint8Array[] = [];
  #isPaused = false;

  /** `dialled` is the address of an outgoing connection. */
  constructor(id: number, socket: Socket, handshake: Handshake, dialled?: Address) {
    this.id = id;
    this.remoteAddress = dialled ?? remoteAddressOf(socket);
    this.#socket = socket;
    this.#handshake = handshake;
    this.#isDialled = dialled !== undefined;
    socket.on('error', () => socket.destroy());
  }

  get bufferedBytes(): number {
    return this.#open?.bufferedBytes ?? this.#pending.reduce((sum, { length }) => sum + length, 0);
  }

  /** Sets the handler and starts the handshake, unless the connection is already closed. */
  handle(handler: ConnectionHandler): void {
    if (this.#socket.destroyed) return;
    const { timeoutMs } = this.#handshake;
    this.#handler = handler;
    this.afterLookup(() => {
      this.#deadline = setTimeout(() => {
        if (this.#socket.connecting) this.#fail(`no answer within ${timeoutMs} ms`);
        else this.#failHandshake(new Error(`it did not finish within ${timeoutMs} ms`));
      }, timeoutMs);
    });
    // A port check connects and closes without sending anything, which is not worth a warning.
    this.#socket.once('end', () => {
      if (this.#socket.bytesRead === 0 && !this.#isDialled) this.#end({ kind: 'ended' });
    });
    void this.#run();
  }

  afterLookup(task: () => void): void {
    afterLookup(this.#socket, task);
  }

  write(bytes: Uint8Array): boolean {
    if (this.#open !== null) return this.#open.write(bytes);
    if (this.#socket.destroyed) return true;
    this.#pending.push(bytes);
    return false;
  }

  pause(): void {
    this.#isPaused = true;
    this.#open?.pause();
  }

  resume(): void {
    this.#isPaused = false;
    this.#open?.resume();
  }

  close(): void {
    if (this.#open === null) this.#abort();
    else this.#open.close();
  }

  destroy(): void {
    if (this.#open === null) this.#abort();
    else this.#open.destroy();
  }

  async #run(): Promise<void> {
    try {
      if (this.#isDialled) await once(this.#socket, 'connect');
    } catch (error) {
      return this.#fail(describeSocketError(error));
    }
    if (this.#isDialled) this.#handler?.handshakeStarted?.();
    await this.#handshake.run(this.#socket).then(
      (secured) => this.#succeed(secured),
      (error: unknown) => this.#failHandshake(error),
    );
  }

  #succeed({ socket, certificateSubject }: SecuredSocket): void {
    const handler = this.#handler;
    if (handler === null) return;
    // The peer may have left while its host name was looked up.
    if (socket.destroyed || socket.readableEnded) return this.#fail('the connection was closed');
    clearTimeout(this.#deadline);
    this.#handler = null;
    this.certificateSubject = certificateSubject;
    const open = new TcpConnection(this.id, socket, true, this.remoteAddress);
    this.#open = open;
    open.handle(this.#isDialled ? explainingRefusal(handler, socket) : handler);
    if (this.#isPaused) open.pause();
    const pending = this.#pending.splice(0);
    const hasRoom = pending.map((bytes) => open.write(bytes)).at(-1) === true;
    if (this.#isDialled) handler.opened();
    if (hasRoom && open.isOpen) handler.drained();
  }

  #failHandshake(error: unknown): void {
    this.#end(handshakeFailure(this.#isDialled ? 'refused' : 'broken', error));
  }

  #fail(message: string): void {
    this.#end({ kind: this.#isDialled ? 'refused' : 'broken', message });
  }

  #end(reason: CloseReason): void {
    const handler = this.#handler;
    if (handler === null) return;
    this.#abort();
    handler.closed(reason);
  }

  #abort(): void {
    clearTimeout(this.#deadline);
    this.#handler = null;
    this.#pending.length = 0;
    this.#socket.destroy();
  }
}

const handshakeFailure = (kind: 'refused' | 'broken', error: unknown): CloseReason => ({
  kind,
  message: `the TLS handshake failed: ${errorMessage(error)}`,
  tlsFailure: error instanceof TlsMismatchError ? 'mismatch' : 'other',
});

/** In TLS 1.3 a server rejects a certificate only after the client has finished its handshake. */
function explainingRefusal(handler: ConnectionHandler, socket: Socket): ConnectionHandler {
  let hasReceived = false;
  let failure: Error | null = null;
  socket.on('error', (error) => (failure ??= explainTlsError(error)));
  return {
    opened: () => handler.opened(),
    drained: () => handler.drained(),
    received(bytes) {
      hasReceived = true;
      handler.received(bytes);
    },
    closed(reason) {
      if (hasReceived) handler.closed(reason);
      else if (failure instanceof TlsMismatchError)
        handler.closed(handshakeFailure('broken', failure));
      else
        handler.closed({
          kind: 'broken',
          message: CLOSED_AFTER_HANDSHAKE,
          followsTlsHandshake: true,
        });
    },
  };
}
