/**
 * An in-memory data directory with realistic crashes: unflushed data is lost entirely or in part, which can tear a
 * record. The disk outlives the server process.
 */

import { assert } from '../../core/base/assert.ts';
import type {
  Disk,
  DiskError,
  DiskCallback,
  FileEntry,
  KeptFolders,
} from '../../core/ports/disk.ts';
import { OpenDisk } from './openDisk.ts';
import type { SimClock, SimTime } from './simClock.ts';
import { SimFile } from './simFile.ts';
import type { SimRandom } from './simRandom.ts';

export interface SimDiskOptions {
  /** Duration of a flush or any other durable change, uniform over [low, high] ms. */
  readonly flushMs: readonly [number, number];
  /** Duration of a read or a listing. */
  readonly readMs: readonly [number, number];
  /** The limit for all files together. Writes beyond it fail as `full`. */
  readonly capacityBytes: number;
  readonly unflushed: UnflushedDataPolicy;
  /** Replacing a file of more than `aboveBytes` takes this long. Operations on other files continue meanwhile. */
  readonly largeFiles?: { readonly aboveBytes: number; readonly ms: readonly [number, number] };
  /** See {@link Disk.prefersLargeGroups}. */
  readonly prefersLargeGroups?: boolean;
}

/** How much unflushed data survives a crash. `kept` models a killed process on a machine that stays up. */
export type UnflushedDataPolicy = 'lost' | 'anyPrefix' | 'kept';

export const DEFAULT_DISK: SimDiskOptions = {
  flushMs: [0.2, 0.6],
  readMs: [0.02, 0.1],
  capacityBytes: Infinity,
  unflushed: 'anyPrefix',
};

export type Operation =
  | { readonly kind: 'append'; readonly name: string; readonly bytes: Uint8Array }
  | { readonly kind: 'flush'; readonly done: DiskCallback<void> }
  | { readonly kind: 'list'; readonly done: DiskCallback<readonly FileEntry[]> }
  | {
      readonly kind: 'read';
      readonly name: string;
      readonly offset: number;
      readonly length: number;
      readonly done: DiskCallback<Uint8Array>;
    }
  | {
      readonly kind: 'truncate';
      readonly name: string;
      readonly sizeBytes: number;
      readonly done: DiskCallback<void>;
    }
  | {
      readonly kind: 'replace';
      readonly name: string;
      readonly bytes: Uint8Array;
      readonly done: DiskCallback<void>;
    }
  | { readonly kind: 'remove'; readonly name: string; readonly done: DiskCallback<void> };

export type ReplaceOperation = Extract<Operation, { kind: 'replace' }>;

export type DiskOperationKind = Operation['kind'];

/** An event that changed the durable bytes. */
export type DurableChange =
  | { readonly kind: 'crashed' | 'wiped' }
  /** Bytes appended to these files became durable. */
  | { readonly kind: 'flushed'; readonly names: readonly string[] }
  /** This file was truncated, replaced or removed. */
  | { readonly kind: 'file'; readonly name: string };

/** The moment just before or after a disk operation, where faults can inject a crash. */
export interface DiskCrashPoint {
  readonly when: 'before' | 'after';
  readonly operation: DiskOperationKind;
  readonly name: string;
}

/**
 * A scheduled error. After `afterCount` matching operations succeed, the next one fails, as does every later operation
 * of that process.
 */
interface Fault {
  readonly kind: 'full' | 'failed';
  readonly matches: (operation: DiskOperationKind, name: string) => boolean;
  afterCount: number;
}

/** The storage medium. `open` returns the `Disk` port for one process. */
export class SimDisk {
  readonly #time: SimTime;
  readonly #random: SimRandom;
  readonly #files = new Map<string, SimFile>();
  /** Files with bytes appended since the last flush. */
  #unflushed: string[] = [];
  /** Files made durable by the current flush. */
  #flushed: readonly string[] = [];
  #options: SimDiskOptions;
  #owner: OpenDisk | null = null;
  #faults: Fault[] = [];
  #stalled = false;
  #changed: ((change: DurableChange) => void) | null = null;
  /** Called at each {@link DiskCrashPoint}. May crash the machine. */
  stepping: ((step: DiskCrashPoint) => void) | null = null;
  /** Set by tests of a server on files. The lab keeps no old histories. */
  openKeptFolders: ((disk: Disk) => KeptFolders) | null = null;

  constructor(time: SimTime, random: SimRandom, options: SimDiskOptions = DEFAULT_DISK) {
    this.#time = time;
    this.#random = random;
    this.#options = options;
  }

