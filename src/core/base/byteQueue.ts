/**
 * Buffers the received but unparsed part of a byte stream. A read that falls within one chunk
 * returns a view of it, so small messages are never copied. The queue is unbounded; the code that
 * frames the stream enforces a limit.
 */

import { assert } from './assert.ts';
import { allocateBytes } from './slab.ts';

/** Consumed chunks are removed in batches of this size, to avoid shifting the array each time. */
const COMPACT_AFTER_CHUNKS = 64;

export class ByteQueue {
  #chunks: Uint8Array[] = [];
  /** Index of the first unconsumed chunk, and the read offset within it. */
  #first = 0;
  #offset = 0;
  #length = 0;

  get length(): number {
    return this.#length;
  }

  /** Appends `bytes` and takes ownership of them. */
  push(bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    this.#chunks.push(bytes);
    this.#length += bytes.length;
  }

  /** Pushes bytes back onto the front, so that the next `take` returns them. */
  unshift(bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    const rest = this.#head().subarray(this.#offset);
    this.#chunks.splice(0, this.#first + 1, bytes);
    if (rest.length > 0) this.#chunks.splice(1, 0, rest);
    this.#first = 0;
    this.#offset = 0;
    this.#length += bytes.length;
  }

  /** Reads the int32 at `offset` without consuming it. All four bytes must be buffered. */
  peekInt(offset = 0): number {
    assert(offset + 4 <= this.#length, 'peekInt beyond the end of the queue');
    let index = this.#first;
    let chunk = this.#head();
    let at = this.#offset + offset;
    let value = 0;
    for (let i = 0; i < 4; i++, at++) {
      for (; at >= chunk.length; chunk = this.#chunk(++index)) at -= chunk.length;
      value = (value << 8) | (chunk[at] ?? 0);
    }
    return value;
  }

  /**
   * Removes the first `count` bytes, which must be buffered, and passes their location to `parse`.
   * Unlike {@link take}, this allocates nothing unless they span chunks.
   */
  read<T>(count: number, parse: (bytes: Uint8Array, start: number, end: number) => T): T {
    assert(count <= this.#length, 'take beyond the end of the queue');
    const head = this.#head();
    const start = this.#offset;
    if (start + count > head.length) return parse(this.#takeAcross(count), 0, count);
    this.#advance(count);
    return parse(head, start, start + count);
  }

  /** Removes and returns the first `count` bytes, which must be buffered. */
  take(count: number): Uint8Array {
    return this.read(count, viewOf);
  }

  /** Removes and returns the rest of the first chunk; empty if there is none. */
  takeChunk(): Uint8Array {
    return this.take(Math.min(this.#head().length - this.#offset, this.#length));
  }

  #takeAcross(count: number): Uint8Array {
    const joined = allocateBytes(count);
    let filled = 0;
    while (filled < count) {
      const head = this.#head();
      const part = head.subarray(this.#offset, this.#offset + count - filled);
      joined.set(part, filled);
      filled += part.length;
      this.#advance(part.length);
    }
    return joined;
  }

  #advance(count: number): void {
    this.#offset += count;
    this.#length -= count;
    if (this.#offset < this.#head().length) return;
    this.#offset = 0;
    // Release the chunk now; the array is compacted later.
    this.#chunks[this.#first] = EMPTY;
    this.#first++;
    if (this.#length === 0 || this.#first === COMPACT_AFTER_CHUNKS) this.#compact();
  }

  #compact(): void {
    this.#chunks.splice(0, this.#first);
    this.#first = 0;
  }

  #head(): Uint8Array {
    return this.#chunks[this.#first] ?? EMPTY;
  }

  #chunk(index: number): Uint8Array {
    const chunk = this.#chunks[index];
    assert(chunk !== undefined, 'the queue holds fewer bytes than its recorded length');
    return chunk;
  }
}

const viewOf = (bytes: Uint8Array, start: number, end: number): Uint8Array =>
  bytes.subarray(start, end);

const EMPTY = new Uint8Array(0);
