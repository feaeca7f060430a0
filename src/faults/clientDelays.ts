/**
 * Delays the traffic of single clients, in both directions. It stands for the network between a client and the server's
 * machine, so even the close that follows a crash has to wait.
 */

import type { Clock } from '../core/ports/clock.ts';
import type { SessionId } from '../core/wire/ids.ts';
import { DelayQueue } from './delayQueue.ts';
import { handshakeBytes, readNewSession, readResumedSession } from './handshake.ts';

/** One server's client connections, and the delay of each session. */
export class ClientDelays {
  readonly #clock: Clock;
  readonly #open = new Set<ClientTraffic>();
  #delays: ReadonlyMap<SessionId, number> = new Map();

  /** `clock` must keep running while the server is frozen. */
  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Replaces the previous delays. `Infinity` holds the traffic. */
  apply(delays: Iterable<readonly [SessionId, number]>): void {
    this.#delays = new Map(delays);
    for (const traffic of this.#open) traffic.updateDelay();
  }

  /** Call for each connection that the client port accepts. */
  open(): ClientTraffic {
    const traffic: ClientTraffic = new ClientTraffic(
      this.#clock,
      (session) => this.#delays.get(session) ?? 0,
      () => this.#open.delete(traffic),
    );
    this.#open.add(traffic);
    return traffic;
  }
}

/** One connection. Each method takes the call that passes the traffic on, and runs it when the delay is over. */
export class ClientTraffic {
  readonly #toServer: DelayQueue;
  readonly #toClient: DelayQueue;
  readonly #delayOf: (session: SessionId) => number;
  readonly #ended: () => void;
  /** The client's first bytes, up to the end of the session id. */
  #handshake = new Uint8Array(0);
  #session: SessionId | null = null;
  #hasReplied = false;
  #isClosedByServer = false;
  #isClosedByClient = false;

  constructor(clock: Clock, delayOf: (session: SessionId) => number, ended: () => void) {
    this.#toServer = new DelayQueue(clock);
    this.#toClient = new DelayQueue(clock);
    this.#delayOf = delayOf;
    this.#ended = ended;
  }

  updateDelay(): void {
    const delayMs = this.#session === null ? 0 : this.#delayOf(this.#session);
    this.#toServer.delayMs = delayMs;
    this.#toClient.delayMs = delayMs;
  }

  /** `bytes` is null for the transport's own messages. */
  fromClient(bytes: Uint8Array | null, deliver: () => void): void {
    if (this.#isClosedByServer) return;
    if (bytes !== null && !this.#hasHandshake) {
      const start = bytes.subarray(0, handshakeBytes('client'));
      this.#handshake = new Uint8Array([...this.#handshake, ...start]);
      this.#identify(readResumedSession(this.#handshake));
    }
    this.#toServer.run(deliver);
  }

  fromServer(bytes: Uint8Array | null, deliver: () => void): void {
    if (this.#isClosedByClient) return;
    if (bytes !== null && this.#hasHandshake && !this.#hasReplied) {
      this.#hasReplied = true;
      this.#identify(this.#session ?? readNewSession(bytes));
    }
    this.#toClient.run(deliver);
  }

  closedByClient(deliver: () => void): void {
    this.#isClosedByClient = true;
    this.#toClient.clear();
    if (this.#isClosedByServer) this.#ended();
    else this.#toServer.run(() => this.#end(deliver));
  }

  closedByServer(deliver: () => void): void {
    this.#isClosedByServer = true;
    this.#toServer.clear();
    if (this.#isClosedByClient) this.#end(deliver);
    else this.#toClient.run(() => this.#end(deliver));
  }

  get #hasHandshake(): boolean {
    return this.#handshake.length >= handshakeBytes('client');
  }

  #identify(session: SessionId | null): void {
    this.#session = session;
    this.updateDelay();
  }

  #end(deliver: () => void): void {
    this.#ended();
    deliver();
  }
}
