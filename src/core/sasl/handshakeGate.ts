/**
 * Runs a handshake at the start of a connection. The connection's handler receives no bytes until
 * the handshake has succeeded.
 */

import { ByteQueue } from '../base/byteQueue.ts';
import type { CloseReason, Connection, ConnectionHandler } from '../ports/network.ts';
import { JuteError } from '../wire/jute.ts';
import { SaslError } from './directives.ts';

export interface Handshake {
  /** Called when an outgoing connection is established. */
  opened?(): void;
  /**
   * Consumes the complete messages in `input`. Returns true when the handshake is over; the bytes
   * left in `input` then go to the handler.
   * @throws SaslError or JuteError if it fails
   */
  read(input: ByteQueue): boolean;
  /** Called if the connection closes first. Returns the reason for the handler. */
  interrupted?(reason: CloseReason): CloseReason;
}

export class HandshakeGate implements ConnectionHandler {
  readonly #handler: ConnectionHandler;
  readonly #connection: () => Connection;
  readonly #handshake: Handshake;
  readonly #input = new ByteQueue();
  #isOver = false;

  constructor(handler: ConnectionHandler, connection: () => Connection, handshake: Handshake) {
    this.#handler = handler;
    this.#connection = connection;
    this.#handshake = handshake;
  }

  handshakeStarted(): void {
    this.#handler.handshakeStarted?.();
  }

  opened(): void {
    this.handshakeStarted();
    this.#handshake.opened?.();
  }

  received(bytes: Uint8Array): void {
    if (this.#isOver) return this.#handler.received(bytes);
    this.#input.push(bytes);
    this.advance();
  }

  /** Lets the handshake continue with the bytes that have arrived. */
  advance(): void {
    if (this.#isOver || !this.#read()) return;
    this.#isOver = true;
    if (this.#input.length > 0) this.#handler.received(this.#input.take(this.#input.length));
  }

  drained(): void {
    this.#handler.drained();
  }

  closed(reason: CloseReason): void {
    const reported = this.#isOver ? reason : (this.#handshake.interrupted?.(reason) ?? reason);
    this.#handler.closed(reported);
  }

  #read(): boolean {
    try {
      return this.#handshake.read(this.#input);
    } catch (error) {
      if (!(error instanceof SaslError || error instanceof JuteError)) throw error;
      this.#connection().close();
      const message = `SASL authentication failed: ${error.message}`;
      this.#handler.closed({ kind: 'authFailed', message });
      return false;
    }
  }
}
