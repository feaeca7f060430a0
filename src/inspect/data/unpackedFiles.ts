/**
 * Unpacks dropped files: zips, nested zips and gzipped snapshots. Enforces a limit on the total
 * unpacked size. Pure.
 */

import { errorMessage } from '../../core/base/errors.ts';
import { GzipReader, joinChunks } from '../../core/storage/gzipReader.ts';
import type { NamedBytes } from './dataFiles.ts';
import { isLog, withoutPadding } from './directoryFiles.ts';
import { openZip, ZIP_LIMITS, type ZipLimits } from './zipArchive.ts';

/**
 * Maximum total size of a directory's files in memory. It leaves room in a tab for the indexes
 * built from them.
 */
export const MAX_HELD_BYTES = 2 * 1024 * 1024 * 1024;

/** How much is held of a directory that may yet prove too large. */
const MAX_TENTATIVE_BYTES = 64 * 1024 * 1024;

const ZIP = /\.zip$/i;
const GZIP = /^(.*\bsnapshot\.[0-9a-f]+)\.gz$/i;
/** A gzip file ends with the size of its content, little-endian. */
const GZIP_SIZE_BYTES = 4;
const SHORTEST_GZIP_BYTES = 18;
/** Maximum nesting depth of zips. Some archives contain themselves. */
const MAX_DEPTH = 3;

interface Unpacking {
  readonly limits?: ZipLimits;
  /** Trims each file before the next one is unpacked. By default the whole file is kept. */
  readonly keep?: (file: NamedBytes) => NamedBytes;
  /** Receives the declared size of each file, which is then not unpacked. */
  readonly measure?: (path: string, sizeBytes: number) => void;
  /** Called after each dropped file. */
  readonly progress?: (doneBytes: number, totalBytes: number) => void;
}

/**
 * Unpacks all archives. If a file cannot be unpacked or is too large, throws a user-facing error
 * that names it.
 */
export function unpackFiles(
  files: readonly NamedBytes[],
  { limits = ZIP_LIMITS, keep = (file) => file, measure, progress }: Unpacking = {},
): NamedBytes[] {
  const unpacker = new Unpacker(limits, keep, measure);
  const totalBytes = files.reduce((sum, { bytes }) => sum + bytes.length, 0);
  let doneBytes = 0;
  for (const file of files) {
    unpacker.take(file, 1);
    doneBytes += file.bytes.length;
    progress?.(doneBytes, totalBytes);
  }
  return unpacker.found;
}

/**
 * Like {@link unpackFiles}, but strips the logs' preallocated space, which makes up most of a real
 * data directory. Also throws if more than `maxBytes` remain.
 */
export function unpackDirectory(
  files: readonly NamedBytes[],
  maxBytes: number,
  progress?: Unpacking['progress'],
): readonly NamedBytes[] {
  const check = (sizeBytes: number): void => {
    if (sizeBytes > maxBytes)
      throw new Error(`There is more in it than a tab can hold (${maxBytes} bytes).`);
  };
  const declaredBytes = { logs: 0, others: 0 };
  unpackFiles(files, {
    measure: (path, sizeBytes) => {
      declaredBytes[isLog(path) ? 'logs' : 'others'] += sizeBytes;
      check(declaredBytes.others);
    },
  });
  /** Beyond `heldBytes`, files are only counted, and unpacked again once they are known to fit. */
  const unpack = (heldBytes: number): readonly NamedBytes[] => {
    let keptBytes = 0;
    const keep = ({ path, bytes, sizeBytes = bytes.length }: NamedBytes): NamedBytes => {
      const kept = isLog(path) ? withoutPadding(bytes) : bytes;
      keptBytes += kept.length;
      check(keptBytes);
      return { path, bytes: keptBytes > heldBytes ? new Uint8Array(0) : kept, sizeBytes };
    };
    const found = unpackFiles(files, progress === undefined ? { keep } : { keep, progress });
    return keptBytes > heldBytes ? unpack(maxBytes) : found;
  };
  // Only unpacking shows how much of a log is padding.
  return unpack(
    declaredBytes.logs + declaredBytes.others > maxBytes ? MAX_TENTATIVE_BYTES : maxBytes,
  );
}

class Unpacker {
  readonly found: NamedBytes[] = [];
  readonly #limits: ZipLimits;
  readonly #keep: (file: NamedBytes) => NamedBytes;
  readonly #measure: Unpacking['measure'];
  #unpackedBytes = 0;

  constructor(
    limits: ZipLimits,
    keep: (file: NamedBytes) => NamedBytes,
    measure: Unpacking['measure'],
  ) {
    this.#measure = measure;
    this.#limits = limits;
    this.#keep = keep;
  }

  /** Adds a file, unpacking it if necessary. `depth` is its nesting level, starting at 1. */
  take(file: NamedBytes, depth: number): void {
    const snapshot = GZIP.exec(file.path)?.[1];
    if (snapshot !== undefined) {
      const bytes = this.#guarded(file, () => this.#gunzip(file));
      this.found.push(this.#keep({ path: snapshot, bytes }));
    } else if (ZIP.test(file.path)) {
      this.#guarded(file, () => this.#unzip(file, depth));
    } else {
      this.#measure?.(file.path, file.bytes.length);
      this.found.push(this.#keep(file));
    }
  }

  get #leftBytes(): number {
    return this.#limits.totalBytes - this.#unpackedBytes;
  }

  #unzip({ bytes }: NamedBytes, depth: number): void {
    if (depth > MAX_DEPTH) throw new Error('It lies in too many other zips.');
    for (const { path, sizeBytes, chunks } of openZip(bytes, {
      ...this.#limits,
      totalBytes: this.#leftBytes,
    })) {
      this.#unpackedBytes += sizeBytes;
      if (this.#measure !== undefined && !ZIP.test(path) && !GZIP.test(path))
        this.#measure(path, sizeBytes);
      else this.take({ path, bytes: joinChunks(chunks(), sizeBytes) }, depth + 1);
    }
  }

  #gunzip({ path, bytes }: NamedBytes): Uint8Array {
    if (bytes.length < SHORTEST_GZIP_BYTES) throw new Error('It is cut short.');
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    const sizeBytes = view.getUint32(bytes.length - GZIP_SIZE_BYTES, true);
    if (sizeBytes > Math.min(this.#limits.entryBytes, this.#leftBytes)) {
      throw new Error(`It would unpack to ${sizeBytes} bytes, more than is taken.`);
    }
    this.#unpackedBytes += sizeBytes;
    if (this.#measure === undefined) return joinChunks(snapshotChunks(bytes), sizeBytes);
    this.#measure(path, sizeBytes);
    return new Uint8Array(0);
  }

  #guarded<Result>({ path }: NamedBytes, unpack: () => Result): Result {
    try {
      return unpack();
    } catch (error) {
      if (error instanceof UnpackError) throw error;
      const why = errorMessage(error);
      throw new UnpackError(`${path} cannot be unpacked. ${why}`, { cause: error });
    }
  }
}

/** The gzip trailer is not verified, so that the inspector can show where a snapshot is damaged. */
function* snapshotChunks(packed: Uint8Array): Generator<Uint8Array> {
  const reader = new GzipReader();
  yield* reader.read(packed);
  yield* reader.end();
}

/** An error whose message names the innermost file that failed. */
class UnpackError extends Error {
  override readonly name = 'UnpackError';
}
