/**
 * Jute, ZooKeeper's record encoding: big-endian fields in sequence, without tags or padding. The
 * writer grows its buffer as needed. The reader checks every length against the available bytes, so
 * no input can cause an oversized allocation.
 */

import { highWord, joinWords, lowWord } from '../base/int64.ts';
import { allocateBytes, MAX_POOLED_BYTES } from '../base/slab.ts';
import { decodeUtf8, encodeInto, maxEncodedBytes } from './utf8.ts';

/** Longest frame a client may send: ZooKeeper's default for `jute.maxbuffer`. */
export const JUTE_MAX_BUFFER_BYTES = 0xfffff;
/** Smallest `jute.maxbuffer.extrasize` that ZooKeeper accepts. */
const MIN_EXTRA_BYTES = 1024;
const MAX_INT32 = 0x7fffffff;
/** Size of the smallest element in any of ZooKeeper's vectors: an empty string or buffer. */
const MIN_ELEMENT_BYTES = 4;

const INITIAL_CAPACITY_BYTES = 256;
/** `reset` frees a buffer larger than this. It is big enough for one snapshot slice. */
const MAX_RETAINED_BYTES = 128 * 1024;
/**
 * `take` hands out views of the writer's buffer. Each replacement buffer doubles in size up to this
 * limit, or matches the last record taken if that was larger.
 */
const TAKEN_SLAB_BYTES = 64 * 1024;
const MAX_TAKEN_SLAB_BYTES = 1024 * 1024;
const HIGH_WORD = 0x1_0000_0000;

/**
 * The bytes are not a valid record. `truncated`: more bytes may complete it, so a stream can wait
 * for them. `malformed`: more bytes cannot help.
 */
export class JuteError extends Error {
  override readonly name = 'JuteError';
  readonly kind: 'truncated' | 'malformed';
  /** For a truncated record, a lower bound on the number of missing bytes. */
  readonly missingBytes: number;

  constructor(kind: 'truncated' | 'malformed', message: string, missingBytes = 0) {
    super(message);
    this.kind = kind;
    this.missingBytes = missingBytes;
  }
}

/**
 * The longest string or buffer that ZooKeeper reads from a quorum packet or a file, and so the
 * longest transaction: `jute.maxbuffer` plus room for what servers add (`jute.maxbuffer.extrasize`,
 * by default the same again).
 */
export function maxFieldBytes(juteMaxBufferBytes: number): number {
  const extraBytes = Math.max(juteMaxBufferBytes, MIN_EXTRA_BYTES);
  return Math.min(juteMaxBufferBytes + extraBytes, MAX_INT32);
}

export class JuteWriter {
  #bytes: Uint8Array;
  #view: DataView;
  /** Start of the current record. Earlier bytes were handed out by `take`. */
  #start = 0;
  #end = 0;
  #minCapacityBytes = 0;

  constructor(capacityBytes = INITIAL_CAPACITY_BYTES) {
    this.#bytes = new Uint8Array(capacityBytes);
    this.#view = new DataView(this.#bytes.buffer);
  }

  /** Bytes written so far. */
  get length(): number {
    return this.#end - this.#start;
  }

  /** A signed 32-bit number. */
  int(value: number): void {
    const at = this.#advance(4);
    this.#view.setInt32(at, value);
  }

  /** A signed 64-bit number. */
  long(value: bigint): void {
    const at = this.#advance(8);
    this.#view.setInt32(at, highWord(value));
    this.#view.setInt32(at + 4, lowWord(value));
  }

  /** A 64-bit field of milliseconds, which must be a safe integer. */
  time(milliseconds: number): void {
    const at = this.#advance(8);
    this.#view.setInt32(at, Math.floor(milliseconds / HIGH_WORD));
    this.#view.setInt32(at + 4, milliseconds | 0);
  }

  bool(value: boolean): void {
    this.byte(value ? 1 : 0);
  }

  byte(value: number): void {
    const at = this.#advance(1);
    this.#bytes[at] = value;
  }