  /** Opens the directory for a new process and fences the previous owner. */
  open(clock: SimClock): Disk {
    this.#owner?.fence();
    const owner = new OpenDisk(this, clock, this.#options.prefersLargeGroups === true);
    this.#owner = owner;
    if (this.openKeptFolders !== null) owner.kept = this.openKeptFolders(owner);
    return owner;
  }

  /** Crashes the owner. `unflushed` says what remains of unflushed data. */
  crash(unflushed: UnflushedDataPolicy = this.#options.unflushed): void {
    const owner = this.#owner;
    this.#owner = null;
    this.#faults = [];
    this.#stalled = false;
    if (owner !== null) {
      const queued = owner.abandon();
      const reached = unflushed === 'anyPrefix' ? this.#random.integer(0, queued.length) : 0;
      for (const operation of queued.slice(0, reached)) this.#change(operation);
    }
    for (const [name, file] of this.#files) {
      const kept = this.#keptBytes(file, unflushed);
      if (kept === 0 && file.durableBytes === 0 && !file.durablyNamed) this.#files.delete(name);
      else file.cutTo(kept);
    }
    this.#unflushed = [];
    this.#flushed = [];
    this.#changed?.({ kind: 'crashed' });
  }

  /** Calls `changed` whenever the data that would survive a crash changes. Only one watcher is possible. */
  watch(changed: (change: DurableChange) => void): void {
    assert(this.#changed === null, 'a disk has one watcher');
    this.#changed = changed;
  }

  configure(options: Partial<SimDiskOptions>): void {
    this.#options = { ...this.#options, ...options };
  }

  /** Makes operations wait (and pile up) until `release`. */
  stall(): void {
    this.#stalled = true;
  }

  release(): void {
    this.#stalled = false;
    this.#owner?.proceed();
  }

  /**
   * Lets `afterCount` matching operations succeed, then fails the next one and every later operation of this process. A
   * failed append is reported with the next flush.
   */
  failNext(
    kind: 'full' | 'failed',
    matches: (operation: DiskOperationKind, name: string) => boolean = () => true,
    afterCount = 0,
  ): void {
    this.#faults.push({ kind, matches, afterCount });
  }

  /** Ends a stall and cancels scheduled errors. Errors that already happened remain. */
  clearFaults(): void {
    this.#faults = [];
    this.release();
  }

  /** Whether the owner's writes now fail, even if it has not been notified yet. */
  get failed(): boolean {
    return this.#owner?.failed === true;
  }

  /** Deletes everything, as when a browser evicts a site's data. The disk must not be open. */
  wipe(): void {
    assert(this.#owner === null, 'wipe a disk only while its server is down');
    this.#files.clear();
    this.#changed?.({ kind: 'wiped' });
  }

  /** Flips the bits of `mask` in one durable byte. */
  corrupt(name: string, offset: number, mask = 0xff): void {
    const file = this.#files.get(name);
    if (file === undefined) throw new Error(`no file ${name} to corrupt`);
    file.flip(offset, mask);
  }

  /** Adds a durable file, as if it had been copied into the data directory. */
  put(name: string, bytes: Uint8Array): void {
    this.#files.set(name, SimFile.durable(bytes.slice()));
  }

  names(): readonly string[] {
    return [...this.#files.keys()].sort();
  }

  /** The bytes of a file that would survive a crash now, or null if the file would not. Do not modify them. */
  durable(name: string): Uint8Array | null {
    const file = this.#files.get(name);
    return file === undefined || (!file.durablyNamed && file.durableBytes === 0)
      ? null
      : file.view(file.durableBytes);
  }

  /** Copies of all files that would survive a crash now. */
  durableFiles(): ReadonlyMap<string, Uint8Array> {
    const files = new Map<string, Uint8Array>();
    for (const name of this.names()) {
      const bytes = this.durable(name);
      if (bytes !== null) files.set(name, bytes.slice());
    }
    return files;
  }

  /** @internal */
  latencyMs(operation: Operation): number {
    const [low, high] = this.isLarge(operation)
      ? (this.#options.largeFiles?.ms ?? this.#options.flushMs)
      : operation.kind === 'read' || operation.kind === 'list'
        ? this.#options.readMs
        : this.#options.flushMs;
    return this.#random.between(low, high);
  }

  /** @internal Whether other operations continue while this one runs. */
  isLarge(operation: Operation): operation is ReplaceOperation {
    const aboveBytes = this.#options.largeFiles?.aboveBytes ?? Infinity;
    return operation.kind === 'replace' && operation.bytes.length > aboveBytes;
  }

  /** @internal */
  get stalled(): boolean {
    return this.#stalled;
  }

  /** @internal */
  get time(): SimTime {
    return this.#time;
  }

  /** @internal Executes the operation and returns its error, or null. */
  execute(operation: Operation): DiskError | null {
    const error = this.#attempt(operation);
    this.#reportChange(operation);
    this.step('after', operation);
    return error;
  }

  /** @internal */
  step(when: DiskCrashPoint['when'], operation: Operation): void {
    const name = 'name' in operation ? operation.name : '';
    this.stepping?.({ when, operation: operation.kind, name });
  }

  #reportChange(operation: Operation): void {
    switch (operation.kind) {
      case 'flush':
        this.#changed?.({ kind: 'flushed', names: this.#flushed });
        this.#flushed = [];
        break;
      case 'truncate':
      case 'replace':
      case 'remove':
        this.#changed?.({ kind: 'file', name: operation.name });
        break;
      case 'append':
      case 'list':
      case 'read':
        break;
    }
  }

  #attempt(operation: Operation): DiskError | null {
    const name = 'name' in operation ? operation.name : '';
    const fault = this.#dueFault(operation.kind, name);
    if (fault !== null) {
      if (this.#random.chance(0.5)) this.#change(operation);
      return {
        kind: fault.kind,
        file: name,
        message: `${operation.kind} ${name}: injected error (${fault.kind})`,
      };
    }
    const neededBytes = this.#usedBytes() + this.#growthOf(operation);
    if (this.#growthOf(operation) > 0 && neededBytes > this.#options.capacityBytes) {
      return {
        kind: 'full',
        file: name,
        message: `${operation.kind} ${name}: ${neededBytes} bytes do not fit into ${this.#options.capacityBytes}`,
      };
    }
    if (operation.kind === 'truncate' || operation.kind === 'read') {
      if (!this.#files.has(name)) {
        return { kind: 'missing', file: name, message: `${operation.kind} ${name}: no such file` };
      }
    }
    this.#change(operation);
    return null;
  }

  /** @internal */
  entries(): readonly FileEntry[] {
    return this.names().map((name) => ({ name, sizeBytes: this.#file(name).sizeBytes }));
  }

  /** @internal */
  slice(name: string, offset: number, length: number): Uint8Array {
    const file = this.#file(name);
    return file.view(file.sizeBytes).slice(offset, offset + length);
  }

  /**
   * Returns the file's size after a crash. With `anyPrefix`, it is equally likely that none, all or a random prefix of
   * the unflushed bytes survive. A prefix may tear a record.
   */
  #keptBytes(file: SimFile, unflushed: UnflushedDataPolicy): number {
    if (unflushed === 'kept') return file.sizeBytes;
    if (unflushed === 'lost' || this.#random.chance(1 / 3)) return file.durableBytes;
    if (this.#random.chance(1 / 2)) return file.sizeBytes;
    return this.#random.integer(file.durableBytes, file.sizeBytes);
  }

  #file(name: string): SimFile {
    const file = this.#files.get(name);
    assert(file !== undefined, `file ${name} exists`);
    return file;
  }

  #create(name: string): SimFile {
    const file = new SimFile();
    this.#files.set(name, file);
    return file;
  }

  #change(operation: Operation): void {
    switch (operation.kind) {
      case 'append': {
        const { name, bytes } = operation;
        const file = this.#files.get(name) ?? this.#create(name);
        if (!this.#unflushed.includes(name)) this.#unflushed.push(name);
        file.append(bytes);
        return;
      }
      case 'flush':
        this.#flushed = this.#unflushed.sort();
        this.#unflushed = [];
        for (const name of this.#flushed) this.#files.get(name)?.makeDurable();
        return;
      case 'truncate': {
        const file = this.#files.get(operation.name);
        if (file === undefined) return;
        file.cutTo(Math.min(operation.sizeBytes, file.sizeBytes));
        file.makeDurable();
        return;
      }
      case 'replace':
        this.#files.set(operation.name, SimFile.durable(operation.bytes));
        return;
      case 'remove':
        this.#files.delete(operation.name);
        return;
      case 'list':
      case 'read':
        return;
    }
  }

  #dueFault(operation: DiskOperationKind, name: string): Fault | null {
    for (const fault of this.#faults) {
      if (!fault.matches(operation, name)) continue;
      if (fault.afterCount-- > 0) continue;
      this.#faults = this.#faults.filter((other) => other !== fault);
      return fault;
    }
    return null;
  }

  #usedBytes(): number {
    if (this.#options.capacityBytes === Infinity) return 0;
    let sum = 0;
    for (const file of this.#files.values()) sum += file.sizeBytes;
    return sum;
  }

  #growthOf(operation: Operation): number {
    if (operation.kind === 'append') return operation.bytes.length;
    return operation.kind === 'replace' ? operation.bytes.length : 0;
  }
}
