/**
 * An in-memory `Disk`, for test ensembles and for checking that a server can start on a backup.
 * Flushed data goes into a map of files that outlives the disk. Given bytes are never modified.
 */

import { joinBytes } from '../base/joinBytes.ts';
import type { Clock } from '../ports/clock.ts';
import type { Disk, DiskError, DiskCallback, FileEntry } from '../ports/disk.ts';

type Chunks = Uint8Array[];

/** Files by name. Each is a list of chunks, so that appending to a log is cheap. */
export type MemoryFiles = Map<string, Chunks>;

export class MemoryDisk implements Disk {
  readonly #files: MemoryFiles;
  readonly #clock: Clock;
  /** Appended since the last flush. */
  readonly #unflushed: MemoryFiles = new Map();
  #operations: (() => void)[] = [];
  #isClosed = false;

  constructor(files: MemoryFiles, clock: Clock) {
    this.#files = files;
    this.#clock = clock;
  }

  list(done: DiskCallback<readonly FileEntry[]>): void {
    this.#enqueue(() => {
      const names = new Set([...this.#files.keys(), ...this.#unflushed.keys()]);
      const value = [...names].map((name) => ({ name, sizeBytes: this.#bytesOf(name).length }));
      done({ ok: true, value });
    });
  }

  read(name: string, offset: number, length: number, done: DiskCallback<Uint8Array>): void {
    this.#enqueue(() => {
      if (!this.#has(name)) return done({ ok: false, error: missing(name) });
      done({ ok: true, value: this.#bytesOf(name).slice(offset, offset + length) });
    });
  }

  append(name: string, bytes: Uint8Array): void {
    this.#enqueue(() => chunksOf(this.#unflushed, name).push(bytes));
  }

  flush(done: DiskCallback<void>): void {
    this.#enqueue(() => {
      this.#makeDurable();
      done(DONE);
    });
  }

  truncate(name: string, sizeBytes: number, done: DiskCallback<void>): void {
    this.#enqueue(() => {
      if (!this.#has(name)) return done({ ok: false, error: missing(name) });
      this.#put(name, [this.#bytesOf(name).slice(0, sizeBytes)]);
      done(DONE);
    });
  }

  replace(name: string, chunks: readonly Uint8Array[], done: DiskCallback<void>): void {
    this.#enqueue(() => {
      this.#put(name, [...chunks]);
      done(DONE);
    });
  }

  remove(name: string, done: DiskCallback<void>): void {
    this.#enqueue(() => {
      this.#unflushed.delete(name);
      this.#files.delete(name);
      done(DONE);
    });
  }

  /** Discards unflushed data and pending operations, as a crash would. */
  close(): void {
    this.#isClosed = true;
    this.#operations = [];
  }

  #enqueue(operation: () => void): void {
    if (this.#isClosed) return;
    this.#operations.push(operation);
    if (this.#operations.length === 1) this.#clock.soon(() => this.#work());
  }

  /** Operations requested by a callback run in the next turn, as on a real disk. */
  #work(): void {
    const count = this.#operations.length;
    for (let index = 0; index < count; index++) this.#operations[index]?.();
    this.#operations.splice(0, count);
    if (this.#operations.length > 0) this.#clock.soon(() => this.#work());
  }

  #makeDurable(): void {
    for (const [name, chunks] of this.#unflushed) {
      chunksOf(this.#files, name).push(...chunks);
    }
    this.#unflushed.clear();
  }

  #put(name: string, chunks: Chunks): void {
    this.#unflushed.delete(name);
    this.#files.set(name, chunks);
  }

  #has(name: string): boolean {
    return this.#files.has(name) || this.#unflushed.has(name);
  }

  /** Joins a file's chunks once, so that reading a log in pieces does not join them each time. */
  #bytesOf(name: string): Uint8Array {
    const durable = joined(this.#files.get(name) ?? []);
    if (this.#files.has(name)) this.#files.set(name, [durable]);
    const unflushed = this.#unflushed.get(name);
    return unflushed === undefined ? durable : joined([durable, ...unflushed]);
  }
}

const DONE = { ok: true, value: undefined } as const;

const missing = (file: string): DiskError => ({
  kind: 'missing',
  file,
  message: `There is no file ${file}.`,
});

function joined(chunks: Chunks): Uint8Array {
  const [only] = chunks;
  return only !== undefined && chunks.length === 1 ? only : joinBytes(chunks);
}

function chunksOf(files: MemoryFiles, name: string): Chunks {
  const known = files.get(name);
  if (known !== undefined) return known;
  const chunks: Chunks = [];
  files.set(name, chunks);
  return chunks;
}
