/** A FIFO queue in a ring buffer. It is unbounded; its owner enforces a limit. */

/** Capacities are powers of two. */
const FIRST_CAPACITY = 4;
/** A queue that has grown beyond this capacity frees its buffer when it becomes empty. */
const MAX_RETAINED_CAPACITY = 4096;

export class Queue<T> implements Iterable<T> {
  #slots = emptySlots<T>(FIRST_CAPACITY);
  #head = 0;
  #length = 0;
  /** Items ever shifted or cleared, so that an iterator keeps its place. */
  #removedCount = 0;

  get length(): number {
    return this.#length;
  }

  push(item: T): void {
    if (this.#length === this.#slots.length) this.#resize(this.#length * 2);
    this.#slots[this.#slotOf(this.#length)] = item;
    this.#length += 1;
  }

  peek(): T | undefined {
    return this.#slots[this.#head];
  }

  /** The item at `index`, counting from the head, or undefined. */
  at(index: number): T | undefined {
    return index >= 0 && index < this.#length ? this.#slots[this.#slotOf(index)] : undefined;
  }

  shift(): T | undefined {
    if (this.#length === 0) return undefined;
    const slot = this.#head;
    this.#head = this.#slotOf(1);
    this.#removedCount += 1;
    return this.#remove(slot);
  }

  /** Removes the newest item. */
  pop(): T | undefined {
    return this.#length === 0 ? undefined : this.#remove(this.#slotOf(this.#length - 1));
  }

  clear(): void {
    this.#removedCount += this.#length;
    this.#length = 0;
    this.#resize(FIRST_CAPACITY);
  }

  *[Symbol.iterator](): Iterator<T> {
    for (let next = this.#removedCount; next - this.#removedCount < this.#length; next += 1) {
      const item = this.at(next - this.#removedCount);
      if (item !== undefined) yield item;
    }
  }

  #slotOf(index: number): number {
    return (this.#head + index) & (this.#slots.length - 1);
  }

  #remove(slot: number): T | undefined {
    const item = this.#slots[slot];
    this.#slots[slot] = undefined;
    this.#length -= 1;
    if (this.#length === 0 && this.#slots.length > MAX_RETAINED_CAPACITY) this.clear();
    return item;
  }

  #resize(capacity: number): void {
    const slots = emptySlots<T>(capacity);
    for (let index = 0; index < this.#length; index++) slots[index] = this.at(index);
    this.#slots = slots;
    this.#head = 0;
  }
}

const emptySlots = <T>(capacity: number): (T | undefined)[] => new Array<T | undefined>(capacity);
