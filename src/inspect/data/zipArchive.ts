/**
 * Reads untrusted zip archives entry by entry, bounds-checking every length and verifying every
 * checksum. Also writes the zip of a data directory.
 */

import { Inflate, Zip, ZipDeflate } from 'fflate';
import { INFLATE_STEP_BYTES, joinChunks } from '../../core/storage/gzipReader.ts';
import { decodeUtf8 } from '../../core/wire/utf8.ts';
import { CRC32_START, crc32Bytes, crc32Finish } from '../../core/tree/crc32.ts';
import type { NamedBytes } from './dataFiles.ts';
import { isSystemFile } from './systemFiles.ts';

export interface ZipLimits {
  readonly entryCount: number;
  /** Size of one entry, unpacked. */
  readonly entryBytes: number;
  /** Size of all entries, unpacked. */
  readonly totalBytes: number;
}

/**
 * Enough for a data directory with hundreds of files. A real server's logs are 64 MiB each, but
 * mostly zeros, which are discarded.
 */
export const ZIP_LIMITS: ZipLimits = {
  entryCount: 10_000,
  entryBytes: 512 * 1024 * 1024,
  totalBytes: 32 * 1024 * 1024 * 1024,
};

/** An invalid or unsupported archive. The message is shown to the user. */
class ZipError extends Error {
  override readonly name = 'ZipError';
}

const END_SIGNATURE = 0x06054b50;
const END_BYTES = 22;
const MAX_COMMENT_BYTES = 0xffff;
const CENTRAL_SIGNATURE = 0x02014b50;
const CENTRAL_BYTES = 46;
const LOCAL_SIGNATURE = 0x04034b50;
const LOCAL_BYTES = 30;
const ENCRYPTED = 1;
const STORED = 0;
const DEFLATED = 8;
const FIRST_STEP_BYTES = 512;
/** Sentinels for a value that is stored in a zip64 record instead. */
const ZIP64_SENTINEL_16 = 0xffff;
const ZIP64_SENTINEL_32 = 0xffffffff;

interface Entry {
  readonly path: string;
  readonly method: number;
  readonly crc: number;
  readonly packedBytes: number;
  readonly sizeBytes: number;
  readonly localOffset: number;
}

/**
 * Yields the archive's files, skipping folders. Each is unpacked on demand, so a caller that
 * releases it before taking the next holds only one in memory.
 *
 * @throws ZipError
 */
export function* unzip(archive: Uint8Array, limits = ZIP_LIMITS): Generator<NamedBytes> {
  for (const { path, sizeBytes, chunks } of openZip(archive, limits))
    yield { path, bytes: joinChunks(chunks(), sizeBytes) };
}

/** Inflates raw DEFLATE data. */
export type Inflater = (packed: Uint8Array) => AsyncIterable<Uint8Array>;

export interface ZippedFile {
  readonly path: string;
  /** As declared. `chunks` never yields more. */
  readonly sizeBytes: number;
  /** Unpacks the file in steps. Each call starts again. @throws ZipError */
  readonly chunks: () => Generator<Uint8Array>;
  /** The same with the platform's much faster inflater, but unchecked and possibly longer. @throws ZipError */
  readonly preview: (inflater: Inflater) => AsyncGenerator<Uint8Array>;
}

/** Checks the limits and lists the files, without unpacking anything. @throws ZipError */
export function openZip(archive: Uint8Array, limits = ZIP_LIMITS): readonly ZippedFile[] {
  const view = new DataView(archive.buffer, archive.byteOffset, archive.byteLength);
  const entries = readEntries(archive, view);
  checkEntries(entries, archive.length, limits);
  return entries
    .filter(({ path }) => !path.endsWith('/'))
    .map((entry) => ({
      path: entry.path,
      sizeBytes: entry.sizeBytes,
      chunks: () => unpack(archive, view, entry),
      preview: (inflater) => inflateWith(inflater, packedBytesOf(archive, view, entry), entry),
    }));
}

/**
 * The paths in the archive, without unpacking anything.
 *
 * @throws ZipError
 */
