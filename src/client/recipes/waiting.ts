/** Waits for watches. A watcher is not called when its session expires, so every wait also follows the client's state. */

import { ErrorCode, nullOn } from '../../core/wire/errorCodes.ts';
import type { Watcher, ZooKeeper } from '../zooKeeper.ts';
import { abortable, type AbortOptions, readSignal, retry } from './retry.ts';

/** Wakes a loop. A notification that arrives while the loop is busy is kept for its next `wait`. */
export class Wakeup {
  #isPending = false;
  #resolve: (() => void) | null = null;

  readonly notify = (): void => {
    this.#isPending = true;
    this.#resolve?.();
  };

  async wait(signal: AbortSignal | undefined): Promise<void> {
    if (!this.#isPending) {
      await abortable(new Promise<void>((resolve) => (this.#resolve = resolve)), signal);
    }
    this.#isPending = false;
  }
}

/**
 * One watcher for all the waits of a client. The client keeps a watcher until its znode changes, so a watcher for each
 * wait would pile up when waits are given up. Removing one takes a request, which needs a connection.
 */
class SharedWatcher {
  static readonly #byClient = new WeakMap<ZooKeeper, SharedWatcher>();
  readonly #waits = new Map<string, Set<Wakeup>>();

  static of(zk: ZooKeeper): SharedWatcher {
    const shared = SharedWatcher.#byClient.get(zk) ?? new SharedWatcher();
    SharedWatcher.#byClient.set(zk, shared);
    return shared;
  }

  readonly watcher: Watcher = ({ path }) => {
    for (const wakeup of this.#waits.get(path) ?? []) wakeup.notify();
  };

  /** Returns a function that removes the wait. */
  add(path: string, wakeup: Wakeup): () => void {
    const waits = this.#waits.get(path) ?? new Set();
    this.#waits.set(path, waits.add(wakeup));
    return () => {
      waits.delete(wakeup);
      if (waits.size === 0) this.#waits.delete(path);
    };
  }
}

/** Resolves once the znode does not exist. Rejects with `SessionExpired` if the session ends first. */
export async function waitForDeletion(
  zk: ZooKeeper,
  path: string,
  options: AbortOptions = {},
): Promise<void> {
  const signal = readSignal('waitForDeletion', options);
  const wakeup = new Wakeup();
  const stopListening = zk.on('state', wakeup.notify);
  const shared = SharedWatcher.of(zk);
  const stopWatching = shared.add(path, wakeup);
  // Unlike `exists`, `getData` leaves no watch behind on a znode that is already gone.
  const read = () => zk.getData(path, shared.watcher).catch(nullOn(ErrorCode.NoNode));
  try {
    while ((await retry(read, { signal })) !== null) await wakeup.wait(signal);
  } finally {
    stopListening();
    stopWatching();
  }
}

/** Waits for `task` as long as the client is connected. After that, the task continues in the background. */
export function waitWhileConnected(zk: ZooKeeper, task: Promise<unknown>): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const stopListening = onDisconnect(zk, () => resolve(undefined));
    void task.then(resolve, reject).finally(stopListening);
  });
}

/** Calls `listener` when the client loses its connection, or now if it has none. Returns a function that removes it. */
export function onDisconnect(zk: ZooKeeper, listener: () => void): () => void {
  const check = (): void => {
    if (zk.state !== 'connected') listener();
  };
  check();
  return zk.on('state', check);
}
