/**
 * Defers tasks to the end of the current event, called a turn. This batches a connection's replies
 * into one write, and transactions that arrive together into one flush.
 */

export class EndOfTurnQueue {
  #depth = 0;
  #tasks: (() => void)[] = [];

  /** Runs `task` as a turn, or as part of the current one. */
  run(task: () => void): void {
    this.#depth += 1;
    try {
      task();
      if (this.#depth === 1) this.#runTasks();
    } finally {
      this.#depth -= 1;
      // After an exception, the remaining tasks must not run in a later turn.
      if (this.#depth === 0 && this.#tasks.length > 0) this.#tasks = [];
    }
  }

  /** Queues `task` to run, in order, when the turn ends. Outside a turn it runs immediately. */
  atEnd(task: () => void): void {
    if (this.#depth === 0) task();
    else this.#tasks.push(task);
  }

  #runTasks(): void {
    while (this.#tasks.length > 0) {
      const tasks = this.#tasks;
      this.#tasks = [];
      for (const task of tasks) task();
    }
  }
}
