/**
 * The state of a page's long task: its name, its progress and its cancellation. Only one task runs
 * at a time.
 */

import type { LongWork } from './longWork.ts';

export interface RunningWork {
  readonly label: string;
  readonly doneCount: number;
  /** Null while unknown. */
  readonly totalCount: number | null;
}

export class WorkState {
  running: RunningWork | null = $state.raw(null);
  #abort: AbortController | null = null;

  /** Runs `task` and cancels the previous task. Rejects with the task's own error. */
  async run<T>(
    label: string,
    totalCount: number | null,
    task: (work: LongWork) => Promise<T>,
  ): Promise<T> {
    this.cancel();
    const abort = new AbortController();
    this.#abort = abort;
    this.running = { label, doneCount: 0, totalCount };
    try {
      return await task({
        signal: abort.signal,
        progress: (doneCount, known) => {
          if (this.#abort !== abort) return;
          this.running = { label, doneCount, totalCount: known ?? totalCount };
        },
      });
    } finally {
      if (this.#abort === abort) {
        this.#abort = null;
        this.running = null;
      }
    }
  }

  cancel(): void {
    this.#abort?.abort();
  }
}

/** Whether a task failed because it was cancelled. */
export const isCancelled = (error: unknown): boolean =>
  error instanceof DOMException && error.name === 'AbortError';
