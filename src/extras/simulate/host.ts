/** What a run needs from the platform's event loop, and an implementation for pages and Workers. */

/** A use of the real network, disk or timers. `site` holds the stack trace. */
export interface RealIo {
  readonly what: string;
  readonly site: Error;
}

/**
 * An error that nothing caught: an unhandled rejection, or an error thrown by an `EventTarget`'s listener or by a
 * callback, as of `process.nextTick`.
 */
export interface Uncaught {
  readonly origin: 'promise' | 'listener' | 'callback';
  readonly error: unknown;
}

/**
 * Calls `next` once no microtask or `process.nextTick` callback is left. `next` does not run as a microtask, so Node
 * runs its ticks before its promises, as it does after a real timer.
 */
export type Drain = (next: () => void) => void;

/** The part of Node's `AsyncLocalStorage` that a run uses. */
export interface AsyncStorage<Value> {
  run<Result>(value: Value, task: () => Result): Result;
  getStore(): Value | undefined;
  disable(): void;
}

export interface Host {
  /**
   * Calls `run` in a new task, and resolves with the errors that nothing had caught when it ended.
   * `onIo` is called for real I/O, if the platform can detect it.
   */
  isolate(
    run: (drain: Drain) => Promise<void>,
    onIo: ((io: RealIo) => void) | null,
  ): Promise<readonly Uncaught[]>;
  /** Makes a timer's callback keep the current asynchronous context, if the platform has such a thing. */
  readonly bind: (task: () => void) => () => void;
  /** Null if the platform cannot follow a value across `await`. */
  createStorage<Value>(): AsyncStorage<Value> | null;
  /** Waits in real time. */
  wait(durationMs: number): Promise<void>;
}

/** The real `setTimeout`, saved at load time because a run replaces the global. */
const realSetTimeout = setTimeout;

const wait = (durationMs: number): Promise<void> =>
  new Promise((resolve) => realSetTimeout(resolve, durationMs));

/** Drains with a MessageChannel, because browsers delay nested `setTimeout` calls by 4 ms. */
export const browserHost: Host = {
  wait,
  bind: (task) => task,
  createStorage: () => null,
  async isolate(run) {
    const { port1, port2 } = new MessageChannel();
    const drain: Drain = (next) => {
      port1.onmessage = () => next();
      port2.postMessage(null);
    };
    const unhandled = new Map<object, Uncaught>();
    const onUnhandled = (event: PromiseRejectionEvent): void => {
      event.preventDefault();
      unhandled.set(event.promise, { origin: 'promise', error: event.reason });
    };
    const onError = (event: ErrorEvent): void => {
      event.preventDefault();
      unhandled.set(event, { origin: 'listener', error: event.error });
    };
    const onHandled = ({ promise }: PromiseRejectionEvent): void => void unhandled.delete(promise);
    await new Promise<void>(drain);
    addEventListener('unhandledrejection', onUnhandled);
    addEventListener('rejectionhandled', onHandled);
    addEventListener('error', onError);
    try {
      await run(drain);
      // Wait before returning, because a browser reports unhandled rejections in later tasks.
      await new Promise<void>(drain);
      await wait(0);
      return [...unhandled.values()];
    } finally {
      removeEventListener('unhandledrejection', onUnhandled);
      removeEventListener('rejectionhandled', onHandled);
      removeEventListener('error', onError);
      port1.close();
    }
  },
};
