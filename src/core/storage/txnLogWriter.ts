/**
 * Appends transactions to the current log file. The first append after a restart, roll or
 * truncation starts a new file; old files are never extended. Records are batched into one disk
 * write per flush.
 */

import type { Disk, DiskError } from '../ports/disk.ts';
import type { Zxid } from '../wire/ids.ts';
import { logName } from './dataDirectory.ts';
import { JuteWriter } from '../wire/jute.ts';
import { logHeader, writeLogRecord } from './txnLogFormat.ts';

/** A batch is written once it reaches this size, even without a flush. */
const MAX_BATCH_BYTES = 1024 * 1024;

export class TxnLogWriter {
  readonly #disk: Disk;
  readonly #failed: (error: DiskError) => void;
  /** The name of the current file. */
  #file: string | null = null;
  /** Records for {@link #file} that have not been passed to the disk yet. */
  readonly #batch = new JuteWriter();
  /** Whether anything was appended since the last flush was requested. */
  #unflushed = false;

  /** `failed` receives errors from the flushes that the writer issues itself. */
  constructor(disk: Disk, failed: (error: DiskError) => void) {
    this.#disk = disk;
    this.#failed = failed;
  }

  /** Writes the payload unchanged; returns the number of bytes added to the log. */
  append(payload: Uint8Array, zxid: Zxid): number {
    const file = this.#file ?? this.#startFile(zxid);
    const before = this.#batch.length;
    writeLogRecord(this.#batch, payload);
    const sizeBytes = this.#batch.length - before;
    this.#unflushed = true;
    if (this.#batch.length >= MAX_BATCH_BYTES) this.#writeBatch(file);
    return sizeBytes;
  }

  /** Call before every flush of the disk. */
  prepareFlush(): void {
    if (this.#file !== null) this.#writeBatch(this.#file);
    this.#unflushed = false;
  }

  roll(): void {
    if (this.#file !== null) this.#writeBatch(this.#file);
    this.#file = null;
  }

  #writeBatch(file: string): void {
    if (this.#batch.length === 0) return;
    this.#disk.append(file, this.#batch.take());
  }

  /**
   * Starts a new file, after flushing the previous one. Otherwise a crash could keep the new file
   * but lose the end of the old one, leaving a gap.
   */
  #startFile(zxid: Zxid): string {
    if (this.#unflushed) {
      this.#disk.flush((result) => {
        if (!result.ok) this.#failed(result.error);
      });
    }
    const header = logHeader();
    const file = logName(zxid);
    this.#disk.append(file, header);
    this.#file = file;
    return file;
  }
}
