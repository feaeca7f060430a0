/**
 * Owns the timers, sockets, listeners and pending disk operations of a role, so that none of them
 * outlives it. The next role starts only after this scope has closed and drained.
 */

import { assert } from '../base/assert.ts';
import { LinkedList, type ListEntry } from '../base/linkedList.ts';
import type { Clock, Timer } from '../ports/clock.ts';
import type {
  Address,
  Connection,
  ConnectionHandler,
  Listener,
  Network,
} from '../ports/network.ts';
import type { World } from '../ports/world.ts';
import type { StorageDone, StorageError } from '../storage/storageError.ts';

export class RoleScope {
  /** The world, with timers, sockets and listeners that end with the role. */
  readonly world: World;
  readonly #diskFailed: (error: StorageError) => void;
  readonly #timers = new LinkedList<Timer>();
  readonly #connections = new Set<Connection>();
  readonly #listeners = new Set<Listener>();
  #pendingDiskOpCount = 0;
  #drained: (() => void) | null = null;
  #open = true;

  /** `diskFailed` is called for every failed disk operation, even after the role has ended. */
  constructor(world: World, diskFailed: (error: StorageError) => void) {
    this.#diskFailed = diskFailed;
    const { disk, random, probe, switches } = world;
    this.world = {
      clock: this.#scopedClock(world.clock),
      network: this.#scopedNetwork(world.network),
      disk,
      random,
      probe,
      switches,
    };
  }

  get isOpen(): boolean {
    return this.#open;
  }

  /**
   * Wraps the callback of a disk operation. `onSuccess` runs only while the role is active. An
   * error stops the server, unless `onError` returns true to mark it as handled.
   */
  diskCallback<T>(
    onSuccess: (value: T) => void,
    onError: (error: StorageError) => boolean = () => false,
  ): StorageDone<T> {
    this.#pendingDiskOpCount += 1;
    return (result) => {
      this.#pendingDiskOpCount -= 1;
      if (result.ok) {
        if (this.#open) onSuccess(result.value);
      } else if (!this.#open || !onError(result.error)) {
        this.#diskFailed(result.error);
      }
      this.#notifyIfDrained();
    };
  }

  /**
   * Cancels all timers and closes all sockets gracefully. `drained` is called once all pending disk
   * operations have completed, possibly synchronously.
   */
  close(drained: () => void): void {
    assert(this.#open, 'the scope is already closed');
    this.#open = false;
    this.#drained = drained;
    for (const listener of this.#listeners) listener.close();
    for (const connection of this.#connections) connection.close();
    for (const timer of this.#timers.toArray()) timer.cancel();
    this.#listeners.clear();
    this.#connections.clear();
    this.#notifyIfDrained();
  }

  #notifyIfDrained(): void {
    if (this.#open || this.#pendingDiskOpCount > 0 || this.#drained === null) return;
    const drained = this.#drained;
    this.#drained = null;
    drained();
  }

  #scopedClock(clock: Clock): Clock {
    const after = (delayMs: number | null, task: () => void): Timer =>
      this.#open ? new ScopedTimer(this.#timers, clock, delayMs, task) : NOOP_TIMER;
    return {
      now: () => clock.now(),
      wallTime: () => clock.wallTime(),
      after,
      soon: (task) => after(null, task),
    };
  }

  #scopedNetwork(network: Network): Network {
    return {
      listen: (port, address, accept, failed) => {
        const listener = network.listen(
          port,
          address,
          (connection) => {
            const own = new ScopedConnection(this.#connections, connection);
            return this.#untrackWhenClosed(() => connection, accept(own));
          },
          (reason) => {
            if (this.#open) failed(reason);
          },
        );
        this.#listeners.add(listener);
        return {
          close: () => {
            this.#listeners.delete(listener);
            listener.close();
          },
        };
      },
      connect: (address, port, handler) => {
        const connection = network.connect(
          address,
          port,
          this.#untrackWhenClosed(() => connection, handler),
        );
        return new ScopedConnection(this.#connections, connection);
      },
    };
  }

  #untrackWhenClosed(connection: () => Connection, handler: ConnectionHandler): ConnectionHandler {
    return {
      opened: () => {
        handler.opened();
      },
      received: (bytes) => {
        handler.received(bytes);
      },
      drained: () => {
        handler.drained();
      },
      closed: (reason) => {
        this.#connections.delete(connection());
        handler.closed(reason);
      },
    };
  }
}

const NOOP_TIMER: Timer = { cancel: () => undefined };

/** A timer that is listed in `pending` until it fires or is cancelled. */
class ScopedTimer implements Timer {
  readonly #entry: ListEntry;
  readonly #timer: Timer;

  /** A `delayMs` of null means `soon`. */
  constructor(pending: LinkedList<Timer>, clock: Clock, delayMs: number | null, task: () => void) {
    const fire = (): void => {
      this.#entry.remove();
      task();
    };
    this.#timer = delayMs === null ? clock.soon(fire) : clock.after(delayMs, fire);
    this.#entry = pending.append(this);
  }

  cancel(): void {
    this.#entry.remove();
    this.#timer.cancel();
  }
}

/** A connection that is listed in `open` until its owner closes it. */
class ScopedConnection implements Connection {
  readonly id: number;
  readonly remoteAddress: Address;
  readonly #open: Set<Connection>;
  readonly #connection: Connection;

  constructor(open: Set<Connection>, connection: Connection) {
    this.id = connection.id;
    this.remoteAddress = connection.remoteAddress;
    this.#open = open;
    this.#connection = connection;
    open.add(connection);
  }

  get bufferedBytes(): number {
    return this.#connection.bufferedBytes;
  }

  write(bytes: Uint8Array): boolean {
    return this.#connection.write(bytes);
  }

  pause(): void {
    this.#connection.pause();
  }

  resume(): void {
    this.#connection.resume();
  }

  close(): void {
    this.#open.delete(this.#connection);
    this.#connection.close();
  }

  destroy(): void {
    this.#open.delete(this.#connection);
    this.#connection.destroy();
  }
}
