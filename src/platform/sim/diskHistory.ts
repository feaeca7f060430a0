/**
 * The durable contents of a simulated disk: logged transactions, the newest snapshot and the epochs. It parses the
 * files itself, so that it cannot share a bug with `src/core/storage`.
 */

import { gunzipSync } from 'fflate';
import { assert } from '../../core/base/assert.ts';
import { type Epoch, type Zxid, epoch, zxid } from '../../core/wire/ids.ts';
import type { DurableChange, SimDisk } from './simDisk.ts';

const ACCEPTED_EPOCH_FILE = 'acceptedEpoch';
const CURRENT_EPOCH_FILE = 'currentEpoch';
const LOG_HEADER_BYTES = 16;
/** The size of a record header: the Adler-32 checksum (as a long) and the length. */
const RECORD_HEAD_BYTES = 12;
/** In a transaction's bytes, the zxid follows the session id and the cxid. */
const ZXID_OFFSET_BYTES = 12;
const RECORD_END = 0x42;
/** The last bytes of a complete snapshot: the string "/". */
export const SNAPSHOT_END = Uint8Array.of(0, 0, 0, 1, 0x2f);

/** A transaction's checksum and length, used instead of its bytes. */
export type Fingerprint = number;

export interface LogEntry {
  readonly zxid: Zxid;
  readonly fingerprint: Fingerprint;
}

interface LogFile {
  parsedBytes: number;
  readonly zxids: Zxid[];
}

export function isCompleteSnapshot(bytes: Uint8Array): boolean {
  const start = bytes.length - SNAPSHOT_END.length;
  return SNAPSHOT_END.every((byte, index) => bytes[start + index] === byte);
}

function isCompleteGzipSnapshot(bytes: Uint8Array): boolean {
  try {
    return isCompleteSnapshot(gunzipSync(bytes));
  } catch {
    return false;
  }
}

const SNAPSHOT_NAME = /^snapshot\.([0-9a-f]+)(?:\.gz)?$/;
const snapshotZxidOf = (name: string): Zxid =>
  zxid(BigInt.asIntN(64, BigInt(`0x${name.split('.')[1]}`)));

export class DiskHistory {
  readonly #disk: SimDisk;
  readonly #logs = new Map<string, LogFile>();
  readonly #entries = new Map<Zxid, Fingerprint>();
  /** The last transaction of each log that was removed. */
  readonly #removed = new Map<string, Zxid>();
  #snapshotZxid: Zxid | null = null;
  #acceptedEpoch: Epoch | null = null;
  #currentEpoch: Epoch | null = null;
  readonly #found: (zxid: Zxid, transaction: Uint8Array) => void;

  /** `found` is called with each new transaction. Its bytes are a view; copy them to keep them. */
  constructor(disk: SimDisk, found: (zxid: Zxid, transaction: Uint8Array) => void = () => {}) {
    this.#disk = disk;
    this.#found = found;
  }

  /** The zxid of the newest snapshot; null if there is none. */
  get snapshotZxid(): Zxid | null {
    return this.#snapshotZxid;
  }

  get acceptedEpoch(): Epoch | null {
    return this.#acceptedEpoch;
  }

  get currentEpoch(): Epoch | null {
    return this.#currentEpoch;
  }

  fingerprint(of: Zxid): Fingerprint | undefined {
    return this.#entries.get(of);
  }

  get entries(): ReadonlyMap<Zxid, Fingerprint> {
    return this.#entries;
  }

  /** Whether the transaction is in the log or in a snapshot. */
  holds(of: Zxid): boolean {
    return this.#entries.has(of) || (this.#snapshotZxid !== null && of <= this.#snapshotZxid);
  }

  /** The last zxid that would survive a restart. */
  get lastZxid(): Zxid {
    let last = this.#snapshotZxid ?? zxid(0n);
    for (const entry of this.#entries.keys()) if (entry > last) last = entry;
    return last;
  }

  /** Reads the files that changed and returns their new transactions. */
  update(change: DurableChange): readonly LogEntry[] {
    const fresh: LogEntry[] = [];
    switch (change.kind) {
      case 'flushed':
        for (const name of change.names) this.#readFile(name, fresh);
        break;
      case 'file':
        this.#noteRemoved(change.name);
        this.#forget(change.name);
        this.#readFile(change.name, fresh);
        break;
      case 'crashed':
      case 'wiped':
        this.#readAll(fresh);
        break;
    }
    return fresh;
  }

  #readFile(name: string, fresh: LogEntry[]): void {
    if (name.startsWith('log.')) this.#readLog(name, fresh);
    else if (name === ACCEPTED_EPOCH_FILE) this.#acceptedEpoch = this.#readEpoch(name);
    else if (name === CURRENT_EPOCH_FILE) this.#currentEpoch = this.#readEpoch(name);
    else if (name.startsWith('snapshot.')) this.#readSnapshotName(name);
  }

