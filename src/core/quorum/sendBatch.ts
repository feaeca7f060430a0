/**
 * Coalesces the packets sent during one event into a single write per stream, because small writes
 * are expensive.
 */

export interface BatchedStream {
  /** Passes the data written during the batch to the socket. Does nothing if there is none. */
  flushBatch(): void;
}

export class SendBatch {
  #dirty: BatchedStream[] = [];
  #depth = 0;

  /** While a batch is open, streams buffer their data and register with {@link add}. */
  get isOpen(): boolean {
    return this.#depth > 0;
  }

  add(stream: BatchedStream): void {
    this.#dirty.push(stream);
  }

  /** Runs `task`. Its data is sent when the outermost batch ends. */
  run(task: () => void): void {
    this.#depth += 1;
    try {
      task();
    } finally {
      this.#depth -= 1;
      if (this.#depth === 0) this.#flush();
    }
  }

  #flush(): void {
    if (this.#dirty.length === 0) return;
    for (const stream of this.#dirty) stream.flushBatch();
    this.#dirty = [];
  }
}
