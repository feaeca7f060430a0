/**
 * The `Disk` port of one process on a {@link SimDisk}. Operations complete in FIFO order, each after its own delay.
 * Replacing a large file runs in the background, as the port allows.
 */

import { joinBytes } from '../../core/base/joinBytes.ts';
import { assert } from '../../core/base/assert.ts';
import { allocateBytes } from '../../core/base/slab.ts';
import type {
  Disk,
  DiskError,
  DiskResult,
  DiskCallback,
  FileEntry,
  KeptFolders,
} from '../../core/ports/disk.ts';
import type { SimClock } from './simClock.ts';
import type { Operation, ReplaceOperation, SimDisk } from './simDisk.ts';

/** A server that queues more operations than this is ignoring its own limits. */
const MAX_QUEUED_OPERATIONS_COUNT = 1_000_000;

export class OpenDisk implements Disk {
  readonly prefersLargeGroups: boolean;
  kept?: KeptFolders;
  readonly #medium: SimDisk;
  readonly #clock: SimClock;
  #queue: Operation[] = [];
  /** Background replacements of large files. `due` means that the delay has elapsed, but the disk is stalled. */
  readonly #background = new Map<ReplaceOperation, 'running' | 'due'>();
  #working = false;
  #error: DiskError | null = null;
  #fenced = false;

  constructor(medium: SimDisk, clock: SimClock, prefersLargeGroups: boolean) {
    this.prefersLargeGroups = prefersLargeGroups;
    this.#medium = medium;
    this.#clock = clock;
  }

  list(done: DiskCallback<readonly FileEntry[]>): void {
    this.#enqueue({ kind: 'list', done });
  }

  read(name: string, offset: number, length: number, done: DiskCallback<Uint8Array>): void {
    this.#enqueue({ kind: 'read', name, offset, length, done });
  }

  append(name: string, bytes: Uint8Array): void {
    this.#enqueue({ kind: 'append', name, bytes });
  }

  flush(done: DiskCallback<void>): void {
    this.#enqueue({ kind: 'flush', done });
  }

  truncate(name: string, sizeBytes: number, done: DiskCallback<void>): void {
    this.#enqueue({ kind: 'truncate', name, sizeBytes, done });
  }

  replace(name: string, chunks: readonly Uint8Array[], done: DiskCallback<void>): void {
    this.#enqueue({ kind: 'replace', name, bytes: concatenate(chunks), done });
  }

  remove(name: string, done: DiskCallback<void>): void {
    this.#enqueue({ kind: 'remove', name, done });
  }

  /** True once an operation has failed; all later ones fail too. A failed append is reported with the next flush. */
  get failed(): boolean {
    return this.#error !== null;
  }

  fence(): void {
    this.#fenced = true;
  }

  /** Closes the port at a crash. Returns the pending operations that might still reach the disk. */
  abandon(): Operation[] {
    const queued = this.#error === null ? [...this.#background.keys(), ...this.#queue] : [];
    this.#queue = [];
    this.#background.clear();
    this.#fenced = true;
    return queued;
  }

  proceed(): void {
    if (this.#medium.stalled) return;
    if (this.#background.size > 0) this.#finishDueLarge();
    if (this.#working) return;
    for (let head = this.#queue[0]; head !== undefined; head = this.#queue[0]) {
      if (this.#awaitsLarge(head)) return;
      if (this.#medium.isLarge(head)) {
        this.#queue.shift();
        this.#startLarge(head);
        continue;
      }
      if (head.kind !== 'append') {
        this.#working = true;
        this.#medium.time.schedule(this.#medium.latencyMs(head), () => this.#finishHead());
        return;
      }
      if (!this.#take(head)) return;
      this.#error = this.#errorOf(head);
    }
  }

  #finishDueLarge(): void {
    for (const [large, state] of this.#background) if (state === 'due') this.#finishLarge(large);
  }

  #awaitsLarge(operation: Operation): boolean {
    if (this.#background.size === 0 || !('name' in operation)) return false;
    return [...this.#background.keys()].some(({ name }) => name === operation.name);
  }

  #startLarge(operation: ReplaceOperation): void {
    this.#background.set(operation, 'running');
    this.#medium.time.schedule(this.#medium.latencyMs(operation), () => {
      if (!this.#background.has(operation)) return;
      this.#background.set(operation, 'due');
      this.proceed();
    });
  }

  #finishLarge(operation: ReplaceOperation): void {
    this.#medium.step('before', operation);
    // The step hook may have crashed the machine.
    if (!this.#background.delete(operation)) return;
    this.#error = this.#errorOf(operation);
    this.#answer(operation, this.#error);
  }

  /** Lists the files, including those being replaced in the background. */
  #entries(): readonly FileEntry[] {
    const entries = this.#medium.entries();
    if (this.#background.size === 0) return entries;
    const sizes = new Map(entries.map(({ name, sizeBytes }) => [name, sizeBytes]));
    for (const { name, bytes } of this.#background.keys()) sizes.set(name, bytes.length);
    return [...sizes].map(([name, sizeBytes]) => ({ name, sizeBytes }));
  }

  /** Dequeues the first operation. Returns false if the step hook crashed the machine first. */
  #take(head: Operation): boolean {
    this.#medium.step('before', head);
    if (this.#queue[0] !== head) return false;
    this.#queue.shift();
    return true;
  }

  #enqueue(operation: Operation): void {
    if (!this.#clock.alive) return;
    assert(this.#queue.length < MAX_QUEUED_OPERATIONS_COUNT, 'too many queued disk operations');
    this.#queue.push(operation);
    this.proceed();
  }

  #finishHead(): void {
    this.#working = false;
    if (this.#medium.stalled) return;
    const operation = this.#queue[0];
    if (operation === undefined || !this.#take(operation)) return;
    this.#error = this.#errorOf(operation);
    this.#answer(operation, this.#error);
    // A missing file is a normal result. Any other error is permanent.
    if (this.#error?.kind === 'missing') this.#error = null;
    this.proceed();
  }

  #errorOf(operation: Operation): DiskError | null {
    if (this.#fenced) {
      const file = 'name' in operation ? operation.name : '';
      return {
        kind: 'fenced',
        file,
        message: `${operation.kind} ${file}: another owner took over`,
      };
    }
    return this.#error ?? this.#medium.execute(operation);
  }

  #answer(operation: Operation, error: DiskError | null): void {
    const failure: DiskResult<never> | null = error === null ? null : { ok: false, error };
    switch (operation.kind) {
      case 'append':
        return;
      case 'list': {
        const result = failure ?? { ok: true as const, value: this.#entries() };
        return this.#clock.run(() => operation.done(result));
      }
      case 'read': {
        const { name, offset, length } = operation;
        const result = failure ?? {
          ok: true as const,
          value: this.#medium.slice(name, offset, length),
        };
        return this.#clock.run(() => operation.done(result));
      }
      case 'flush':
      case 'truncate':
      case 'replace':
      case 'remove':
        return this.#clock.run(() => operation.done(failure ?? { ok: true, value: undefined }));
    }
  }
}

const concatenate = (chunks: readonly Uint8Array[]): Uint8Array => joinBytes(chunks, allocateBytes);
