/** Loads the app's Workers through `loadPart`, so that a failed download is reported and retried. */

import { DownloadError, loadPart } from '../util/loadPart.ts';
import { IS_ONE_FILE } from '../util/pageUrl.ts';
import { WORKER_LOADED } from '../util/workerLoaded.ts';
import { checkForNewVersion } from './newVersion.ts';

interface Posted {
  readonly message: unknown;
  readonly transfer: Transferable[];
}

/** A proxy for the Worker of whichever attempt succeeds in loading. */
class RetryingWorker extends EventTarget implements Worker {
  onmessage: Worker['onmessage'] = null;
  onmessageerror: Worker['onmessageerror'] = null;
  onerror: ((event: ErrorEvent) => void) | null = null;
  #worker: Worker;
  /**
   * Messages are queued until the Worker has loaded, because a Worker that fails to load would take
   * the transferred ports with it. Null once loaded or terminated.
   */
  #queue: Posted[] | null = [];
  #stopLoading = (): void => {};

  constructor(make: () => Worker, name: string) {
    super();
    this.#worker = make();
    let attemptCount = 0;
    void loadPart(name, async () => {
      if (this.#queue === null) return;
      if (attemptCount++ > 0) this.#worker = make();
      await this.#whenLoaded(this.#worker);
      const queue = this.#queue ?? [];
      this.#queue = null;
      for (const { message, transfer } of queue) this.postMessage(message, transfer);
    });
  }

  postMessage(message: unknown, options?: Transferable[] | StructuredSerializeOptions): void {
    const transfer = Array.isArray(options) ? options : (options?.transfer ?? []);
    if (this.#queue === null) this.#worker.postMessage(message, transfer);
    else this.#queue.push(structuredClone({ message, transfer }, { transfer }));
  }

  terminate(): void {
    this.#queue = null;
    this.#stopLoading();
    this.#worker.terminate();
  }

  /** Forwards the Worker's events, except those of loading. */
  #whenLoaded(worker: Worker): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#stopLoading = resolve;
      worker.onmessage = (event) => {
        const { data, ports } = event;
        if (data === WORKER_LOADED) return resolve();
        this.onmessage?.(event);
        this.dispatchEvent(new MessageEvent('message', { data, ports: [...ports] }));
      };
      worker.onmessageerror = (event) => {
        this.onmessageerror?.(event);
        this.dispatchEvent(new MessageEvent('messageerror'));
      };
      worker.onerror = (event) => {
        // Do not retry in two cases. An `ErrorEvent` means that the script loaded and then threw.
        // And a hidden frame cannot show a download notice, so it reports the error to its parent.
        if (event instanceof ErrorEvent || frameElement?.hasAttribute('hidden') === true) {
          this.onerror?.(event);
          this.dispatchEvent(new ErrorEvent('error', { message: event.message }));
          return resolve();
        }
        worker.terminate();
        void checkForNewVersion();
        reject(new DownloadError('A Worker failed to load.'));
      };
    });
  }
}

/**
 * `make` must contain a literal `new Worker(new URL(…))`, which is how Vite finds the file. `name` is a noun phrase for
 * the notice about a failed download. Only the built app's Workers report that they have loaded.
 */
export const loadWorker = (make: () => Worker, name = 'a background script'): Worker =>
  import.meta.env.PROD && !IS_ONE_FILE ? new RetryingWorker(make, name) : make();
