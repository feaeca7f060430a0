/** The files that a `FileDisk` has open for appending: their unwritten bytes, their padding and their flushes. */

import {
  closeSync,
  constants,
  fdatasync,
  fstatSync,
  ftruncateSync,
  openSync,
  writeSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { syncFolder } from './syncFolder.ts';

/** ZooKeeper extends a log when less preallocated space than this is left (`FilePadding`). */
const PADDING_MARGIN_BYTES = 4096;

export interface AppendOptions {
  /**
   * Logs are extended (sparsely) in steps of this size, so that a flush need not update the file size. 0 disables it.
   */
  readonly preAllocSizeBytes: number;
  /** If false, flushes do not wait for the device (`forceSync=no`), so a power cut may lose acknowledged writes. */
  readonly forceSync: boolean;
  readonly logCreated?: (name: string) => void;
}

/** A file that is open for appending. */
interface Appended {
  readonly descriptor: number;
  /** The logical size, which is the offset of the next write. */
  sizeBytes: number;
  /** The file's size on the device, including preallocated zeros. */
  allocatedBytes: number;
  readonly pending: Uint8Array[];
  /** Whether the file has been written since the last flush. */
  dirty: boolean;
  /** Whether the file's directory entry may not be durable yet. */
  isNew: boolean;
}

export class AppendedFiles {
  readonly #options: AppendOptions;
  readonly #path: (name: string) => string;
  readonly #appended = new Map<string, Appended>();
  /** The sizes of the logs that were closed, without their padding. */
  readonly #finishedBytes = new Map<string, number>();

  constructor(options: AppendOptions, path: (name: string) => string) {
    this.#options = options;
    this.#path = path;
  }

  append(name: string, bytes: Uint8Array): void {
    this.#openForAppend(name).pending.push(bytes);
  }

  async flush(): Promise<void> {
    this.writePending();
    if (this.#options.forceSync) await this.sync();
    await this.#syncNewNames();
    this.#closeFinished();
  }

  #openForAppend(name: string): Appended {
    const known = this.#appended.get(name);
    if (known !== undefined) return known;
    const descriptor = openSync(this.#path(name), constants.O_RDWR | constants.O_CREAT, 0o644);
    const allocatedBytes = fstatSync(descriptor).size;
    const sizeBytes = Math.min(allocatedBytes, this.writtenBytes(name) ?? Infinity);
    const file: Appended = {
      descriptor,
      sizeBytes,
      allocatedBytes,
      pending: [],
      dirty: true,
      isNew: sizeBytes === 0,
    };
    this.#appended.set(name, file);
    if (file.isNew) this.#options.logCreated?.(name);
    return file;
  }

  /** Writes appended bytes to the kernel. That only copies memory, so it is done synchronously. */
  writePending(): void {
    for (const [name, file] of this.#appended) {
      if (file.pending.length === 0) continue;
      const bytes = file.pending.length === 1 ? file.pending[0] : Buffer.concat(file.pending);
      if (bytes === undefined) continue;
      file.pending.length = 0;
      let written = 0;
      while (written < bytes.length) {
        written += writeSync(
          file.descriptor,
          bytes,
          written,
          bytes.length - written,
          file.sizeBytes + written,
        );
      }
      // Padding needs no space. If it came first, a full disk would leave a new log with only zeros and no header.
      this.#preallocate(name, file, bytes.length);
      file.sizeBytes += bytes.length;
      file.allocatedBytes = Math.max(file.allocatedBytes, file.sizeBytes);
      file.dirty = true;
    }
  }

  #preallocate(name: string, file: Appended, addedBytes: number): void {
    const step = this.#options.preAllocSizeBytes;
    if (step <= 0 || !name.startsWith('log.')) return;
    const needed = file.sizeBytes + addedBytes + PADDING_MARGIN_BYTES;
    if (needed < file.allocatedBytes) return;
    // Adds whole steps after the existing bytes, as ZooKeeper does.
    file.allocatedBytes = Math.max(file.allocatedBytes, file.sizeBytes);
    while (file.allocatedBytes <= needed) file.allocatedBytes += step;
    ftruncateSync(file.descriptor, file.allocatedBytes);
  }

  async sync(): Promise<void> {
    const dirty = [...this.#appended.values()].filter((file) => file.dirty);
    for (const file of dirty) file.dirty = false;
    await Promise.all(dirty.map(({ descriptor }) => syncInThread(descriptor)));
  }

  async #syncNewNames(): Promise<void> {
    for (const [name, file] of this.#appended) {
      if (!file.isNew) continue;
      file.isNew = false;
      if (this.#options.forceSync) await syncFolder(dirname(this.#path(name)));
    }
  }

  /** Closes all logs but the newest. An open file keeps its space even after a clean-up job has deleted it. */
  #closeFinished(): void {
    for (const [name, { sizeBytes }] of this.#appended) {
      if (this.#appended.size === 1) return;
      this.close(name);
      this.#finishedBytes.set(name, sizeBytes);
    }
  }

  /** The file's size without its padding, if this process has appended to it. */
  writtenBytes(name: string): number | undefined {
    return this.#appended.get(name)?.sizeBytes ?? this.#finishedBytes.get(name);
  }

  close(name: string): void {
    this.#finishedBytes.delete(name);
    const file = this.#appended.get(name);
    if (file === undefined) return;
    closeSync(file.descriptor);
    this.#appended.delete(name);
  }

  closeAll(): void {
    for (const name of [...this.#appended.keys()]) this.close(name);
  }
}

function syncInThread(descriptor: number): Promise<void> {
  return new Promise((resolve, reject) => {
    fdatasync(descriptor, (error) => (error === null ? resolve() : reject(error)));
  });
}
