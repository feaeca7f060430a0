/**
 * Orders the operations of a `FileDisk`, and turns their exceptions into `DiskError`s.
 *
 * Operations run one at a time. Only a large `replace` runs concurrently with later ones, because
 * log flushes would otherwise wait for a whole snapshot.
 */

import type { DiskCallback, DiskError, DiskResult } from '../../core/ports/disk.ts';

type Operation = () => Promise<void>;

/** A file that is being replaced concurrently with other operations. */
export interface Replacing {
  readonly sizeBytes: number;
  /** Resolves after the callback has run. Never rejects. */
  readonly finished: Promise<void>;
}

/** The state of the server's files is still known, as after a snapshot that did not fit and is gone. */
export class HarmlessFailure extends Error {}

export class DiskQueue {
  readonly #adviseOnSpace: () => string;
  readonly #operations: Operation[] = [];
  readonly #replacing = new Map<string, Replacing>();
  #working = false;
  /** The first I/O error. The state of the device is unknown from then on, so every later operation fails. */
  #broken: DiskError | null = null;

  /** `adviseOnSpace` ends the message of a full disk. */
  constructor(adviseOnSpace: () => string) {
    this.#adviseOnSpace = adviseOnSpace;
  }

  get replacing(): ReadonlyMap<string, Replacing> {
    return this.#replacing;
  }

  /**
   * Queues an operation. It waits for any `replace` of `file` in progress. Pass '' as `file` if the operation is not
   * about one file.
   */
  enqueue<T>(file: string, done: DiskCallback<T>, run: () => Promise<T>): void {
    this.#push(async () => {
      await this.#replacing.get(file)?.finished;
      await this.#complete(file, done, run);
    });
  }

  /** A read changes nothing, so later operations need not wait for it while it waits for a `replace`. */
  enqueueRead<T>(file: string, done: DiskCallback<T>, run: () => Promise<T>): void {
    this.#push(async () => {
      const replacing = this.#replacing.get(file);
      if (replacing === undefined) await this.#complete(file, done, run);
      else void replacing.finished.then(() => this.#complete(file, done, run));
    });
  }

  /** Starts a large `replace` in its turn. Only later operations on the same file wait for it. */
  enqueueReplace(
    file: string,
    sizeBytes: number,
    done: DiskCallback<void>,
    run: () => Promise<void>,
  ): void {
    this.#push(async () => {
      await this.#replacing.get(file)?.finished;
      const finished = this.#complete(file, done, run, () => this.#replacing.delete(file));
      this.#replacing.set(file, { sizeBytes, finished });
    });
  }

  /** An `append` has no callback, so the next operation reports its error. */
  enqueueAppend(file: string, run: () => void): void {
    const attempt = (): void => {
      if (this.#broken !== null) return;
      try {
        run();
      } catch (cause) {
        this.#broken = this.#explain(file, cause);
      }
    };
    // If nothing else is running, there is no order to keep.
    if (!this.#working && !this.#replacing.has(file)) return attempt();
    this.#push(async () => {
      await this.#replacing.get(file)?.finished;
      attempt();
    });
  }

  /** Calls `run` once all earlier operations have completed, even if the disk is broken. */
  afterAll(run: () => void): void {
    this.#push(async () => {
      await Promise.all([...this.#replacing.values()].map(({ finished }) => finished));
      run();
    });
  }

  /** `beforeDone` is called just before the callback. */
  async #complete<T>(
    file: string,
    done: DiskCallback<T>,
    run: () => Promise<T>,
    beforeDone: () => void = () => undefined,
  ): Promise<void> {
    const broken = this.#broken;
    const result =
      broken === null ? await this.#attempt(file, run) : { ok: false as const, error: broken };
    beforeDone();
    done(result);
  }

  async #attempt<T>(file: string, run: () => Promise<T>): Promise<DiskResult<T>> {
    try {
      return { ok: true, value: await run() };
    } catch (cause) {
      const error = this.#explain(file, cause instanceof HarmlessFailure ? cause.cause : cause);
      if (error.kind !== 'missing' && !(cause instanceof HarmlessFailure)) this.#broken = error;
      return { ok: false, error };
    }
  }

  #explain(file: string, cause: unknown): DiskError {
    const error = toDiskError(file, cause);
    if (error.kind !== 'full') return error;
    return { ...error, message: `${error.message}. ${this.#adviseOnSpace()}` };
  }

  #push(operation: Operation): void {
    this.#operations.push(operation);
    if (this.#working) return;
    this.#working = true;
    // Not `queueMicrotask`, which Jest's fake timers replace.
    void Promise.resolve().then(() => this.#drain());
  }

  async #drain(): Promise<void> {
    for (let next = this.#operations.shift(); next !== undefined; next = this.#operations.shift()) {
      await next();
    }
    this.#working = false;
  }
}

function toDiskError(file: string, error: unknown): DiskError {
  const { code, message } =
    error instanceof Error
      ? (error as NodeJS.ErrnoException)
      : { code: '', message: String(error) };
  return { kind: kindOf(code), file, message };
}

function kindOf(code: string | undefined): DiskError['kind'] {
  if (code === 'ENOENT') return 'missing';
  return code === 'ENOSPC' || code === 'EDQUOT' ? 'full' : 'failed';
}