export function listZip(archive: Uint8Array): readonly string[] {
  const view = new DataView(archive.buffer, archive.byteOffset, archive.byteLength);
  return readEntries(archive, view).map(({ path }) => path);
}

function readEntries(archive: Uint8Array, view: DataView): readonly Entry[] {
  const end = findEnd(view);
  if (end === null) {
    throw new ZipError(
      'It is not a zip archive, or it is truncated: the central directory is missing.',
    );
  }
  const count = view.getUint16(end + 10, true);
  let offset = view.getUint32(end + 16, true);
  if (count === ZIP64_SENTINEL_16 || offset === ZIP64_SENTINEL_32) {
    throw new ZipError(
      'It is a zip64 archive, which is not supported. That format is needed only above 4 GiB or 65,535 files.',
    );
  }
  const entries: Entry[] = [];
  for (let index = 0; index < count; index++) {
    if (offset + CENTRAL_BYTES > end || view.getUint32(offset, true) !== CENTRAL_SIGNATURE) {
      throw new ZipError(`The directory of the zip is damaged at byte ${offset}.`);
    }
    const pathBytes = view.getUint16(offset + 28, true);
    const extraBytes = view.getUint16(offset + 30, true);
    const commentBytes = view.getUint16(offset + 32, true);
    const pathStart = offset + CENTRAL_BYTES;
    // Windows PowerShell's Compress-Archive separates folders with backslashes.
    const path = decodeUtf8(archive.subarray(pathStart, pathStart + pathBytes)).replaceAll(
      '\\',
      '/',
    );
    if ((view.getUint16(offset + 8, true) & ENCRYPTED) !== 0) {
      throw new ZipError(`${quoted(path)} is encrypted.`);
    }
    entries.push({
      path,
      method: view.getUint16(offset + 10, true),
      crc: view.getUint32(offset + 16, true),
      packedBytes: view.getUint32(offset + 20, true),
      sizeBytes: view.getUint32(offset + 24, true),
      localOffset: view.getUint32(offset + 42, true),
    });
    offset = pathStart + pathBytes + extraBytes + commentBytes;
  }
  return entries.filter(({ path }) => !isSystemFile(path));
}

/** Finds the end-of-central-directory record. Searches backward, since a comment may follow it. */
function findEnd(view: DataView): number | null {
  const last = view.byteLength - END_BYTES;
  for (let at = last; at >= Math.max(0, last - MAX_COMMENT_BYTES); at--) {
    if (view.getUint32(at, true) === END_SIGNATURE) return at;
  }
  return null;
}

function checkEntries(entries: readonly Entry[], archiveBytes: number, limits: ZipLimits): void {
  if (entries.length > limits.entryCount) {
    throw new ZipError(`It has ${entries.length} files, more than any data directory.`);
  }
  const paths = new Set<string>();
  let totalBytes = 0;
  let packedBytes = 0;
  for (const { path, sizeBytes, packedBytes: packed } of entries) {
    const wrong = pathProblem(path);
    if (wrong !== null) throw new ZipError(`${quoted(path)} ${wrong}.`);
    if (paths.has(path)) throw new ZipError(`${quoted(path)} appears twice.`);
    paths.add(path);
    if (sizeBytes > limits.entryBytes) {
      throw new ZipError(
        `${quoted(path)} would unpack to ${sizeBytes} bytes, which exceeds the limit.`,
      );
    }
    totalBytes += sizeBytes;
    packedBytes += packed;
  }
  if (totalBytes > limits.totalBytes) {
    throw new ZipError(`It would unpack to ${totalBytes} bytes, which exceeds the limit.`);
  }
  // Overlapping entries are a zip bomb technique.
  if (packedBytes > archiveBytes) throw new ZipError('Its files overlap, as in a zip bomb.');
}

/** Nothing is extracted to disk, but a path that escapes the archive suggests a malicious file. */
function pathProblem(path: string): string | null {
  if (path === '' || path.includes('\0')) return 'is not a valid file name';
  if (path.startsWith('/') || /^[a-z]:/i.test(path) || path.split('/').includes('..')) {
    return 'points outside of the archive';
  }
  return null;
}

