/**
 * Tracks connection attempts to other servers' election ports, at most one per server and each with
 * a timeout (`QuorumCnxManager.inprogressConnections`). The connection manager decides which
 * servers to dial and what to send.
 */

import { assert } from '../base/assert.ts';
import type { Clock, Timer } from '../ports/clock.ts';
import type { Address, CloseReason, Connection, ConnectionHandler } from '../ports/network.ts';
import type { World } from '../ports/world.ts';
import type { Sid } from '../wire/ids.ts';
import { describeClose, type CnxWorker } from './cnxWorker.ts';

/**
 * Maximum number of concurrent dials. A real ensemble stays far below it; it guards against a peer
 * that asks to be dialled back under many different sids.
 */
const DIALS_MAX_COUNT = 300;
/**
 * Age at which a pending dial is stale. A running server accepts sooner: a WebRTC link takes up to
 * 350 ms to open.
 */
const STALE_DIAL_MS = 400;
/** A dial that takes longer than this is on a slow link. */
const QUICK_DIAL_MS = 5;

export interface DialEvents {
  /** The dial that started at `startedMs` has reached the server, and will not be cancelled any more. */
  handshakeStarted(sid: Sid, startedMs: number): void;
  /** The connection is up. Returns its worker, or null if the connection is closed. */
  connected(sid: Sid, connection: Connection): CnxWorker | null;
  failed(sid: Sid, connection: Connection, address: Address, reason: string): void;
}

interface Dial {
  readonly connection: Connection;
  readonly startedMs: number;
  readonly deadline: Timer;
  /** Set by `cancelIfSlow`. */
  cancellation: Timer | null;
  /** A peer logs a TLS or SASL handshake that is cut off as a failure, so such a dial is left to finish. */
  isInHandshake: boolean;
}

export class PendingDials {
  readonly #world: Pick<World, 'clock' | 'network'>;
  readonly #timeoutMs: number;
  readonly #events: DialEvents;
  readonly #dials = new Map<Sid, Dial>();

  constructor(world: Pick<World, 'clock' | 'network'>, timeoutMs: number, events: DialEvents) {
    this.#world = world;
    this.#timeoutMs = timeoutMs;
    this.#events = events;
  }

  /** False while this server is being dialled, or if too many others are. */
  canStart(sid: Sid): boolean {
    return !this.#dials.has(sid) && this.#dials.size < DIALS_MAX_COUNT;
  }

  start(sid: Sid, address: Address): Connection {
    const { clock, network } = this.#world;
    const failed = (reason: string): void => {
      this.#events.failed(sid, this.#remove(sid).connection, address, reason);
    };
    const handler = new DialledHandler({
      handshakeStarted: () => {
        dial.isInHandshake = true;
        dial.cancellation?.cancel();
        this.#events.handshakeStarted(sid, dial.startedMs);
      },
      opened: () => {
        const worker = this.#events.connected(sid, this.#remove(sid).connection);
        handler.worker = worker;
        worker?.start();
      },
      failed: (reason) => failed(describeClose(reason)),
    });
    const connection = network.connect(address, 'election', handler);
    const deadline = startDeadline(clock, connection, this.#timeoutMs, () => {
      connection.destroy();
      failed(`no answer from ${address} within ${this.#timeoutMs} ms`);
    });
    const startedMs = clock.now();
    const dial: Dial = {
      connection,
      startedMs,
      deadline,
      cancellation: null,
      isInHandshake: false,
    };
    this.#dials.set(sid, dial);
    return connection;
  }

  /**
   * Cancels a dial that started before the server was up, which would otherwise block a new dial
   * until it timed out. Returns the cancelled connection, if any.
   *
   * A dial from after `wasUpMs` is only slow. On a slow link, the server asks again and again while
   * it is under way, and would never let one finish.
   */
  cancelIfStale(sid: Sid, wasUpMs: number): Connection | null {
    const dial = this.#dials.get(sid);
    if (dial === undefined || dial.isInHandshake || dial.startedMs > wasUpMs) return null;
    if (this.#world.clock.now() - dial.startedMs < STALE_DIAL_MS) return null;
    dial.connection.destroy();
    return this.#remove(sid).connection;
  }

  /** Cancels a dial that is no longer needed, unless it reaches the server quickly. */
  cancelIfSlow(sid: Sid, cancelled: (connection: Connection) => void): void {
    const dial = this.#dials.get(sid);
    if (dial === undefined || dial.isInHandshake) return;
    const { clock } = this.#world;
    const cancel = (): void => {
      dial.connection.destroy();
      cancelled(this.#remove(sid).connection);
    };
    const leftMs = Math.max(0, dial.startedMs + QUICK_DIAL_MS - clock.now());
    dial.cancellation?.cancel();
    // A busy process may not have seen yet that the dial has succeeded, so pending events come first.
    dial.cancellation = clock.after(leftMs, () => {
      dial.cancellation = clock.soon(cancel);
    });
  }

  cancelAll(): void {
    for (const sid of [...this.#dials.keys()]) this.#remove(sid).connection.destroy();
  }

  #remove(sid: Sid): Dial {
    const dial = this.#dials.get(sid);
    assert(dial !== undefined, 'the dial has already finished');
    dial.deadline.cancel();
    dial.cancellation?.cancel();
    this.#dials.delete(sid);
    return dial;
  }
}

/** As in ZooKeeper, the lookup of a host name does not count towards the timeout. */
function startDeadline(
  clock: Clock,
  connection: Connection,
  timeoutMs: number,
  expired: () => void,
): Timer {
  if (connection.afterLookup === undefined) return clock.after(timeoutMs, expired);
  let timer: Timer | undefined;
  let isCancelled = false;
  connection.afterLookup(() => {
    if (!isCancelled) timer = clock.after(timeoutMs, expired);
  });
  return {
    cancel: () => {
      isCancelled = true;
      timer?.cancel();
    },
  };
}

interface DialProgress {
  handshakeStarted(): void;
  opened(): void;
  failed(reason: CloseReason): void;
}

/** Reports the result of a dial, then forwards the connection's events to its worker. */
class DialledHandler implements ConnectionHandler {
  worker: CnxWorker | null = null;
  readonly #dial: DialProgress;

  constructor(dial: DialProgress) {
    this.#dial = dial;
  }

  handshakeStarted(): void {
    this.#dial.handshakeStarted();
  }

  opened(): void {
    this.#dial.opened();
  }

  received(bytes: Uint8Array): void {
    this.worker?.received(bytes);
  }

  drained(): void {
    this.worker?.drained();
  }

  closed(reason: CloseReason): void {
    if (this.worker === null) this.#dial.failed(reason);
    else this.worker.closed(reason);
  }
}