  string(value: string | null): void {
    if (value === null) return this.int(-1);
    this.#reserve(4 + maxEncodedBytes(value.length));
    const at = this.#end;
    this.#end = encodeInto(value, this.#bytes, at + 4);
    this.#view.setInt32(at, this.#end - at - 4);
  }

  buffer(value: Uint8Array | null): void {
    if (value === null) return this.int(-1);
    this.int(value.length);
    this.raw(value);
  }

  /** Writes the bytes without a length prefix. */
  raw(value: Uint8Array): void {
    const at = this.#advance(value.length);
    this.#bytes.set(value, at);
  }

  /** Overwrites an int written earlier, such as a length that is known only at the end. */
  patchInt(offset: number, value: number): void {
    this.#view.setInt32(this.#start + offset, value);
  }

  /** A copy of the written bytes. */
  toBytes(): Uint8Array {
    const bytes = allocateBytes(this.length);
    bytes.set(this.#written());
    return bytes;
  }

  /**
   * Returns the written bytes without copying them, and starts a new record. The caller owns them.
   */
  take(): Uint8Array {
    const bytes = this.#written();
    this.#minCapacityBytes = Math.max(
      Math.min(this.#bytes.length * 2, TAKEN_SLAB_BYTES),
      Math.min(bytes.length, MAX_TAKEN_SLAB_BYTES),
    );
    this.#start = this.#end;
    return bytes;
  }

  /** Discards the current record. */
  reset(): void {
    this.#end = this.#start;
    if (this.#bytes.length > MAX_RETAINED_BYTES) this.#resize(INITIAL_CAPACITY_BYTES);
  }

  #written(): Uint8Array {
    return this.#bytes.subarray(this.#start, this.#end);
  }

  #advance(count: number): number {
    this.#reserve(count);
    const at = this.#end;
    this.#end = at + count;
    return at;
  }

  #reserve(count: number): void {
    if (this.#end + count <= this.#bytes.length) return;
    const { length } = this;
    this.#resize(Math.max(length + count, length * 2, this.#minCapacityBytes));
  }

  #resize(capacityBytes: number): void {
    const { length } = this;
    const grown = new Uint8Array(Math.max(capacityBytes, INITIAL_CAPACITY_BYTES));
    grown.set(this.#written());
    this.#bytes = grown;
    this.#view = new DataView(grown.buffer);
    this.#start = 0;
    this.#end = length;
  }
}

/**
 * Reads `bytes` from `offset` to `end`. Every method throws {@link JuteError} instead of reading
 * beyond the end.
 */
export class JuteReader {
  readonly #bytes: Uint8Array;
  readonly #end: number;
  #offset: number;

  constructor(bytes: Uint8Array, offset = 0, end = bytes.length) {
    this.#bytes = bytes;
    this.#offset = offset;
    this.#end = end;
  }

  /** Offset of the next field in `bytes`. */
  get offset(): number {
    return this.#offset;
  }

  get remaining(): number {
    return this.#end - this.#offset;
  }

  int(): number {
    return this.#intAt(this.#advance(4));
  }

