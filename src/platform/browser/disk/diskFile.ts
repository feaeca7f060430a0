/**
 * The in-memory index of one file in a data directory: its stored records, and the appended bytes that are not stored
 * yet.
 */

import { countLeading } from '../../../core/base/binarySearch.ts';

/**
 * Maximum record size. It is large enough that a file needs few records, and small enough to write one in well under 5
 * ms and to read part of a file.
 */
const RECORD_BYTES = 256 * 1024;

/** A byte range of a file, stored as one record. `bytes` becomes null once the record is known to be stored. */
export interface Segment {
  readonly offset: number;
  readonly length: number;
  bytes: Uint8Array | null;
}

export interface Truncation {
  readonly removed: readonly Segment[];
  /** The stored segment that contains the new end. */
  readonly cut: Segment | null;
  /**
   * The part of `cut` that remains. If `cut` is null, this is the zero-length segment that represents an empty file.
   */
  readonly left: Segment;
}

export class DiskFile {
  /** In order of offset, without gaps. */
  #segments: Segment[] = [];
  #waiting: Uint8Array[] = [];
  #waitingBytes = 0;
  #storedBytes = 0;

  get sizeBytes(): number {
    return this.#storedBytes + this.#waitingBytes;
  }

  get isEmpty(): boolean {
    return this.sizeBytes === 0;
  }

  append(bytes: Uint8Array): void {
    this.#waiting.push(bytes);
    this.#waitingBytes += bytes.length;
  }

  /** Adds a record found in the database. Records must be added in key order. */
  found(segment: Segment): void {
    if (segment.offset !== this.#storedBytes) {
      throw new Error(
        `a record begins at ${segment.offset} where ${this.#storedBytes} was expected: the data is damaged`,
      );
    }
    this.#add(segment);
  }

  addRecord(bytes: Uint8Array): Segment {
    return this.#add({ offset: this.#storedBytes, length: bytes.length, bytes });
  }

  /** Turns the pending bytes into records, usually one. */
  seal(): Segment[] {
    const records = [...joinRecords(this.#waiting)].map((bytes) => this.addRecord(bytes));
    this.#waiting = [];
    this.#waitingBytes = 0;
    return records;
  }

  /** The segments that overlap `[offset, end)`, including pending bytes. */
  covering(offset: number, end: number): readonly Segment[] {
    if (end <= offset) return [];
    const found: Segment[] = [];
    for (let index = this.#firstEndingAfter(offset); index < this.#segments.length; index++) {
      const segment = this.#segments[index];
      if (segment === undefined || segment.offset >= end) break;
      found.push(segment);
    }
    let at = this.#storedBytes;
    for (const bytes of this.#waiting) {
      if (at < end && at + bytes.length > offset) {
        found.push({ offset: at, length: bytes.length, bytes });
      }
      at += bytes.length;
    }
    return found;
  }

  /** Call {@link seal} first, so that pending bytes are truncated too. Truncating beyond the end changes nothing. */
  truncate(sizeBytes: number): Truncation {
    const removed: Segment[] = [];
    let cut: Segment | null = null;
    const kept: Segment[] = [];
    for (const segment of this.#segments) {
      if (segment.offset + segment.length <= sizeBytes) kept.push(segment);
      else if (segment.offset < sizeBytes) cut = segment;
      else removed.push(segment);
    }
    const offset = cut?.offset ?? 0;
    const length = cut === null ? 0 : sizeBytes - cut.offset;
    const left = { offset, length, bytes: null };
    this.#segments = kept;
    this.#storedBytes = Math.min(this.#storedBytes, sizeBytes);
    if (cut !== null) this.#segments.push(left);
    return { removed, cut, left };
  }

  #add(segment: Segment): Segment {
    if (segment.length > 0) this.#segments.push(segment);
    this.#storedBytes += segment.length;
    return segment;
  }

  #firstEndingAfter(offset: number): number {
    return countLeading(this.#segments, (segment) => segment.offset + segment.length <= offset);
  }
}

/** Joins the chunks into as few records as possible. Records are built lazily. */
export function* joinRecords(chunks: readonly Uint8Array[]): Generator<Uint8Array> {
  let left = chunks.reduce((sum, chunk) => sum + chunk.length, 0);
  let record = new Uint8Array(Math.min(left, RECORD_BYTES));
  let filled = 0;
  for (const chunk of chunks) {
    for (let taken = 0; taken < chunk.length;) {
      const piece = chunk.subarray(taken, taken + record.length - filled);
      record.set(piece, filled);
      filled += piece.length;
      taken += piece.length;
      left -= piece.length;
      if (filled < record.length) continue;
      yield record;
      record = new Uint8Array(Math.min(left, RECORD_BYTES));
      filled = 0;
    }
  }
}

/**
 * Returns the segments that {@link joinRecords} will produce from these chunks. Their `bytes` are null, because the
 * caller is about to store them.
 */
export function plannedSegments(chunks: readonly Uint8Array[]): Segment[] {
  const sizeBytes = chunks.reduce((sum, chunk) => sum + chunk.length, 0);
  const segments: Segment[] = [];
  for (let offset = 0; offset < sizeBytes; offset += RECORD_BYTES) {
    segments.push({ offset, length: Math.min(RECORD_BYTES, sizeBytes - offset), bytes: null });
  }
  return segments;
}
