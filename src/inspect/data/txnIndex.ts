/**
 * An ordered index of the transactions in a directory's logs. It holds the files' bytes plus 20
 * bytes per transaction; payloads are read from the files on demand.
 */

import { partitionPoint } from '../../core/base/binarySearch.ts';
import { LOG_RECORD_HEAD_BYTES } from '../../core/storage/txnLogFormat.ts';
import { type Zxid, zxid } from '../../core/wire/ids.ts';
import { LongColumn, NumberColumn } from './columns.ts';

export interface TxnLocation {
  readonly zxid: Zxid;
  /** The name of its file. */
  readonly file: string;
  /** The start of its record in the file. */
  readonly offset: number;
  /** A view of the file's bytes. */
  readonly payload: Uint8Array;
}

/** A transaction found in a file, without its bytes. */
export interface FoundTxn {
  readonly zxid: Zxid;
  readonly offset: number;
  readonly sizeBytes: number;
}

interface IndexedFile {
  readonly name: string;
  readonly bytes: Uint8Array;
}

/** In a `TxnHeader`, after the session, cxid, zxid and time. */
const TYPE_OFFSET = 28;
const NO_BYTES = new Uint8Array(0);

export class TxnIndex {
  readonly #files: IndexedFile[] = [];
  readonly #zxids = new LongColumn();
  readonly #fileIndexes = new NumberColumn();
  readonly #offsets = new NumberColumn();
  readonly #sizes = new NumberColumn();

  get length(): number {
    return this.#zxids.length;
  }

  /** Sets the file for the transactions added next. If the file is already known, its bytes are replaced. */
  open(file: IndexedFile): void {
    const known = this.#files.findIndex(({ name }) => name === file.name);
    if (known < 0) this.#files.push(file);
    else this.#files[known] = file;
  }

  /** Adds a transaction of the file that was opened last. */
  add({ zxid: at, offset, sizeBytes }: FoundTxn): void {
    this.#zxids.push(at);
    this.#fileIndexes.push(this.#files.length - 1);
    this.#offsets.push(offset);
    this.#sizes.push(sizeBytes);
  }

  /** Returns null if `index` is out of range. */
  at(index: number): TxnLocation | null {
    if (!this.#has(index)) return null;
    return {
      zxid: zxid(this.#zxids.at(index)),
      file: this.fileAt(index),
      offset: this.#offsets.at(index),
      payload: this.payloadAt(index),
    };
  }

  zxidAt(index: number): Zxid | null {
    return this.#has(index) ? zxid(this.#zxids.at(index)) : null;
  }

  fileAt(index: number): string {
    return this.#files[this.#fileIndexes.at(index)]?.name ?? '';
  }

  /** A view of the file's bytes. */
  payloadAt(index: number): Uint8Array {
    if (!this.#has(index)) return NO_BYTES;
    const from = this.#offsets.at(index) + LOG_RECORD_HEAD_BYTES;
    const { bytes } = this.#files[this.#fileIndexes.at(index)] ?? { bytes: NO_BYTES };
    return bytes.subarray(from, from + this.#sizes.at(index));
  }

  /** The opcode, without decoding the rest. Null if the record is too short. */
  typeAt(index: number): number | null {
    const { buffer, byteOffset, length } = this.payloadAt(index);
    if (length < TYPE_OFFSET + Int32Array.BYTES_PER_ELEMENT) return null;
    return new DataView(buffer, byteOffset).getInt32(TYPE_OFFSET);
  }

  /** Returns the number of transactions up to and including the zxid `wanted`. */
  countUpTo(wanted: Zxid): number {
    let count = 0;
    for (let index = 0; index < this.length; index++) if (this.#zxids.at(index) <= wanted) count++;
    return count;
  }

  /** Like {@link countUpTo}, but by binary search. Requires ascending zxids. */
  momentOf(wanted: Zxid): number {
    return partitionPoint(this.length, (index) => this.#zxids.at(index) <= wanted);
  }

  /** Truncates the index to `length` transactions. */
  truncate(length: number): void {
    for (const column of [this.#zxids, this.#fileIndexes, this.#offsets, this.#sizes]) {
      column.truncate(length);
    }
  }

  /** A new index of the range `[from, to)` that shares the files. */
  slice(from: number, to: number): TxnIndex {
    const part = new TxnIndex();
    part.#files.push(...this.#files);
    for (let index = Math.max(0, from); index < Math.min(to, this.length); index++) {
      part.#zxids.push(this.#zxids.at(index));
      part.#fileIndexes.push(this.#fileIndexes.at(index));
      part.#offsets.push(this.#offsets.at(index));
      part.#sizes.push(this.#sizes.at(index));
    }
    return part;
  }

  #has(index: number): boolean {
    return index >= 0 && index < this.length;
  }
}
