/** Finds out whether a folder's file system has room for more data. */

import { execFile } from 'node:child_process';
import { open, rm, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { isDiskFull } from './errorCode.ts';

/** With less space than this to spare, a disk counts as full. */
const MIN_FREE_BYTES = 1024 * 1024;
const PROBE_FILE = 'freeSpace.tmp';
const USUAL_BLOCK_BYTES = 4096;
const DF_TIMEOUT_MS = 1_000;

/** `folder` is an absolute path. */
export async function hasRoom(folder: string, sizeBytes: number): Promise<boolean> {
  const neededBytes = sizeBytes + MIN_FREE_BYTES;
  const { bavail, bsize } = await statfs(folder);
  if (bavail * bsize < neededBytes) return false;
  // `bavail` counts fragments, whose size Node does not report. On Docker Desktop's shared folders, `bsize` is far larger.
  const isDoubtful = bavail * USUAL_BLOCK_BYTES < neededBytes;
  if (isDoubtful && ((await askDf(folder)) ?? Infinity) < neededBytes) return false;
  return acceptsWrites(folder);
}

/** Resolves with the free bytes, or with null where `df` is missing, as on Windows. */
function askDf(folder: string): Promise<number | null> {
  return new Promise((resolve) => {
    execFile('df', ['-Pk', folder], { timeout: DF_TIMEOUT_MS }, (error, output) => {
      const kibibytes = error === null ? /\s(\d+)\s+\d+%\s/.exec(output)?.[1] : undefined;
      resolve(kibibytes === undefined ? null : Number(kibibytes) * 1024);
    });
  });
}

/** Writes a file, because the free space of a file system does not show a quota. */
async function acceptsWrites(folder: string): Promise<boolean> {
  const path = join(folder, PROBE_FILE);
  try {
    const file = await open(path, 'w');
    try {
      await file.writeFile(new Uint8Array(MIN_FREE_BYTES));
      await file.sync();
    } finally {
      await file.close();
    }
    return true;
  } catch (error) {
    if (isDiskFull(error)) return false;
    throw error;
  } finally {
    await rm(path, { force: true });
  }
}