  #readAll(fresh: LogEntry[]): void {
    const names = this.#disk.names();
    this.#readSnapshotNames(names);
    this.#acceptedEpoch = this.#readEpoch(ACCEPTED_EPOCH_FILE);
    this.#currentEpoch = this.#readEpoch(CURRENT_EPOCH_FILE);
    this.#forgetShortened();
    for (const name of [...this.#logs.keys()]) if (!names.includes(name)) this.#forget(name);
    for (const name of names) if (name.startsWith('log.')) this.#readLog(name, fresh);
  }

  #readSnapshotNames(names: readonly string[]): void {
    this.#snapshotZxid = null;
    for (const name of names) if (name.startsWith('snapshot.')) this.#readSnapshotName(name);
  }

  #readSnapshotName(name: string): void {
    if (!SNAPSHOT_NAME.test(name)) return;
    const of = snapshotZxidOf(name);
    if (!this.#isWhole(name)) {
      // If this was the newest snapshot, fall back to the next newest.
      if (of === this.#snapshotZxid) this.#readSnapshotNames(this.#disk.names());
    } else if (this.#snapshotZxid === null || of > this.#snapshotZxid) this.#snapshotZxid = of;
  }

  /** False if the file is missing or incomplete. */
  #isWhole(name: string): boolean {
    const bytes = this.#disk.durable(name);
    if (bytes === null) return false;
    return name.endsWith('.gz') ? isCompleteGzipSnapshot(bytes) : isCompleteSnapshot(bytes);
  }

  /** The zxids of the complete snapshots, oldest first. */
  get wholeSnapshots(): readonly Zxid[] {
    return this.#disk
      .names()
      .filter((name) => SNAPSHOT_NAME.test(name) && this.#isWhole(name))
      .map(snapshotZxidOf)
      .sort((left, right) => (left < right ? -1 : 1));
  }

  /** The last zxid that a removed log contained, or null. */
  lastIn(removedLog: string): Zxid | null {
    return this.#removed.get(removedLog) ?? null;
  }

  #noteRemoved(name: string): void {
    const last = this.#logs.get(name)?.zxids.at(-1);
    if (last !== undefined && this.#disk.durable(name) === null) this.#removed.set(name, last);
  }

  #readEpoch(name: string): Epoch | null {
    const bytes = this.#disk.durable(name);
    if (bytes === null) return null;
    const text = new TextDecoder().decode(bytes);
    assert(/^-?\d+$/.test(text), `${name} contains "${text}", which is not an epoch`);
    return epoch(BigInt(text));
  }

  /** Forgets logs that have shrunk. A truncation in progress at a crash may have completed without being reported. */
  #forgetShortened(): void {
    for (const [name, { parsedBytes }] of [...this.#logs]) {
      const bytes = this.#disk.durable(name);
      if (bytes !== null && bytes.length < parsedBytes) this.#forget(name);
    }
  }

  #forget(name: string): void {
    const log = this.#logs.get(name);
    this.#logs.delete(name);
    for (const of of log?.zxids ?? []) this.#entries.delete(of);
  }

  #readLog(name: string, fresh: LogEntry[]): void {
    const bytes = this.#disk.durable(name);
    if (bytes === null) return this.#forget(name);
    const log = this.#logs.get(name) ?? { parsedBytes: LOG_HEADER_BYTES, zxids: [] };
    this.#logs.set(name, log);
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    while (log.parsedBytes + RECORD_HEAD_BYTES <= bytes.length) {
      const at = log.parsedBytes;
      const length = view.getInt32(at + 8);
      const endBytes = at + RECORD_HEAD_BYTES + length + 1;
      if (length <= 0 || endBytes > bytes.length || bytes[endBytes - 1] !== RECORD_END) return;
      const of = zxid(view.getBigInt64(at + RECORD_HEAD_BYTES + ZXID_OFFSET_BYTES));
      const fingerprint = view.getUint32(at + 4) * 0x10_0000 + length;
      log.zxids.push(of);
      log.parsedBytes = endBytes;
      this.#entries.set(of, fingerprint);
      fresh.push({ zxid: of, fingerprint });
      this.#found(of, bytes.subarray(at + RECORD_HEAD_BYTES, endBytes - 1));
    }
  }
}
