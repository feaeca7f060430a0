/**
 * Persists `acceptedEpoch` and `currentEpoch`, which must survive crashes (ZooKeeper's
 * `QuorumPeer`). The quorum code decides when they change.
 */

import { assert } from '../base/assert.ts';
import type { Disk, DiskResult, DiskCallback } from '../ports/disk.ts';
import type { Probe } from '../ports/probe.ts';
import type { World } from '../ports/world.ts';
import { epoch, epochOf, zxidToString, type Epoch, type Zxid } from '../wire/ids.ts';
import { inSequence } from './diskSteps.ts';
import { failure, type StorageDone, type StorageResult } from './storageError.ts';

const ACCEPTED_EPOCH_FILE = 'acceptedEpoch';
const CURRENT_EPOCH_FILE = 'currentEpoch';
/**
 * ZooKeeper writes this file and then renames it to `currentEpoch`. A crash between the two leaves
 * it behind.
 */
const CURRENT_EPOCH_TMP_FILE = 'currentEpoch.tmp';

type EpochFile = typeof ACCEPTED_EPOCH_FILE | typeof CURRENT_EPOCH_FILE;

/** Read limit. A 64-bit number takes at most 20 characters. */
const MAX_FILE_BYTES = 64;

/** The epoch of zxid -1, which an empty server has with `db.autocreate=false`. */
const NO_EPOCH = -1n;

/** The contents of the files; null for a missing file. */
interface EpochsFound {
  accepted: Epoch | null;
  current: Epoch | null;
  /** From `currentEpoch.tmp`. Also null if it is unparsable: that epoch was never acknowledged. */
  currentTmp: Epoch | null;
  hasTmpFile: boolean;
}

export class EpochFiles {
  readonly #disk: Disk;
  readonly #probe: Probe;
  #epochs: { readonly accepted: Epoch; readonly current: Epoch } | null = null;

  constructor(world: Pick<World, 'disk' | 'probe'>) {
    this.#disk = world.disk;
    this.#probe = world.probe;
  }

  /** The newest epoch whose leader this server agreed to follow. Available after {@link load}. */
  get acceptedEpoch(): Epoch {
    return this.#loaded.accepted;
  }

  /**
   * The latest epoch whose leader this server has fully synced with; used in its votes. Available
   * after {@link load}.
   */
  get currentEpoch(): Epoch {
    return this.#loaded.current;
  }

