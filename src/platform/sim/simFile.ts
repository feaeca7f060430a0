/** A file of a simulated disk: its bytes, and how many of them would survive a crash. */

import { allocateBytes } from '../../core/base/slab.ts';

export class SimFile {
  #bytes: Uint8Array;
  sizeBytes = 0;
  durableBytes = 0;
  /** Whether the name itself would survive a crash. */
  durablyNamed = false;

  constructor(bytes: Uint8Array = allocateBytes(256)) {
    this.#bytes = bytes;
  }

  /** Creates a durable file that takes ownership of `bytes`. */
  static durable(bytes: Uint8Array): SimFile {
    const file = new SimFile(bytes);
    file.sizeBytes = bytes.length;
    file.makeDurable();
    return file;
  }

  append(bytes: Uint8Array): void {
    const neededBytes = this.sizeBytes + bytes.length;
    if (neededBytes > this.#bytes.length) {
      const grown = allocateBytes(Math.max(neededBytes, this.#bytes.length * 2));
      grown.set(this.#bytes.subarray(0, this.sizeBytes));
      this.#bytes = grown;
    }
    this.#bytes.set(bytes, this.sizeBytes);
    this.sizeBytes = neededBytes;
  }

  makeDurable(): void {
    this.durableBytes = this.sizeBytes;
    this.durablyNamed = true;
  }

  cutTo(sizeBytes: number): void {
    this.sizeBytes = sizeBytes;
    this.durableBytes = sizeBytes;
    this.durablyNamed = true;
  }

  flip(offset: number, mask: number): void {
    const old = this.#bytes[offset];
    if (old === undefined || offset >= this.sizeBytes) throw new RangeError(`no byte ${offset}`);
    this.#bytes[offset] = old ^ mask;
  }

  view(length: number): Uint8Array {
    return this.#bytes.subarray(0, length);
  }
}
