/**
 * Serializes a frozen database in slices, yielding between them, then writes the file atomically.
 */

import type { Clock, Timer } from '../ports/clock.ts';
import type { Disk, DiskResult } from '../ports/disk.ts';
import { Adler32 } from './adler32.ts';
import { snapshotName } from './dataDirectory.ts';
import type { FrozenDatabase } from './frozenDatabase.ts';
import { snapshotHeader, snapshotTail } from './snapshotFormat.ts';
import { SnapshotOutput, tooLargeError } from './snapshotStream.ts';
import type { StorageDone } from './storageError.ts';

export interface WrittenSnapshot {
  readonly file: string;
  readonly sizeBytes: number;
}

export class SnapshotWriter {
  readonly file: string;
  readonly #disk: Disk;
  readonly #clock: Clock;
  readonly #frozen: FrozenDatabase;
  readonly #done: StorageDone<WrittenSnapshot | null>;
  readonly #output: SnapshotOutput;
  readonly #sum = new Adler32();
  /** Timer of the next slice; null once the file is being written. */
  #timer: Timer | null;

  /** `done` receives null if the snapshot is abandoned. */
  constructor(
    disk: Disk,
    clock: Clock,
    frozen: FrozenDatabase,
    isCompressed: boolean,
    done: StorageDone<WrittenSnapshot | null>,
  ) {
    this.file = snapshotName(frozen.zxid, isCompressed);
    this.#output = new SnapshotOutput(isCompressed);
    this.#disk = disk;
    this.#clock = clock;
    this.#frozen = frozen;
    this.#done = done;
    this.#add(snapshotHeader());
    this.#timer = clock.soon(() => this.#slice());
  }

  /**
   * Cancels the snapshot because its state is about to be discarded. Returns false if the file is
   * already being written; the disk finishes that first, so a later truncation will see the file.
   */
  abandon(): boolean {
    if (this.#timer === null) return false;
    this.#timer.cancel();
    this.#timer = null;
    this.#frozen.end();
    this.#clock.soon(() => this.#done({ ok: true, value: null }));
    return true;
  }

  #slice(): void {
    const bytes = this.#frozen.next();
    if (bytes === null) return this.#write();
    this.#add(bytes);
    this.#timer = this.#clock.soon(() => this.#slice());
  }

  #add(bytes: Uint8Array): void {
    this.#sum.update(bytes);
    this.#output.add(bytes);
  }

  /** Flushes the log first, so that a snapshot is never ahead of the log. */
  #write(): void {
    this.#timer = null;
    this.#output.add(snapshotTail(this.#sum, this.#frozen.digest), true);
    if (this.#output.isTooLarge) return this.#done(tooLargeError(this.file));
    const written = { file: this.file, sizeBytes: this.#output.sizeBytes };
    let flushed: DiskResult<void> | null = null;
    this.#disk.flush((result) => {
      flushed = result;
    });
    this.#disk.replace(this.file, this.#output.chunks, (replaced) => {
      const result = flushed?.ok === false ? flushed : replaced;
      this.#done(result.ok ? { ok: true, value: written } : result);
    });
  }
}
