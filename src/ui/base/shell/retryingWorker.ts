/**
 * The built app's `Worker` (`scripts/vite/retryingWorkers.ts`). It starts from the page's copy of its script if there is
 * one, and otherwise downloads it through `loadPart`, so that a failure is reported and retried.
 */

import { findFileCopy } from '../util/fileCopies.ts';
import { DownloadError, loadPart } from '../util/loadPart.ts';
import { WORKER_LOADED } from '../util/workerLoaded.ts';
import { checkForNewVersion } from './newVersion.ts';

interface Posted {
  readonly message: unknown;
  readonly transfer: Transferable[];
}

/** The address of each copy that has started a Worker. Revoking one could fail a Worker that is still starting. */
const copyUrls = new Map<Blob, string>();

function startFromCopy(url: URL, options: WorkerOptions): Worker | null {
  const copy = findFileCopy(url);
  if (copy === null) return null;
  const copyUrl = copyUrls.get(copy) ?? URL.createObjectURL(copy);
  copyUrls.set(copy, copyUrl);
  // The fragment names the script in the developer tools and in stack traces.
  return new Worker(`${copyUrl}#${url.pathname}`, options);
}

/** A proxy for the Worker of whichever attempt succeeds in loading. */
export class RetryingWorker extends EventTarget implements Worker {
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

  /** `options.name` is a noun phrase, which the notice about a failed download uses too. */
  constructor(url: URL, options: WorkerOptions) {
    super();
    this.#worker = startFromCopy(url, options) ?? new Worker(url, options);
    let attemptCount = 0;
    void loadPart(options.name ?? 'a background script', async () => {
      if (this.#queue === null) return;
      // A retry does not use the copy, because the host's Content Security Policy may forbid `blob:`.
      if (attemptCount++ > 0) this.#worker = new Worker(url, options);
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
