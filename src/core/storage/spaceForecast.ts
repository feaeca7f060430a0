/** Estimates the disk space that the next snapshot and the next log need, from the bytes that were really written. Pure. */

import type { NeededSpace } from '../ports/disk.ts';

const MIN_LOG_BYTES = 2 * 1024 * 1024;
/** A znode's stat, ACL id and two lengths in a snapshot. */
const NODE_OVERHEAD_BYTES = 76;

interface TreeSize {
  readonly approximateDataSize: number;
  readonly nodeCount: number;
}

const plainBytesOf = (tree: TreeSize): number =>
  tree.approximateDataSize + tree.nodeCount * NODE_OVERHEAD_BYTES;

export class SpaceForecast {
  #previousLogBytes = 0;
  #logBytes = 0;
  #reservedBytes = MIN_LOG_BYTES;
  #uncheckedBytes = 0;
  /** What the last snapshot took, relative to the plain size of its tree. Compression makes it less than 1. */
  #compression = 1;

  /** A log can outgrow the one before it, so the space is checked again when half of its reserve is used. */
  get isCheckDue(): boolean {
    return this.#uncheckedBytes >= this.#reservedBytes / 2;
  }

  logged(sizeBytes: number): void {
    this.#logBytes += sizeBytes;
    this.#uncheckedBytes += sizeBytes;
  }

  rolled(): void {
    if (this.#logBytes > 0) this.#previousLogBytes = this.#logBytes;
    this.#logBytes = 0;
  }

  compressed(snapshotBytes: number, tree: TreeSize): void {
    this.#compression = Math.min(1, snapshotBytes / plainBytesOf(tree));
  }

  /** Call for each check. The tree may have grown since its last snapshot. */
  estimate(lastSnapshotBytes: number, tree: TreeSize): NeededSpace {
    this.#uncheckedBytes = 0;
    this.#reservedBytes = Math.max(MIN_LOG_BYTES, this.#previousLogBytes, this.#logBytes);
    const snapshotBytes = Math.max(lastSnapshotBytes, plainBytesOf(tree) * this.#compression);
    return { snapshotBytes, logBytes: this.#reservedBytes };
  }
}
