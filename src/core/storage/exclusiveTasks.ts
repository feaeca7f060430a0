/** A mutex for callback-based tasks: runs them one at a time, in FIFO order. */

import { assert } from '../base/assert.ts';
import { Queue } from '../base/queue.ts';

/** Only a caller that never waits for completion can reach this limit. */
const MAX_WAITING_COUNT = 10_000;

export type ExclusiveTask = (release: () => void) => void;

export class ExclusiveTasks {
  readonly #waiting = new Queue<ExclusiveTask>();
  #running = false;

  /** Whether a task waits for the running one. */
  get isContended(): boolean {
    return this.#waiting.length > 0;
  }

  /** Starts the task synchronously if none is running. The task must call `release` when done. */
  run(task: ExclusiveTask): void {
    assert(
      this.#waiting.length < MAX_WAITING_COUNT,
      'too many tasks are waiting for the data directory',
    );
    this.#waiting.push(task);
    if (!this.#running) this.#next();
  }

  /** Like `run`, for a task with a result. The next task starts after `done` has got it. */
  runFor<T>(done: (result: T) => void, task: (finish: (result: T) => void) => void): void {
    this.run((release) =>
      task((result) => {
        done(result);
        release();
      }),
    );
  }

  #next(): void {
    const task = this.#waiting.shift();
    this.#running = task !== undefined;
    task?.(() => this.#next());
  }
}
