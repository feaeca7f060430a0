/**
 * Handles an incoming election connection until its preamble identifies the peer, then forwards its
 * events to a worker.
 */

import { ByteQueue } from '../base/byteQueue.ts';
import type { Timer } from '../ports/clock.ts';
import {
  type CloseReason,
  type Connection,
  type ConnectionHandler,
  isFailedHandshake,
} from '../ports/network.ts';
import type { EndedBy } from '../ports/probe.ts';
import { takePreamble, type Preamble } from '../wire/electionMessages.ts';
import { JuteError } from '../wire/jute.ts';
import { describeClose, type CnxWorker } from './cnxWorker.ts';

/** Callbacks from an accepted connection to the connection manager. */
export interface AcceptedConnectionOwner {
  /**
   * Returns the worker that takes over the connection, or null if the connection has been closed.
   */
  identify(preamble: Preamble, rest: ByteQueue): CnxWorker | null;
  /** Called if the connection closes before the peer is identified. No callbacks follow. */
  closed(reason: string, by: EndedBy): void;
}

export class AcceptedConnection implements ConnectionHandler {
  readonly connection: Connection;
  readonly startedMs: number;
  deadline: Timer | null = null;
  readonly #owner: AcceptedConnectionOwner;
  readonly #received = new ByteQueue();
  #state: 'unidentified' | 'closed' | CnxWorker = 'unidentified';

  constructor(connection: Connection, startedMs: number, owner: AcceptedConnectionOwner) {
    this.connection = connection;
    this.startedMs = startedMs;
    this.#owner = owner;
  }

  /** An accepted connection is already open. */
  opened(): void {}

  received(bytes: Uint8Array): void {
    if (this.#state === 'closed') return;
    if (this.#state !== 'unidentified') return this.#state.received(bytes);
    this.#received.push(bytes);
    const preamble = this.#takePreamble();
    if (preamble === null) return;
    this.deadline?.cancel();
    const worker = this.#owner.identify(preamble, this.#received);
    if (worker === null) return;
    this.#state = worker;
    worker.start();
  }

  drained(): void {
    if (typeof this.#state === 'object') this.#state.drained();
  }

  closed(reason: CloseReason): void {
    if (this.#state === 'closed') return;
    if (typeof this.#state === 'object') this.#state.closed(reason);
    else this.#markClosed(describeClose(reason), isFailedHandshake(reason) ? 'fault' : 'them');
  }

  close(reason: string): void {
    if (this.#state === 'closed') return;
    if (typeof this.#state === 'object') this.#state.close(reason);
    else this.#reject(reason, 'us');
  }

  /** Like {@link close}, but reports a protocol violation by the peer. */
  refuse(reason: string): void {
    this.#reject(reason, 'fault');
  }

  #reject(reason: string, by: EndedBy): void {
    this.connection.close();
    this.#markClosed(reason, by);
  }

  #takePreamble(): Preamble | null {
    try {
      return takePreamble(this.#received);
    } catch (error) {
      if (!(error instanceof JuteError)) throw error;
      this.#reject(error.message, 'fault');
      return null;
    }
  }

  #markClosed(reason: string, by: EndedBy): void {
    this.#state = 'closed';
    this.deadline?.cancel();
    this.#owner.closed(reason, by);
  }
}
