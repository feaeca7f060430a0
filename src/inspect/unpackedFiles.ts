/**
 * Unpacks dropped files: zips, nested zips and gzipped snapshots. Enforces a limit on the total
 * unpacked size.
 */

import { errorMessage } from '../core/base/errors.ts';
import { GzipReader, joinChunks } from '../core/storage/gzipReader.ts';
import type { NamedBytes } from './data/dataFiles.ts';
import { isLog, lengthWithoutZeros, withoutPadding } from './data/directoryFiles.ts';
import { openZip, readZipped, ZIP_LIMITS, type ZipLimits } from './unzip.ts';

const ZIP = /\.zip$/i;
const GZIP = /^(.*\bsnapshot\.[0-9a-f]+)\.gz$/i;
/** A gzip file ends with the size of its content, little-endian. */
const GZIP_SIZE_BYTES = 4;
const SHORTEST_GZIP_BYTES = 18;
/** Maximum nesting depth of zips. Some archives contain themselves. */
const MAX_DEPTH = 3;

interface MeasuredFile {
  readonly path: string;
  readonly sizeBytes: number;
  readonly chunks?: () => AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
}

interface Unpacking {
  readonly limits?: ZipLimits;
  /** Trims each file before the next one is unpacked. By default the whole file is kept. */
  readonly keep?: (file: NamedBytes) => NamedBytes;
  /** Receives the declared size of each file, which is then not unpacked. */
  readonly measure?: (file: MeasuredFile) => void;
  /** Called after each dropped file. */
  readonly progress?: (doneBytes: number, totalBytes: number) => void;
}

/**
 * Unpacks all archives. If a file cannot be unpacked or is too large, throws a user-facing error
 * that names it.
 */
export async function unpackFiles(
  files: readonly NamedBytes[],
  { limits = ZIP_LIMITS, keep = (file) => file, measure, progress }: Unpacking = {},
): Promise<NamedBytes[]> {
  const unpacker = new Unpacker(limits, keep, measure);
  const totalBytes = files.reduce((sum, { bytes }) => sum + bytes.length, 0);
  let doneBytes = 0;
  for (const file of files) {
    await unpacker.take(file, 1);
    doneBytes += file.bytes.length;
    progress?.(doneBytes, totalBytes);
  }
  return unpacker.found;
}

/**
 * Like {@link unpackFiles}, but strips the logs' preallocated space, which makes up most of a real
 * data directory. Also throws if more than `maxBytes` remain.
 */
export async function unpackDirectory(
  files: readonly NamedBytes[],
  maxBytes: number,
  progress?: Unpacking['progress'],
): Promise<readonly NamedBytes[]> {
  const check = (sizeBytes: number): void => {
    if (sizeBytes > maxBytes)
      throw new Error(`There is more in it than a tab can hold (${maxBytes} bytes).`);
  };
  const logs: MeasuredFile[] = [];
  let knownBytes = 0;
  await unpackFiles(files, {
    measure: (file) => {
      if (isLog(file.path)) logs.push(file);
      else check((knownBytes += file.sizeBytes));
    },
  });
  // Only unpacking shows how much of a log is padding. Nothing is held until the rest is sure to fit.
  let unknownBytes = logs.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  for (const log of logs) {
    if (knownBytes + unknownBytes <= maxBytes) break;
    unknownBytes -= log.sizeBytes;
    check((knownBytes += await measureWithoutPadding(log)));
  }
  const keep = ({ path, bytes, sizeBytes = bytes.length }: NamedBytes): NamedBytes => ({
    path,
    bytes: isLog(path) ? withoutPadding(bytes) : bytes,
    sizeBytes,
  });
  return unpackFiles(files, progress === undefined ? { keep } : { keep, progress });
}

async function measureWithoutPadding({ sizeBytes, chunks }: MeasuredFile): Promise<number> {
  if (chunks === undefined) return sizeBytes;
  let [doneBytes, usedBytes] = [0, 0];
  for await (const chunk of chunks()) {
    const length = lengthWithoutZeros(chunk);
    if (length > 0) usedBytes = doneBytes + length;
    doneBytes += chunk.length;
  }
  return usedBytes;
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
  async take(file: NamedBytes, depth: number): Promise<void> {
    const snapshot = GZIP.exec(file.path)?.[1];
    if (snapshot !== undefined) {
      const bytes = await this.#guarded(file, () => this.#gunzip(file));
      this.found.push(this.#keep({ path: snapshot, bytes }));
    } else if (ZIP.test(file.path)) {
      await this.#guarded(file, () => this.#unzip(file, depth));
    } else {
      this.#measure?.({
        path: file.path,
        sizeBytes: file.bytes.length,
        chunks: () => [file.bytes],
      });
      this.found.push(this.#keep(file));
    }
  }

  get #leftBytes(): number {
    return this.#limits.totalBytes - this.#unpackedBytes;
  }

  async #unzip({ bytes }: NamedBytes, depth: number): Promise<void> {
    if (depth > MAX_DEPTH) throw new Error('It lies in too many other zips.');
    for (const file of await openZip(bytes, {
      ...this.#limits,
      totalBytes: this.#leftBytes,
    })) {
      const { path, sizeBytes } = file;
      this.#unpackedBytes += sizeBytes;
      if (this.#measure !== undefined && !ZIP.test(path) && !GZIP.test(path)) this.#measure(file);
      else await this.take({ path, bytes: await readZipped(file) }, depth + 1);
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
    this.#measure({ path, sizeBytes });
    return new Uint8Array(0);
  }

  async #guarded<Result>(
    { path }: NamedBytes,
    unpack: () => Result | Promise<Result>,
  ): Promise<Result> {
    try {
      return await unpack();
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
