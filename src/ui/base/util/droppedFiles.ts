/**
 * Reads the files of a drop or a file dialog, including those in folders, with their paths. Nothing is uploaded.
 * The zeros at the end of logs are left out, since a server reserves 64 MiB for each. The total size is limited.
 */

import { errorMessage } from '../../../core/base/errors.ts';
import type { NamedBytes } from '../../../inspect/data/dataFiles.ts';
import {
  isLog,
  lengthWithoutZeros,
  MAX_HELD_BYTES,
  SMALLEST_LOG_BYTES,
} from '../../../inspect/data/directoryFiles.ts';
import { isSystemFile } from '../../../inspect/data/systemFiles.ts';
import { sizeText } from './sizeText.ts';

/** Bytes read at a time. Browsers refuse much more than 2 GiB, with an error that blames permissions. */
const CHUNK_BYTES = 64 * 1024 * 1024;
/** A zip of data that does not compress is a little larger than its content, which unpacking limits exactly. */
const ZIP_OVERHEAD = 1.002;

/** A file that is not read yet. */
export interface FoundFile {
  readonly path: string;
  readonly file: File;
}

/** @throws Error that names the file that is unreadable or exceeds the size limit */
export const filesOfDrop = async (
  transfer: DataTransfer,
  maxBytes: number,
): Promise<NamedBytes[]> => readAll(await foundInDrop(transfer), maxBytes);

/** As {@link filesOfDrop}. */
export const filesOfList = (
  list: Iterable<File>,
  maxBytes = MAX_HELD_BYTES,
): Promise<NamedBytes[]> => readAll(foundInList(list), maxBytes);

export async function foundInDrop(transfer: DataTransfer): Promise<readonly FoundFile[]> {
  const entries = [...transfer.items].map((item) => item.webkitGetAsEntry());
  const known = entries.filter((entry) => entry !== null);
  if (known.length === 0) return foundInList(transfer.files);
  return (await Promise.all(known.map(walk))).flat();
}

export const foundInList = (list: Iterable<File>): readonly FoundFile[] =>
  [...list]
    .map((file) => ({ path: file.webkitRelativePath || file.name, file }))
    .filter(({ path }) => !isSystemFile(path));

async function walk(entry: FileSystemEntry): Promise<FoundFile[]> {
  if (isSystemFile(entry.fullPath)) return [];
  if (isFile(entry)) {
    const file = await new Promise<File>((resolve, reject) => entry.file(resolve, reject));
    return [{ path: entry.fullPath.replace(/^\//, ''), file }];
  }
  if (!isDirectory(entry)) return [];
  const reader = entry.createReader();
  const found: FoundFile[] = [];
  // The browser returns a folder's entries in batchs. An empty one is the end.
  for (;;) {
    const batch = await new Promise<FileSystemEntry[]>((resolve, reject) =>
      reader.readEntries(resolve, reject),
    );
    if (batch.length === 0) return found;
    found.push(...(await Promise.all(batch.map(walk))).flat());
  }
}

const isFile = (entry: FileSystemEntry): entry is FileSystemFileEntry => entry.isFile;
const isDirectory = (entry: FileSystemEntry): entry is FileSystemDirectoryEntry =>
  entry.isDirectory;

/**
 * Checks the limit before it reads any file into memory.
 * @throws as {@link filesOfDrop}
 */
export async function readAll(
  found: readonly FoundFile[],
  maxBytes = MAX_HELD_BYTES,
): Promise<NamedBytes[]> {
  const measured: (FoundFile & { readonly usedBytes: number })[] = [];
  let heldBytes = 0;
  for (const { path, file } of found) {
    const usedBytes = await withPathInError(path, isLog(path) ? usedLength(file) : file.size);
    heldBytes += usedBytes;
    if (heldBytes > maxBytes * ZIP_OVERHEAD) throw sizeLimitError(path, usedBytes, maxBytes);
    measured.push({ path, file, usedBytes });
  }
  const files: NamedBytes[] = [];
  for (const { path, file, usedBytes } of measured) {
    files.push({
      path,
      bytes: await withPathInError(path, read(file, usedBytes)),
      sizeBytes: file.size,
    });
  }
  return files;
}

function sizeLimitError(path: string, usedBytes: number, maxBytes: number): Error {
  return new Error(
    `${path} (${sizeText(usedBytes)}) takes the total over the limit of ${sizeText(maxBytes)}. Choose fewer files: one snapshot and the logs after it are enough.`,
  );
}

/** The file's length without the zeros at its end. Reads from the end, so the used part is read only once more. */
async function usedLength(file: Blob): Promise<number> {
  for (let end = file.size; end > 0; end -= CHUNK_BYTES) {
    const start = Math.max(0, end - CHUNK_BYTES);
    const usedBytes = lengthWithoutZeros(await readChunk(file, start, end));
    if (usedBytes > 0) return Math.max(start + usedBytes, Math.min(file.size, SMALLEST_LOG_BYTES));
  }
  return Math.min(file.size, SMALLEST_LOG_BYTES);
}

async function read(file: Blob, length: number): Promise<Uint8Array> {
  const bytes = new Uint8Array(length);
  for (let at = 0; at < length; at += CHUNK_BYTES) {
    bytes.set(await readChunk(file, at, Math.min(length, at + CHUNK_BYTES)), at);
  }
  return bytes;
}

const readChunk = async (file: Blob, from: number, to: number): Promise<Uint8Array> =>
  new Uint8Array(await file.slice(from, to).arrayBuffer());

/** Adds the path to a read error, since browsers do not name the file. */
async function withPathInError<Value>(
  path: string,
  reading: Value | Promise<Value>,
): Promise<Value> {
  try {
    return await reading;
  } catch (error) {
    const why = errorMessage(error);
    throw new Error(`${path} cannot be read. The browser says: ${why}`, { cause: error });
  }
}
