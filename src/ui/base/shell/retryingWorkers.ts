/**
 * Loads the app's Workers through `loadPart`. It replaces the global class, because Vite finds a Worker's file only in
 * a literal `new Worker(new URL(…))`.
 */

import { DownloadError, loadPart } from '../util/loadPart.ts';
import { WORKER_LOADED } from '../util/workerLoaded.ts';
import { checkForNewVersion } from './newVersion.ts';

interface Posted {
  readonly message: unknown;
  readonly transfer: Transferable[];
}

/** The Workers' files are next to this module's. */
const ASSETS_URL = import.meta.url.replace(/[^/]*$/, '');

/** Hides the events of loading from the Worker's other listeners. */
function whenLoaded(worker: Worker): Promise<void> {
  return new Promise((resolve, reject) => {
    worker.addEventListener('message', (event) => {
      if (event.data !== WORKER_LOADED) return;
      event.stopImmediatePropagation();
      resolve();
    });
    worker.addEventListener('error', (event: Event) => {
      // Only an error of the script itself has a message. A hidden frame cannot show a notice, and reports to its parent.
      if (event instanceof ErrorEvent || frameElement?.hasAttribute('hidden') === true)
        return resolve();
      event.stopImmediatePropagation();
      void checkForNewVersion();
      reject(new DownloadError('A Worker failed to load.'));
    });
  });
}

export function retryWorkerDownloads(): void {
  const NativeWorker = Worker;
  globalThis.Worker = class extends NativeWorker {
    /** Does the work if this Worker's own download has failed. */
    #substitute: Worker | null = null;
    /** Null once loaded. A Worker that fails to load would take the transferred ports with it. */
    #queue: Posted[] | null = null;
    #stopLoading = (): void => {};

    constructor(url: string | URL, options?: WorkerOptions) {
      super(url, options);
      if (String(url).startsWith(ASSETS_URL)) void this.#load(url, options);
    }

    override postMessage(
      message: unknown,
      options?: Transferable[] | StructuredSerializeOptions,
    ): void {
      const transfer = Array.isArray(options) ? options : (options?.transfer ?? []);
      if (this.#queue !== null)
        this.#queue.push(structuredClone({ message, transfer }, { transfer }));
      else if (this.#substitute !== null) this.#substitute.postMessage(message, transfer);
      else super.postMessage(message, transfer);
    }

    override terminate(): void {
      this.#queue = null;
      this.#stopLoading();
      this.#substitute?.terminate();
      super.terminate();
    }

    async #load(url: string | URL, options: WorkerOptions | undefined): Promise<void> {
      const queue: Posted[] = (this.#queue = []);
      const terminated = new Promise<void>((resolve) => (this.#stopLoading = resolve));
      let attemptCount = 0;
      await loadPart(options?.name ?? 'a background script', async () => {
        if (this.#queue === null) return;
        const loaded =
          attemptCount++ === 0 ? whenLoaded(this) : this.#startSubstitute(url, options);
        await Promise.race([loaded, terminated]);
      });
      this.#queue = null;
      for (const { message, transfer } of queue) this.postMessage(message, transfer);
    }

    #startSubstitute(url: string | URL, options: WorkerOptions | undefined): Promise<void> {
      this.#substitute?.terminate();
      const worker = (this.#substitute = new NativeWorker(url, options));
      const loaded = whenLoaded(worker);
      worker.onmessage = ({ data, ports }) =>
        this.dispatchEvent(new MessageEvent('message', { data, ports: [...ports] }));
      worker.onerror = ({ message }) =>
        void this.dispatchEvent(new ErrorEvent('error', { message }));
      return loaded;
    }
  };
}
