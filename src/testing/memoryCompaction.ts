/** Keeps the files of a server in memory from growing with the bytes written: takes a snapshot and purges once its log outweighs its tree. */

import type { Disk } from '../core/ports/disk.ts';
import type { World } from '../core/ports/world.ts';
import type { MonitoredPeer } from '../core/quorum/runningPeer.ts';

/** Below this, a test meets only the snapshots that its own settings ask for. */
const MIN_WRITTEN_BYTES = 8 * 1024 * 1024;
/** A snapshot copies the tree, so a log that is mostly live data is left alone. */
const WRITTEN_PER_TREE_BYTE = 2;

/** One for each server. It outlasts restarts, as the files do. */
export class MemoryCompaction {
  readonly #retainCount: number;
  /** Since the last purge. */
  #writtenBytes = 0;

  constructor(retainCount: number) {
    this.#retainCount = retainCount;
  }

  /** Starts one run of the server, on a disk that counts its writes. */
  startPeer(world: World, start: (world: World) => MonitoredPeer): MonitoredPeer {
    let isBusy = false;
    const compactIfDue = (): void => {
      const dueBytes = MIN_WRITTEN_BYTES + WRITTEN_PER_TREE_BYTE * peer.db.tree.approximateDataSize;
      isBusy =
        this.#writtenBytes > dueBytes && peer.status().serving && !peer.db.snapshotInProgress;
      if (isBusy) this.#compact(peer, () => (isBusy = false));
    };
    const count = (sizeBytes: number): void => {
      this.#writtenBytes += sizeBytes;
      if (isBusy || this.#writtenBytes <= MIN_WRITTEN_BYTES) return;
      isBusy = true;
      // The server is in the middle of a write.
      world.clock.soon(compactIfDue);
    };
    const peer = start({ ...world, disk: countWrites(world.disk, count) });
    return peer;
  }

  /** A failure of the disk stops the server, which reports it. */
  #compact(peer: MonitoredPeer, done: () => void): void {
    peer.db.rollLog();
    peer.takeSnapshot(({ kind }) => {
      if (kind !== 'taken') return done();
      this.#writtenBytes = 0;
      peer.db.purge(this.#retainCount, done);
    });
  }
}

const countWrites = (disk: Disk, count: (sizeBytes: number) => void): Disk => ({
  ...disk,
  append: (name, bytes) => {
    disk.append(name, bytes);
    count(bytes.length);
  },
  replace: (name, chunks, done) => {
    disk.replace(name, chunks, done);
    count(chunks.reduce((sum, { length }) => sum + length, 0));
  },
});
