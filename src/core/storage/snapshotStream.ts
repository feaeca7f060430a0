/**
 * The bytes of a snapshot file, plain or compressed with gzip (ZooKeeper's `SnapStream`). Both
 * directions work in slices. The file's name says whether it is compressed.
 */

import { Gzip } from 'fflate';
import type { Disk } from '../ports/disk.ts';
import { JuteError, malformedRecordError } from '../wire/jute.ts';
import { type DataFile, isGzipped, isSnappy, SNAPPY_REFUSAL } from './dataDirectory.ts';
import { GzipError, GzipReader } from './gzipReader.ts';
import { failure, type StorageDone } from './storageError.ts';

/** A gzip snapshot that would unpack to more is neither read nor written. */
const MAX_UNPACKED_BYTES = 16 * 1024 ** 3;
/** Bytes processed before yielding to other events: well under 5 ms of work. */
const READ_BYTES = 128 * 1024;
/** A typical snapshot expands to about `READ_BYTES` from this, and none to more than 17 MB. */
const GZIP_READ_BYTES = 16 * 1024;
const MAX_DEFLATE_RATIO = 1_032;
/** A low level, because compression runs between requests. */
const GZIP_LEVEL = 3;

/** Collects the chunks of a snapshot file. */
export class SnapshotOutput {
  readonly chunks: Uint8Array[] = [];
  readonly #gzip: Gzip | null;
  #sizeBytes = 0;
  #contentBytes = 0;

  constructor(isCompressed: boolean) {
    const keep = (bytes: Uint8Array): void => this.#keep(bytes);
    // Without `mtime`, fflate reads the system clock.
    this.#gzip = isCompressed ? new Gzip({ level: GZIP_LEVEL, mtime: 0 }, keep) : null;
  }

  /** The size of the file. */
  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  /** Whether {@link readSnapshotStream} would refuse the file. */
  get isTooLarge(): boolean {
    return this.#gzip !== null && this.#contentBytes > MAX_UNPACKED_BYTES;
  }

  /** The caller must not modify the bytes afterwards. */
  add(bytes: Uint8Array, isLast = false): void {
    this.#contentBytes += bytes.length;
    if (this.#gzip === null) this.#keep(bytes);
    else this.#gzip.push(bytes, isLast);
  }

  #keep(bytes: Uint8Array): void {
    this.chunks.push(bytes);
    this.#sizeBytes += bytes.length;
  }
}

export const tooLargeError = (name: string): ReturnType<typeof failure> =>
  failure(
    'failed',
    name,
    `${name} would unpack to more than ${MAX_UNPACKED_BYTES} bytes; remove snapshot.compression.method to write it uncompressed`,
  );

/** An upper bound on the size of the file's content. */
export const maxContentBytes = (file: DataFile): number =>
  isGzipped(file) ? file.sizeBytes * MAX_DEFLATE_RATIO : file.sizeBytes;

/** Both methods may throw `JuteError` to reject the file. */
export interface SnapshotConsumer<T> {
  push(bytes: Uint8Array): void;
  finish(): T;
}

/** Passes the file's content to `consumer`. Fails with `corrupt` if either finds it invalid. */
export function readSnapshotStream<T>(
  disk: Disk,
  file: DataFile,
  consumer: SnapshotConsumer<T>,
  done: StorageDone<T>,
  maxUnpackedBytes = MAX_UNPACKED_BYTES,
): void {
  const { name } = file;
  const unpack = isGzipped(file) ? gunzipper(maxUnpackedBytes) : null;
  const blockBytes = unpack === null ? READ_BYTES : GZIP_READ_BYTES;
  /** Returns null if there is more to read. */
  const consume = (block: Uint8Array): { readonly value: T } | null => {
    if (isSnappy(file)) throw malformedRecordError(SNAPPY_REFUSAL);
    const isLast = block.length < blockBytes;
    for (const bytes of unpack?.(block, isLast) ?? [block]) consumer.push(bytes);
    return isLast ? { value: consumer.finish() } : null;
  };
  const readFrom = (offset: number): void =>
    disk.read(name, offset, blockBytes, (read) => {
      if (!read.ok) return done(read);
      let finished;
      try {
        finished = consume(read.value);
      } catch (error) {
        if (!(error instanceof JuteError)) throw error;
        const where = offset === 0 ? '' : ` (read from byte ${offset})`;
        const message = `${name} is not a valid snapshot: ${error.message}${where}`;
        return done(failure('corrupt', name, message));
      }
      if (finished === null) readFrom(offset + blockBytes);
      else done({ ok: true, value: finished.value });
    });
  readFrom(0);
}

/** The gzip trailer is not verified, because the snapshot's own seals cover the same bytes. */
function gunzipper(maxBytes: number): (block: Uint8Array, isLast: boolean) => Uint8Array[] {
  const reader = new GzipReader();
  let unpackedBytes = 0;
  return (block, isLast) => {
    let output;
    try {
      output = [...reader.read(block), ...(isLast ? reader.end() : [])];
    } catch (error) {
      if (!(error instanceof GzipError)) throw error;
      throw malformedRecordError(`its gzip data is damaged (${error.message})`);
    }
    for (const bytes of output) unpackedBytes += bytes.length;
    if (unpackedBytes > maxBytes) {
      throw malformedRecordError(`it unpacks to more than ${maxBytes} bytes`);
    }
    return output;
  };
}