  /**
   * Reads both files. A missing file is created with the epoch of `lastZxid`, the last loaded
   * transaction. Fails with `corrupt` or `incomplete` if the files contradict each other or the
   * log.
   */
  load(lastZxid: Zxid, done: StorageDone<void>): void {
    this.#epochs = null;
    const found: EpochsFound = {
      accepted: null,
      current: null,
      currentTmp: null,
      hasTmpFile: false,
    };
    this.#read(ACCEPTED_EPOCH_FILE, (accepted) => {
      if (!accepted.ok) return done(accepted);
      found.accepted = accepted.value;
      this.#read(CURRENT_EPOCH_FILE, (current) => {
        if (!current.ok) return done(current);
        found.current = current.value;
        this.#readTmp(found, (tmp) =>
          tmp.ok ? this.#reconcile(found, lastZxid, done) : done(tmp),
        );
      });
    });
  }

  /** The new epoch is durable, and visible through the getter, when `done` is called. */
  setAcceptedEpoch(value: Epoch, done: DiskCallback<void>): void {
    this.#write(ACCEPTED_EPOCH_FILE, value, (result) => {
      if (result.ok) this.#epochs = { accepted: value, current: this.#loaded.current };
      done(result);
    });
  }

  /** Like {@link setAcceptedEpoch}. `value` must not exceed `acceptedEpoch`. */
  setCurrentEpoch(value: Epoch, done: DiskCallback<void>): void {
    const { accepted } = this.#loaded;
    assert(value <= accepted, `current epoch ${value} exceeds accepted epoch ${accepted}`);
    this.#write(CURRENT_EPOCH_FILE, value, (result) => {
      if (result.ok) this.#epochs = { accepted: this.#loaded.accepted, current: value };
      done(result);
    });
  }

  get #loaded(): { readonly accepted: Epoch; readonly current: Epoch } {
    assert(this.#epochs !== null, 'the epochs have not been loaded');
    return this.#epochs;
  }

  /**
   * Validates the files at startup and writes any that need updating. A log ahead of `currentEpoch`
   * is legal: a learner logs and flushes the new leader's history before it writes the epoch. After
   * a crash in between it keeps the old epoch, so it loses the election to any server with the
   * complete history. The log can never contain an epoch that was not accepted.
   */
  #reconcile(found: EpochsFound, lastZxid: Zxid, done: StorageDone<void>): void {
    const logEpoch = epochOf(lastZxid);
    // A server that never accepted an epoch got its data from an operator, so it counts as new.
    // ZooKeeper refuses to start.
    const isNew = found.accepted === NO_EPOCH && (found.current ?? NO_EPOCH) === NO_EPOCH;
    const accepted = isNew ? logEpoch : (found.accepted ?? logEpoch);
    const current = isNew ? logEpoch : recoverCurrentEpoch(found, logEpoch);
    if (accepted < current) {
      return done(
        failure(
          'corrupt',
          ACCEPTED_EPOCH_FILE,
          `the accepted epoch, ${accepted}, is less than the current epoch, ${current}: ` +
            'the two files are inconsistent. Restore both from the same backup.',
        ),
      );
    }
    if (accepted < logEpoch) {
      return done(
        failure(
          'incomplete',
          ACCEPTED_EPOCH_FILE,
          `the accepted epoch, ${accepted}, is older than the last transaction, ${zxidToString(lastZxid)}: ` +
            'the epoch files are older than the log. Restore them from the same backup as the log.',
        ),
      );
    }
    inSequence(
      [
        ...(found.accepted === accepted ? [] : [this.#writeStep(ACCEPTED_EPOCH_FILE, accepted)]),
        ...(found.current === current ? [] : [this.#writeStep(CURRENT_EPOCH_FILE, current)]),
        ...(found.hasTmpFile
          ? [(next: DiskCallback<void>) => this.#disk.remove(CURRENT_EPOCH_TMP_FILE, next)]
          : []),
      ],
      (result) => {
        if (result.ok) this.#epochs = { accepted, current };
        done(result);
      },
    );
  }

  #readTmp(found: EpochsFound, done: (result: StorageResult<void>) => void): void {
    this.#disk.read(CURRENT_EPOCH_TMP_FILE, 0, MAX_FILE_BYTES, (result) => {
      if (!result.ok && result.error.kind !== 'missing') return done(result);
      if (result.ok) {
        found.hasTmpFile = true;
        found.currentTmp = parseEpoch(result.value);
      }
      done({ ok: true, value: undefined });
    });
  }

  #read(file: EpochFile, done: (result: StorageResult<Epoch | null>) => void): void {
    this.#disk.read(file, 0, MAX_FILE_BYTES, (result) => {
      if (!result.ok) {
        return done(result.error.kind === 'missing' ? { ok: true, value: null } : result);
      }
      const value = parseEpoch(result.value);
      if (value !== null) return done({ ok: true, value });
      const message = `${file} does not hold a decimal number. Restore it from a copy.`;
      done(failure('corrupt', file, message));
    });
  }

  #writeStep(file: EpochFile, value: Epoch): (done: DiskCallback<void>) => void {
    return (done) => this.#write(file, value, done);
  }

  #write(file: EpochFile, value: Epoch, done: DiskCallback<void>): void {
    this.#disk.replace(file, [asciiOf(value.toString())], (result: DiskResult<void>) => {
      const probe = this.#probe;
      if (probe.watches('storage')) {
        probe.emit(
          result.ok
            ? { topic: 'storage', type: 'epochWritten', file, epoch: value }
            : { topic: 'storage', type: 'failed', ...result.error },
        );
      }
      done(result);
    });
  }
}

/**
 * Like ZooKeeper 3.8, uses `currentEpoch.tmp` only if the log is ahead and the value is plausible.
 */
function recoverCurrentEpoch(found: EpochsFound, logEpoch: Epoch): Epoch {
  const current = found.current ?? logEpoch;
  const tmp = found.currentTmp;
  const isTmpValid = tmp !== null && tmp > current && tmp >= logEpoch;
  return logEpoch > current && isTmpValid ? tmp : current;
}

function asciiOf(text: string): Uint8Array {
  return Uint8Array.from(text, (character) => character.charCodeAt(0));
}

/** The number in the file's first line, as ZooKeeper reads it; null if there is none. */
function parseEpoch(bytes: Uint8Array): Epoch | null {
  const text = String.fromCharCode(...bytes);
  const digits = /^(-?\d{1,19})\s*(?:\n|$)/.exec(text)?.[1];
  return digits === undefined ? null : epoch(BigInt(digits));
}
