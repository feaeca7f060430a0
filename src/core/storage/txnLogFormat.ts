/**
 * Encodes and parses transaction logs (ZooKeeper's `FileTxnLog`). A log is a header followed by
 * records. A record is the payload's Adler-32, its length, the payload and the byte 'B'. A zero
 * length, as in preallocated space, marks the end of the log.
 */

import { concatBytes } from '@noble/hashes/utils.js';
import { zxid, zxidToString, type Zxid } from '../wire/ids.ts';
import type { JuteWriter } from '../wire/jute.ts';
import { Adler32, adler32 } from './adler32.ts';

const MAGIC = 0x5a4b4c47; // ZKLG
const VERSION = 2;
export const LOG_HEADER_BYTES = 16;
/** The checksum and the length, which come before a transaction. */
export const LOG_RECORD_HEAD_BYTES = 12;
const END_OF_RECORD = 0x42;
/** Smallest payload: the header of a transaction. */
const MIN_PAYLOAD_BYTES = 32;
/** Offset of the zxid in a transaction, after the session id and the cxid. */
const ZXID_OFFSET = 12;

export function logHeader(): Uint8Array {
  const bytes = new Uint8Array(LOG_HEADER_BYTES);
  const view = new DataView(bytes.buffer);
  view.setInt32(0, MAGIC);
  view.setInt32(4, VERSION);
  return bytes;
}

/** Writes the payload as a record. The checksum is a long; Adler-32 fills only its low half. */
export function writeLogRecord(writer: JuteWriter, payload: Uint8Array): void {
  writer.int(0);
  writer.int(adler32(payload));
  writer.buffer(payload);
  writer.byte(END_OF_RECORD);
}

export interface LogRecord {
  readonly zxid: Zxid;
  /** The transaction as it was proposed, as a view of the pushed bytes. */
  readonly payload: Uint8Array;
  /** File offsets of the record's start and end. */
  readonly offset: number;
  readonly endOffset: number;
}

export type LogItem =
  | { readonly kind: 'record'; readonly record: LogRecord }
  /** Push more bytes, or call `end`. */
  | { readonly kind: 'more' }
  /**
   * End of the log. If `torn` is not null, it describes a partial record after `sizeBytes` that
   * should be truncated.
   */
  | { readonly kind: 'end'; readonly sizeBytes: number; readonly torn: string | null }
  /** `isBlank`: the whole file is zeros. */
  | {
      readonly kind: 'corrupt';
      readonly offset: number;
      readonly reason: string;
      readonly isBlank?: true;
    };

type State =
  | { readonly at: 'header' }
  /** There have been only zeros so far, in place of the header. */
  | { readonly at: 'blank' }
  | { readonly at: 'records' }
  /** After the last record, where only zeros may follow. */
  | { readonly at: 'padding'; readonly sizeBytes: number; readonly torn: string | null }
  | { readonly at: 'finished'; readonly item: LogItem };

const NOT_A_LOG = 'not a transaction log: it does not begin with ZKLG';
const NO_BYTES = new Uint8Array(0);
const MORE: LogItem = { kind: 'more' };

/** Incremental parser for one log file. Verifies each record before returning it. */
export class TxnLogParser {
  #state: State = { at: 'header' };
  #bytes: Uint8Array = NO_BYTES;
  #view: DataView = new DataView(NO_BYTES.buffer);
  /** The next byte to read in #bytes, and the position of #bytes in the file. */
  #next = 0;
  #base = 0;
  #ended = false;

  /** Adds the next chunk of the file. The caller must not modify it afterwards. */
  push(bytes: Uint8Array): void {
    const left = this.#bytes.subarray(this.#next);
    this.#base += this.#next;
    this.#next = 0;
    this.#bytes = left.length === 0 ? bytes : concatBytes(left, bytes);
    this.#view = new DataView(this.#bytes.buffer, this.#bytes.byteOffset, this.#bytes.byteLength);
  }

  /** Bytes pushed but not yet parsed. */
  get bufferedBytes(): number {
    return this.#available;
  }

  /** Whether the last record has been read, so that only zeros may follow. */
  get inPadding(): boolean {
    return this.#state.at === 'padding';
  }

  /** Signals the end of the file. */
  end(): void {
    this.#ended = true;
  }

