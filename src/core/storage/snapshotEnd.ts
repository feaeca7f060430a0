/**
 * Checks whether a snapshot file ends with a seal. A server that is killed while writing a snapshot
 * can leave a partial file behind.
 */

import type { Disk, DiskCallback } from '../ports/disk.ts';
import { type DataFile, isGzipped } from './dataDirectory.ts';
import { readFinalSealChecksum, SEAL_BYTES } from './snapshotFormat.ts';
import { readSnapshotStream } from './snapshotStream.ts';
import { isDiskErrorKind } from './storageError.ts';

export function endsWithSeal(disk: Disk, file: DataFile, done: DiskCallback<boolean>): void {
  if (isGzipped(file)) return unpacksToSeal(disk, file, done);
  const from = Math.max(0, file.sizeBytes - SEAL_BYTES);
  disk.read(file.name, from, SEAL_BYTES, (read) =>
    done(read.ok ? { ok: true, value: readFinalSealChecksum(read.value) !== null } : read),
  );
}

/** Gzip can only be read from the start. */
function unpacksToSeal(disk: Disk, file: DataFile, done: DiskCallback<boolean>): void {
  let end: Uint8Array = new Uint8Array(0);
  const consumer = {
    push: (bytes: Uint8Array): void => {
      end = lastSealBytes([end, bytes]);
    },
    finish: () => readFinalSealChecksum(end) !== null,
  };
  readSnapshotStream(disk, file, consumer, (result) => {
    if (result.ok) return done(result);
    const { kind } = result.error;
    done(
      isDiskErrorKind(kind)
        ? { ok: false, error: { ...result.error, kind } }
        : { ok: true, value: false },
    );
  });
}

/** The last {@link SEAL_BYTES} of the concatenated chunks. */
export function lastSealBytes(chunks: readonly Uint8Array[]): Uint8Array {
  let end: number[] = [];
  for (const chunk of chunks) end = [...end, ...chunk.subarray(-SEAL_BYTES)].slice(-SEAL_BYTES);
  return Uint8Array.from(end);
}
