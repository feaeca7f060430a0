/** Durable changes to a whole file of a data directory: replacing it atomically, and truncating it. */

import { type FileHandle, open, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { copyStart } from './keptDirectories.ts';
import { renameFile } from './renameFile.ts';
import { isLink } from './symbolicLinks.ts';
import { syncFolder } from './syncFolder.ts';

/** Not named after its log, since ZooKeeper would take `log.1.tmp` for one. */
const TRUNCATED_COPY = 'truncated.tmp';
/** A large file is synced whenever this much of it is unsynced. */
const SYNC_STEP_BYTES = 8 * 1024 * 1024;

/** Uses the same suffix as ZooKeeper's atomic writes, because ZooKeeper looks for `currentEpoch.tmp` at startup. */
export const temporaryName = (name: string): string => `${name}.tmp`;

/** If it fails, the old file is unchanged. The caller must sync the folder. */
export async function replaceFile(path: string, chunks: readonly Uint8Array[]): Promise<void> {
  const temporary = temporaryName(path);
  try {
    const file = await open(temporary, 'w');
    try {
      await writeInSteps(file, chunks);
      await file.sync();
    } finally {
      await file.close();
    }
    await renameFile(temporary, path);
  } catch (error) {
    // Frees the space, which others may need on a full disk.
    await rm(temporary, { force: true });
    throw error;
  }
}

export async function truncateFile(path: string, sizeBytes: number): Promise<void> {
  if (isLink(path)) return truncateLinked(path, sizeBytes);
  const file = await open(path, 'r+');
  try {
    if ((await file.stat()).size > sizeBytes) await file.truncate(sizeBytes);
    await file.sync();
  } finally {
    await file.close();
  }
}

/** The target may be a backup or part of an old history, so a shortened copy takes the link's place. */
async function truncateLinked(path: string, sizeBytes: number): Promise<void> {
  if ((await stat(path)).size <= sizeBytes) return;
  const copy = join(dirname(path), TRUNCATED_COPY);
  await rm(copy, { force: true });
  try {
    await copyStart(path, copy, sizeBytes);
    await renameFile(copy, path);
  } finally {
    await rm(copy, { force: true });
  }
  await syncFolder(dirname(path));
}

/** Syncs a large file in steps, since a flush of the log waits for everything in the kernel's queue. */
async function writeInSteps(file: FileHandle, chunks: readonly Uint8Array[]): Promise<void> {
  let step: Uint8Array[] = [];
  let stepBytes = 0;
  for (const chunk of chunks) {
    if (stepBytes + chunk.length > SYNC_STEP_BYTES) {
      await writeAll(file, step);
      await file.datasync();
      step = [];
      stepBytes = 0;
    }
    step.push(chunk);
    stepBytes += chunk.length;
  }
  await writeAll(file, step);
}

/** Hands all chunks to the thread pool at once, because a busy server is slow to start the next write. */
async function writeAll(file: FileHandle, chunks: readonly Uint8Array[]): Promise<void> {
  let { bytesWritten } = await file.writev(chunks);
  // After a partial write, writing the rest either succeeds or reports the error.
  for (const chunk of chunks) {
    while (bytesWritten < chunk.length)
      bytesWritten += (await file.write(chunk, bytesWritten)).bytesWritten;
    bytesWritten -= chunk.length;
  }
}
