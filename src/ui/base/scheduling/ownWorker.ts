/**
 * Runs one task in its own Worker. Ending the Worker cancels the task, even if the task never
 * checks for cancellation.
 */

import { type Endpoint, releaseProxy, type Remote, wrap } from 'comlink';

type WorkerLike = Endpoint & Pick<Worker, 'onerror' | 'terminate'>;

export class OwnWorker<T> {
  readonly remote: Remote<T>;
  readonly #worker: WorkerLike;
  readonly #ended = new AbortController();
  #released = false;

  constructor(make: () => WorkerLike) {
    this.#worker = make();
    this.#worker.onerror = ({ message }) => {
      this.#ended.abort(new Error(`The background worker failed: ${message}`));
    };
    this.remote = wrap<T>(this.#worker);
  }

  /**
   * Resolves with the Worker's answer. Rejects if the Worker ends first, or if `signal` ends the
   * Worker.
   */
  async answer<R>(asked: Promise<R>, signal?: AbortSignal): Promise<R> {
    const ends = [this.#ended.signal, ...(signal === undefined ? [] : [signal])];
    let ended: () => void = () => {};
    const ending = new Promise<never>((_, reject) => {
      ended = () => {
        const first = ends.find(({ aborted }) => aborted);
        if (first !== undefined) reject(reasonOf(first));
      };
      ended();
      for (const end of ends) end.addEventListener('abort', ended);
    });
    try {
      return await Promise.race([asked, ending]);
    } finally {
      for (const end of ends) end.removeEventListener('abort', ended);
      if (signal?.aborted === true) this.end();
    }
  }

  /** Calling it again has no effect. */
  end(): void {
    if (this.#released) return;
    this.#released = true;
    this.#ended.abort(new Error('Cancelled.'));
    this.remote[releaseProxy]();
    this.#worker.terminate();
  }
}

const reasonOf = ({ reason }: AbortSignal): Error =>
  reason instanceof Error ? reason : new Error('Cancelled.');
