/** Reads the files of a data directory, and lists them. */

import { closeSync, fstatSync, openSync, read } from 'node:fs';
import { lstat, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { FileEntry } from '../../core/ports/disk.ts';
import { errorCodeOf } from './errorCode.ts';
import { isLink } from './symbolicLinks.ts';

/**
 * Reads no further than `writtenBytes`, where the padding begins. Only the read uses the thread pool, because a handoff
 * costs more than opening or closing the file.
 */
export async function readRange(
  path: string,
  offset: number,
  length: number,
  writtenBytes: number | undefined,
): Promise<Uint8Array> {
  const descriptor = openSync(path, 'r');
  try {
    const sizeBytes = writtenBytes ?? fstatSync(descriptor).size;
    const bytes = new Uint8Array(Math.max(0, Math.min(length, sizeBytes - offset)));
    let filled = 0;
    while (filled < bytes.length) {
      const bytesRead = await readInThread(descriptor, bytes.subarray(filled), offset + filled);
      if (bytesRead === 0) break;
      filled += bytesRead;
    }
    return bytes.subarray(0, filled);
  } finally {
    closeSync(descriptor);
  }
}

function readInThread(descriptor: number, into: Uint8Array, position: number): Promise<number> {
  return new Promise((resolve, reject) => {
    read(descriptor, into, 0, into.length, position, (error, bytesRead) => {
      if (error === null) resolve(bytesRead);
      else reject(error);
    });
  });
}

/** `writtenBytes` overrides the size of a file that is padded. */
export async function listFolder(
  folder: string,
  excluded: ReadonlySet<string>,
  writtenBytes: (name: string) => number | undefined,
): Promise<FileEntry[]> {
  const entries = await readdir(folder, { withFileTypes: true });
  const files = entries
    .filter((entry) => (entry.isFile() || entry.isSymbolicLink()) && !excluded.has(entry.name))
    .map(async ({ name }) => {
      const sizeBytes = writtenBytes(name) ?? (await sizeOf(join(folder, name)));
      return sizeBytes === null ? [] : { name, sizeBytes };
    });
  return (await Promise.all(files)).flat();
}

/**
 * Null if it is no file, or a clean-up job has just removed it. A link that dangles keeps a size, so that a
 * load fails on it instead of going on without it.
 */
async function sizeOf(path: string): Promise<number | null> {
  try {
    const stats = await stat(path);
    return stats.isFile() ? stats.size : null;
  } catch (error) {
    if (isLink(path)) return (await lstat(path)).size;
    if (errorCodeOf(error) === 'ENOENT') return null;
    throw error;
  }
}