  long(): bigint {
    const at = this.#advance(8);
    return joinWords(this.#intAt(at), this.#intAt(at + 4));
  }

  /** A 64-bit field of milliseconds. */
  time(): number {
    const at = this.#advance(8);
    const value = this.#intAt(at) * HIGH_WORD + (this.#intAt(at + 4) >>> 0);
    if (!Number.isSafeInteger(value))
      throw malformedRecordError(`time ${value} at byte ${at} is out of range`);
    return value;
  }

  bool(): boolean {
    return this.#bytes[this.#advance(1)] !== 0;
  }

  string(): string | null {
    const length = this.#fieldLength();
    if (length === -1) return null;
    const at = this.#advance(length);
    return decodeUtf8(this.#bytes, at, at + length);
  }

  /** A string that the protocol does not allow to be null. */
  requiredString(): string {
    const at = this.#offset;
    const value = this.string();
    if (value === null)
      throw malformedRecordError(`null string at byte ${at} where one is required`);
    return value;
  }

  /** A view of the bytes read, not a copy. */
  buffer(): Uint8Array | null {
    const length = this.#fieldLength();
    if (length === -1) return null;
    return this.raw(length);
  }

  /** A view of the next `length` bytes. */
  raw(length: number): Uint8Array {
    const at = this.#advance(length);
    return this.#bytes.subarray(at, at + length);
  }

  /**
   * Reads a vector's element count, or -1 for a null vector. Each element takes at least
   * `elementBytes`. Any other negative count is an empty vector, as in ZooKeeper's read loop.
   */
  vectorLength(elementBytes = MIN_ELEMENT_BYTES): number {
    const count = this.int();
    if (count < -1) return 0;
    if (count > 0 && count * elementBytes > this.remaining)
      throw this.#tooShort(count * elementBytes);
    return count;
  }

  /** Reads the next int without advancing. */
  peekInt(): number {
    if (this.remaining < 4) throw this.#tooShort(4);
    return this.#intAt(this.#offset);
  }

  /** `#advance` has checked that the four bytes exist; `?? 0` only satisfies the compiler. */
  #intAt(at: number): number {
    const bytes = this.#bytes;
    return (
      ((bytes[at] ?? 0) << 24) |
      ((bytes[at + 1] ?? 0) << 16) |
      ((bytes[at + 2] ?? 0) << 8) |
      (bytes[at + 3] ?? 0)
    );
  }

  #fieldLength(): number {
    const at = this.#offset;
    const length = this.int();
    if (length < -1) throw malformedRecordError(`length ${length} at byte ${at} is negative`);
    return length;
  }

  #advance(count: number): number {
    const at = this.#offset;
    if (at + count > this.#end) throw this.#tooShort(count);
    this.#offset = at + count;
    return at;
  }

  #tooShort(wanted: number): JuteError {
    return new JuteError(
      'truncated',
      `${wanted} bytes needed at byte ${this.#offset}, ${this.remaining} left`,
      wanted - this.remaining,
    );
  }
}

/** Writes a vector with `writeElement`; null becomes -1. */
export function writeVector<T>(
  writer: JuteWriter,
  values: readonly T[] | null,
  writeElement: (writer: JuteWriter, value: T) => void,
): void {
  if (values === null) return writer.int(-1);
  writer.int(values.length);
  for (const value of values) writeElement(writer, value);
}

/** Reads a vector with `readElement`. Each element takes at least `elementBytes`. */
export function readVector<T>(
  reader: JuteReader,
  readElement: (reader: JuteReader) => T,
  elementBytes = MIN_ELEMENT_BYTES,
): T[] | null {
  const count = reader.vectorLength(elementBytes);
  if (count === -1) return null;
  // Most vectors have one element, and `push` would allocate room for 17.
  const values = new Array<T>(count);
  for (let i = 0; i < count; i++) values[i] = readElement(reader);
  return values;
}

/** Reads a vector of strings, none of them null. A null vector becomes an empty one. */
export function readStrings(reader: JuteReader): string[] {
  return readVector(reader, readRequiredString) ?? [];
}

export function writeStrings(writer: JuteWriter, values: readonly string[]): void {
  writeVector(writer, values, writeString);
}

const readRequiredString = (reader: JuteReader): string => reader.requiredString();
const writeString = (writer: JuteWriter, value: string): void => writer.string(value);

export const malformedRecordError = (message: string): JuteError =>
  new JuteError('malformed', message);

const scratch = new JuteWriter();

/** Runs `write` on a shared writer and returns the output, which the caller owns. Not reentrant. */
export function toBytes(write: (writer: JuteWriter) => void): Uint8Array {
  scratch.reset();
  write(scratch);
  // Small records share the writer's buffer. A large one would keep its unused capacity in memory.
  return scratch.length <= MAX_POOLED_BYTES ? scratch.take() : scratch.toBytes();
}
