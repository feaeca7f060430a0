/** Promise forms of the calls of a disk. */

import type { Disk, DiskResult, DiskCallback } from '../../../../src/core/ports/disk.ts';

export const answer = <T>(ask: (done: DiskCallback<T>) => void): Promise<DiskResult<T>> =>
  new Promise(ask);

export async function append(disk: Disk, name: string, bytes: Uint8Array): Promise<boolean> {
  disk.append(name, bytes);
  return (await answer<void>((done) => disk.flush(done))).ok;
}

export async function readAll(disk: Disk, name: string): Promise<Uint8Array> {
  const result = await answer<Uint8Array>((done) => disk.read(name, 0, 1_000_000, done));
  return result.ok ? result.value : new Uint8Array(0);
}