  next(): LogItem {
    for (;;) {
      const item = this.#step();
      if (item !== null) return item;
    }
  }

  /** Returns null after a state transition that produced no item. */
  #step(): LogItem | null {
    const state = this.#state;
    switch (state.at) {
      case 'header':
        return this.#readHeader();
      case 'blank':
        return this.#readBlank();
      case 'records':
        return this.#readRecord();
      case 'padding':
        return this.#readPadding(state.sizeBytes, state.torn);
      case 'finished':
        return state.item;
    }
  }

  get #offset(): number {
    return this.#base + this.#next;
  }

  get #available(): number {
    return this.#bytes.length - this.#next;
  }

  #readHeader(): LogItem | null {
    if (this.#available < LOG_HEADER_BYTES) {
      if (!this.#ended) return MORE;
      const expected = logHeader();
      const partial = this.#bytes.subarray(this.#next);
      return partial.every((byte, at) => byte === expected[at])
        ? this.#finish({ kind: 'end', sizeBytes: 0, torn: 'its header is incomplete' })
        : this.#corrupt(0, NOT_A_LOG);
    }
    if (this.#restIsZero()) {
      this.#state = { at: 'blank' };
      return null;
    }
    if (this.#view.getInt32(this.#next) !== MAGIC) {
      return this.#corrupt(0, NOT_A_LOG);
    }
    const version = this.#view.getInt32(this.#next + 4);
    if (version !== VERSION) {
      return this.#corrupt(4, `log format version ${version}; only ${VERSION} is supported`);
    }
    this.#next += LOG_HEADER_BYTES;
    this.#state = { at: 'records' };
    return null;
  }

  #readBlank(): LogItem {
    if (!this.#restIsZero()) return this.#corrupt(0, NOT_A_LOG);
    this.#next = this.#bytes.length;
    if (!this.#ended) return MORE;
    return this.#finish({ kind: 'corrupt', offset: 0, reason: NOT_A_LOG, isBlank: true });
  }

  #readRecord(): LogItem | null {
    if (this.#available < LOG_RECORD_HEAD_BYTES) {
      if (!this.#ended) return MORE;
      const torn = this.#restIsZero() ? null : 'its head is incomplete';
      return this.#finish({ kind: 'end', sizeBytes: this.#offset, torn });
    }
    const checksum = this.#view.getBigUint64(this.#next);
    const length = this.#view.getInt32(this.#next + 8);
    if (length === 0) {
      const torn = checksum === 0n ? null : 'only its checksum was written';
      return this.#startPadding(LOG_RECORD_HEAD_BYTES, torn);
    }
    if (length < 0) return this.#corrupt(this.#offset, `a record of length ${length}`);
    const endMark = this.#next + LOG_RECORD_HEAD_BYTES + length;
    if (endMark >= this.#bytes.length) {
      return this.#ended ? this.#incomplete(checksum, length) : MORE;
    }
    return this.#bytes[endMark] === END_OF_RECORD
      ? this.#complete(checksum, length)
      : this.#missingEndMark(checksum, length);
  }

  #complete(checksum: bigint, length: number): LogItem {
    const from = this.#next + LOG_RECORD_HEAD_BYTES;
    const found = BigInt(adler32(this.#bytes, from, from + length));
    if (found !== checksum) {
      return this.#corrupt(
        this.#offset,
        `a record of ${length} bytes has the checksum ${found}, not ${checksum} as written`,
      );
    }
    if (length < MIN_PAYLOAD_BYTES) {
      return this.#corrupt(
        this.#offset,
        `a record of ${length} bytes is too short for a transaction`,
      );
    }
    const offset = this.#offset;
    this.#next = from + length + 1;
    return {
      kind: 'record',
      record: {
        zxid: zxid(this.#view.getBigInt64(from + ZXID_OFFSET)),
        payload: this.#bytes.subarray(from, from + length),
        offset,
        endOffset: this.#offset,
      },
    };
  }

  /** The file ends inside the record: either a torn write or a corrupt length. */
  #incomplete(checksum: bigint, length: number): LogItem {
    const shorter = this.#findMatchingLength(checksum, this.#bytes.length);
    if (shorter !== null) return this.#damagedLength(length, shorter);
    const torn = `the file ends ${this.#available} bytes into a record of ${length + LOG_RECORD_HEAD_BYTES + 1}`;
    return this.#finish({ kind: 'end', sizeBytes: this.#offset, torn });
  }

  /**
   * The record does not end with 'B'. If only zeros follow, it is a torn write in preallocated
   * space; otherwise it is corrupt.
   */
  #missingEndMark(checksum: bigint, length: number): LogItem | null {
    const endMark = this.#next + LOG_RECORD_HEAD_BYTES + length;
    const shorter = this.#findMatchingLength(checksum, endMark);
    if (shorter !== null) return this.#damagedLength(length, shorter);
    if (this.#bytes[endMark] !== 0) {
      return this.#corrupt(this.#offset, `a record of ${length} bytes does not end with 'B'`);
    }
    return this.#startPadding(LOG_RECORD_HEAD_BYTES + length + 1, 'its end was not written');
  }

  #damagedLength(length: number, shorter: number): LogItem {
    return this.#corrupt(
      this.#offset,
      `the length ${length} of a record is damaged: its checksum matches ${shorter} bytes`,
    );
  }

  /**
   * Searches up to `end` for a length at which the checksum matches and 'B' follows. Torn records
   * get truncated, so a complete record with a corrupt length must not be mistaken for one.
   */
  #findMatchingLength(checksum: bigint, end: number): number | null {
    const wanted = Number(checksum);
    const sum = new Adler32();
    const from = this.#next + LOG_RECORD_HEAD_BYTES;
    let summedTo = from;
    for (let at = this.#bytes.indexOf(END_OF_RECORD, from); at >= 0 && at < end;) {
      sum.update(this.#bytes, summedTo, at);
      summedTo = at;
      if (at > from && sum.value === wanted) return at - from;
      at = this.#bytes.indexOf(END_OF_RECORD, at + 1);
    }
    return null;
  }

  /** Ends the records here. Everything after the next `skipBytes` must be zero. */
  #startPadding(skipBytes: number, torn: string | null): null {
    this.#state = { at: 'padding', sizeBytes: this.#offset, torn };
    this.#next += skipBytes;
    return null;
  }

  #readPadding(sizeBytes: number, torn: string | null): LogItem {
    if (!this.#restIsZero()) {
      const nonZero = this.#bytes.findIndex((byte, at) => at >= this.#next && byte !== 0);
      return this.#corrupt(
        sizeBytes,
        torn === null
          ? `the log ends here, but byte ${this.#base + nonZero} is not zero`
          : `a record is damaged (${torn}), but more follows at byte ${this.#base + nonZero}`,
      );
    }
    this.#next = this.#bytes.length;
    return this.#ended ? this.#finish({ kind: 'end', sizeBytes, torn }) : MORE;
  }

  #restIsZero(): boolean {
    return isZero(this.#bytes, this.#next);
  }

  #corrupt(offset: number, reason: string): LogItem {
    return this.#finish({ kind: 'corrupt', offset, reason });
  }

  #finish(item: LogItem): LogItem {
    this.#state = { at: 'finished', item };
    return item;
  }
}

export const describeRecord = (file: string, record: LogRecord): string =>
  `transaction ${zxidToString(record.zxid)} at byte ${record.offset} of ${file}`;

/** Compares aligned words, because a log can end in 64 MiB of zeros. */
function isZero(bytes: Uint8Array, from: number): boolean {
  let at = from;
  while (at < bytes.length && (bytes.byteOffset + at) % Int32Array.BYTES_PER_ELEMENT !== 0) {
    if (bytes[at++] !== 0) return false;
  }
  const wordCount = Math.floor((bytes.length - at) / Int32Array.BYTES_PER_ELEMENT);
  if (wordCount === 0) return bytes.subarray(at).every((byte) => byte === 0);
  const words = new Int32Array(bytes.buffer, bytes.byteOffset + at, wordCount);
  // ORing all the words together is three times as fast as testing each one.
  let bits = 0;
  for (let i = 0; i < wordCount; i++) bits |= words[i] ?? 0;
  if (bits !== 0) return false;
  at += words.byteLength;
  while (at < bytes.length) if (bytes[at++] !== 0) return false;
  return true;
}