function packedBytesOf(archive: Uint8Array, view: DataView, entry: Entry): Uint8Array {
  const { path, localOffset, packedBytes } = entry;
  const damaged = new ZipError(
    `${quoted(path)} is damaged in the zip, at byte ${localOffset} of it.`,
  );
  if (localOffset + LOCAL_BYTES > archive.length) throw damaged;
  if (view.getUint32(localOffset, true) !== LOCAL_SIGNATURE) throw damaged;
  const start =
    localOffset +
    LOCAL_BYTES +
    view.getUint16(localOffset + 26, true) +
    view.getUint16(localOffset + 28, true);
  const packed = archive.subarray(start, start + packedBytes);
  if (packed.length !== packedBytes) throw damaged;
  return packed;
}

async function* inflateWith(
  inflater: Inflater,
  packed: Uint8Array,
  entry: Entry,
): AsyncGenerator<Uint8Array> {
  if (entry.method !== DEFLATED) return yield* inflate(packed, entry);
  try {
    yield* inflater(packed);
  } catch (error) {
    throw cannotUnpack(entry.path, error);
  }
}

const cannotUnpack = (path: string, cause: unknown): ZipError =>
  new ZipError(`${quoted(path)} is damaged in the zip: it cannot be unpacked.`, { cause });

function* unpack(archive: Uint8Array, view: DataView, entry: Entry): Generator<Uint8Array> {
  const { path, sizeBytes, crc } = entry;
  const packed = packedBytesOf(archive, view, entry);
  let state = CRC32_START;
  let doneBytes = 0;
  for (const chunk of inflate(packed, entry)) {
    doneBytes += chunk.length;
    if (doneBytes > sizeBytes) break;
    state = crc32Bytes(state, chunk, 0, chunk.length);
    yield chunk;
  }
  if (doneBytes !== sizeBytes || crc32Finish(state) !== crc) {
    throw new ZipError(
      `${quoted(path)} is damaged in the zip: its checksum (CRC-32) does not match.`,
    );
  }
}

function* inflate(packed: Uint8Array, { path, method }: Entry): Generator<Uint8Array> {
  if (method !== STORED && method !== DEFLATED) {
    throw new ZipError(`${quoted(path)} uses an unsupported compression method (${method}).`);
  }
  const output: Uint8Array[] = [];
  const inflater = new Inflate((bytes) => output.push(bytes));
  try {
    for (let at = 0; at < packed.length;) {
      // The first step is short, because many callers only want the first bytes.
      const step = packed.subarray(at, at === 0 ? FIRST_STEP_BYTES : at + INFLATE_STEP_BYTES);
      at += step.length;
      if (method === STORED) output.push(step);
      else inflater.push(step, at === packed.length);
      yield* output.splice(0);
    }
  } catch (error) {
    throw cannotUnpack(path, error);
  }
}

const SHOWN_CHARACTERS = 80;

function quoted(path: string): string {
  const printable = path.replace(/[^\x20-\x7e]/g, '?');
  return printable.length > SHOWN_CHARACTERS
    ? `“${printable.slice(0, SHOWN_CHARACTERS)}…”`
    : `“${printable}”`;
}

/** Bytes compressed between two progress reports. */
const PACK_STEP_BYTES = 1024 * 1024;

/** Compresses the files and returns the archive as a sequence of chunks. */
export function zip(
  files: readonly NamedBytes[],
  progress: (doneBytes: number) => void = () => {},
): readonly Uint8Array<ArrayBuffer>[] {
  const pieces: Uint8Array<ArrayBuffer>[] = [];
  const archive = new Zip((error, piece) => {
    if (error !== null) throw error;
    pieces.push(piece.slice());
  });
  let doneBytes = 0;
  for (const { path, bytes } of files) {
    const entry = new ZipDeflate(path, { level: 6 });
    archive.add(entry);
    for (let at = 0; at === 0 || at < bytes.length; at += PACK_STEP_BYTES) {
      const piece = bytes.slice(at, at + PACK_STEP_BYTES);
      entry.push(piece, at + PACK_STEP_BYTES >= bytes.length);
      doneBytes += piece.length;
      progress(doneBytes);
    }
  }
  archive.end();
  return pieces;
}
