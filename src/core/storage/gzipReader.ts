/**
 * Decompresses gzip in steps, for snapshots, logs and the files that users open. Browsers' `DecompressionStream` is
 * asynchronous and fails after the first member, but `cat a.gz b.gz` and `gzip >> file` make files with several.
 */

import { Gunzip } from 'fflate';
import { errorMessage } from '../base/errors.ts';
import { CRC32_START, crc32Array, crc32Finish } from '../tree/crc32.ts';

/** Deflate expands data by a factor of at most about 1000, so one step produces at most 17 MB. */
const INFLATE_STEP_BYTES = 16 * 1024;
/** A member ends with the CRC-32 and the size of its content. */
const TRAILER_BYTES = 8;

/** The data is not gzip, or is damaged or cut off. Everything before that point has been yielded. */
export class GzipError extends Error {
  override readonly name = 'GzipError';
}

export class GzipReader {
  readonly #output: Uint8Array[] = [];
  #crc = CRC32_START;
  #tail: readonly number[] = [];
  readonly #inflater = new Gunzip((bytes) => {
    this.#crc = crc32Array(this.#crc, bytes);
    this.#output.push(bytes);
  });

  constructor() {
    this.#inflater.onmember = () => {
      this.#crc = CRC32_START;
    };
  }

  /** Yields the content of the next part of the file. @throws GzipError */
  *read(chunk: Uint8Array): Generator<Uint8Array> {
    this.#tail = [...this.#tail, ...chunk.subarray(-TRAILER_BYTES)].slice(-TRAILER_BYTES);
    for (let at = 0; at < chunk.length; at += INFLATE_STEP_BYTES) {
      yield* this.#inflate(chunk.subarray(at, at + INFLATE_STEP_BYTES), false);
    }
  }

  /** Yields the rest of the content. @throws GzipError */
  end(): Generator<Uint8Array> {
    return this.#inflate(new Uint8Array(0), true);
  }

  /** fflate does not verify trailers. Checking the last one detects a truncated file. @throws GzipError */
  verify(): void {
    const trailer = new DataView(Uint8Array.from(this.#tail).buffer);
    if (
      trailer.byteLength < TRAILER_BYTES ||
      trailer.getUint32(0, true) !== crc32Finish(this.#crc)
    ) {
      throw new GzipError('the checksum does not match');
    }
  }

  *#inflate(step: Uint8Array, isLast: boolean): Generator<Uint8Array> {
    try {
      this.#inflater.push(step, isLast);
    } catch (cause) {
      yield* this.#output;
      throw new GzipError(errorMessage(cause), { cause });
    }
    yield* this.#output.splice(0);
  }
}

/** Collects unpacked chunks whose total size was declared in advance. */
export function joinChunks(
  chunks: Iterable<Uint8Array>,
  sizeBytes: number,
): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(sizeBytes);
  let at = 0;
  for (const chunk of chunks) {
    if (at + chunk.length > sizeBytes) throw new Error('It is larger than it declares.');
    bytes.set(chunk, at);
    at += chunk.length;
  }
  return bytes.subarray(0, at);
}
