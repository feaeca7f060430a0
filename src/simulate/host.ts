/** What a run needs from the platform's event loop, and an implementation for pages and Workers. */

/** A use of the real network, disk or timers. `site` holds the stack trace. */
export interface RealIo {
  readonly what: string;
  readonly site: Error;
}

/** A rejection that was never handled, or an error that an `EventTarget` reported for one of its listeners. */
export interface Uncaught {
  readonly origin: 'promise' | 'listener';
  readonly error: unknown;
}

export interface Host {
  /**
   * Calls `run` in a new task, and resolves with the errors that nothing had caught when it ended.
   * `drain` resolves once the microtask queue is empty. `onIo` is called for real I/O, if the platform can detect it.
   */
  isolate(
    run: (drain: () => Promise<void>) => Promise<void>,
    onIo: ((io: RealIo) => void) | null,
  ): Promise<readonly Uncaught[]>;
  /** Waits in real time. */
  wait(durationMs: number): Promise<void>;
}

/** Copied now, because runs replace the global. */
const realSetTimeout = setTimeout;

const wait = (durationMs: number): Promise<void> =>
  new Promise((resolve) => realSetTimeout(resolve, durationMs));

/** Drains with a MessageChannel, because browsers delay nested `setTimeout` calls by 4 ms. */
export const browserHost: Host = {
  wait,
  async isolate(run) {
    const { port1, port2 } = new MessageChannel();
    const drain = (): Promise<void> =>
      new Promise((resolve) => {
        port1.onmessage = () => resolve();
        port2.postMessage(null);
      });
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
    await drain();
    addEventListener('unhandledrejection', onUnhandled);
    addEventListener('rejectionhandled', onHandled);
    addEventListener('error', onError);
    try {
      await run(drain);
      // Rejections are reported in tasks of their own.
      await drain();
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
