/**
 * Delays what a learner receives from its leader by a random time, in order. The servers of a test share a machine or even
 * an event loop, so their followers would otherwise never lag, and no read would be stale.
 */

import { Queue } from '../../base/queue.ts';
import type { Timer } from '../../ports/clock.ts';
import type { Address, CloseReason, Connection, ConnectionHandler } from '../../ports/network.ts';
import type { World } from '../../ports/world.ts';

interface Arrival {
  readonly dueMs: number;
  readonly deliver: () => void;
}

export class LaggingConnection implements Connection, ConnectionHandler {
  readonly #world: World;
  readonly #maxLagMs: number;
  readonly #handler: ConnectionHandler;
  readonly #inner: Connection;
  /** It holds no more than arrives within the lag, because a pause also stops the inner connection. */
  readonly #arrivals = new Queue<Arrival>();
  #timer: Timer | null = null;
  #isPaused = false;

  constructor(world: World, address: Address, maxLagMs: number, handler: ConnectionHandler) {
    this.#world = world;
    this.#maxLagMs = maxLagMs;
    this.#handler = handler;
    this.#inner = world.network.connect(address, 'quorum', this);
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
    this.#dropArrivals();
    this.#inner.close();
  }

  destroy(): void {
    this.#dropArrivals();
    this.#inner.destroy();
  }

  opened(): void {
    this.#handler.opened();
  }

  received(bytes: Uint8Array): void {
    this.#delay(() => this.#handler.received(bytes));
  }

  drained(): void {
    this.#handler.drained();
  }

  closed(reason: CloseReason): void {
    this.#delay(() => this.#handler.closed(reason));
  }

  #delay(deliver: () => void): void {
    const { clock, random } = this.#world;
    const lagMs = 1 + (random.uint32() % this.#maxLagMs);
    this.#arrivals.push({ dueMs: clock.now() + lagMs, deliver });
    this.#schedule();
  }

  #schedule(): void {
    const first = this.#arrivals.peek();
    if (first === undefined || this.#timer !== null || this.#isPaused) return;
    const { clock } = this.#world;
    const leftMs = first.dueMs - clock.now();
    const deliverFirst = (): void => {
      this.#timer = null;
      if (this.#isPaused) return;
      this.#arrivals.shift()?.deliver();
      this.#schedule();
    };
    this.#timer = leftMs > 0 ? clock.after(leftMs, deliverFirst) : clock.soon(deliverFirst);
  }

  #dropArrivals(): void {
    this.#arrivals.clear();
    this.#timer?.cancel();
    this.#timer = null;
  }
}
