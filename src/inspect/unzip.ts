/** Reads untrusted zip archives with zip.js, within limits that are checked before anything is unpacked. */

import {
  BlobReader,
  configure,
  type Entry,
  ERR_EOCDR_NOT_FOUND,
  ERR_BAD_FORMAT,
  ERR_INVALID_CRC32,
  ERR_UNSUPPORTED_COMPRESSION,
  type FileEntry,
  Uint8ArrayReader,
  ZipReader,
} from '@zip.js/zip.js/lib/zip-core-custom.js';
import { errorMessage } from '../core/base/errors.ts';
import { excerpt } from '../core/base/userText.ts';
import type { NamedBytes } from './data/dataFiles.ts';
import { isSystemFile } from './data/systemFiles.ts';
import { chunksOf } from './gunzip.ts';

// A browser inflates all of a chunk at once, to as much as 1,000 times its size.
configure({ useWebWorkers: false, chunkSize: 32 * 1024 });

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

export interface ZippedFile {
  readonly path: string;
  /** As declared. `chunks` never yields more. */
  readonly sizeBytes: number;
  /** Unpacks the file in steps, and then verifies its checksum. Each call starts again. @throws ZipError */
  readonly chunks: () => AsyncGenerator<Uint8Array>;
}

/** Checks the limits and lists the files, without unpacking anything. @throws ZipError */
export async function openZip(
  archive: Uint8Array,
  limits = ZIP_LIMITS,
): Promise<readonly ZippedFile[]> {
  const entries = await readEntries(new Uint8ArrayReader(archive), limits);
  checkEntries(entries, archive.length, limits);
  return entries
    .filter((entry) => !entry.directory)
    .map((entry) => ({
      path: pathOf(entry.filename),
      sizeBytes: entry.uncompressedSize,
      chunks: () => unpack(entry),
    }))
    .filter(({ path }) => !path.endsWith('/'));
}

/** @throws ZipError */
export async function readZipped({
  sizeBytes,
  chunks,
}: Omit<ZippedFile, 'path'>): Promise<Uint8Array<ArrayBuffer>> {
  const bytes = new Uint8Array(sizeBytes);
  let at = 0;
  for await (const chunk of chunks()) {
    bytes.set(chunk, at);
    at += chunk.length;
  }
  return bytes;
}

/** Unpacks all files. @throws ZipError */
export async function unzip(archive: Uint8Array, limits = ZIP_LIMITS): Promise<NamedBytes[]> {
  const files: NamedBytes[] = [];
  for (const file of await openZip(archive, limits))
    files.push({ path: file.path, bytes: await readZipped(file) });
  return files;
}

/** The paths in the archive. Reads only its directory. @throws ZipError */
export async function listZip(archive: Blob): Promise<readonly string[]> {
  const entries = await readEntries(new BlobReader(archive), ZIP_LIMITS);
  return entries.map(({ filename }) => pathOf(filename));
}

/** Windows PowerShell's Compress-Archive separates folders with backslashes. */
const pathOf = (filename: string): string => filename.replaceAll('\\', '/');

async function readEntries(
  reader: BlobReader | Uint8ArrayReader,
  { entryCount }: ZipLimits,
): Promise<readonly Entry[]> {
  const entries: Entry[] = [];
  const zip = new ZipReader(reader, {
    checkCrc32: true,
    // `checkEntries` checks the names, with better messages.
    filenameValidation: 'tolerant',
    // fflate, which writes our zips, gives a file's header other flags than its entry in the directory.
    checkLocalDirectory: false,
  });
  try {
    for await (const entry of zip.getEntriesGenerator()) {
      if (!isSystemFile(pathOf(entry.filename))) entries.push(entry);
      if (entries.length > entryCount) break;
    }
  } catch (cause) {
    throw new ZipError(
      [ERR_BAD_FORMAT, ERR_EOCDR_NOT_FOUND].includes(errorMessage(cause))
        ? 'It is not a zip archive, or it is truncated: the central directory is missing.'
        : 'The directory of the zip is damaged.',
      { cause },
    );
  }
  if (entries.length > entryCount)
    throw new ZipError(`It has more than ${entryCount} files, which exceeds the limit.`);
  return entries;
}

function checkEntries(entries: readonly Entry[], archiveBytes: number, limits: ZipLimits): void {
  const paths = new Set<string>();
  let totalBytes = 0;
  let packedBytes = 0;
  for (const { filename, uncompressedSize: sizeBytes, compressedSize, encrypted } of entries) {
    const path = pathOf(filename);
    const wrong = pathProblem(path);
    if (wrong !== null) throw new ZipError(`${quoted(path)} ${wrong}.`);
    if (encrypted) throw new ZipError(`${quoted(path)} is encrypted.`);
    if (paths.has(path)) throw new ZipError(`${quoted(path)} appears twice.`);
    paths.add(path);
    if (sizeBytes > limits.entryBytes) {
      throw new ZipError(
        `${quoted(path)} would unpack to ${sizeBytes} bytes, which exceeds the limit.`,
      );
    }
    totalBytes += sizeBytes;
    packedBytes += compressedSize;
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

async function* unpack(entry: FileEntry): AsyncGenerator<Uint8Array> {
  const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>();
  // zip.js gets its own stream, because only its promise reports every error.
  const writer = writable.getWriter();
  void entry
    .getData(new WritableStream<Uint8Array>({ write: (chunk) => writer.write(chunk) }))
    .then(() => writer.close())
    .catch((error: unknown) => writer.abort(error));
  try {
    yield* chunksOf(readable);
  } catch (cause) {
    throw new ZipError(`${quoted(pathOf(entry.filename))} ${describe(cause, entry)}.`, { cause });
  }
}

function describe(error: unknown, { compressionMethod }: FileEntry): string {
  switch (errorMessage(error)) {
    case ERR_UNSUPPORTED_COMPRESSION:
      return `uses an unsupported compression method (${compressionMethod})`;
    case ERR_INVALID_CRC32:
      return 'is damaged in the zip: its checksum (CRC-32) does not match';
    default:
      return 'is damaged in the zip: it cannot be unpacked';
  }
}

const quoted = (path: string): string => `“${excerpt(path)}”`;
