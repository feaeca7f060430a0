/** Collects a byte stream until it holds whole messages, so that faults can act on one message at a time. */

import { joinBytes } from '../../core/base/joinBytes.ts';

const EMPTY = new Uint8Array(0);

export class MessageBuffer {
  /** Returns the length of the message at `offset`, or null if too few bytes have arrived to tell. */
  readonly #measure: (view: DataView, offset: number) => number | null;
  #rest: Uint8Array = EMPTY;

  constructor(measure: (view: DataView, offset: number) => number | null) {
    this.#measure = measure;
  }

  /** Returns the messages that these bytes complete. */
  push(bytes: Uint8Array): Uint8Array[] {
    const all = this.#rest.length === 0 ? bytes : concat([this.#rest, bytes]);
    const view = new DataView(all.buffer, all.byteOffset, all.length);
    const messages: Uint8Array[] = [];
    let offset = 0;
    for (;;) {
      const length = this.#measure(view, offset);
      if (length === null || offset + length > all.length) break;
      messages.push(all.subarray(offset, offset + length));
      offset += length;
    }
    this.#rest = offset === all.length ? EMPTY : all.subarray(offset);
    return messages;
  }
}

export function concat(parts: readonly Uint8Array[]): Uint8Array {
  return parts.length <= 1 ? (parts[0] ?? EMPTY) : joinBytes(parts);
}
